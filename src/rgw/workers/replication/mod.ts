// The part of bucket replication that runs with a client's write: it marks new versions as pending, notes removed delete markers, and queues
// their keys. The replicator (service/replicas) delivers them.

import type { pb } from '../../../../proto/mod.ts'
import { threadsOf } from '../../common/threads/mod.ts'
import type { StoreContext } from '../../storage/buckets/context.ts'
import type { Version } from '../../storage/buckets/history.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { bucketToFirst } from '../../storage/buckets/portable.ts'
import type { ReplicationHooks } from '../../storage/buckets/versions/commit.ts'
import { keepsNotes, removalNote } from './notes.ts'
import { BucketQueues, queueShard } from './queue.ts'
import { configurationOf, selectRules } from './rules.ts'
import { pendingState, stateFor } from './states.ts'

/** Receives the work that this process has queued. */
export interface WorkListener {
  queued(bucket: Bucket, arn: string, shard: number): void
  scanStarted(bucket: Bucket): void
}

export class Replication implements ReplicationHooks {
  listener: WorkListener | undefined
  readonly #context: StoreContext
  readonly #queued: WorkListener['queued']
  readonly #scanStarted: WorkListener['scanStarted']

  constructor(context: StoreContext) {
    const threads = threadsOf(context)
    this.#queued = bucketToFirst(threads, 'replica queued', (bucket, arn: string, shard: number) =>
      this.listener?.queued(bucket, arn, shard),
    )
    this.#scanStarted = bucketToFirst(threads, 'scan started', (bucket) => this.listener?.scanStarted(bucket))
    this.#context = context
  }

  queuesOf(bucket: Pick<Bucket, 'id' | 'name'>): BucketQueues {
    return new BucketQueues(this.#context, bucket)
  }

  initialState(bucket: Bucket, key: string, head: pb.RgwHead.$Properties | undefined): pb.RgwReplication.$Properties | undefined {
    const configuration = configurationOf(bucket)
    const destinations = configuration && selectRules(configuration, key, head).map(pendingState)
    return destinations?.length ? { destinations } : undefined
  }

  /** A replica has no state, but the other site of a two-way replication has it too. */
  removalNotes(bucket: Bucket, key: string, marker: Version): [string, Uint8Array][] {
    const configuration = configurationOf(bucket)
    if (!configuration || !keepsNotes(this.#context)) return []
    return selectRules(configuration, key, undefined)
      .filter(({ destination }) => marker.replication?.replica || stateFor(marker, destination.arn))
      .map(({ destination }) => removalNote(destination.arn, marker))
  }

  async enqueue(bucket: Bucket, key: string, version?: Version): Promise<void> {
    const pending = version?.replication?.destinations?.filter(({ status }) => status === 'PENDING') ?? []
    const arns = version ? pending.map(({ arn }) => arn ?? '') : [...(configurationOf(bucket)?.destinations.keys() ?? [])]
    if (arns.length === 0) return
    const hasData = pending.some(({ copied }) => !copied)
    await this.queuesOf(bucket).add(key, arns, hasData ? (version?.entry?.size ?? 0) : 0)
    for (const arn of arns) this.#queued(bucket, arn, queueShard(key))
  }

  /** Queues the comparison of a key with destinations. It follows the delivery of the key's pending versions. */
  async enqueueComparison(bucket: Bucket, key: string, arns: readonly string[]): Promise<void> {
    await this.queuesOf(bucket).add(key, arns, 0, true)
    for (const arn of arns) this.#queued(bucket, arn, queueShard(key))
  }

  /** Starts a scan of the existing versions. @param all whether to send every version again, including replicas. */
  async startScan(bucket: Bucket, all: boolean): Promise<void> {
    const queues = this.queuesOf(bucket)
    await queues.register()
    await queues.startScan(all)
    this.#scanStarted(bucket)
  }
}
