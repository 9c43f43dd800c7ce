// Starts replication in a gateway. The replicator's code is loaded only when a bucket has replication queues.

import { Worker } from '../../../env/mod.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { registeredBuckets } from '../../workers/replication/queue.ts'
import type { ReplicatorServices } from './outgoing.ts'
import type { Replicator } from './replicator.ts'

/** @param load returns the replicator's module. */
export function startReplicator(
  services: ReplicatorServices,
  load = (): Promise<{ Replicator: typeof Replicator }> => import('./replicator.ts'),
): { stop(): Promise<void> } {
  const { context, replication } = services.store
  let loaded: Promise<Replicator> | undefined
  const warn = (error: unknown): void => context.log.warn({ err: String(error) }, 'cannot look for versions to replicate; retrying')
  const use = async (act: (replicator: Replicator) => unknown): Promise<unknown> =>
    sweeper.isStopped || act(await (loaded ??= load().then((module) => new module.Replicator(services))))
  replication.listener = {
    queued: (bucket: Bucket, arn, shard) => void use((replicator) => replicator.queued(bucket, arn, shard)).catch(warn),
    scanStarted: (bucket) => void use((replicator) => replicator.scanStarted(bucket)).catch(warn),
  }
  const sweep = async (): Promise<void> => {
    const registered = await registeredBuckets(context)
    if (registered.length > 0) await use((replicator) => replicator.sweep(registered))
  }
  const sweeper = new Worker(context.env, sweep, warn)
  sweeper.repeat(context.limits.replicationSweepMs, { slowsWhileResting: true })
  return {
    async stop(): Promise<void> {
      const swept = sweeper.stop()
      await (await loaded)?.stop()
      await swept
    },
  }
}
