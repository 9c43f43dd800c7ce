// Recursive statistics (Ceph's rstat): the totals of a directory's subtree. A change updates its own directory immediately. Ancestors are
// updated in one batch, deepest directory first, before the statistics are read or written back.
import type { Inode } from './inode.ts'
import type { Txn } from './txn.ts'

export class RecursiveStats {
  readonly #begin: (op: string) => Txn
  /** The directories whose statistics are not yet propagated to their parents. */
  readonly unpropagated = new Set<Inode>()

  constructor(begin: (op: string) => Txn) {
    this.#begin = begin
  }
  propagate(): void {
    if (this.unpropagated.size === 0) return
    const txn = this.#begin('nest')
    const depth = (inode: Inode): number => {
      let n = 0
      for (let at = inode.parent; at; at = at.parent) n++
      return n
    }
    const byDepth = new Map<number, Inode[]>()
    let deepest = 0
    const add = (inode: Inode): void => {
      const d = depth(inode)
      deepest = Math.max(deepest, d)
      const list = byDepth.get(d)
      if (list) list.push(inode)
      else byDepth.set(d, [inode])
    }
    for (const inode of this.unpropagated) add(inode)
    for (let d = deepest; d > 0; d--) {
      for (const inode of new Set(byDepth.get(d) ?? [])) {
        if (!this.unpropagated.has(inode)) continue
        txn.propagate(inode)
        if (inode.parent && this.unpropagated.has(inode.parent)) add(inode.parent)
      }
    }
    this.unpropagated.clear()
    txn.commit()
  }
}
