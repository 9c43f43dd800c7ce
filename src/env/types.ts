// The ports through which time, randomness, network and disk reach every daemon and client.
// `env/node` is the real one, `env/sim` a whole machine room on virtual time. Nothing else touches the outside.
import type { Chunks, Logger } from '../base/mod.ts'

export interface Env {
  readonly clock: Clock
  readonly timers: Timers
  readonly random: Random
  readonly network: Network
  readonly disk: Disk
  readonly kv: KvProvider
  readonly log: Logger
  /**
   * Whether something rare but allowed is to happen at this place now, such as an answer that is lost or a batch of one. Never in `env/node`; in
   * simulation at places and rates that hang on the seed. It must never change what is promised, only when and how.
   */
  rare(site: string): boolean
  /** Its sockets keep no program alive, and those that a daemon opens beside it must not either. */
  readonly isBackground?: boolean
  /** What is known of the machine, by Ceph's names (hostname, arch, cpu, os, kernel_version, mem_total_kb, ...). */
  readonly machine?: Readonly<Record<string, string>>
  /** How busy the machine is. undefined, or not there: that is not known. */
  loadPerCpu?(): LoadPerCpu | undefined
  /** Undefined where nothing is known of processes. */
  readonly processes?: Processes
  /** Undefined where no collector of traces can be reached. */
  readonly tracing?: Tracing
  /** Undefined where there are no threads. */
  readonly digests?: Digests
  /** Those in force, for what `disk` cannot show: a store in memory, and an OSD's free space. Undefined where none can be injected. */
  diskFaults?(): DiskFaults
}

/** MD5 and SHA-256 of long messages, worked out beside the caller's thread. */
export interface Digests {
  /** Undefined, now or later: the caller is to hash this one by itself. @param length how long the message will be, about. */
  begin(length: number, withSha256: boolean): Promise<RunningDigests | undefined> | undefined
}
/** One call at a time, and `end` or `drop` as the last. Calls reject with SepiolaError EIO when the thread has failed. */
export interface RunningDigests {
  /** Resolves when the bytes have been taken over, which is before they are hashed. */
  update(bytes: Uint8Array): Promise<void>
  end(): Promise<Digested>
  /** May come at any time, also after `end`. */
  drop(): void
}
/** In hexadecimal. */
export interface Digested {
  readonly md5: string
  readonly sha256: string | undefined
}

/** Faults on purpose in a daemon's disk. */
export interface DiskFaults {
  /** Every read and write of its disk fails with EIO. */
  readonly diskError?: boolean
  /** No byte is free: an OSD finishes what it has accepted and reports itself full; the files of other daemons do not grow. */
  readonly diskFull?: boolean
  /** Every disk call takes this much longer, ms. */
  readonly diskSlowMs?: number
}

/** The way of spans to an OpenTelemetry collector. */
export interface Tracing {
  /** Where the process was told to send spans, '' for nowhere, and which share of operations to trace. Options go before both. */
  readonly url: string
  readonly ratio: number
  /** Wall time, with fractions of a millisecond. */
  now(): number
  /** Runs `work` so that `scope` gives this scope in all that it calls and awaits. */
  within<T>(scope: TraceScope, work: () => T): T
  scope(): TraceScope | undefined
  /** Rejects unless the collector has taken them. @param source "osd.3". */
  send(url: string, source: string, spans: readonly SpanRecord[]): Promise<void>
}
export interface TraceScope {
  readonly traceparent: string
  /** Monotonic. */
  readonly untilMs: number
}
/** A span that has ended. Ids are in hex. */
export interface SpanRecord {
  readonly traceId: string
  readonly spanId: string
  readonly parentId: string | undefined
  readonly name: string
  readonly kind: 'internal' | 'server' | 'client'
  readonly startMs: number
  readonly endMs: number
  readonly attributes: Readonly<Record<string, string | number>>
  readonly error: string | undefined
}

