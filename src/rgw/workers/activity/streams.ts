// The storage of the activity history. It has a few streams, and each has its own share of the size limit, so that a flood of one kind of
// entry cannot evict another kind.
//
// A stream is one RADOS object. Its omap holds batches of entries, each from one second, with the newest second first. Its attribute holds
// an index that divides the stream into a few spans of time with their sizes. One guarded write adds batches, updates the index and removes
// the oldest spans, so the size is exact after any crash and with any number of writers.
import { pb } from '../../../../proto/mod.ts'
import { unless } from '../../../base/mod.ts'
import { sleep } from '../../../env/mod.ts'
import { isCode } from '../../common/errors.ts'
import { EVEN_IF_FULL } from '../../common/rados.ts'
import { newTag, type StoreContext } from '../../storage/buckets/context.ts'
import { decodeRecord, encodeRecord } from '../../storage/buckets/layout.ts'
import type { StreamName } from './events.ts'

/** The streams, with their shares of the size limit. */
const SHARES: Readonly<Record<StreamName, number>> = {
  deletions: 1 / 2,
  replacements: 1 / 4,
  changes: 1 / 8,
  'sign-ins': 1 / 16,
  failures: 1 / 16,
}
export const STREAMS = Object.keys(SHARES) as StreamName[]

export type StoredEntry = pb.RgwActivityEntry.$Properties & { readonly timeMs: number }
export interface StreamSettings {
  readonly isOff: boolean
  readonly keepsMs: number
  /** The limit of all streams together. */
  readonly maxBytes: number
}
type Span = { firstSecond: number; lastSecond: number; bytes: number }
type Context = Pick<StoreContext, 'env' | 'pools'>

const INDEX = 'index'
const SPANS = 16
const SPAN_SECONDS_MAX = 86_400
/** What a key costs in the OSD's database. It also keeps the number of keys below the threshold of Ceph's warning about large omaps. */
const BATCH_OVERHEAD_BYTES = 192
const BATCH_ITEMS = 200
const ATTEMPTS = 20
const SECOND_DIGITS = 12

export const secondOf = (ms: number): number => Math.max(0, Math.floor(ms / 1000))
const inverted = (second: number): number => 10 ** SECOND_DIGITS - 1 - second
const prefixOf = (second: number): string => String(inverted(second)).padStart(SECOND_DIGITS, '0')
const AFTER_ALL = ':'

export async function readIndex(
  { pools }: Context,
  stream: StreamName,
): Promise<{ bytes: Uint8Array; index: pb.RgwActivityIndex } | undefined> {
  const bytes = await unless(pools.activity.getXattr(stream, INDEX), 'ENOENT')
  return bytes && { bytes, index: decodeRecord(pb.RgwActivityIndex, bytes, 'the index of the activity history') as pb.RgwActivityIndex }
}

/** What the requests of a busy client have in common. They are two thirds of an entry's size. */
const SHARED = ['kind', 'api', 'operation', 'user', 'accessKey', 'address', 'viaConsole', 'bucket', 'bucketId', 'effect'] as const

const withoutRepeats = (entries: readonly StoredEntry[]): StoredEntry[] =>
  entries.map((entry, at) => {
    const { timeMs, id, objects, names, error, reason, lost } = entry
    const repeats = at > 0 && SHARED.every((field) => entry[field] === entries[at - 1]?.[field])
    return repeats ? { timeMs, id, objects, names, error, reason, lost, repeats } : entry
  })

function withRepeats(entries: pb.RgwActivityEntry[]): pb.RgwActivityEntry[] {
  for (const [at, entry] of entries.entries())
    if (entry.repeats) for (const field of SHARED) Object.assign(entry, { [field]: entries[at - 1]?.[field] })
  return entries
}

function batchesOf(entries: readonly StoredEntry[], tag: string): { key: string; second: number; value: Uint8Array }[] {
  const batches: { second: number; items: number; entries: StoredEntry[] }[] = []
  const open = new Map<number, (typeof batches)[number]>()
  for (const entry of entries) {
    const second = secondOf(entry.timeMs)
    let batch = open.get(second)
    if (!batch || batch.items >= BATCH_ITEMS) {
      batch = { second, items: 0, entries: [] }
      open.set(second, batch)
      batches.push(batch)
    }
    batch.entries.push(entry)
    batch.items += entry.objects?.length || 1
  }
  return batches.map(({ second, entries }, n) => ({
    key: `${prefixOf(second)}.${tag}.${n}`,
    second,
    value: encodeRecord(pb.RgwActivity, { entries: withoutRepeats(entries) }),
  }))
}

