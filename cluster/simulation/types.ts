// The options and results of `Cluster.simulate`. Types alone: the simulator is loaded when it is called.
import type { FileSystem, MountOptions } from '../../src/cephfs/mod.ts'
import type { Rados } from '../../src/librados/mod.ts'
import type { S3Fault } from '../../src/rgw/mod.ts'
import type { ClusterOptions } from '../config/options.ts'
import type { S3ClientSettings } from '../s3.ts'
import type { ClusterStatus } from '../startup/status.ts'

/** Between an S3 client and the gateway. */
export type S3FaultKind = 'lost-request' | 'lost-answer' | 'slow-down' | 'delay' | 'half-answer' | 'late-request'
export type ClusterFaultKind = 'crash' | 'pause' | 'partition' | 'network' | 'disk'
export type FaultKind = S3FaultKind | ClusterFaultKind

export interface SimulationOptions
  extends Pick<ClusterOptions, 'mons' | 'osds' | 'mds' | 'size' | 'store' | 'buckets' | 'options' | 'onS3Event'> {
  /** Default 1; SEPIOLA_SEED goes before it. */
  readonly seed?: number | undefined
  /** 0 or 1; default 1. */
  readonly rgw?: number | undefined
  /** What the seed may draw. Default: all but 'half-answer' and 'late-request', against which the retries of AWS's SDK do not help. */
  readonly faults?: 'none' | 'all' | readonly FaultKind[] | undefined
  /** How often, from 0 to 10; default 1. Up to 1 no S3 call fails by drawn faults more than twice. */
  readonly intensity?: number | undefined
  /** Of virtual time, after which the run counts as hung; default 300,000. */
  readonly timeoutMs?: number | undefined
  /** Ends the run: the test's own, for when its runner gives up. */
  readonly signal?: AbortSignal | undefined
}

export interface SeedsOptions extends SimulationOptions {
  /** So many from `seed` on, or these; default 1. SEPIOLA_SEEDS goes before a count, SEPIOLA_SEED before all. */
  readonly seeds?: number | readonly number[] | undefined
  /** Of real time, that a body may wait for something outside the simulation; default 3,000. */
  readonly stallMs?: number | undefined
}

export interface FaultEvent {
  /** Virtual time since the cluster was ready. */
  readonly atMs: number
  readonly kind: FaultKind | 'by hand'
  readonly what: string
}

export interface SimulatedRun {
  readonly seed: number
  /** Over every event and every byte between the daemons: two runs with one hash were the same. */
  readonly traceHash: string
  readonly elapsedMs: number
  readonly faults: readonly FaultEvent[]
  /** The command that runs this seed alone. */
  readonly replay: string
}

/** Its message tells all of this. `cause` is what the body threw. */
export interface SimulationFailure extends Error, SimulatedRun {
  readonly name: 'SimulationFailure'
}

/** A request as AWS's SDK hands it to its `requestHandler`. */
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
  /** The SDK's standard retries, on virtual time; `maxAttempts` is heeded. */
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

/** Virtual time passes only while a call to the cluster, `sleep` or `until` is waited for. Functions need no `this`: hand them to the code under test. */
export interface Simulation extends SimulatedRun, AsyncDisposable {
  /** `new S3Client(sim.s3.client)`. @throws SepiolaError ENOENT with `rgw: 0`. */
  readonly s3: SimulatedS3
  /** For addresses below `s3.endpoint`: signed URLs, and other S3 clients. */
  readonly fetch: (input: string | URL | Request, init?: RequestInit) => Promise<Response>
  /** A librados connection on a machine of its own: client.1, client.2 and so on. */
  readonly connect: () => Promise<Rados>
  /** The file system, over a connection of its own. @throws SepiolaError ENOENT without `mds`. */
  readonly mount: (options?: MountOptions) => Promise<FileSystem>

  /** In place of Date.now; a run begins on 1 January 2026. */
  readonly now: () => number
  /** In place of Math.random. */
  readonly random: () => number
  readonly randomUUID: () => string
  readonly sleep: (ms: number) => Promise<void>
  /** In place of AbortSignal.timeout. */
  readonly timeout: (ms: number) => AbortSignal
  /** Lets time pass until a promise settles or a condition holds: for what the cluster does by itself, such as an event. */
  readonly until: <T = void>(what: PromiseLike<T> | (() => boolean)) => Promise<T>

  /** By hand, as on a Cluster. Each waits until no drawn fault has what it needs, and keeps drawn faults off it. A kill cuts the power. */
  readonly kill: (daemon: string) => Promise<void>
  readonly start: (daemon: string) => Promise<void>
  readonly pause: (daemon: string) => Promise<void>
  readonly resume: (daemon: string) => Promise<void>
  /** Of daemons, and of clients that `connect` or `mount` made. */
  readonly partition: (groups: readonly (readonly string[])[]) => Promise<void>
  readonly heal: () => Promise<void>
  /** Answers of the gateway, in place of those in force; {} ends them. */
  readonly inject: (gateway: string, faults: { readonly s3?: readonly S3Fault[] }) => Promise<void>
  /** No more faults are drawn; resolves when those under way are over. For the checks at a test's end. */
  readonly calm: () => Promise<void>
  readonly status: () => Promise<ClusterStatus>
  /** Resolves once all running OSDs are up and every PG is active+clean. */
  readonly waitForClean: () => Promise<void>

  /** What is under way never ends, and later calls are refused. @throws SimulationFailure if the run has hung, or the cluster was at fault. */
  readonly stop: () => Promise<void>
}
