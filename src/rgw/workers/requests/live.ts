// The live view of the requests of all gateways. A follower watches one RADOS object, and the gateways send their records to it as
// notifications. Nothing is stored, and the watch of a follower that has crashed times out.
//
// An idle gateway must cost nothing, so it does not wait for followers. Instead, a request makes it ask for the object's watchers if its last
// answer is too old, and the records wait for that answer. A follower therefore receives every request that ends `tracePollMs` or more
// after its watch has begun.
import { fromUtf8, isInterruption, jsonOrUndefined, logFailure, unless, utf8 } from '../../../base/mod.ts'
import { sleep, Worker } from '../../../env/mod.ts'
import { EVEN_IF_FULL } from '../../common/rados.ts'
import type { RequestRecord } from '../../common/request-record.ts'
import { newTag, type StoreContext } from '../../storage/buckets/context.ts'

const OBJECT = 'trace'
const WAITING_MAX = 10_000
const NOTIFICATION_CHARACTERS = 256 << 10
/** The time that a follower has to acknowledge a notification. A paused follower delays the others by this much. */
const ACKNOWLEDGE_MS = 1000
const WATCH_TIMEOUT_MS = 10_000
const LINGER_MS = 20

interface Notification {
  /** With these two, a follower recognises a notification that has been sent again after a lost connection. */
  readonly sender: string
  readonly number: number
  readonly records: readonly RequestRecord[]
  /** The number of requests since the previous notification that the gateway could not send. */
  readonly dropped: number
}

export interface Follower {
  onRecord(record: RequestRecord): void
  onDropped(records: number): void
  /** Called if the watch is lost. No further record arrives. */
  onError(error: Error): void
}

export class LiveRequests {
  readonly #context: StoreContext
  readonly #sender: Worker
  /** Each function builds a record, which is unnecessary unless a follower is found. */
  #waiting: (() => RequestRecord)[] = []
  #dropped = 0
  #tag: string | undefined
  #notifications = 0
  #isFollowed = false
  #askedMs = Number.NEGATIVE_INFINITY
  readonly #ending = new AbortController()
  /** Aborts when the gateway stops, and the responses that follow requests must end. */
  readonly ended: AbortSignal = this.#ending.signal

  constructor(context: StoreContext) {
    this.#context = context
    const failed = logFailure(context.log, 'cannot send requests to the live view', 'EIO', 'ETIMEDOUT', isInterruption)
    this.#sender = new Worker(context.env, () => this.#send(), failed)
  }

  mayBeFollowed(): boolean {
    const { env, limits } = this.#context
    return this.#isFollowed || (limits.tracePollMs > 0 && env.clock.monotonic() - this.#askedMs >= limits.tracePollMs)
  }

  add(record: () => RequestRecord): void {
    if (this.#waiting.length >= WAITING_MAX) this.#dropped++
    else this.#waiting.push(record)
    this.#sender.wakeAfter(this.#isFollowed ? LINGER_MS : 0)
  }

  async #send(): Promise<void> {
    if (this.#waiting.length === 0) return
    if (!this.#isFollowed && !(await this.#findFollowers())) return
    const waiting = this.#waiting
    this.#waiting = []
    for (let sent = 0; sent < waiting.length && this.#isFollowed; ) {
      const lines: string[] = []
      for (let size = 0; size < NOTIFICATION_CHARACTERS && sent < waiting.length; size += lines.at(-1)?.length ?? 0)
        lines.push(JSON.stringify(waiting[sent++]?.()))
      await this.#notify(lines, waiting.length - sent)
    }
  }

  async #findFollowers(): Promise<boolean> {
    const { env, pools } = this.#context
    const askedMs = env.clock.monotonic()
    try {
      this.#isFollowed = ((await unless(pools.events.listWatchers(OBJECT), 'ENOENT')) ?? []).length > 0
    } finally {
      this.#askedMs = askedMs
      if (!this.#isFollowed) {
        this.#waiting = []
        this.#dropped = 0
      }
    }
    return this.#isFollowed
  }

  /** @param unsent the number of further records that are lost if this fails. */
  async #notify(lines: readonly string[], unsent: number): Promise<void> {
    const dropped = this.#dropped
    this.#dropped += lines.length + unsent
    this.#tag ??= newTag(this.#context)
    const payload = utf8(`{"sender":"${this.#tag}","number":${++this.#notifications},"dropped":${dropped},"records":[${lines.join()}]}`)
    const result = await unless(this.#context.pools.events.notify(OBJECT, payload, { timeoutMs: ACKNOWLEDGE_MS }), 'ENOENT')
    this.#dropped -= dropped + lines.length + unsent
    this.#isFollowed = result !== undefined && result.acks.length + result.timeouts.length > 0
  }

  /** Resolves once every later request of every gateway will reach the follower. Disposing of the result ends that. */
  async follow({ onRecord, onDropped, onError }: Follower, signal?: AbortSignal): Promise<AsyncDisposable> {
    const { env, pools, limits } = this.#context
    const lastNumbers = new Map<string, number>()
    const onNotify = (payload: Uint8Array): void => {
      const { sender = '', number = 0, records = [], dropped = 0 } = (jsonOrUndefined(fromUtf8(payload)) ?? {}) as Partial<Notification>
      if (number <= (lastNumbers.get(sender) ?? 0)) return
      lastNumbers.set(sender, number)
      if (dropped > 0) onDropped(dropped)
      for (const record of records) onRecord(record)
    }
    await pools.events.operate(OBJECT, (op) => op.create(), { ...EVEN_IF_FULL, signal })
    const watch = await pools.events.watch(OBJECT, { onNotify, onError }, { timeoutMs: WATCH_TIMEOUT_MS, signal })
    await sleep(env.timers, limits.tracePollMs)
    return watch
  }

  endFollowers(): void {
    this.#ending.abort()
  }
  /** Records that still wait are not sent, because a paused follower must not delay a stop. */
  stop(): void {
    this.endFollowers()
    void this.#sender.stop()
  }
}
