// The scan of a bucket's existing versions, for ExistingObjectReplication and for a resync. It records its position, so any gateway can
// continue it. It waits while the queues are long, so new writes are not delayed by the whole bucket.

import type { pb } from '../../../../proto/mod.ts'
import { forEachLimit } from '../../../base/mod.ts'
import { sleep } from '../../../env/mod.ts'
import { isCode } from '../../common/errors.ts'
import { allVersions, clientVersionId, type Version } from '../../storage/buckets/history.ts'
import { pendingEntries } from '../../storage/buckets/index/index.ts'
import { listAllKeys } from '../../storage/buckets/index/list.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { SHARDS } from '../../workers/replication/queue.ts'
import { configurationOf, type ReplicationConfiguration, type ReplicationRule, selectRules } from '../../workers/replication/rules.ts'
import { pendingState, revised, stateFor, withState } from '../../workers/replication/states.ts'
import type { Store } from '../store.ts'
import { KeyStates } from './key-states.ts'
import { withLease } from './lease.ts'
import type { ReplicatorServices } from './outgoing.ts'
import { scheduleRecheck } from './rechecks.ts'
import { Damage, SourceKey } from './source.ts'

const KEYS_PER_PAGE = 500
const KEYS_AT_A_TIME = 16
const BACKLOG_MAX = 500 * SHARDS
const WAIT_MS = 500

/** The bucket that is being scanned. `all` is set for a resync. */
interface Scanned {
  readonly bucket: Bucket
  readonly configuration: ReplicationConfiguration
  readonly all: boolean
  readonly signal: AbortSignal
}

const isWanted = ({ existing, destination }: ReplicationRule, version: Version, all: boolean): boolean =>
  all || (existing && !stateFor(version, destination.arn))

/** Lists a version whose tags cannot be read as failed, for each destination that may select it. A recheck then applies the rules. */
async function markDamaged(
  services: ReplicatorServices,
  { bucket, configuration, all }: Scanned,
  key: string,
  version: Version,
  { message }: Damage,
): Promise<void> {
  const rules = configuration.rules.filter((rule) => rule.enabled && key.startsWith(rule.prefix) && isWanted(rule, version, all))
  for (const arn of new Set(rules.map(({ destination }) => destination.arn))) {
    const states = new KeyStates(services, bucket, key, arn)
    await states.reportFailure(version, message)
    await scheduleRecheck(states, clientVersionId(version), all)
  }
}

/** @returns the destinations that select the version. @throws Damage. */
async function markVersion(services: ReplicatorServices, scanned: Scanned, key: string, version: Version): Promise<string[]> {
  const { bucket, configuration, all, signal } = scanned
  const opened = version.marker ? undefined : await new SourceKey(services, bucket, key, signal).open(version)
  if (!version.marker && !opened) return []
  const rules = selectRules(configuration, key, opened?.head).filter((rule) => isWanted(rule, version, all))
  if (rules.length === 0) return []
  await services.store.versions.amend(bucket, key, version.isNull ? 'null' : version.id, (now) =>
    rules.reduce((marked, rule) => {
      const { arn } = rule.destination
      const state = stateFor(marked, arn)
      // A version that was copied is first looked up at the destination, and is copied again only if it is missing there.
      return state && !all ? marked : withState(marked, arn, { ...state, ...pendingState(rule) })
    }, revised(now)),
  )
  return rules.map(({ destination }) => destination.arn)
}

/** Marks the selected versions of a key, oldest first, because delivery can begin immediately. A resync then queues its comparison. */
async function markKey(services: ReplicatorServices, scanned: Scanned, key: string): Promise<void> {
  const { store } = services
  const { bucket, all } = scanned
  const arns = new Set<string>()
  const versions = await allVersions(store.context, bucket.id, key).catch(async (error: unknown) => {
    if (!isCode(error, 'EIO')) throw error
    // A key whose records cannot be read must not stop the scan.
    const reason = `the key's versions cannot be read: ${(error as Error).message}; run 'sepiola replication resync' when it has been repaired`
    const rules = scanned.configuration.rules.filter(({ enabled, prefix }) => enabled && key.startsWith(prefix))
    for (const { destination } of rules) await store.replication.queuesOf(bucket).setFailure(destination.arn, key, '', reason)
    return []
  })
  for (const version of versions.reverse()) {
    if (version.replication?.expiry || (version.replication?.replica && !all)) continue
    try {
      for (const arn of await markVersion(services, scanned, key, version)) arns.add(arn)
    } catch (error) {
      if (!(error instanceof Damage)) throw error
      await markDamaged(services, scanned, key, version, error)
    }
  }
  if (all && arns.size > 0) await store.replication.enqueueComparison(bucket, key, [...arns])
}

/** Waits for the writes that began before the rules changed. The listing would miss their versions. */
async function waitForWrites({ context }: Store, bucket: Bucket, signal: AbortSignal): Promise<void> {
  const tags = async (): Promise<string[]> => (await Array.fromAsync(pendingEntries(context, bucket.id))).map(({ tag }) => tag)
  const earlier = new Set(await tags())
  while (earlier.size > 0 && !signal.aborted && (await tags()).some((tag) => earlier.has(tag))) await sleep(context.env.timers, WAIT_MS)
}

async function scanPage(
  services: ReplicatorServices,
  given: Bucket,
  scan: pb.RgwReplicationScan,
  signal: AbortSignal,
): Promise<'more' | 'gone'> {
  const { store } = services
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
    await markKey(services, { bucket, configuration, all: scan.all, signal }, key)
  })
  signal.throwIfAborted()
  await queues.advanceScan(scan, page.truncated ? page.last : undefined)
  return 'more'
}

/** Continues a bucket's scan to its end, unless another gateway is doing that. */
export async function runScan(services: ReplicatorServices, bucket: Bucket, stop: AbortSignal): Promise<void> {
  const { store } = services
  const queues = store.replication.queuesOf(bucket)
  if (!(await queues.scan())) return
  await withLease(store.context, { queues, shard: 0, name: 'scan', stop }, async (signal) => {
    for (let scan = await queues.scan(); scan && !signal.aborted; scan = await queues.scan())
      if ((await scanPage(services, bucket, scan, signal)) === 'gone') return
  })
}
