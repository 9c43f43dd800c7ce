// The clients that watch events on an open connection to this gateway, as `mc watch` does. Their events are not stored.

import { S3Error } from '../../common/errors.ts'
import type { OnOthers, Tally, Threads } from '../../common/threads/mod.ts'
import { takePlace } from '../../common/threads/tally.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { fromPortable, type PortableBucket, portable } from '../../storage/buckets/portable.ts'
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

type PortableEvent = Omit<WatchedEvent, 'bucket'> & { readonly bucket: PortableBucket }

/** Keeps only what a record shows. A cause is usually a whole call, and a change a whole head. */
function portableEvent(threads: Threads, { cause, bucket, name, change, at }: WatchedEvent): PortableEvent {
  const { id, region, user, access, headers, verified } = cause
  const { key, size, etag, versionId, metadata } = change
  return {
    bucket: portable(threads, bucket),
    name,
    at,
    change: { key, size, etag, versionId, metadata },
    cause: {
      id,
      region,
      user: { uid: user.uid },
      access: { peer: { address: access.peer.address } },
      headers: new Map([['user-agent', headers?.get('user-agent') ?? '']]),
      ...(verified && { verified: { claim: { accessKey: verified.claim.accessKey } } }),
    },
  }
}

export class Watchers {
  /** This thread's watchers, each with the function that frees its place. */
  readonly #own = new Map<Watcher, () => void>()
  readonly #all: Tally
  readonly #offerToOthers: OnOthers<[event: PortableEvent]>
  #isClosed = false
  readonly #threads: Threads

  constructor(threads: Threads) {
    this.#threads = threads
    this.#all = threads.tally('watchers')
    this.#offerToOthers = threads.onOthers('event', (event: PortableEvent) => this.#offer({ ...event, bucket: fromPortable(event.bucket) }))
  }

  get isEmpty(): boolean {
    return this.#all.get() === 0
  }
  /** @throws S3Error SlowDown, ServiceUnavailable. */
  add(watcher: Watcher): void {
    if (this.#isClosed) throw new S3Error('ServiceUnavailable')
    const release = takePlace(this.#all, WATCHERS_MAX, watcher.uid ?? '', WATCHERS_PER_USER_MAX)
    if (!release)
      throw new S3Error('SlowDown', `At most ${WATCHERS_MAX} clients can watch events, ${WATCHERS_PER_USER_MAX} of them for each user.`)
    this.#own.set(watcher, release)
  }
  remove(watcher: Watcher): void {
    this.#own.get(watcher)?.()
    this.#own.delete(watcher)
  }
  /** Resolves once the watchers of all threads have the event, so that the event of a later request cannot overtake it. */
  async offer(event: WatchedEvent): Promise<void> {
    this.#offer(event)
    if (this.#all.get() > this.#own.size) await this.#offerToOthers(portableEvent(this.#threads, event))
  }
  #offer(event: WatchedEvent): void {
    for (const watcher of this.#own.keys()) watcher.offer(event)
  }
  /** Ends all responses, which would otherwise delay a stop or a snapshot. */
  close(): void {
    this.#isClosed = true
    for (const watcher of this.#own.keys()) watcher.end()
  }
}
