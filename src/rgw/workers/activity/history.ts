// The writer of the activity history: deletions, replacements, changes of settings and rights, sign-ins, and failed attempts at them.
//
// No request waits for its entry. Entries are written together about once a second, and wait in memory while the cluster is full or down.
// Whatever may have lost entries is recorded as a gap: a full buffer, a gateway that was killed, and a time in which the history was off.

import { isInterruption } from '../../../base/mod.ts'
import { Lock, Worker } from '../../../env/mod.ts'
import { isCode } from '../../common/errors.ts'
import type { RequestSummary } from '../../common/request-record.ts'
import type { FinishedRequest, NotedObject } from '../../http/notes.ts'
import { newTag, type StoreContext } from '../../storage/buckets/context.ts'
import { isRead, isReplacement } from '../requests/kinds.ts'
import type { GapCause, StreamName } from './events.ts'
import { append, readIndex, STREAMS, type StoredEntry, type StreamSettings } from './streams.ts'

/** The data format from which a cluster keeps a history. */
export const ACTIVITY_FORMAT = 5
export const DAY_MS = 86_400_000
/** The most objects or entries of each stream that wait in memory. Anybody can cause failures, so they are limited to a low rate. */
const WAITING_MAX: Readonly<Record<StreamName, number>> = {
  deletions: 50_000,
  replacements: 50_000,
  changes: 5000,
  'sign-ins': 1000,
  failures: 100,
}
/** With this many waiting, a write does not wait for the interval. */
const EARLY_WRITE = 10_000
const RETRY_MS = 5000

export type Actor = Partial<RequestSummary> & Pick<RequestSummary, 'timeMs' | 'api' | 'operation'>

interface Buffered {
  entries: StoredEntry[]
  items: number
  /** Stands for the entries that did not fit. */
  gap: { timeMs: number; lost: number } | undefined
  /** A write that has failed, and may have taken effect. */
  unconfirmed: { readonly entries: readonly StoredEntry[]; readonly items: number; readonly tag: string } | undefined
}

function entryOf(actor: Actor, more: Partial<StoredEntry>): StoredEntry {
  const { timeMs, id, kind, api, operation, user, accessKey, address, viaConsole } = actor
  return { timeMs, id, kind, api, operation, user, accessKey, address, viaConsole, ...more }
}

function streamOf({ kind, api, operation, key, status, user }: Actor, method: string): StreamName | undefined {
  if (kind === 'authentication-failure') return 'failures'
  // A change that has failed in the cluster may still have been applied.
  const isFailed = kind === 'refusal' || (kind === 'error' && status !== 501 && user !== undefined)
  if (isFailed) return isRead(api, method, operation) ? undefined : 'failures'
  if (kind === 'sign-in') return 'sign-ins'
  if (kind === 'deletion') return key === undefined ? 'changes' : 'deletions'
  // Programs change the tags and locks of objects as often as their data.
  if (kind === 'setting' || kind === 'rights') return key === undefined ? 'changes' : 'replacements'
  return undefined
}

export class ActivityHistory {
  /** Called with the number of entries that did not fit into memory. */
  onDropped: ((entries: number) => void) | undefined
  readonly #context: StoreContext
  readonly #buffers = new Map<StreamName, Buffered>()
  readonly #flusher: Worker
  readonly #writes = new Lock()
  /** Set in a gateway, whose options follow the cluster's configuration. */
  #unwatch: (() => void) | undefined
  #settingsAppliedMs = Number.NEGATIVE_INFINITY
  readonly #exits = new Set<string>()
  #lastWarning = ''

  constructor(context: StoreContext) {
    this.#context = context
    this.#flusher = new Worker(context.env, async () => ((await this.flush()) ? undefined : RETRY_MS))
  }

