// The parts of the OSD that a PG uses.
import type { MessageBody, MessageName, pb } from '../../../proto/mod.ts'
import type { Chunks, PgId } from '../../base/mod.ts'
import type { EncodedMessage } from '../../msg/types.ts'
import type { ClientOp } from '../common/client-op.ts'
import type { PgOsd } from '../common/running-pg.ts'
import type { CopyFetcher } from '../copy/fetch.ts'
import type { CommitLatency } from '../disk/commit-latency.ts'
import type { OsdScrubs } from '../scrub/osd-scrubs.ts'
import type { WriteHolds } from '../snaps/write-holds.ts'
import type { OsdCounters } from '../stats/counters.ts'
import type { Stopwatch } from '../stats/stopwatch.ts'
import type { LargeReadThrottle } from '../throttling/large-reads.ts'
import type { Reserver } from '../throttling/reserver.ts'
import type { Throttle } from '../throttling/throttle.ts'

export interface PgHost extends PgOsd {
  /** @internal */
  readonly cachedObjectsPerPg?: number | undefined
  readonly commits: CommitLatency
  /** The history of client operations. */
  readonly history: { note(pgid: string, op: ClientOp, tookMs: number, complaintMs: number): void }
  readonly counters: OsdCounters
  readonly holds: WriteHolds
  readonly stopwatch: Stopwatch
  readonly answers: LargeReadThrottle
  readonly recoverySlots: Throttle
  /** The recovery and backfill reservations that this OSD holds as a primary (local) and grants to other primaries (remote). */
  readonly localReserver: Reserver
  readonly remoteReserver: Reserver
  /** Limits the number of PGs that trim snapshots concurrently. */
  readonly snapTrims: Throttle
  /** Measures the store's free space ahead of schedule. */
  look(): void
  readonly scrubs: OsdScrubs
  readonly copies: CopyFetcher
  /** Sends without checking the interval. A PG's components send through their `PgInterval`. */
  send<N extends MessageName>(member: number, type: N, body: MessageBody<N> | object, data?: Chunks): void
  readonly outbox: {
    sendAll(osds: readonly number[], message: EncodedMessage): void
    reply(member: number, about: pb.RepOpReply.$Properties, withOthers: boolean): void
  }
  wantUpThru(epoch: number): void
  wantPgTemp(pg: PgId, osds: readonly number[]): void
  /** Sends a message to the monitors. */
  report<N extends MessageName>(type: N, body: MessageBody<N> | object): void
}
