// The context that all parts of the bucket layer share: pools, clock, randomness and limits.

import { isInterruption, type Logger, logFailure, type Options } from '../../../base/mod.ts'
import { type Env, withDeadline } from '../../../env/mod.ts'
import type { S3Endpoint, Transport } from '../../../s3/client/mod.ts'
import { toHex } from '../../common/hex.ts'
import type { Pools } from '../../common/rados.ts'
import type { Threads } from '../../common/threads/mod.ts'
import type { Roster } from './roster.ts'

export interface StoreContext {
  readonly env: Pick<Env, 'clock' | 'timers' | 'random' | 'digests'> & {
    /** @internal */
    readonly isResting?: Env['isResting']
  }
  readonly pools: Pools
  readonly options: Options
  readonly log: Logger
  readonly limits: StoreLimits
  /** Without it, every lease lasts until it expires. */
  readonly roster?: Roster | undefined
  /** @internal The threads of the gateway that the store belongs to. Default: a single thread. */
  readonly threads?: Threads | undefined
  /** @internal Called when a read misses a head, a stripe or the master key of an object. */
  readonly onMissingData?: ((bucket: string, key: string) => void) | undefined
  /** Carries the requests to replication targets. Default: HTTP or HTTPS. */
  readonly openTransport?: ((endpoint: S3Endpoint) => Transport) | undefined
}

/** The limits of the bucket layer. Tests set smaller values. */
export interface StoreLimits {
  /** The age at which a pending index entry is considered abandoned by its gateway. A listing then repairs it. Infinity: never. */
  readonly pendingStaleMs: number
  /** How long a finished operation may wait to share an index write with others. Listings treat it as pending until then. */
  readonly completeLingerMs: number
  /** How long a writer session lasts after its latest write. Under a session, a small PUT waits for one write instead of two. 0: none. */
  readonly writerSessionMs: number
  /** The number of entries above which an index shard is split. */
  readonly shardEntriesMax: number
  /** How long unreferenced data is kept for reads that are still in progress. */
  readonly gcWaitMs: number
  /** The interval between garbage collection runs. */
  readonly gcPeriodMs: number
  /** The lease of the gateway that delivers a topic's events or a replication queue. Another gateway takes over when it expires. */
  readonly eventLeaseMs: number
  /** The interval between searches for replication work that other processes have queued. */
  readonly replicationSweepMs: number
  /** The first delay after a temporary replication error. It doubles up to `eventLeaseMs`. */
  readonly replicationRetryMs: number
  /** The lease of an upload in progress on its stripes. It is renewed after a third of this time. */
  readonly intentLeaseMs: number
  /** How long an entry of the activity history waits to share a write with others. */
  readonly activityLingerMs: number
  /** How long a gateway that serves requests relies on the answer that nobody follows them. 0: the live view omits this gateway. */
  readonly tracePollMs: number
  /** The maximum number of stripe writes in flight per upload, and of stripes read ahead per download. */
  readonly window: number
  /** The memory budget: the number of bytes that all requests together may hold (common/memory-budget.ts). */
  readonly memoryBytesMax: number
  /** The part of the budget for upload data in flight to RADOS. */
  readonly uploadBytesMax: number
  /** The part of the budget for buffered upload data. Above this, each upload flushes its buffer. */
  readonly heldBytesMax: number
}
export const defaultLimits: StoreLimits = {
  pendingStaleMs: 120_000,
  completeLingerMs: 100,
  writerSessionMs: 500,
  shardEntriesMax: 32_000,
  gcWaitMs: 30 * 60_000,
  gcPeriodMs: 60_000,
  eventLeaseMs: 15_000,
  replicationSweepMs: 5000,
  replicationRetryMs: 250,
  intentLeaseMs: 60 * 60_000,
  activityLingerMs: 1000,
  tracePollMs: 250,
  window: 4,
  memoryBytesMax: 160 << 20,
  uploadBytesMax: 96 << 20,
  heldBytesMax: 128 << 20,
}

/** Returns a tag for a PUT, a part or an upload: 96 random bits as text without '_' or NUL. */
export const newTag = (context: Pick<StoreContext, 'env'>): string => toHex(context.env.random.bytes(12))

const FIND_GONE_MS = 5000

/** Whether a gateway has exited and has been blocklisted. */
export const isGone = ({ roster }: StoreContext, gateway: string): boolean => roster?.gone.has(gateway) ?? false
/** Whether others may complete a change that a gateway began, or last renewed, at this time. */
export const hasLapsed = (context: StoreContext, gateway: string, atMs: number): boolean =>
  isGone(context, gateway) || context.env.clock.now() - atMs >= context.limits.pendingStaleMs

/** Returns the rejection handler for a repair of the index that no request waits for. A later listing repeats the repair. */
export const logFailedRepair = ({ log }: StoreContext): ((error: unknown) => void) =>
  logFailure(log, 'cannot repair a bucket index', 'ENOENT', 'NoSuchBucket', isInterruption)

/** Looks for gateways that are gone, on behalf of a request. If that fails or is slow, their leases still count. */
export async function findGone({ env, log, roster }: StoreContext): Promise<void> {
  if (roster)
    await withDeadline(env.timers, { ms: FIND_GONE_MS }, roster.refresh()).catch(
      logFailure(log, 'cannot look for gateways that are gone', isInterruption),
    )
}
