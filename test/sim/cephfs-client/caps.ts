// The cap table of a CephFS client: its inodes and realms, the messages about them, and the write-back of buffered data.
import { decode, encode, Reader, type Value } from '../../../src/ceph/encoding/mod.ts'
import {
  CapBit,
  CapCode,
  CLIENT_CAP_RELEASE,
  CLIENT_CAPS,
  CLIENT_RECONNECT,
  CLIENT_SNAP,
  type inodeStat,
  plainRealms,
  type SnapRealm,
} from '../../../src/ceph/mod.ts'
import { CephIoCtx } from '../ceph-client/ioctx.ts'
import type { CephRados } from '../ceph-client/rados.ts'
import { insist } from '../ceph-client/wire/encoding.ts'
import { CachedInode, type SnapContext } from './inode.ts'
import { MdsSession, type SessionOwner } from './session.ts'

/** The longest delay of a write-back that a revoke has started, and of a release. */
const [WRITE_BACK_MS_MAX, RELEASE_MS_MAX] = [100, 1000]
/** The end of a reconnect of version 5 without realms. */
const NO_REALMS = new Uint8Array(5)

export const firstObject = (ino: number): string => `${ino.toString(16)}.00000000`

export class CapTable implements SessionOwner {
  readonly session: MdsSession
  readonly inodes = new Map<number, CachedInode>()
  /** The OSDMap epoch that I/O waits for. Every cap message and release repeats it. */
  osdBarrier = 0
  readonly #rados: CephRados
  readonly #realms = new Map<number, SnapContext>()
  #waiting: (() => void)[] = []
  #lastFlushTid = 0
  /** Counts the MDSs that the client has reconnected to. Releases are not carried over to the next. */
  #generation = 0

