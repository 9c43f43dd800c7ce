// Reads damaged versions again at growing intervals, and queues each version when it has been repaired. Until then it is listed as failed.

import type { Bucket } from '../../storage/buckets/layout.ts'
import type { QueueEntry } from '../../workers/replication/queue.ts'
import { configurationOf, selectRules } from '../../workers/replication/rules.ts'
import { pendingState, revised, stateFor, withState } from '../../workers/replication/states.ts'
import { KeyStates } from './key-states.ts'
import { withLease } from './lease.ts'
import type { ReplicatorServices } from './outgoing.ts'
import { Refusal } from './refusals.ts'
import { Damage, SourceKey } from './source.ts'

const DELAY_MS_MAX = 10 * 60_000
const PAGE = 100

/** @param resync whether the version is then selected even without ExistingObjectReplication. */
export async function scheduleRecheck({ services, bucket, key, arn }: KeyStates, versionId: string, resync: boolean): Promise<void> {
  const { replication, context } = services.store
  await replication.queuesOf(bucket).addRecheck({ arn, key, versionId, resync, delayMs: context.limits.replicationSweepMs })
}

/** @throws Damage if the version is still damaged. */
async function recheck(states: KeyStates, { versionId, resync }: QueueEntry, signal: AbortSignal): Promise<void> {
  const { services, bucket, key, arn } = states
  const configuration = configurationOf(bucket)
  const version = configuration?.destinations.has(arn) ? await states.find(versionId) : undefined
  const state = version && stateFor(version, arn)
  using _hold = services.store.gc.readers.hold(bucket.id, key)
  const source = new SourceKey(services, bucket, key, signal)
  const opened = version && (await source.open(version))
  if (!configuration || !version || !opened) return states.setFailure(versionId, undefined)
  // A scan could not read the tags of a version without a state.
  const rule = selectRules(configuration, key, opened.head).find(
    ({ destination, existing }) => destination.arn === arn && (existing || resync),
  )
  if (!state && !rule) return states.setFailure(versionId, undefined)
  try {
    for await (const _ of (await source.readerOf(opened))(0, opened.head.size));
  } catch (error) {
    // The delivery reports any other refusal.
    if (error instanceof Damage || !(error instanceof Refusal)) throw error
  }
  // The object that was written before versioning has no history yet, which only this kind of change creates.
  await services.store.versions.amend(bucket, key, versionId, (now) => {
    const selected = stateFor(now, arn) ?? (rule && pendingState(rule))
    return revised(withState(now, arn, selected && { ...selected, status: 'PENDING', refused: true }))
  })
}

/** Reads the damaged versions of a bucket whose time has come, unless another gateway is doing that. */
export async function runRechecks(services: ReplicatorServices, bucket: Bucket, stop: AbortSignal): Promise<void> {
  const { context, replication } = services.store
  const queues = replication.queuesOf(bucket)
  if ((await queues.dueRechecks(1)).length === 0) return
  await withLease(context, { queues, shard: 0, name: 'd', stop }, async (signal) => {
    for (let due = await queues.dueRechecks(PAGE); due.length > 0; due = await queues.dueRechecks(PAGE)) {
      for (const entry of due) {
        try {
          await recheck(new KeyStates(services, bucket, entry.key, entry.arn), entry, signal)
          await queues.remove(0, [entry.name])
        } catch (error) {
          signal.throwIfAborted()
          if (!(error instanceof Damage))
            context.log.warn({ bucket: bucket.name, key: entry.key, err: String(error) }, 'cannot check a damaged version; retrying')
          await queues.addRecheck({ ...entry, delayMs: Math.min(2 * entry.delayMs, DELAY_MS_MAX) }, entry.name)
        }
      }
    }
  })
}
