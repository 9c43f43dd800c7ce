// The metadata cache: inodes by number, and dentries by dirfrag. A cache miss throws LoadNeeded. The cache is bounded and evicts, in LRU
// order, inodes that have no caps and no dependants. Changes that are not written back yet remain in the overlay.
import { pb, ROOT_INO } from '../../../../proto/mod.ts'
import { assert, compareUtf8 } from '../../../base/mod.ts'
import { fragOid, headKey, parseKey, ROOT_FRAG } from '../format/frag.ts'
import {
  BLANK_INODE,
  CorruptRecord,
  type DentryRecord,
  S_IFDIR,
  STRAY_INO,
  SYSTEM_INO,
  TABLES,
  unseal,
  unsealDentry,
} from '../format/records.ts'
import { LoadNeeded, MdsError, WaitNeeded } from './errors.ts'
import { type HashedName, HashOrder } from './hash-order.ts'
import { type Dentry, type Frag, Inode, isNull, type Link, newDentry } from './inode.ts'
import { indexPlace } from './inode-index.ts'
import type { OmapRead } from './overlay.ts'

/** The maximum number of entries per read. A dirfrag up to this size is read completely on first access. */
export const PAGE_MAX = 1000
/** The maximum number of negative dentries in an incomplete dirfrag. */
const ABSENT_MAX = 2000
/** The number of large dirfrags whose order of hashes is kept. */
const HASH_ORDERS_MAX = 32
const DEPTH_MAX = 4000

type Whereabouts = Link | 'not linked twice' | 'not a directory'

export interface CacheHost {
  damaged(corrupt: CorruptRecord): void
  isAwaited(inode: Inode): boolean
  /** Called for each inode that has been read. */
  loaded(inode: Inode): void
  /** The newest durable journal event. */
  readonly durable: number
}

export class Cache {
  readonly #host: CacheHost
  /** Ordered from least to most recently used. */
  readonly #inodes = new Map<number, Inode>()
  #moves = 0
  readonly system = new Inode({ ...BLANK_INODE, ino: SYSTEM_INO, mode: S_IFDIR | 0o700, nlink: 1 })
  /**
   * What the searches for uncached inodes have found. A failed search stays, because a task that repeats it would otherwise never finish.
   * An inode can move only while it is cached, so its entry is dropped when it enters or leaves the cache.
   */
  readonly #where = new Map<number, Whereabouts>()
  /** The dirfrags that have a `hashOrder`, oldest first. */
  readonly #ordered = new Set<Frag>()

  constructor(host: CacheHost) {
    this.#host = host
    this.system.pins = 1
  }
  get size(): number {
    return this.#inodes.size
  }
  get inodes(): Iterable<Inode> {
    return this.#inodes.values()
  }
  peek(ino: number): Inode | undefined {
    return ino === SYSTEM_INO ? this.system : this.#inodes.get(ino)
  }
  get(ino: number): Inode | undefined {
    const inode = this.#inodes.get(ino)
    if (!inode) return ino === SYSTEM_INO ? this.system : undefined
    // A map keeps a deleted entry in its hash chain until it is rebuilt, so moving one key repeatedly takes time proportional to the map's
    // size. An inode in the newest quarter therefore keeps its position.
    if (this.#moves - inode.movedAt >= this.#inodes.size >> 2) this.#moveLast(inode)
    return inode
  }
  #moveLast(inode: Inode): void {
    inode.movedAt = ++this.#moves
    this.#inodes.delete(inode.ino)
    this.#inodes.set(inode.ino, inode)
  }

