// The storage of one simulated machine: files and ordered stores, with a model of power loss.
//
// These survive `crash`:
// - File data: every write that completed before the call of a `sync` that has resolved. Each later write is independently kept, lost or
//   (with `tear`) torn by sector.
// - Names (create, rename, unlink): the state at the last `syncDirectory`, plus a prefix of the directory's later changes. A file whose
//   name is lost is lost too, even if it was synced. Directories created by mkdir are durable immediately.
// - Ordered stores: see kv-medium.ts.
//
// A sync that fails behaves as on Linux, which marks the pages clean although it has not written them. They stay readable until they leave
// the page cache, and no later sync writes them, unless the program changes them again.
import { type Chunks, chunksLength, SepiolaError } from '../../base/mod.ts'
import type { KvMedium } from './kv-medium.ts'
import type { SimRandom } from './random.ts'
import { SimVolume } from './volume.ts'

const PAGE = 4096
const SECTORS = [512, 4096] as const

type FileChange = { readonly offset: number; readonly bytes: Uint8Array } | { readonly truncate: number }

/** A sparse file's content. Pages are shared with a copy until one of the two changes. */
class Content {
  pages = new Map<number, Uint8Array>()
  size = 0

  read(offset: number, length: number): Uint8Array {
    const out = new Uint8Array(Math.max(0, Math.min(length, this.size - offset)))
    for (let at = 0; at < out.length; ) {
      const start = (offset + at) % PAGE
      const take = Math.min(PAGE - start, out.length - at)
      const page = this.pages.get(Math.floor((offset + at) / PAGE))
      if (page) out.set(page.subarray(start, start + take), at)
      at += take
    }
    return out
  }

  /** @param other the copy that may share pages with this content and must not change. */
  apply(change: FileChange, other: Content): void {
    if ('truncate' in change) {
      const { truncate: size } = change
      if (size < this.size) {
        for (const index of this.pages.keys()) if (index * PAGE >= size) this.pages.delete(index)
        const last = Math.floor(size / PAGE)
        if (size % PAGE > 0 && this.pages.has(last)) this.#own(last, other).fill(0, size % PAGE)
      }
      this.size = size
      return
    }
    const { offset, bytes } = change
    for (let at = 0; at < bytes.length; ) {
      const start = (offset + at) % PAGE
      const take = Math.min(PAGE - start, bytes.length - at)
      this.#own(Math.floor((offset + at) / PAGE), other).set(bytes.subarray(at, at + take), start)
      at += take
    }
    this.size = Math.max(this.size, offset + bytes.length)
  }

  /** Makes this content equal to `other`, from which it differs by these changes. */
  share(other: Content, changes: readonly FileChange[]): void {
    this.size = other.size
    if (changes.some((change) => 'truncate' in change)) {
      this.pages = new Map(other.pages)
      return
    }
    for (const change of changes as readonly { offset: number; bytes: Uint8Array }[]) {
      const end = Math.ceil((change.offset + change.bytes.length) / PAGE)
      for (let index = Math.floor(change.offset / PAGE); index < end; index++) {
        const page = other.pages.get(index)
        if (page) this.pages.set(index, page)
      }
    }
  }

  /** Returns the offsets of the non-zero pages from `offset` onwards. */
  used(offset: number): number[] {
    const used = [...this.pages].filter(([index, page]) => index * PAGE >= offset && page.some((byte) => byte !== 0))
    return used.map(([index]) => index * PAGE).sort((a, b) => a - b)
  }

  flip(offset: number): void {
    const index = Math.floor(offset / PAGE)
    const page = (this.pages.get(index) ?? new Uint8Array(PAGE)).slice()
    page[offset % PAGE] = (page[offset % PAGE] as number) ^ 0x40
    this.pages.set(index, page)
  }

  #own(index: number, other: Content): Uint8Array {
    const page = this.pages.get(index)
    if (page && other.pages.get(index) !== page) return page
    const copy = page ? page.slice() : new Uint8Array(PAGE)
    this.pages.set(index, copy)
    return copy
  }
}