/** Counts a batch in the span of its second. The spans stay sorted and disjoint, even if a clock has jumped. */
function account(spans: Span[], second: number, bytes: number, spanBytes: number): void {
  const at = spans.findLastIndex(({ firstSecond }) => firstSecond <= second)
  const span = spans[at]
  if (span && (second <= span.lastSecond || (span.bytes < spanBytes && second - span.firstSecond < SPAN_SECONDS_MAX))) {
    span.lastSecond = Math.max(span.lastSecond, second)
    span.bytes += bytes
  } else spans.splice(at + 1, 0, { firstSecond: second, lastSecond: second, bytes })
}

/** Takes the spans that are too old or too many from the list. @returns the last second that is removed, for either reason and for the size. */
function trim(spans: Span[], oldestSecond: number, maxBytes: number): { removed?: number; evicted?: number } {
  const result: ReturnType<typeof trim> = {}
  let total = spans.reduce((sum, { bytes }) => sum + bytes, 0)
  for (let span = spans[0]; span && (span.lastSecond < oldestSecond || total > maxBytes); span = spans[0]) {
    spans.shift()
    total -= span.bytes
    result.removed = span.lastSecond
    if (span.lastSecond >= oldestSecond) result.evicted = span.lastSecond
  }
  return result
}

/**
 * Adds entries to a stream, and applies the limits. Repeating a failed call with the same tag adds no entry twice.
 * @param given the gateways' settings. A command does not know them, and uses those of the last write.
 */
export async function append(
  context: Context,
  stream: StreamName,
  entries: readonly StoredEntry[],
  given: StreamSettings & { readonly isDefault?: boolean },
  tag = newTag(context),
): Promise<void> {
  const { env, pools } = context
  const batches = batchesOf(entries, tag)
  for (let attempt = 1; ; attempt++) {
    const stored = await readIndex(context, stream)
    if (!stored && batches.length === 0) return
    const { isOff, keepsMs, maxBytes } = (given.isDefault && stored?.index) || given
    const streamBytes = maxBytes * SHARES[stream]
    const spans = (stored?.index.spans ?? []).map((span) => ({ ...span }) as Span)
    for (const { second, value } of batches) account(spans, second, value.length + BATCH_OVERHEAD_BYTES, streamBytes / SPANS)
    const { removed = -1, evicted = -1 } = trim(spans, secondOf(env.clock.now() - keepsMs), streamBytes)
    const evictedBeforeMs = Math.max(stored?.index.evictedBeforeMs ?? 0, (evicted + 1) * 1000)
    const index = encodeRecord(pb.RgwActivityIndex, { spans, evictedBeforeMs, isOff, keepsMs, maxBytes })
    if (stored && batches.length === 0 && Buffer.compare(index, stored.bytes) === 0) return
    const kept = batches.filter(({ second }) => second > removed).map(({ key, value }): [string, Uint8Array] => [key, value])
    try {
      await pools.activity.operate(
        stream,
        (op) => {
          if (stored) op.cmpXattr(INDEX, 'eq', stored.bytes)
          else op.create({ exclusive: true })
          // Ceph requires this step to precede omapSet.
          if (removed >= 0) op.omapRmRange(prefixOf(removed), AFTER_ALL)
          if (kept.length > 0) op.omapSet(kept)
          op.setXattr(INDEX, index)
        },
        kept.length === 0 ? EVEN_IF_FULL : undefined,
      )
      return
    } catch (error) {
      if (!isCode(error, 'ECANCELED', 'EEXIST', 'ENOENT') || attempt === ATTEMPTS) throw error
    }
    await sleep(env.timers, env.random.below(5 * attempt))
  }
}

/** Yields the entries before a second, in lists of one second each, with the newest second first. */
export async function* secondsOf({ pools }: Context, stream: StreamName, beforeSecond?: number): AsyncGenerator<pb.RgwActivityEntry[]> {
  const range = beforeSecond === undefined ? {} : { after: prefixOf(beforeSecond) + AFTER_ALL }
  let entries: pb.RgwActivityEntry[] = []
  let prefix = ''
  for await (const [key, bytes] of pools.activity.omapEntries(stream, { ...range, pageSize: 100 })) {
    if (!key.startsWith(prefix) && entries.length > 0) {
      yield entries
      entries = []
    }
    prefix = key.slice(0, SECOND_DIGITS)
    entries.push(...withRepeats(decodeRecord(pb.RgwActivity, bytes, 'the activity history').entries as pb.RgwActivityEntry[]))
  }
  if (entries.length > 0) yield entries
}