  // --- lookups ---
  /** Returns the dentry for a name, which is a negative dentry if the name is absent. @throws LoadNeeded, WaitNeeded. */
  lookup(dir: Inode, name: string): Dentry {
    const frag = this.open(dir, dir.fragOf(name))
    const known = frag.dentries.get(name)
    if (known) {
      if (known.inode) this.get(known.inode.ino)
      return known
    }
    if (frag.state === 'complete') return newDentry(frag, name)
    throw new LoadNeeded(frag.oid, { keys: [headKey(name)] }, (read) => {
      const found = read.entries[0]
      if (found) this.#add(frag, name, unsealDentry(found[1], frag.oid, found[0]))
      else this.#addAbsent(frag, name)
    })
  }
  /** Returns the dirfrag once its header and first page are loaded. @throws LoadNeeded, WaitNeeded. */
  open(dir: Inode, frag: Frag): Frag {
    if (frag.frozen) throw new WaitNeeded([dir])
    if (frag.state === 'unknown') throw this.#needFrag(frag)
    return frag
  }
  #needFrag(frag: Frag): LoadNeeded {
    return new LoadNeeded(frag.oid, { after: '', max: PAGE_MAX }, (read) => {
      if (frag.state !== 'unknown') return
      if (!read.exists || !read.header || read.header.byteLength === 0)
        throw new CorruptRecord(frag.oid, '', 'the directory fragment is missing')
      const { entries } = unseal(pb.MdsFnode, read.header, frag.oid, '')
      if (!frag.isCounted) frag.entries = entries
      frag.isCounted = true
      this.#addPage(frag, read)
      frag.state = read.more ? 'partial' : 'complete'
    })
  }
  #addPage(frag: Frag, read: OmapRead): void {
    const records = read.entries.flatMap(([key, value]) => {
      const parsed = parseKey(key)
      if (!parsed) throw new CorruptRecord(frag.oid, key, 'invalid dentry key')
      return parsed.last === 0 ? [{ name: parsed.name, record: unsealDentry(value, frag.oid, key) }] : []
    })
    for (const { name, record } of records) this.#add(frag, name, record)
  }

  /**
   * Returns up to `max` dentries of a dirfrag that sort strictly after `after`. `more` is true if further entries follow.
   * `stash` keeps a loaded page across the retries of one task. @throws LoadNeeded, WaitNeeded.
   */
  page(
    frag: Frag,
    after: string,
    max: number,
    ticket: number,
    stash: Map<string, OmapRead>,
  ): { dentries: Dentry[]; more: boolean; last: string } {
    this.open(frag.dir, frag)
    if (frag.state === 'complete') {
      frag.sorted ??= [...frag.dentries.values()]
        .filter((d) => !isNull(d))
        .map((d) => headKey(d.name))
        .sort(compareUtf8)
      const keys = frag.sorted
      let low = 0
      let high = keys.length
      const from = after === '' ? '' : headKey(after)
      while (low < high) {
        const middle = (low + high) >>> 1
        if (from !== '' && compareUtf8(keys[middle] as string, from) <= 0) low = middle + 1
        else high = middle
      }
      const dentries = keys.slice(low, low + max).map((key) => frag.dentries.get(key.slice(0, -5)) as Dentry)
      return { dentries, more: low + max < keys.length, last: dentries.at(-1)?.name ?? after }
    }
    const key = `${frag.oid}/${after}`
    const read = stash.get(key)
    if (!read) {
      const range = { after: after === '' ? '' : headKey(after), max: Math.min(max, PAGE_MAX) }
      const take = (got: OmapRead): void => {
        this.#addPage(frag, got)
        stash.set(key, got)
      }
      throw new LoadNeeded(frag.oid, range, take, `page for ${ticket}`)
    }
    const dentries = read.entries.flatMap(([entryKey]) => {
      const parsed = parseKey(entryKey)
      const dentry = parsed?.last === 0 ? frag.dentries.get(parsed.name) : undefined
      return dentry && !isNull(dentry) ? [dentry] : []
    })
    const end = read.entries.at(-1)?.[0]
    return { dentries, more: read.more, last: (end !== undefined ? parseKey(end)?.name : undefined) ?? after }
  }
  /** Returns up to `max` dentries of a dirfrag that follow `position` in the order of their hashes. @throws LoadNeeded, WaitNeeded. */
  pageByHash(frag: Frag, position: HashedName, max: number): Dentry[] {
    const order = this.#hashOrder(frag)
    for (;;) {
      const names = order.after(position, max)
      if (!names.every((name) => frag.dentries.has(name))) {
        // Read the cached names too, because they may be evicted before the read returns.
        throw new LoadNeeded(frag.oid, { keys: names.map(headKey) }, (read) => {
          this.#addPage(frag, read)
          for (const name of names) if (!frag.dentries.has(name)) frag.hashOrder?.remove(name)
        })
      }
      const dentries = names.map((name) => frag.dentries.get(name) as Dentry)
      if (!dentries.some(isNull)) return dentries
      for (const { name } of dentries.filter(isNull)) order.remove(name)
    }
  }
  /** The omap is sorted by name, so all of it must be read first. @throws LoadNeeded, WaitNeeded. */
  #hashOrder(frag: Frag): HashOrder {
    if (frag.frozen) throw new WaitNeeded([frag.dir])
    const order = frag.hashOrder ?? this.#newHashOrder(this.open(frag.dir, frag))
    const after = order.unreadAfter
    if (after === undefined) return order
    const take = (read: OmapRead): void => {
      this.#addPage(frag, read)
      if (order.unreadAfter !== after) return
      order.addAll(read.entries.flatMap(([key]) => (key.endsWith('_head') ? key.slice(0, -5) : [])))
      order.unreadAfter = read.more ? (read.entries.at(-1)?.[0] ?? after) : undefined
    }
    throw new LoadNeeded(frag.oid, { after, max: PAGE_MAX }, take, 'hash order')
  }
  #newHashOrder(frag: Frag): HashOrder {
    const cached = [...frag.dentries.values()].flatMap((dentry) => (isNull(dentry) ? [] : dentry.name))
    const order = new HashOrder(cached, frag.state === 'complete')
    if (frag.state === 'complete' && cached.length <= PAGE_MAX) return order
    for (const oldest of this.#ordered) {
      if (this.#ordered.size < HASH_ORDERS_MAX) break
      // A listing that is still reading its dirfrag would have to start again.
      if (oldest.hashOrder?.unreadAfter !== undefined) continue
      oldest.hashOrder = undefined
      this.#ordered.delete(oldest)
    }
    this.#ordered.add(frag)
    frag.hashOrder = order
    return order
  }
  /** Returns an inode by number. @throws LoadNeeded, WaitNeeded; MdsError ESTALE if it cannot be found. */
  byIno(ino: number, depth = 0): Inode {
    const cached = this.get(ino)
    if (cached) return cached
    if (!Number.isSafeInteger(ino) || ino <= 0) throw new MdsError('ESTALE', 'invalid inode number')
    const oid = fragOid(ino, ROOT_FRAG)
    if (depth > DEPTH_MAX) throw new CorruptRecord(oid, '', 'the chain of parent directories does not end')
    const where = this.#where.get(ino)
    const hex = ino.toString(16)
    const learn = (next: Whereabouts): void => {
      if (this.#where.get(ino) === where) this.#where.set(ino, next)
    }
    // Search the hard link table first, then the directory's own backtrace, then the inode index, then the stray directory.
    if (where === undefined) {
      throw new LoadNeeded(TABLES.links, { keys: [hex] }, (read) => {
        const found = read.entries[0]
        const first = found && unseal(pb.MdsLinks, found[1], TABLES.links, hex).links[0]
        learn(first ? { dir: first.dir ?? 0, name: first.name ?? '' } : 'not linked twice')
      })
    }
    if (where === 'not linked twice') {
      throw new LoadNeeded(oid, { keys: [] }, (read) => {
        const fnode = read.header && read.header.byteLength > 0 ? unseal(pb.MdsFnode, read.header, oid, '') : undefined
        learn(fnode && fnode.parent !== 0 ? { dir: fnode.parent, name: fnode.name } : 'not a directory')
      })
    }
    if (where === 'not a directory') {
      const index = indexPlace(ino)
      throw new LoadNeeded(index.oid, { keys: [index.key] }, ({ entries: [entry] }) => {
        learn(entry ? unseal(pb.MdsLink, entry[1], index.oid, index.key) : { dir: STRAY_INO, name: hex })
      })
    }
    const found = ino === STRAY_INO || ino === ROOT_INO ? undefined : this.lookup(this.byIno(where.dir, depth + 1), where.name)
    if (found?.inode?.ino !== ino) throw new MdsError('ESTALE', `inode ${hex} was not found`)
    return found.inode
  }

  /** Returns the links of a hard-linked inode, with the primary link first. @throws LoadNeeded. */
  links(inode: Inode): readonly Link[] {
    if (inode.links) return inode.links
    const hex = inode.ino.toString(16)
    throw new LoadNeeded(TABLES.links, { keys: [hex] }, (read) => {
      const found = read.entries[0]
      if (!found) throw new CorruptRecord(TABLES.links, hex, `the link table has no entry for an inode with ${inode.data.nlink} links`)
      inode.links = unseal(pb.MdsLinks, found[1], TABLES.links, hex).links.map((l) => ({ dir: l.dir ?? 0, name: l.name ?? '' }))
    })
  }

  // --- loading ---
  #add(frag: Frag, name: string, record: DentryRecord): void {
    if (frag.dentries.has(name)) return
    const dentry = newDentry(frag, name, record.first)
    if (record.kind === 'remote') {
      dentry.remoteIno = record.ino
      dentry.remoteType = record.type
    } else {
      const there = this.peek(record.inode.ino)
      if (there) {
        const at = there.dentry
        throw new CorruptRecord(
          frag.oid,
          headKey(name),
          `inode ${there.ino.toString(16)} is already in use as ${at ? `${at.frag.oid} ${JSON.stringify(at.name)}` : 'a system directory'}`,
        )
      }
      const inode = new Inode(record.inode)
      this.attach(dentry, inode)
      this.#host.loaded(inode)
    }
    frag.dentries.set(name, dentry)
  }
  #addAbsent(frag: Frag, name: string): void {
    if (frag.dentries.has(name)) return
    let absent = 0
    for (const dentry of frag.dentries.values()) if (isNull(dentry)) absent++
    if (absent >= ABSENT_MAX) for (const [key, dentry] of frag.dentries) if (isNull(dentry)) frag.dentries.delete(key)
    frag.dentries.set(name, newDentry(frag, name))
  }
  /** Makes this dentry the inode's primary dentry. */
  attach(dentry: Dentry, inode: Inode): void {
    assert(dentry.inode === undefined && inode.dentry === undefined, 'an inode has one primary dentry')
    dentry.inode = inode
    inode.dentry = dentry
    dentry.frag.dir.children++
    this.#moveLast(inode)
    this.#where.delete(inode.ino)
  }
  detach(inode: Inode): void {
    const { dentry } = inode
    assert(dentry, 'only a linked inode can be detached')
    dentry.inode = undefined
    inode.dentry = undefined
    dentry.frag.dir.children--
  }
  forget(inode: Inode): void {
    this.#inodes.delete(inode.ino)
    this.#where.delete(inode.ino)
  }

  // --- eviction ---
  #isIdle(inode: Inode): boolean {
    return (
      inode.caps.size === 0 &&
      inode.children === 0 &&
      inode.pins === 0 &&
      inode.demands.length === 0 &&
      // Keep an inode with unjournaled changes. Its record is not encoded yet, and its event numbers keep replies from revealing those
      // changes early.
      inode.data.version <= this.#host.durable &&
      (inode.dentry?.seq ?? 0) <= this.#host.durable &&
      !inode.nestDirty &&
      !inode.truncating &&
      !inode.recovering &&
      !this.#host.isAwaited(inode)
    )
  }
  /** Evicts idle inodes until at most `max` remain or `looksMax` have been examined. */
  trim(max: number, looksMax: number): void {
    let looks = Math.min(looksMax, this.#inodes.size)
    while (this.#inodes.size > max && looks-- > 0) {
      const inode = this.#inodes.values().next().value as Inode
      if (!this.#isIdle(inode)) {
        this.#moveLast(inode)
        continue
      }
      this.forget(inode)
      const { dentry } = inode
      if (!dentry) continue
      this.detach(inode)
      dentry.frag.dentries.delete(dentry.name)
      // A dirfrag is read from the start again only when none of its entries is cached.
      dentry.frag.state = dentry.frag.dentries.size === 0 ? 'unknown' : 'partial'
      dentry.frag.sorted = undefined
    }
    if (this.#where.size > PAGE_MAX) this.#where.clear()
  }
}
