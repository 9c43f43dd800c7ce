// The client's inode cache, with the dentries of cached directories. The cache is bounded: it evicts the least recently used inodes and
// releases their caps to the MDS.
import { Cap } from '../../../../proto/mod.ts'
import { PageCache, PageLru } from '../data/pages.ts'
import { Inode, inodeKey } from '../inode.ts'
import type { CapReleases } from './releases.ts'

export class InodeCache {
  readonly #releases: CapReleases
  /** Ordered from least to most recently used. */
  readonly #inodes = new Map<string, Inode>()
  #uses = 0
  readonly #lru = new PageLru()
  /** The root of the mount. It is never evicted. */
  root: Inode | undefined

  constructor(releases: CapReleases) {
    this.#releases = releases
  }
  get(ino: number, snapid = 0): Inode | undefined {
    return this.#inodes.get(inodeKey(ino, snapid))
  }
  get all(): Iterable<Inode> {
    return this.#inodes.values()
  }
  add(ino: number, snapid: number): Inode {
    const inode = new Inode(ino, snapid)
    this.#moveLast(inode)
    return inode
  }
  /**
   * Marks an inode as used. A recently used inode keeps its position, because the order may be approximate and moving entries in a large
   * map is expensive.
   */
  touch(inode: Inode): void {
    if (++this.#uses - inode.usedAt < this.#inodes.size >> 2 && inode.usedAt > 0) return
    this.#moveLast(inode)
  }
  #moveLast(inode: Inode): void {
    inode.usedAt = this.#uses
    const { key } = inode
    this.#inodes.delete(key)
    this.#inodes.set(key, inode)
  }

  // --- names ---

  forgetNames(directory: Inode): void {
    directory.dentries.clear()
    directory.complete = false
    directory.forgotten++
  }

  /** Records a dentry. It is cached only while the client holds fileShared on the directory. */
  setName(directory: Inode, name: string, child: Inode | null): void {
    if (child) {
      child.parentIno = directory.ino
      child.name = name
    }
    if ((directory.issued & Cap.fileShared) !== 0) directory.dentries.set(name, child)
    else directory.dentries.delete(name)
  }
  forgetName(directory: Inode, name: string): void {
    directory.dentries.delete(name)
    directory.complete = false
    directory.forgotten++
  }

  /** Returns a file's page cache. All files share one size limit. */
  pagesOf(inode: Inode): PageCache {
    inode.pages ??= new PageCache(inode.key, this.#lru)
    return inode.pages
  }

  // --- eviction ---

  /** Evicts the least recently used inodes until at most `max` remain. Inodes in use are not evicted. */
  trim(max: number): void {
    let look = this.#inodes.size
    for (const inode of this.#inodes.values()) {
      if (this.#inodes.size <= max || look-- <= 0) break
      if (inode === this.root || !inode.idle) this.#moveLast(inode)
      else this.#forget(inode)
    }
  }
  #forget(inode: Inode): void {
    this.#inodes.delete(inode.key)
    const parent = this.get(inode.parentIno)
    if (parent?.dentries.get(inode.name) === inode) this.forgetName(parent, inode.name)
    inode.pages?.clear()
    const { ino, capId, issued, capSeq } = inode
    if (capId === 0) return
    inode.capId = 0
    inode.issued = 0
    this.#releases.add({ ino, capId, caps: issued, wanted: 0, seq: capSeq })
  }
}