export class Inode {
  readonly #current = new Content()
  #durable = new Content()
  /** Changes that no completed sync covers, oldest first. */
  #unsynced: FileChange[] = []
  /** The number of changes that completed syncs have covered. */
  #synced = 0
  /** The pages whose reads fail until they are overwritten. */
  readonly #unreadable = new Set<number>()
  /** The pages that a failed sync has left only in the page cache. */
  readonly #cachedOnly = new Set<number>()

  get size(): number {
    return this.#current.size
  }
  get allocatedBytes(): number {
    return this.#current.pages.size * PAGE
  }
  /** Returns the size of the unallocated pages that this range touches. */
  unallocatedBytes(offset: number, length: number): number {
    let bytes = 0
    for (let index = Math.floor(offset / PAGE); index * PAGE < offset + length; index++) if (!this.#current.pages.has(index)) bytes += PAGE
    return bytes
  }
  /** Returns the number of bytes of a write that fit into the given free space. */
  fittingBytes(offset: number, length: number, freeBytes: number): number {
    let left = freeBytes
    for (let index = Math.floor(offset / PAGE); index * PAGE < offset + length; index++) {
      if (!this.#current.pages.has(index)) left -= PAGE
      if (left < 0) return Math.max(0, index * PAGE - offset)
    }
    return length
  }
  get dirty(): boolean {
    return this.#unsynced.length > 0
  }

  read(offset: number, length: number): Uint8Array {
    for (const page of this.#unreadable)
      if (page * PAGE < Math.min(offset + length, this.size) && offset < (page + 1) * PAGE)
        throw new SepiolaError('EIO', `cannot read the sector at offset ${page * PAGE}`)
    return this.#current.read(offset, length)
  }
  /** Like `read`, but it also returns the content of unreadable sectors. */
  peek(offset: number, length: number): Uint8Array {
    return this.#current.read(offset, length)
  }
  write(offset: number, chunks: Chunks): void {
    const bytes = new Uint8Array(chunksLength(chunks))
    let at = 0
    for (const chunk of chunks) {
      bytes.set(chunk, at)
      at += chunk.length
    }
    for (const page of this.#unreadable)
      if (offset <= page * PAGE && (page + 1) * PAGE <= offset + bytes.length) this.#unreadable.delete(page)
    for (const page of this.#cachedOnly) {
      if (page * PAGE >= offset + bytes.length || (page + 1) * PAGE <= offset) continue
      // The kernel writes whole pages, so a change to any part of a page also saves the rest of it.
      this.#cachedOnly.delete(page)
      this.#unsynced.push({ offset: page * PAGE, bytes: this.#current.read(page * PAGE, PAGE) })
    }
    this.#change({ offset, bytes })
  }
  truncate(size: number): void {
    for (const page of this.#cachedOnly) if (page * PAGE >= size) this.#cachedOnly.delete(page)
    this.#change({ truncate: size })
  }
  #change(change: FileChange): void {
    this.#unsynced.push(change)
    this.#current.apply(change, this.#durable)
  }

  /** Returns a mark for the changes that a sync starting now will cover. Pass it to `synced`. */
  mark(): number {
    return this.#synced + this.#unsynced.length
  }
  synced(mark: number): void {
    const count = mark - this.#synced
    if (count <= 0) return
    const covered = this.#unsynced.splice(0, count)
    this.#synced = mark
    const differsElsewhere = this.#unsynced.length > 0 || this.#cachedOnly.size > 0
    if (differsElsewhere) for (const change of covered) this.#durable.apply(change, this.#current)
    else this.#durable.share(this.#current, covered)
  }
  /** Ends a sync with a failure. None or some of the changed pages have reached the medium, and all of them count as clean. */
  failSync(random: SimRandom): void {
    const writtenChance = random.pick([0, 0.5, 0.9])
    const changes = this.#unsynced.splice(0)
    this.#synced += changes.length
    const dirty = new Set<number>()
    for (const change of changes) {
      if ('truncate' in change) this.#durable.apply(change, this.#current)
      else for (let page = Math.floor(change.offset / PAGE); page * PAGE < change.offset + change.bytes.length; page++) dirty.add(page)
    }
    for (const page of dirty) {
      if (page * PAGE >= this.size) continue
      if (random.chance(writtenChance))
        this.#durable.apply({ offset: page * PAGE, bytes: this.#current.read(page * PAGE, PAGE) }, this.#current)
      else this.#cachedOnly.add(page)
    }
    // The length belongs to the file system's journal, so the pages that were not written read as zeros.
    this.#durable.size = this.size
  }
  /** Drops the clean pages from the page cache, as a remount or a shortage of memory does. */
  evict(): void {
    for (const page of this.#cachedOnly) this.#current.pages.set(page, this.#durable.pages.get(page) ?? new Uint8Array(PAGE))
    this.#cachedOnly.clear()
  }

  crash(random: SimRandom, tear: boolean): void {
    const sector = random.pick(SECTORS)
    for (const change of this.#unsynced) {
      const fate = random.below(tear ? 3 : 2)
      if (fate === 0) continue
      if (fate === 1 || 'truncate' in change) this.#durable.apply(change, this.#current)
      else for (const part of torn(change, sector, random)) this.#durable.apply(part, this.#current)
    }
    this.#unsynced = []
    this.#cachedOnly.clear()
    this.#current.pages = new Map(this.#durable.pages)
    this.#current.size = this.#durable.size
  }

  /** Simulates bit rot by flipping one random bit after `offset` and outside `spared`. Returns false if there is no data there. */
  rot(offset: number, random: SimRandom, spared = { from: 0, to: 0 }): boolean {
    const pages = this.#durable.used(offset).filter((at) => at < spared.from || at >= spared.to)
    if (pages.length === 0) return false
    this.corrupt(random.pick(pages) + random.below(PAGE))
    return true
  }
  /** Silently corrupts one byte on the medium. */
  corrupt(offset: number): void {
    this.#current.flip(offset)
    this.#durable.flip(offset)
  }

  /** Silently replaces bytes on the medium, as a lost or a misdirected write does. The file keeps its length. */
  replace(offset: number, bytes: Uint8Array): void {
    for (const [content, other] of [
      [this.#current, this.#durable],
      [this.#durable, this.#current],
    ] as const)
      if (offset < content.size) content.apply({ offset, bytes: bytes.subarray(0, content.size - offset) }, other)
  }

  /** Makes reads of the page at this offset fail with EIO. As on a real disk, a write of the whole page replaces the bad sector. */
  makeUnreadable(offset: number): void {
    this.#unreadable.add(Math.floor(offset / PAGE))
  }

  copy(): Inode {
    const copy = new Inode()
    for (const page of this.#unreadable) copy.#unreadable.add(page)
    for (const page of this.#cachedOnly) copy.#cachedOnly.add(page)
    copy.#durable = new Content()
    copy.#durable.pages = new Map([...this.#durable.pages].map(([index, page]) => [index, page.slice()]))
    copy.#durable.size = this.#durable.size
    copy.#current.pages = new Map([...this.#current.pages].map(([index, page]) => [index, page.slice()]))
    copy.#current.size = this.#current.size
    copy.#unsynced = [...this.#unsynced]
    return copy
  }
}

function* torn({ offset, bytes }: { offset: number; bytes: Uint8Array }, sector: number, random: SimRandom): Generator<FileChange> {
  for (let at = 0; at < bytes.length; ) {
    const take = Math.min(sector - ((offset + at) % sector), bytes.length - at)
    if (random.chance(0.5)) yield { offset: offset + at, bytes: bytes.subarray(at, at + take) }
    at += take
  }
}

export const parentOf = (path: string): string => path.slice(0, Math.max(1, path.lastIndexOf('/')))
export function normalize(path: string): string {
  const parts: string[] = []
  for (const part of path.split('/')) {
    if (part === '..') parts.pop()
    else if (part !== '' && part !== '.') parts.push(part)
  }
  return `/${parts.join('/')}`
}

/** An atomic change of names: each path with the inode that it refers to afterwards. */
interface NameChange {
  readonly directories: ReadonlySet<string>
  readonly entries: readonly (readonly [path: string, inode: Inode | undefined])[]
}

export interface CrashOptions {
  readonly random: SimRandom
  /** Whether a write that no sync covered may survive in part, by sector. */
  readonly tear: boolean
}

export class SimStorage {
  readonly volume: SimVolume
  /** The space reserved by large writes in flight. */
  claimedBytes = 0
  readonly directories = new Set<string>(['/'])
  readonly files = new Map<string, Inode>()
  readonly stores = new Map<string, KvMedium>()
  #durableNames = new Map<string, Inode>()
  #unsyncedNames: NameChange[] = []

  /** @param volume a file system that may be shared with other storages, or the capacity of a private file system. */
  constructor(volume: SimVolume | number) {
    this.volume = typeof volume === 'number' ? new SimVolume(volume) : volume
    this.volume.add(this)
  }

  get capacityBytes(): number {
    return this.volume.capacityBytes
  }
  get usedBytes(): number {
    let total = this.claimedBytes
    for (const inode of this.files.values()) total += inode.allocatedBytes
    for (const store of this.stores.values()) total += store.current.bytes + store.logBytes
    return total
  }

  changeNames(entries: NameChange['entries']): void {
    for (const [path, inode] of entries) {
      if (inode) this.files.set(path, inode)
      else this.files.delete(path)
    }
    this.#unsyncedNames.push({ directories: new Set(entries.map(([path]) => parentOf(path))), entries })
  }
  markNames(): number {
    return this.#unsyncedNames.length
  }
  /** Makes the given changes durable if they affect the directory. */
  syncedNames(directory: string, changes: readonly NameChange[]): void {
    for (const change of changes) {
      const at = this.#unsyncedNames.indexOf(change)
      if (at < 0 || !change.directories.has(directory)) continue
      this.#unsyncedNames.splice(at, 1)
      this.#keep(change)
    }
  }
  get unsyncedNames(): readonly NameChange[] {
    return this.#unsyncedNames
  }
  #keep(change: NameChange): void {
    for (const [path, inode] of change.entries) {
      if (inode) this.#durableNames.set(path, inode)
      else this.#durableNames.delete(path)
    }
  }

  /** Makes the current contents durable. */
  settle(): void {
    for (const change of this.#unsyncedNames.splice(0)) this.#keep(change)
    for (const inode of this.files.values()) inode.synced(inode.mark())
    for (const store of this.stores.values()) store.settle()
  }

  /** Drops the clean pages of all files from the page cache. */
  evict(): void {
    for (const inode of this.files.values()) inode.evict()
  }

  crash({ random, tear }: CrashOptions): void {
    const lostIn = new Set<string>()
    for (const change of this.#unsyncedNames.splice(0)) {
      if ([...change.directories].some((directory) => lostIn.has(directory)) || random.chance(0.5)) {
        for (const directory of change.directories) lostIn.add(directory)
      } else this.#keep(change)
    }
    this.files.clear()
    for (const [path, inode] of this.#durableNames) if (this.directories.has(parentOf(path))) this.files.set(path, inode)
    this.#durableNames = new Map(this.files)
    for (const inode of new Set(this.files.values())) inode.crash(random, tear)
    for (const store of this.stores.values()) store.crash(random)
  }

  removeTree(path: string): void {
    const within = (other: string): boolean => other === path || other.startsWith(`${path}/`)
    const gone = [...this.files.keys()].filter(within)
    if (gone.length > 0) this.changeNames(gone.map((file) => [file, undefined]))
    for (const directory of [...this.directories]) if (within(directory)) this.directories.delete(directory)
    for (const store of [...this.stores.keys()]) if (within(store)) this.stores.delete(store)
  }

  inode(path: string): Inode {
    const inode = this.files.get(path)
    if (!inode) throw new SepiolaError('ENOENT', `${path} does not exist`)
    return inode
  }

  /** Returns an independent copy, like a disk image. */
  copy(): SimStorage {
    const copy = new SimStorage(this.capacityBytes)
    const inodes = new Map<Inode, Inode>()
    const copyOf = (inode: Inode): Inode => {
      const known = inodes.get(inode) ?? inode.copy()
      inodes.set(inode, known)
      return known
    }
    for (const directory of this.directories) copy.directories.add(directory)
    for (const [path, inode] of this.files) copy.files.set(path, copyOf(inode))
    for (const [path, inode] of this.#durableNames) copy.#durableNames.set(path, copyOf(inode))
    copy.#unsyncedNames = this.#unsyncedNames.map(({ directories, entries }) => ({
      directories,
      entries: entries.map(([path, inode]) => [path, inode && copyOf(inode)] as const),
    }))
    for (const [path, store] of this.stores) copy.stores.set(path, store.copy())
    return copy
  }
}
