// Recursive statistics (Ceph's rstat): what lies in a whole tree, summed up at its top. A change adds to its own directory at once; parents are told together, from
// the deepest directory up, whenever somebody looks or writes back.
import type { Inode } from './inode.ts'
import type { Txn } from './txn.ts'

export class RecursiveStats {
  readonly #begin: (op: string) => Txn
  /** Directories whose parents have not been told. */
  readonly behind = new Set<Inode>()

  constructor(begin: (op: string) => Txn) {
    this.#begin = begin
  }
  propagate(): void {
    if (this.behind.size === 0) return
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
    for (const inode of this.behind) add(inode)
    for (let d = deepest; d > 0; d--) {
      for (const inode of new Set(byDepth.get(d) ?? [])) {
        if (!this.behind.has(inode)) continue
        txn.propagate(inode)
        if (inode.parent && this.behind.has(inode.parent)) add(inode.parent)
      }
    }
    this.behind.clear()
    txn.commit()
  }
}