/** This process, and what the machine knows of others on it. */
export interface Processes {
  /** Names this process for ever, also on a machine that has been started anew; '' where that cannot be said. */
  readonly self: string
  readonly pid: number
  /** Whether the process of that name has ended for certain. False: it lives, or is on another machine, or nobody can tell. */
  isGone(name: string): boolean
  /**
   * Calls when this process ends by itself: by `exit`, by an error, or with nothing left to do. Not when it is killed. The last that asked is called first.
   * Nothing runs after the callbacks, but what they write to a connection still leaves. @returns what takes the callback back.
   */
  onExit(callback: () => void): () => void
}
/** Load averages of the last 1, 5 and 15 minutes, divided by the number of CPUs. */
export type LoadPerCpu = readonly [one: number, five: number, fifteen: number]

export interface Clock {
  /** Wall time, milliseconds since 1970. May jump and differ between machines: for display and timestamps only. */
  now(): number
  /** Milliseconds since an arbitrary start, fractional, never going back: for every interval and lease. */
  monotonic(): number
  /** A test has moved it: the clocks of others may show any time. */
  readonly isMoved?: boolean
}

export interface TimerHandle {
  cancel(): void
}
export interface Timers {
  /** Calls once after at least `delayMs` (monotonic). A pending timer does not keep a process alive by itself. */
  after(delayMs: number, callback: () => void): TimerHandle
  /** Calls repeatedly; a late tick is not made up for. */
  every(intervalMs: number, callback: () => void): TimerHandle
  /** Calls once this turn's work and its microtasks are done: the place to gather writes into one syscall. */
  soon(callback: () => void): void
}

export interface Random {
  bytes(length: number): Uint8Array
  /** Uniform in [0, 1). */
  float(): number
  /** Uniform integer in [0, boundExclusive). */
  below(boundExclusive: number): number
}

export interface Endpoint {
  readonly host: string
  readonly port: number
}

/** Reliable ordered byte streams, as TCP. */
export interface Network {
  /** port 0 picks a free one; the Listener tells it. @throws SepiolaError EBUSY when the port is taken. */
  listen(at: Endpoint, onConnection: (connection: Connection) => void): Promise<Listener>
  /** @throws SepiolaError ECONNREFUSED when nothing listens there (the process is dead), ETIMEDOUT otherwise. */
  connect(to: Endpoint, options?: { timeoutMs?: number }): Promise<Connection>
}
export interface Listener {
  readonly endpoint: Endpoint
  close(): Promise<void>
}
export interface Connection {
  readonly remote: Endpoint
  /** It has come without TLS to a port that speaks TLS: its protocol has to encrypt by itself. */
  readonly mustEncrypt?: boolean | undefined
  /** It was accepted while file descriptors were short. Another daemon may keep it; a client must be refused. */
  readonly isForDaemonsOnly?: boolean | undefined
  /**
   * Queues the chunks, in order, without copying: the caller must not change them before `bufferedBytes` has been 0. `sent` may be called once they
   * are not needed here any more.
   */
  write(chunks: Chunks, sent?: () => void): void
  /** Bytes queued and not yet handed to the operating system. */
  readonly bufferedBytes: number
  /** Set once, before the turn in which the connection was handed over ends. Each chunk is the receiver's to keep. */
  onData: ((chunk: Uint8Array) => void) | undefined
  /**
   * Set by a receiver that has a place for the next bytes of the stream: there they are read, if the connection can do so, and the chunk is the
   * beginning of that place. Asked after each chunk. Connections may share a place, so whoever hands such a chunk on later must copy it.
   */
  place?: (() => Uint8Array | undefined) | undefined
  /** The queue has gone down to nothing. */
  onDrain: (() => void) | undefined
  /** Called exactly once, also after destroy(): an error when the stream did not end in order. */
  onClose: ((error: Error | undefined) => void) | undefined
  pause(): void
  resume(): void
  /** Sends what is queued, then ends. */
  end(): void
  /** Drops what is queued and ends at once. */
  destroy(error?: Error): void
}

