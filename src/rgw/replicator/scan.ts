// The scan of a bucket's existing versions, for ExistingObjectReplication and for a resync. It records its position, so any gateway can
// continue it. It waits while the queues are long, so new writes are not delayed by the whole bucket.

import type { pb } from '../../../proto/mod.ts'
import { forEachLimit } from '../../base/mod.ts'
import { sleep } from '../bucket/context.ts'
import { openHead } from '../bucket/heads.ts'
import { firstHistory, headOf, olderVersions, type Version } from '../bucket/history.ts'
import { pendingEntries } from '../bucket/index.ts'
import type { Bucket } from '../bucket/layout.ts'
import { listAllKeys } from '../bucket/list.ts'
import { SHARDS } from '../replication/queue.ts'
import { configurationOf, type ReplicationConfiguration, selectRules } from '../replication/rules.ts'
import { pendingState, revised, stateFor, withState } from '../replication/states.ts'
import type { Store } from '../store.ts'
import { withLease } from './lease.ts'

const KEYS_PER_PAGE = 500
const KEYS_AT_A_TIME = 16
const BACKLOG_MAX = 500 * SHARDS
const WAIT_MS = 500

async function versionsOf({ context }: Store, bucket: Bucket, key: string): Promise<Version[]> {
  const all: Version[] = []
  for (let more = true; more; ) {
    const page = await olderVersions(context, bucket.id, key, all.at(-1)?.id ?? '', 1000)
    all.push(...page.versions)
    more = page.more
  }
  return all.length > 0 ? all : [...(await firstHistory(context, bucket.id, key)).newest]
}

/** Marks the selected versions of a key, oldest first, because delivery can begin immediately. */
async function markKey(store: Store, bucket: Bucket, configuration: ReplicationConfiguration, key: string, all: boolean): Promise<void> {
  for (const version of (await versionsOf(store, bucket, key)).reverse()) {
    if (version.replication?.expiry || (version.replication?.replica && !all)) continue
    // A version without a head counts as untagged. Its delivery finds out whether it has been removed or lost.
    const head = version.marker ? undefined : ((await openHead(store.context, headOf(bucket.id, key, version), key))?.head ?? {})
    const rules = selectRules(configuration, key, head).filter(
      ({ existing, destination }) => all || (existing && !stateFor(version, destination.arn)),
    )
    if (rules.length === 0) continue
    await store.versions.amend(bucket, key, version.isNull ? 'null' : version.id, (now) =>
      rules.reduce((marked, rule) => {
        const { arn } = rule.destination
        const state = stateFor(marked, arn)
        // A version that was copied is first looked up at the destination, and is copied again only if it is missing there.
        return state && !all ? marked : withState(marked, arn, { ...state, ...pendingState(rule) })
      }, revised(now)),
    )
  }
}

/** Waits for the writes that began before the rules changed. The listing would miss their versions. */
async function waitForWrites({ context }: Store, bucket: Bucket, signal: AbortSignal): Promise<void> {
  const tags = async (): Promise<string[]> => (await Array.fromAsync(pendingEntries(context, bucket.id))).map(({ tag }) => tag)
  const earlier = new Set(await tags())
  while (earlier.size > 0 && !signal.aborted && (await tags()).some((tag) => earlier.has(tag))) await sleep(context.env.timers, WAIT_MS)
}

async function scanPage(store: Store, given: Bucket, scan: pb.RgwReplicationScan, signal: AbortSignal): Promise<'more' | 'gone'> {
  const queues = store.replication.queuesOf(given)
  store.buckets.forget(given.name)
  const bucket = await store.buckets.find(given.name)
  if (bucket?.id !== given.id) return 'gone'
  const configuration = configurationOf(bucket)
  if (!configuration) return queues.advanceScan(scan, undefined).then(() => 'more')
  const backlogs = await Promise.all([...configuration.destinations.keys()].map((arn) => queues.backlog(arn, 2 * BACKLOG_MAX)))
  // A destination that is unavailable must not stop the scan for the others.
  if (backlogs.every(({ pending }) => pending > BACKLOG_MAX)) return sleep(store.context.env.timers, WAIT_MS).then(() => 'more')
  if (scan.after === '') await waitForWrites(store, bucket, signal)
  const page = await listAllKeys(store.context, store.index, bucket, { prefix: '', delimiter: '', after: scan.after, max: KEYS_PER_PAGE })
  await forEachLimit(page.entries, KEYS_AT_A_TIME, async ({ key }) => {
    signal.throwIfAborted()
    await markKey(store, bucket, configuration, key, scan.all)
  })
  signal.throwIfAborted()
  await queues.advanceScan(scan, page.truncated ? page.last : undefined)
  return 'more'
}

/** Continues a bucket's scan to its end, unless another gateway is doing that. */
export async function runScan(store: Store, bucket: Bucket, stop: AbortSignal): Promise<void> {
  const queues = store.replication.queuesOf(bucket)
  if (!(await queues.scan())) return
  await withLease(store.context, { queues, shard: 0, name: 'scan', stop }, async (signal) => {
    for (let scan = await queues.scan(); scan && !signal.aborted; scan = await queues.scan())
      if ((await scanPage(store, bucket, scan, signal)) === 'gone') return
  })
}