  constructor(rados: CephRados) {
    this.#rados = rados
    this.session = new MdsSession(rados, this)
  }
  holds(inode: CachedInode, bits: number): boolean {
    return this.session.hasLease && (inode.issued & bits) === bits
  }
  /** Resolves once the condition holds. It is tested after every message. @throws Error if the session ends first. */
  async until(isMet: () => boolean): Promise<void> {
    while (!isMet()) {
      if (this.session.ended) throw new Error(this.session.ended)
      await new Promise<void>((resolve) => this.#waiting.push(resolve))
    }
  }
  onLease(): void {
    for (const resolve of this.#waiting.splice(0)) resolve()
  }
  contextOf({ realm, ino }: CachedInode): SnapContext {
    const context = this.#realms.get(realm)
    insist(context !== undefined, `inode ${ino.toString(16)} is in realm ${realm.toString(16)}, which the MDS has not described`)
    return context as SnapContext
  }
  async dataOf({ pool }: CachedInode): Promise<CephIoCtx> {
    await this.#rados.objecter.waitForMap(this.osdBarrier)
    return new CephIoCtx(this.#rados, { pool })
  }

  #trace(what: string, ino: number, { caps, ...fields }: Record<string, number>): void {
    this.#rados.context.env.log.debug({ ino: ino.toString(16), caps: caps?.toString(16), ...fields }, what)
  }

  // --- from the MDS ---
  takeRealms(realms: readonly SnapRealm[]): void {
    for (const { ino, seq, snaps } of realms) if (seq > (this.#realms.get(ino)?.seq ?? -1)) this.#realms.set(ino, { seq, snaps })
  }
  take(stat: Value<typeof inodeStat>): CachedInode {
    const inode = this.inodes.get(stat.ino) ?? new CachedInode(stat.ino)
    const { caps, capId, seq, realm } = stat.cap
    this.inodes.set(stat.ino, inode)
    insist(caps !== 0, `a reply has no cap for inode ${stat.ino.toString(16)}`)
    insist(inode.capId === 0 || inode.capId === capId, `the cap id of inode ${stat.ino.toString(16)} has changed`)
    this.#trace('reply', stat.ino, { seq, caps, size: stat.size, nlink: stat.nlink })
    inode.update(stat, caps, seq, true)
    Object.assign(inode, { capId, realm, issueSeq: seq })
    this.onLease()
    return inode
  }
  onMessage(type: number, tid: number, front: Uint8Array): void {
    if (type === CLIENT_CAPS.type) this.#onCaps(tid, decode(CLIENT_CAPS.front, front))
    if (type === CLIENT_SNAP.type) {
      const { split, inodeCount, tail } = decode(CLIENT_SNAP.front, front)
      const reader = new Reader(tail)
      const inos = Array.from({ length: inodeCount }, () => reader.u64())
      this.takeRealms(plainRealms.read(reader))
      for (const inode of inos.flatMap((ino) => this.inodes.get(ino) ?? [])) inode.realm = split
    }
    this.onLease()
  }
  #onCaps(tid: number, message: Value<typeof CLIENT_CAPS.front>): void {
    const { op, ino, capId, seq, caps } = message
    const inode = this.inodes.get(ino)
    this.#trace('received', ino, { op, seq, caps, size: message.size, nlink: message.nlink, tid })
    this.osdBarrier = Math.max(this.osdBarrier, message.osdBarrier)
    if (!inode) {
      if (op === CapCode.grant || op === CapCode.revoke) this.session.send(CLIENT_CAP_RELEASE, 0, { caps: [{ ino, capId, issueSeq: seq }] })
    } else if (op === CapCode.flushAck) {
      for (const flushed of inode.flushing.keys()) if (flushed <= tid) inode.flushing.delete(flushed)
    } else if (op === CapCode.export) {
      insist(inode.isIdle || capId !== inode.capId, `the MDS has dropped inode ${ino.toString(16)}, which is in use`)
      if (capId === inode.capId) this.inodes.delete(ino)
    } else {
      // libcephfs 16 does not answer the revoke of bits that it has already released with a request.
      const losesBits = (inode.issued & ~caps) !== 0
      inode.update(message, caps, seq, false)
      if (op === CapCode.revoke && losesBits) this.#revoked(inode)
      else if (inode.nlink === 0) this.trim(inode)
    }
  }
  #revoked(inode: CachedInode): void {
    const { env, count } = this.#rados.context
    this.report(inode)
    if (!inode.buffered || (inode.issued & inode.used) === inode.used) return
    count('answeredWhileFlushing')
    env.timers.after(env.random.below(WRITE_BACK_MS_MAX), () => void this.writeBack(inode))
  }

  // --- to the MDS ---
  /** Reports the cap only if the MDS waits for that, or if the client wants something that it has neither been granted nor asked for. */
  check(inode: CachedInode): void {
    const isReleasing = (inode.implemented & ~inode.issued & ~inode.used) !== 0
    const needsSize = inode.wantedMaxSize > Math.max(inode.maxSize, inode.requestedMaxSize)
    if (isReleasing || needsSize || inode.wanted & ~(inode.toldWanted | inode.issued)) this.report(inode)
  }
  report(inode: CachedInode): void {
    if (this.inodes.get(inode.ino) !== inode) return
    if (inode.mustKick) this.#kick(inode)
    const { dirty } = inode
    if (dirty !== 0) inode.flushing.set(++this.#lastFlushTid, dirty)
    inode.dirty = 0
    inode.releaseUnneeded()
    this.#trace('reports', inode.ino, { seq: inode.seq, caps: inode.implemented, wanted: inode.wanted, dirty, size: inode.size })
    this.session.send(CLIENT_CAPS, dirty === 0 ? 0 : this.#lastFlushTid, { ...inode.report(dirty), osdBarrier: this.osdBarrier })
  }
  #kick(inode: CachedInode): void {
    inode.mustKick = false
    for (const [tid, dirty] of inode.flushing) this.session.send(CLIENT_CAPS, tid, inode.report(dirty))
  }
  async writeBack(inode: CachedInode): Promise<void> {
    await this.until(() => !inode.isWritingBack)
    const { data, buffered } = inode
    if (!data || !buffered) return
    inode.isWritingBack = true
    await (await this.dataOf(inode)).withSnapContext(buffered).operate(firstObject(inode.ino), (op) => op.write(data, 0))
    inode.isWritingBack = false
    if (inode.data === data) inode.buffered = undefined
    this.check(inode)
    this.onLease()
    await this.writeBack(inode)
  }
  /** Forgets an unused inode. The release is sent later, so it can cross a message that carries the cap. */
  trim(inode: CachedInode): void {
    if (!inode.isIdle || !this.inodes.delete(inode.ino)) return
    const { env } = this.#rados.context
    const generation = this.#generation
    env.timers.after(env.random.below(RELEASE_MS_MAX), () => {
      if (generation === this.#generation) this.session.send(CLIENT_CAP_RELEASE, 0, { caps: [inode], osdBarrier: this.osdBarrier })
    })
  }

  // --- after a failover ---
  onReconnect(): void {
    this.#generation++
    for (const inode of this.inodes.values()) {
      const isHeld = (inode.flushingBits & ~inode.issued) === 0
      Object.assign(inode, { seq: 0, issueSeq: 0, issued: inode.implemented, mustKick: inode.flushing.size > 0 })
      this.#trace('reconnects', inode.ino, { caps: inode.issued, flushing: inode.flushingBits })
      if (isHeld) continue
      this.#rados.context.count('earlyFlushes')
      this.#kick(inode)
    }
    // An open file may have no path, so this client never gives one.
    const caps = [...this.inodes.values()].map(
      (inode) => [inode.ino, { capId: inode.capId, wanted: inode.wanted, issued: inode.issued }] as const,
    )
    for (const inode of this.inodes.values()) inode.toldWanted = inode.wanted
    this.session.sendEncoded(CLIENT_RECONNECT, 0, { data: Buffer.from(encode(CLIENT_RECONNECT.data, { caps, realms: NO_REALMS })) })
  }
  onActive(): void {
    for (const inode of this.inodes.values()) {
      if (inode.mustKick) this.#kick(inode)
      inode.requestedMaxSize = 0
      if (inode.issued & CapBit.fileWr) this.check(inode)
    }
  }
}
