// A CephFS client for the simulator, with the cap behaviour of Ceph's clients. Files are small enough for one object.
import { errno } from '../../../src/base/mod.ts'
import { encode, type Input } from '../../../src/ceph/encoding/mod.ts'
import { CapBit, CLIENT_SESSION, RequestCode as Op, requestArguments, SessionCode, SetattrBit } from '../../../src/ceph/mod.ts'
import { absent } from '../../../src/librados/mod.ts'
import type { CephRados } from '../ceph-client/rados.ts'
import { CapTable, firstObject } from './caps.ts'
import { type CachedInode, FOR_READING, FOR_WRITING } from './inode.ts'
import type { Reply } from './session.ts'

const { authShared, authExcl, linkShared, fileShared, fileExcl, fileCache, fileRd, fileWr, fileBuffer } = CapBit
const ARGUMENT_BYTES = 56
const [O_RDONLY, O_RDWR] = [0, 2]
/** The longest delay before a client says that it has closed a file (client_caps_release_delay), and before it writes buffers back. */
const DELAY_MS_MAX = 5000

interface Call {
  readonly op: number
  readonly ino: number
  readonly name?: string
  readonly args?: Uint8Array
  readonly from?: string
  /** The bits that the client releases with the request. */
  readonly drops?: readonly (readonly [CachedInode | undefined, number])[]
  /** Runs in the same turn as the reply. */
  readonly onReply?: (inode: CachedInode) => void
}
type Operation = keyof typeof requestArguments
const args = <K extends Operation>(kind: K, value: Input<(typeof requestArguments)[K]>): Uint8Array =>
  encode<object>(requestArguments[kind], value)

/** Returns the content after a write. */
export function written(content: Buffer, offset: number, data: Buffer): Buffer {
  const result = Buffer.concat([content], Math.max(content.length, offset + data.length))
  data.copy(result, offset)
  return result
}

export class CephFiles {
  readonly caps: CapTable
  readonly rados: CephRados

  constructor(rados: CephRados) {
    this.rados = rados
    this.caps = new CapTable(rados)
  }