export interface FileStat {
  readonly size: number
  readonly isDirectory: boolean
  /** The path is a symbolic link, or one of several hard links to a file. The other fields describe its target. */
  readonly isLink?: true
}
/** Files. A write is durable only after `sync`; a name only after `syncDirectory` of its directory. Errors: SepiolaError with ENOENT, EEXIST, ENOSPC, EIO. */
export interface Disk {
  /** 'r' must exist, 'rw' must exist, 'create' makes it or opens it, 'exclusive' must not exist. */
  open(path: string, mode: 'r' | 'rw' | 'create' | 'exclusive'): Promise<DiskFile>
  mkdir(path: string): Promise<void> // parents too; fine when it is there
  list(path: string): Promise<string[]>
  stat(path: string): Promise<FileStat | undefined>
  rename(from: string, to: string): Promise<void>
  unlink(path: string): Promise<void>
  removeTree(path: string): Promise<void>
  syncDirectory(path: string): Promise<void>
  /** Free and total bytes of the file system that holds the path, and what tells it from all others, if that can be known. */
  space(path: string): Promise<{ totalBytes: number; freeBytes: number; fileSystem?: string }>
  /** An advisory lock that dies with the process. @throws SepiolaError EBUSY when another holds it. */
  lock(path: string): Promise<{ release(): Promise<void> }>
}
export interface DiskFile {
  /** Up to `length` bytes; short only at the end of the file. */
  read(offset: number, length: number): Promise<Uint8Array>
  /**
   * All chunks, back to back, from `offset` on. It keeps none of them once it resolves.
   * @param isBulk they need not stay in the system's cache.
   */
  write(offset: number, chunks: Chunks, isBulk?: boolean): Promise<void>
  /** fdatasync: what was written before this call survives power loss once it resolves. */
  sync(): Promise<void>
  truncate(size: number): Promise<void>
  size(): Promise<number>
  close(): Promise<void>
}

export type KvOp =
  | { readonly type: 'put'; readonly key: Uint8Array; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: Uint8Array }
export interface KvRange {
  readonly gt?: Uint8Array
  readonly gte?: Uint8Array
  readonly lt?: Uint8Array
  readonly lte?: Uint8Array
  readonly reverse?: boolean
  readonly limit?: number
}
/**
 * An ordered store of byte keys (LevelDB). A batch is atomic; it is durable when its own or a later `sync: true` batch resolves. Of what no sync has
 * covered a power loss leaves a beginning, in the order of the calls. After a write has failed all later ones do, until the store is
 * opened again. A full file system is ENOSPC.
 */
export interface Kv {
  /** At once: one key is microseconds from memory. @throws SepiolaError EIO. */
  get(key: Uint8Array): Uint8Array | undefined
  getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]>
  batch(ops: readonly KvOp[], options: { sync: boolean }): Promise<void>
  /** A consistent view of the range as of the call. */
  iterate(range: KvRange): AsyncIterable<[key: Uint8Array, value: Uint8Array]>
  deleteRange(range: { gte: Uint8Array; lt: Uint8Array }): Promise<void>
  /** About how many bytes of the files a range takes, without reading it. What was written last may be in memory alone and not count. */
  approximateSize(range: { gte: Uint8Array; lt: Uint8Array }): Promise<number>
  /** Rewrites the files of a range without the deleted and replaced values. Needs free space for the new files meanwhile. */
  compact?(range: { gte: Uint8Array; lt: Uint8Array }): Promise<void>
  close(): Promise<void>
}
export interface KvOpenOptions {
  /**
   * Opens a store that has lost what had been durable, and says what. It stays refused to whoever does not give this, until the loss is accepted.
   */
  readonly onDamage?: (what: string) => void
  /** The loss is accepted: nobody is told of it any more. */
  readonly acceptDamage?: boolean
}
export interface KvProvider {
  /** Opens or creates; the directory belongs to this store alone. @throws SepiolaError EIO for a damaged store, EBUSY when it is open elsewhere. */
  open(path: string, options?: KvOpenOptions): Promise<Kv>
}