  /** Makes this writer apply the options to the stored history, from now on. */
  start(): void {
    const apply = (): void => {
      this.#settingsAppliedMs = Number.NEGATIVE_INFINITY
      this.#flusher.wake()
    }
    this.#unwatch ??= this.#context.options.onChange((name) => name.startsWith('rgw_activity_') && apply())
    if (this.#settings.isOff) apply()
  }

  get #settings(): StreamSettings & { readonly isDefault: boolean } {
    const { options } = this.#context
    return {
      isOff: !options.get('rgw_activity_history'),
      keepsMs: DAY_MS * options.get('rgw_activity_retention_days'),
      maxBytes: options.get('rgw_activity_max_bytes'),
      isDefault: !this.#unwatch,
    }
  }
  get #isOn(): boolean {
    const { options, pools } = this.#context
    return options.get('rgw_activity_history') && pools.format.current >= ACTIVITY_FORMAT
  }

  addRequest(summary: RequestSummary, { notes, method }: Pick<FinishedRequest, 'notes' | 'method'>): void {
    if (notes.objects) this.addObjects(summary, notes.objects)
    if (!notes.objects || notes.failure) this.add(summary, notes.bucketId, method)
  }

  /** Records a change, a sign-in or a failure, if the history keeps its kind. */
  add(actor: Actor, bucketId?: string, method = ''): void {
    const stream = streamOf(actor, method)
    if (!stream || !this.#isOn) return
    const { bucket, key, versionId, error, reason, names = {} } = actor
    const objects = key === undefined ? undefined : [{ key, versionId }]
    const pairs = Object.entries(names).map(([name, value]) => ({ name, value }))
    this.#push(stream, entryOf(actor, { bucket, bucketId, objects, error, reason, names: pairs }))
  }

  /** Records the objects that have been removed or replaced, and those whose removal was refused. */
  addObjects(actor: Actor, objects: readonly NotedObject[]): void {
    if (!this.#isOn) return
    const groups = objects.length === 1 ? [objects] : Map.groupBy(objects, (one) => `${one.bucketId} ${one.effect ?? one.error}`).values()
    for (const group of groups) {
      const { bucket, bucketId, effect, error, failure } = group[0] as NotedObject
      const place = { bucket, bucketId, objects: group.map(({ key, versionId }) => ({ key, versionId })) }
      if (isReplacement(effect)) this.#push('replacements', entryOf(actor, { kind: 'replacement', effect, ...place }))
      else if (effect) this.#push('deletions', entryOf(actor, { kind: 'deletion', effect, ...place }))
      else if (error === 'AccessDenied')
        this.#push(
          'failures',
          entryOf(actor, { kind: 'refusal', error, reason: failure?.reason, ...place, objects: place.objects.slice(0, 1) }),
        )
    }
  }

  addGap(cause: GapCause, timeMs = this.#context.env.clock.now()): void {
    if (this.#isOn) this.#push('changes', { timeMs: Math.floor(timeMs), kind: 'gap', effect: cause })
  }

  /** Records that these gateways have exited without writing their last entries. */
  async addExits(gateways: readonly string[]): Promise<void> {
    if (gateways.every((one) => this.#exits.has(one))) return
    for (const one of gateways) this.#exits.add(one)
    this.addGap('killed')
    await this.flush()
  }

  #push(stream: StreamName, entry: StoredEntry): void {
    let buffer = this.#buffers.get(stream)
    if (!buffer) {
      buffer = { entries: [], items: 0, gap: undefined, unconfirmed: undefined }
      this.#buffers.set(stream, buffer)
    }
    const items = entry.objects?.length || 1
    if (buffer.items + (buffer.unconfirmed?.items ?? 0) >= WAITING_MAX[stream]) {
      buffer.gap ??= { timeMs: entry.timeMs, lost: 0 }
      buffer.gap.lost += items
      if (stream !== 'failures') this.onDropped?.(items)
    } else {
      buffer.entries.push(entry)
      buffer.items += items
    }
    if (buffer.items >= EARLY_WRITE && this.#lastWarning === '') this.#flusher.wake()
    else this.#flusher.wakeAfter(this.#context.limits.activityLingerMs)
  }

  /** Writes the entries that wait. A failure is logged, and they continue to wait. @returns whether all are written. */
  flush(): Promise<boolean> {
    return this.#writes.run(async () => {
      if (this.#context.pools.format.current < ACTIVITY_FORMAT) return true
      // A stream that is damaged must not hold up the others.
      const results = [await this.#attempt(() => this.#applySettings())]
      for (const [stream, buffer] of this.#buffers) results.push(await this.#attempt(() => this.#write(stream, buffer)))
      if (results.every(Boolean)) this.#lastWarning = ''
      return results.every(Boolean)
    })
  }

  async #attempt(work: () => Promise<void>): Promise<boolean> {
    try {
      await work()
      return true
    } catch (error) {
      const err = String(error)
      // Health and the requests themselves report a cluster that is full or down.
      const isKnown = isInterruption(error) || isCode(error, 'ENOSPC', 'EDQUOT', 'EROFS', 'ETIMEDOUT')
      if (err !== this.#lastWarning && !isKnown)
        this.#context.log.warn({ err }, 'cannot write the activity history; its entries wait in memory')
      this.#lastWarning = err
      return false
    }
  }

  async #write(stream: StreamName, buffer: Buffered): Promise<void> {
    const context = this.#context
    for (let isRepeat = buffer.unconfirmed !== undefined; ; isRepeat = false) {
      if (!buffer.unconfirmed) {
        const { entries, items, gap } = buffer
        if (entries.length === 0 && !gap) return
        if (gap) entries.push({ ...gap, kind: 'gap', effect: 'dropped' })
        Object.assign(buffer, { entries: [], items: 0, gap: undefined })
        buffer.unconfirmed = { entries, items, tag: newTag(context) }
      }
      const isOff = !this.#unwatch && (await readIndex(context, 'changes'))?.index.isOff
      if (!isOff) await append(context, stream, buffer.unconfirmed.entries, this.#settings, buffer.unconfirmed.tag)
      buffer.unconfirmed = undefined
      if (!isRepeat) return
    }
  }

  /** Records that the history has been turned off or on, and removes old entries, also from the streams that receive none. */
  async #applySettings(): Promise<void> {
    const context = this.#context
    const nowMs = Math.floor(context.env.clock.now())
    if (!this.#unwatch || nowMs - this.#settingsAppliedMs < DAY_MS) return
    const settings = this.#settings
    const before = this.#settingsAppliedMs
    this.#settingsAppliedMs = nowMs
    try {
      const wasOff = (await readIndex(context, 'changes'))?.index.isOff ?? false
      const switched = wasOff === settings.isOff ? [] : [{ timeMs: nowMs, kind: 'gap', effect: settings.isOff ? 'off' : 'on' }]
      for (const stream of STREAMS) await append(context, stream, stream === 'changes' ? switched : [], settings)
    } catch (error) {
      this.#settingsAppliedMs = before
      throw error
    }
  }

  /** Whether entries are still unwritten. */
  get hasEntries(): boolean {
    return this.#buffers.values().some(({ entries, gap, unconfirmed }) => entries.length > 0 || gap || unconfirmed)
  }

  /** Writes the remaining entries. */
  async stop(): Promise<void> {
    this.#unwatch?.()
    void this.#flusher.stop()
    if (this.hasEntries) await this.flush()
  }
}
