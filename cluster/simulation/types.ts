// The options and results of `Cluster.simulate`. This file has only types, so that the simulator is loaded on first use.
import type { AbortOptions } from '../../src/base/mod.ts'
import type { FileSystem, MountOptions } from '../../src/cephfs/mod.ts'
import type { ConnectOptions, Rados } from '../../src/librados/mod.ts'
import type { S3Fault } from '../../src/rgw/mod.ts'
import type { ClusterOptions } from '../config/options.ts'
import type { LinkEnd, LinkOptions } from '../faults/link-ends.ts'
import type { S3ClientSettings } from '../s3.ts'
import type { ClusterStatus } from '../startup/status.ts'
import type { HealthOptions, WaitOptions } from '../waiting.ts'

/** The kinds of fault between an S3 client and the gateway. */
export type S3FaultKind = 'lost-request' | 'lost-answer' | 'slow-down' | 'delay' | 'half-answer' | 'late-request'
/** The kinds of fault inside the cluster. */
export type ClusterFaultKind = 'crash' | 'pause' | 'partition' | 'network' | 'disk'
export type FaultKind = S3FaultKind | ClusterFaultKind

/** The options of `Cluster.simulate`. By default the cluster has 3 monitors, 3 OSDs with the block store, and a gateway. */
export interface SimulationOptions
  extends Pick<ClusterOptions, 'mons' | 'osds' | 'mds' | 'size' | 'store' | 'buckets' | 'options' | 'onS3Event'> {
  /** The random seed. The variable SEPIOLA_SEED overrides it. Default: 1. */
  readonly seed?: number | undefined
  /** The number of S3 gateways, 0 or 1. Default: 1. */
  readonly rgw?: number | undefined
  /**
   * The kinds of random fault to allow. Default: all except 'half-answer' and 'late-request', which the retries of the AWS SDK do not
   * handle.
   */
  readonly faults?: 'none' | 'all' | readonly FaultKind[] | undefined
  /** The frequency of faults, from 0 to 10. Up to 1, random faults make no S3 call fail more than twice. Default: 1. */
  readonly intensity?: number | undefined
  /** The virtual time after which the run counts as hung, in milliseconds. Default: 300,000. */
  readonly timeoutMs?: number | undefined
  /** Aborts the run. Pass the test's own signal, so that the run ends when the test runner cancels the test. */
  readonly signal?: AbortSignal | undefined
}

/** The options of `Cluster.simulate` with a body. */
export interface SeedsOptions extends SimulationOptions {
  /**
   * The number of consecutive seeds to run, starting at `seed`, or a list of seeds. SEPIOLA_SEEDS overrides a number, and SEPIOLA_SEED
   * overrides both forms. Default: 1.
   */
  readonly seeds?: number | readonly number[] | undefined
  /** The real time for which the body may wait for something outside the simulation, in milliseconds. Default: 3,000. */
  readonly stallMs?: number | undefined
}

/** A fault that occurred in a simulation. */
export interface FaultEvent {
  /** The virtual time since the cluster became ready, in milliseconds. */
  readonly atMs: number
  readonly kind: FaultKind | 'by hand'
  readonly what: string
}

/** The record of a simulation with one seed. */
export interface SimulatedRun {
  readonly seed: number
  /** A hash of every event and of every byte sent between the daemons. Two runs with the same hash were identical. */
  readonly traceHash: string
  /** The virtual time since the cluster became ready, in milliseconds. */
  readonly elapsedMs: number
  readonly faults: readonly FaultEvent[]
  /** The shell command that replays only this seed. */
  readonly replay: string
}

/**
 * The error of a failed simulation. Its message includes the seed, the last faults and the replay command. `cause` is the error that the
 * body threw.
 */
export interface SimulationFailure extends Error, SimulatedRun {
  readonly name: 'SimulationFailure'
}

/** A request as the AWS SDK passes it to its `requestHandler`. */
export interface SdkRequest {
  readonly method: string
  readonly path: string
  readonly query?: Readonly<Record<string, string | readonly string[] | null>> | undefined
  readonly headers: Readonly<Record<string, string>>
  readonly body?: unknown
}
export interface SdkRetryToken {
  getRetryCount(): number
  getRetryDelay(): number
}

export interface SimulatedS3Settings extends Omit<S3ClientSettings, 'requestHandler'> {
  readonly requestHandler: {
    handle(request: SdkRequest, options?: { abortSignal?: unknown }): Promise<{ response: unknown }>
  }
  /** The SDK's standard retry strategy, on virtual time. It honours `maxAttempts`. */
  readonly retryStrategy: {
    acquireInitialRetryToken(): Promise<SdkRetryToken>
    refreshRetryTokenForRetry(token: SdkRetryToken, info: { errorType: string; error?: unknown }): Promise<SdkRetryToken>
    recordSuccess(): void
  }
}
export interface SimulatedS3 extends SimulatedS3Settings {
  readonly client: SimulatedS3Settings
  readonly accessKeyId: string
  readonly secretAccessKey: string
}