  // --- requests ---
  /** @returns the inode that the reply describes. @throws Error for any failure except ENOENT of a lookup. */
  async #call({ op, ino, name = '', args, from, drops = [], onReply }: Call): Promise<CachedInode | undefined> {
    const head = { op, args: Buffer.concat([args ?? Buffer.alloc(0)], ARGUMENT_BYTES) }
    const paths = { path: { ino, text: name }, path2: { ino, text: from ?? '' } }
    let outcome: { reply: Reply; inode: CachedInode | undefined } | undefined
    this.caps.session.request(
      (isFirst) => ({ head, ...paths, releases: isFirst ? drops.flatMap(([inode, bits]) => this.#release(inode, bits)) : [] }),
      (reply) => {
        this.caps.takeRealms(reply.realms)
        const inode = reply.inode && reply.inode.snapid < 0 ? this.caps.take(reply.inode) : undefined
        const dir = reply.dentry ? this.caps.take(reply.dentry.dir) : this.caps.inodes.get(ino)
        if (from !== undefined) dir?.names.delete(from)
        if (reply.dentry) dir?.names.set(name, inode?.ino ?? 0)
        else dir?.names.delete(name)
        if (inode) {
          inode.holds++
          onReply?.(inode)
        }
        outcome = { reply, inode }
        this.caps.onLease()
      },
    )
    await this.caps.until(() => outcome !== undefined)
    const { reply, inode } = outcome as NonNullable<typeof outcome>
    if (reply.result < 0 && !(op === Op.lookup && reply.result === -errno.ENOENT))
      throw new Error(`operation ${op.toString(16)} on ${ino.toString(16)}/${name} failed with ${reply.result}`)
    return inode
  }
  /** Like `#call`, without keeping a reference to the inode. */
  async #change(call: Call): Promise<void> {
    const inode = await this.#call(call)
    if (inode) this.put(inode)
  }
  #release(inode: CachedInode | undefined, bits: number) {
    const dropped = inode && this.caps.inodes.get(inode.ino) === inode ? inode.issued & bits & ~(inode.dirty | inode.used) : 0
    if (!inode || dropped === 0) return []
    inode.issued &= ~dropped
    inode.implemented &= ~dropped
    inode.toldWanted = inode.wanted
    return [{ ino: inode.ino, capId: inode.capId, seq: inode.seq, caps: inode.implemented, wanted: inode.wanted }]
  }
  /** A client that changes a directory releases its names, unless it holds the directory exclusively. */
  #dropNames(dir: number): readonly [CachedInode | undefined, number] {
    const inode = this.caps.inodes.get(dir)
    return [inode, inode && inode.issued & fileExcl ? 0 : fileShared]
  }
  #later(run: () => void): void {
    const { timers, random } = this.rados.context.env
    timers.after(random.below(DELAY_MS_MAX), run)
  }

  // --- names; the caller must `put` each inode that it receives ---
  put(inode: CachedInode): void {
    inode.holds--
    if (inode.nlink === 0) this.caps.trim(inode)
  }
  async lookup(dir: number, name: string): Promise<CachedInode | undefined> {
    const ino = this.cachedName(dir, name)
    const inode = ino === undefined ? undefined : this.caps.inodes.get(ino)
    if (inode) inode.holds++
    return ino === 0 ? undefined : (inode ?? this.#call({ op: Op.lookup, ino: dir, name }))
  }
  cachedName(dir: number, name: string): number | undefined {
    const inode = this.caps.inodes.get(dir)
    return inode && this.caps.holds(inode, fileShared) ? inode.names.get(name) : undefined
  }
  async byNumber(ino: number): Promise<CachedInode> {
    return (await this.#call({ op: Op.lookupIno, ino })) as CachedInode
  }
  mkdir(dir: number, name: string): Promise<void> {
    return this.#change({ op: Op.mkdir, ino: dir, name, args: args('mknod', { mode: 0o755 }), drops: [this.#dropNames(dir)] })
  }
  remove(dir: number, name: string, isDir: boolean): Promise<void> {
    const inode = this.caps.inodes.get(this.cachedName(dir, name) ?? 0)
    return this.#change({ op: isDir ? Op.rmdir : Op.unlink, ino: dir, name, drops: [this.#dropNames(dir), [inode, linkShared]] })
  }
  rename(dir: number, from: string, name: string): Promise<void> {
    return this.#change({ op: Op.rename, ino: dir, name, from, drops: [this.#dropNames(dir)] })
  }
  snapshot(dir: number, name: string): Promise<void> {
    return this.#change({ op: Op.mkSnap, ino: dir, name: `/${name}` })
  }

  // --- attributes ---
  async stat(inode: CachedInode): Promise<{ size: number; mode: number; nlink: number }> {
    const mask = authShared | linkShared | fileShared
    if (!this.caps.holds(inode, mask)) await this.#change({ op: Op.getattr, ino: inode.ino, args: args('getattr', { mask }) })
    return { size: inode.size, mode: inode.mode & 0o777, nlink: inode.nlink }
  }
  async chmod(inode: CachedInode, mode: number): Promise<void> {
    if (!this.caps.holds(inode, authExcl)) {
      return this.#change({
        op: Op.setattr,
        ino: inode.ino,
        args: args('setattr', { mask: SetattrBit.mode, mode }),
        drops: [[inode, authShared]],
      })
    }
    this.rados.context.count('localChmods')
    inode.mode = (inode.mode & ~0o777) | mode
    this.#markDirty(inode, authExcl)
  }
  async truncate(inode: CachedInode, size: number): Promise<void> {
    if (!this.caps.holds(inode, fileExcl) || size <= inode.size) {
      const drops = [[inode, fileShared | fileRd | fileWr]] as const
      return this.#change({ op: Op.setattr, ino: inode.ino, args: args('setattr', { mask: SetattrBit.size, size }), drops })
    }
    inode.size = size
    this.#markDirty(inode, fileExcl)
  }
  #markDirty(inode: CachedInode, bits: number): void {
    if (inode.dirty === 0) this.#later(() => inode.dirty !== 0 && this.caps.report(inode))
    inode.dirty |= bits
  }

  // --- data ---
  /** Creates and opens a file for writing. */
  async create(dir: number, name: string): Promise<CachedInode> {
    const opened = (inode: CachedInode): void => {
      inode.readers++
      inode.writers++
      inode.toldWanted = inode.wanted
    }
    const call = { op: Op.create, ino: dir, name, args: args('open', { flags: O_RDWR, mode: 0o644 }), drops: [this.#dropNames(dir)] }
    return (await this.#call({ ...call, onReply: opened })) as CachedInode
  }
  async open(inode: CachedInode, writes: boolean): Promise<void> {
    inode.readers++
    if (writes) inode.writers++
    if (this.caps.holds(inode, inode.wanted)) this.rados.context.count('silentOpens')
    else {
      const told = (): void => void (inode.toldWanted |= writes ? FOR_READING | FOR_WRITING : FOR_READING)
      await this.#change({ op: Op.open, ino: inode.ino, args: args('open', { flags: writes ? O_RDWR : O_RDONLY }), onReply: told })
    }
  }
  close(inode: CachedInode, writes: boolean): void {
    inode.readers--
    if (writes) inode.writers--
    this.#later(() => this.caps.report(inode))
  }
  /** Runs I/O under a cap bit. The client waits in silence until the MDS grants it. */
  async #using<T>(inode: CachedInode, bit: number, work: (held: number) => Promise<T>): Promise<T> {
    // libcephfs checks the set-id bits before each write.
    const needed = bit === fileWr ? bit | authShared : bit
    const isReady = (): boolean => this.caps.holds(inode, needed) && inode.implemented === inode.issued
    while (!isReady()) await this.caps.until(isReady)
    inode.inUse = inode.issued & (bit | fileCache | fileBuffer)
    const result = await work(inode.issued)
    inode.inUse = 0
    this.caps.check(inode)
    return result
  }
  async #load(inode: CachedInode): Promise<Buffer> {
    const data = inode.data ?? (await absent((await this.caps.dataOf(inode)).read(firstObject(inode.ino)))) ?? Buffer.alloc(0)
    return Buffer.concat([data], inode.size)
  }
  async read(inode: CachedInode): Promise<Buffer> {
    if (!this.caps.holds(inode, fileShared))
      await this.#change({ op: Op.getattr, ino: inode.ino, args: args('getattr', { mask: fileShared }) })
    return this.#using(inode, fileRd, async (held) => {
      const data = await this.#load(inode)
      if (held & fileCache && !inode.buffered) inode.data = data
      return data
    })
  }
  write(inode: CachedInode, offset: number, data: Buffer): Promise<void> {
    return this.#using(inode, fileWr, async (held) => {
      const context = this.caps.contextOf(inode)
      if (held & fileBuffer && held & fileCache) {
        inode.data = written(await this.#load(inode), offset, data)
        inode.buffered ??= context
        if (inode.issued & fileBuffer) this.#later(() => void this.caps.writeBack(inode))
        else void this.caps.writeBack(inode)
      } else {
        this.rados.context.count('uncachedWrites')
        // As in libcephfs, such a write does not update the cache.
        await (await this.caps.dataOf(inode)).withSnapContext(context).operate(firstObject(inode.ino), (op) => op.write(data, offset))
      }
      inode.size = Math.max(inode.size, offset + data.length)
      this.#markDirty(inode, fileWr)
    })
  }
  /** Waits for the right to write up to this size, as a write at that offset would. The client asks for it only once. */
  reserve(inode: CachedInode, size: number): Promise<void> {
    return this.caps.until(() => {
      if (!this.caps.holds(inode, fileWr)) return false
      if (inode.maxSize >= size) return true
      inode.wantedMaxSize = Math.max(inode.wantedMaxSize, size)
      this.caps.check(inode)
      return false
    })
  }
  /** Makes every change durable, and releases all inodes that are not in use. */
  async sync(): Promise<void> {
    const { inodes, session } = this.caps
    for (const inode of [...inodes.values()]) {
      await this.caps.writeBack(inode)
      if (inode.dirty !== 0) this.caps.report(inode)
    }
    session.send(CLIENT_SESSION, 0, { op: SessionCode.flushJournal })
    await this.caps.until(() => !session.hasUnsafe && [...inodes.values()].every(({ flushing }) => flushing.size === 0))
    for (const inode of [...inodes.values()]) this.caps.trim(inode)
  }
}
