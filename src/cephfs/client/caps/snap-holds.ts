// Snapshot holds. When a snapshot is created, writers must adopt the new snapshot context before their next write, and earlier writes
// belong to the snapshot. The client acknowledges to the MDS once all writes in flight have completed.
import type { MessageBody } from '../../../../proto/mod.ts'
import type { Inode } from '../inode.ts'
import type { MdsSession } from '../session/session.ts'
import type { InodeCache } from './inode-cache.ts'
import type { CapUpdates } from './updates.ts'

export class SnapHolds {
  readonly #session: () => MdsSession
  readonly #inodes: InodeCache
  readonly #updates: CapUpdates
  /** The inodes whose writers are blocked until the new snapshot context is in place. */
  readonly #held = new Set<Inode>()
  readonly #onIdle = new Map<Inode, (() => void)[]>()

  constructor(session: () => MdsSession, inodes: InodeCache, updates: CapUpdates) {
    this.#session = session
    this.#inodes = inodes
    this.#updates = updates
  }
  holds(inode: Inode): boolean {
    return this.#held.has(inode)
  }
  onSnap({ tid, inos, snapContext }: MessageBody<'ClientSnap'>): void {
    const inodes = inos.flatMap((ino) => this.#inodes.get(ino) ?? [])
    let busy = 0
    const finish = (): void => {
      for (const inode of inodes) {
        // Earlier writes belong to the snapshot, and so does the resulting size.
        this.#updates.sendFlush(inode)
        if (snapContext) inode.takeSnapContext(snapContext)
      }
      this.#session().send('ClientSnapAck', { tid })
    }
    for (const inode of inodes) {
      if (inode.writers === 0) continue
      busy++
      this.#held.add(inode)
      const before = this.#onIdle.get(inode) ?? []
      this.#onIdle.set(inode, before)
      before.push(() => {
        if (--busy === 0) finish()
      })
    }
    if (busy === 0) finish()
  }
  /** Called when the inode's last write in flight has completed. @returns whether a snapshot was waiting for it. */
  idle(inode: Inode): boolean {
    const idle = this.#onIdle.get(inode)
    if (!idle) return false
    this.#onIdle.delete(inode)
    this.#held.delete(inode)
    for (const callback of idle) callback()
    return true
  }
}