/**
 * A running simulation. Virtual time passes only while the program awaits a call to the cluster, `sleep` or `until`. The functions do not
 * use `this`, so you can pass them to the code under test.
 */
export interface Simulation extends SimulatedRun, AsyncDisposable {
  /**
   * The configuration for the AWS SDK: `new S3Client(sim.s3.client)`.
   * @throws SepiolaError ENOENT with `rgw: 0`.
   */
  readonly s3: SimulatedS3
  /** A `fetch` for URLs at `s3.endpoint`, for presigned URLs and other S3 clients. */
  readonly fetch: (input: string | URL | Request, init?: RequestInit) => Promise<Response>
  /** Opens a librados connection on its own simulated machine. The clients are named client.1, client.2 and so on. With `protocol: 'ceph'`, the cluster behaves as Ceph does for this connection. */
  readonly connect: (options?: Pick<ConnectOptions, 'protocol' | 'signal'>) => Promise<Rados>
  /**
   * Mounts the file system through a new connection.
   * @throws SepiolaError ENOENT without `mds`.
   */
  readonly mount: (options?: MountOptions) => Promise<FileSystem>

  /** A replacement for Date.now. Every run begins on 1 January 2026. */
  readonly now: () => number
  /** A seeded replacement for Math.random. */
  readonly random: () => number
  /** A seeded replacement for crypto.randomUUID. */
  readonly randomUUID: () => string
  /** Resolves after this much virtual time. */
  readonly sleep: (ms: number, options?: AbortOptions) => Promise<void>
  /** A replacement for AbortSignal.timeout, on virtual time. */
  readonly timeout: (ms: number) => AbortSignal
  /**
   * Lets virtual time pass until a promise settles or a condition holds. Use it to wait for background work, such as the delivery of an
   * event.
   */
  readonly until: <T = void>(what: PromiseLike<T> | (() => boolean), options?: AbortOptions) => Promise<T>

  /**
   * Cuts the power of a daemon's machine. Like the other manual faults, it waits until no random fault affects its target, and then keeps
   * random faults away from it.
   */
  readonly kill: (daemon: string, options?: AbortOptions) => Promise<void>
  /** Starts a daemon that was killed. */
  readonly start: (daemon: string, options?: AbortOptions) => Promise<void>
  /** Freezes a daemon until `resume` is called. */
  readonly pause: (daemon: string, options?: AbortOptions) => Promise<void>
  /** Resumes a paused daemon. */
  readonly resume: (daemon: string, options?: AbortOptions) => Promise<void>
  /** Partitions the network, replacing any earlier partition. The groups may name daemons and the clients created by `connect` or `mount`. */
  readonly partition: (groups: readonly (readonly LinkEnd[])[], options?: AbortOptions) => Promise<void>
  /** Cuts the link between two daemons, or between a daemon and a client. Cuts add up, and persist when a daemon restarts. */
  readonly cutLink: (from: LinkEnd, to: LinkEnd, options?: LinkOptions) => Promise<void>
  /** Restores a link that `cutLink` has cut. */
  readonly healLink: (from: LinkEnd, to: LinkEnd, options?: LinkOptions) => Promise<void>
  /** Removes the network partition, and restores all cut links. */
  readonly heal: (options?: AbortOptions) => Promise<void>
  /** Replaces the injected S3 faults of the gateway; `{}` clears them. */
  readonly inject: (gateway: string, faults: { readonly s3?: readonly S3Fault[] }, options?: AbortOptions) => Promise<void>
  /** Stops the random faults, and resolves when the active faults have ended. Call it before the final checks of a test. */
  readonly calm: (options?: AbortOptions) => Promise<void>
  /** Returns the cluster status, as `ceph status --format json` does. */
  readonly status: (options?: AbortOptions) => Promise<ClusterStatus>
  /** Resolves once all running OSDs are up and every PG is active+clean. `timeoutMs` is virtual time, and by default only the run's own limit applies. */
  readonly waitForClean: (options?: WaitOptions) => Promise<void>
  /** Waits for a state of health, as `Cluster.waitForHealth` does. `timeoutMs` is virtual time. */
  readonly waitForHealth: (wanted?: string | HealthOptions, options?: HealthOptions) => Promise<ClusterStatus['health']>

  /**
   * Ends the simulation. Pending calls never settle, and later calls are rejected.
   * @throws SimulationFailure if the run hung or the cluster violated an invariant.
   */
  readonly stop: () => Promise<void>
}
