// The clients that watch events on an open connection to this gateway, as `mc watch` does. Their events are not stored.

import { S3Error } from '../../common/errors.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import type { Cause, KeyChange } from './record.ts'

export interface WatchedEvent {
  readonly cause: Cause
  readonly bucket: Bucket
  /** An event name such as ObjectCreated:Put. */
  readonly name: string
  readonly change: KeyChange
  readonly at: { readonly nowMs: number; readonly sequencer: string }
}
export interface Watcher {
  readonly uid: string | undefined
  /** Must not throw. */
  offer(event: WatchedEvent): void
  /** Ends the response. Clients then reconnect. */
  end(): void
}

const WATCHERS_MAX = 128
export const WATCHERS_PER_USER_MAX = 32

export class Watchers {
  readonly #all = new Set<Watcher>()
  #isClosed = false

  get isEmpty(): boolean {
    return this.#all.size === 0
  }
  /** @throws S3Error SlowDown, ServiceUnavailable. */
  add(watcher: Watcher): void {
    if (this.#isClosed) throw new S3Error('ServiceUnavailable')
    if (this.#all.size >= WATCHERS_MAX || [...this.#all].filter(({ uid }) => uid === watcher.uid).length >= WATCHERS_PER_USER_MAX)
      throw new S3Error('SlowDown', `At most ${WATCHERS_MAX} clients can watch events, ${WATCHERS_PER_USER_MAX} of them for each user.`)
    this.#all.add(watcher)
  }
  remove(watcher: Watcher): void {
    this.#all.delete(watcher)
  }
  offer(event: WatchedEvent): void {
    for (const watcher of this.#all) watcher.offer(event)
  }
  /** Ends all responses, which would otherwise delay a stop or a snapshot. */
  close(): void {
    this.#isClosed = true
    for (const watcher of this.#all) watcher.end()
  }
}
