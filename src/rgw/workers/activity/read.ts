// Reads the activity history: merges its streams, newest first, and selects the events that match a filter. Gaps always match, unless they
// concern only kinds of events that the filter excludes.
import type { pb } from '../../../../proto/mod.ts'
import type { Api, RequestKind } from '../../common/request-record.ts'
import type { StoreContext } from '../../storage/buckets/context.ts'
import type { ActivityEvent, ActivityGap, ActivityState, GapCause, StreamName } from './events.ts'
import { ACTIVITY_FORMAT, DAY_MS } from './history.ts'
import { readIndex, STREAMS, secondOf, secondsOf } from './streams.ts'

export interface ActivityFilter {
  readonly kinds?: readonly RequestKind[] | undefined
  /** Selects every bucket that has had this name. */
  readonly bucket?: string | undefined
  readonly bucketId?: string | undefined
  /** A key, or the start of keys. */
  readonly prefix?: string | undefined
  /** A part of the key, the user, the access key, the address, the operation or another name, in any letter case. */
  readonly text?: string | undefined
  /** A user, an access key or an address. */
  readonly who?: string | undefined
  /** Selects the events before this second. */
  readonly beforeSecond?: number | undefined
}

const STREAMS_OF: Readonly<Record<RequestKind, readonly StreamName[]>> = {
  deletion: ['deletions', 'changes'],
  replacement: ['replacements'],
  setting: ['changes', 'replacements'],
  rights: ['changes', 'replacements'],
  'sign-in': ['sign-ins'],
  'authentication-failure': ['failures'],
  refusal: ['failures'],
  error: ['failures'],
}
export const ACTIVITY_KINDS = Object.keys(STREAMS_OF) as RequestKind[]

type Item = ActivityEvent | ActivityGap

function* eventsOf(entry: pb.RgwActivityEntry, filter: ActivityFilter): Generator<ActivityEvent> {
  const { timeMs, user, accessKey, address, bucket, operation } = entry
  const kind = entry.kind as RequestKind
  if (filter.kinds?.includes(kind) === false || (filter.bucket ?? bucket) !== bucket) return
  if ((filter.bucketId ?? entry.bucketId) !== entry.bucketId) return
  if (filter.who !== undefined && ![user, accessKey, address].includes(filter.who)) return
  const names = entry.names.map(({ name, value }): [string, string] => [name ?? '', value ?? ''])
  const wanted = filter.text?.toLowerCase() ?? ''
  const has = (text: string): boolean => text.toLowerCase().includes(wanted)
  const isEntryWanted = wanted === '' || [user, accessKey, address, bucket, operation, ...names.map(([, value]) => value)].some(has)
  for (const { key, versionId } of entry.objects.length > 0 ? entry.objects : [{}]) {
    if (!(key ?? '').startsWith(filter.prefix ?? '') || !(isEntryWanted || has(key ?? ''))) continue
    yield {
      timeMs,
      kind,
      id: entry.id || undefined,
      api: entry.api as Api,
      operation,
      user: user || undefined,
      accessKey: accessKey || undefined,
      address: address || undefined,
      viaConsole: entry.viaConsole || undefined,
      bucket: bucket || undefined,
      key: key || undefined,
      versionId: versionId || undefined,
      effect: (entry.effect as ActivityEvent['effect']) || undefined,
      names: names.length > 0 ? Object.fromEntries(names) : undefined,
      error: entry.error || undefined,
      reason: entry.reason || undefined,
    }
  }
}

/** @param isWanted false for the stream of changes if it is read only for the gaps that concern all streams. */
async function* itemsOf(context: StoreContext, stream: StreamName, filter: ActivityFilter, isWanted: boolean): AsyncGenerator<Item> {
  const index = (await readIndex(context, stream))?.index
  if (!index) return
  const oldestMs = context.env.clock.now() - index.keepsMs
  const beforeMs = 1000 * (filter.beforeSecond ?? Number.POSITIVE_INFINITY)
  for await (const entries of secondsOf(context, stream, filter.beforeSecond)) {
    // An entry can arrive after its second has been evicted.
    if (secondOf(entries[0]?.timeMs ?? 0) < secondOf(Math.max(oldestMs, index.evictedBeforeMs))) break
    for (const entry of entries.reverse().sort((a, b) => b.timeMs - a.timeMs)) {
      const { timeMs, kind, effect, lost } = entry
      if (timeMs < oldestMs) break
      if (kind !== 'gap') yield* eventsOf(entry, filter)
      else if (lost === 0) yield { timeMs, kind, cause: effect as GapCause }
      else if (isWanted) yield { timeMs, kind, cause: 'dropped', stream, lost }
    }
  }
  // The entries may have been evicted while they were read.
  const timeMs = ((await readIndex(context, stream))?.index.evictedBeforeMs ?? 0) - 1
  if (isWanted && timeMs >= Math.max(0, oldestMs) && timeMs < beforeMs) yield { timeMs, kind: 'gap', cause: 'evicted', stream }
}

/** It needs memory for one second of each stream. */
export async function* readActivity(context: StoreContext, filter: ActivityFilter = {}): AsyncGenerator<Item> {
  const ofBuckets = (kind: RequestKind): boolean => kind !== 'sign-in' || (filter.bucket ?? filter.bucketId) === undefined
  const wanted = (filter.kinds ?? ACTIVITY_KINDS).filter(ofBuckets).flatMap((kind) => STREAMS_OF[kind])
  const streams = STREAMS.filter((stream) => stream === 'changes' || wanted.includes(stream))
  const heads = await Promise.all(
    streams.map(async (stream) => {
      const items = itemsOf(context, stream, filter, wanted.includes(stream))
      return { items, next: (await items.next()).value as Item | undefined }
    }),
  )
  for (;;) {
    const newest = heads.reduce((best, head) => ((head.next?.timeMs ?? -1) > (best.next?.timeMs ?? -1) ? head : best))
    if (!newest.next) return
    yield newest.next
    newest.next = (await newest.items.next()).value
  }
}

export async function activityState(context: StoreContext): Promise<ActivityState> {
  const index = (await readIndex(context, 'changes'))?.index
  const keepsDays = index ? index.keepsMs / DAY_MS : context.options.get('rgw_activity_retention_days')
  return { state: context.pools.format.current < ACTIVITY_FORMAT ? 'not-finalized' : index?.isOff ? 'off' : 'on', keepsDays }
}
