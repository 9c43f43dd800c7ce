// The reconnect of one of Ceph's clients after a failover. The client first resends its unsafe requests and some flushes, and then reports
// its caps. The core expects all three in one message.
import { LockRule, pb } from '../../../../proto/mod.ts'
import { BadEncoding, decode } from '../../../ceph/encoding/mod.ts'
import { type CephMessage, CLIENT_RECONNECT, inodeLocks } from '../../../ceph/mod.ts'
import type { CapsMessage, LockMessage, RequestMessage } from '../../core/runtime/ceph-messages.ts'
import { coreCaps, coreLock, coreWanted } from './conversions.ts'

/** The first version whose last byte says whether further parts follow. */
const IN_PARTS_FROM = 5
const OLDEST_VERSION = 3

export class Reconnect {
  readonly #unsafe: RequestMessage[] = []
  /** The resent flushes by inode, which are passed on with the inode's cap. */
  readonly #flushes = new Map<number, CapsMessage[]>()

  /** The client does not know the events of its requests, but their order is sufficient. */
  addUnsafe(msg: RequestMessage): void {
    this.#unsafe.push(Object.assign(msg, { event: this.#unsafe.length + 1 }))
  }
  addFlush(flush: CapsMessage): void {
    const earlier = this.#flushes.get(flush.ino)
    if (earlier) earlier.push(flush)
    else this.#flushes.set(flush.ino, [flush])
  }

  /** Converts one part of the reconnect. @throws BadEncoding. */
  part({ version, data }: CephMessage): pb.ClientReconnect {
    if (version < OLDEST_VERSION) throw new BadEncoding(`the reconnect has version ${version}, which is older than Ceph 14`)
    const wire = decode(CLIENT_RECONNECT.data, data)
    const locks: LockMessage[] = []
    const caps = wire.caps.map(([ino, { capId, path, pathBase, wanted, issued, locks: encoded }]) => {
      const { fcntl, flock } = encoded.length > 0 ? decode(inodeLocks, encoded) : inodeLocks.absent
      for (const lock of fcntl) locks.push({ ...coreLock(lock, LockRule.fcntl), ino })
      for (const lock of flock) locks.push({ ...coreLock(lock, LockRule.flock), ino })
      const flushes = this.#flushes.get(ino) ?? []
      this.#flushes.delete(ino)
      return { ino, capId, path, pathBase, wanted: coreWanted(wanted), issued: coreCaps(issued), flushes }
    })
    const last = version < IN_PARTS_FROM || wire.realms.at(-1) !== 1
    return Object.assign(new pb.ClientReconnect(), { caps, locks, last, unsafe: last ? this.#unsafe.splice(0) : [] })
  }
}
