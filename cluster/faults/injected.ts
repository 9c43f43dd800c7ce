// Fault injection for one daemon's disk and network, in addition to kill, pause and partition. It wraps an Env whose behaviour follows the
// current faults, which may change at any time. Without faults, calls pass straight through.
import { causedBy } from '../../src/base/causes.ts'
import { checkFaultNames, INJECTED, jsonOrUndefined, SepiolaError, unknownName } from '../../src/base/mod.ts'
import { type Connection, type Disk, type DiskFaults, type DiskFile, type Env, type Kv, type Network, sleep } from '../../src/env/mod.ts'
import { readRunFile } from '../../src/env/node/mod.ts'
import type { S3Fault } from '../../src/rgw/mod.ts'
import { isStoredFault, s3FaultText } from './s3-faults.ts'

/** The faults that `Cluster.inject` can inject into one daemon. */
export interface Faults extends DiskFaults {
  /** Delays everything that the daemon sends and receives by this many milliseconds. */
  readonly netDelayMs?: number
  /** Blocks all traffic to and from the daemon. Its connections stay open. */
  readonly netDrop?: boolean
  /** For a gateway only: errors and delays to inject into matching S3 requests. */
  readonly s3?: readonly S3Fault[]
}

/** The longest delay in a fault's text, which the command line and daemons in other processes use. It stands for a hang. */
const MS_MAX = 86_400_000
const faultKeys = {
  'disk-error': 'diskError',
  'disk-full': 'diskFull',
  'disk-slow': 'diskSlowMs',
  'net-delay': 'netDelayMs',
  'net-drop': 'netDrop',
} as const
export const faultNames = Object.keys(faultKeys) as (keyof typeof faultKeys)[]

/** Validates faults given through the API. `checkS3Faults` validates the entries of `s3`. @throws SepiolaError EINVAL. */
export function checkFaults(faults: Faults): void {
  if (faults === undefined || faults === null)
    throw new SepiolaError('EINVAL', `invalid faults: expected an object, not ${faults}; use {} to clear all faults`)
  checkFaultNames(
    faults,
    { diskError: 'boolean', diskFull: 'boolean', diskSlowMs: 'number', netDelayMs: 'number', netDrop: 'boolean', s3: 'array' },
    'fault',
  )
  for (const name of ['diskSlowMs', 'netDelayMs'] as const) {
    const ms = faults[name] ?? 0
    if (!(ms >= 0)) throw new SepiolaError('EINVAL', `fault '${name}' must be 0 or more milliseconds, not ${ms}`)
  }
}

function keyOf(name: string): keyof Faults {
  if (!Object.hasOwn(faultKeys, name)) throw new SepiolaError('EINVAL', unknownName('fault', name, [...faultNames, 's3', 'clear']))
  return faultKeys[name as keyof typeof faultKeys]
}

/** Adds a fault by its command-line name, such as "disk-slow" with the value "50". @throws SepiolaError EINVAL. */
export function withFault(faults: Faults, name: string, value: string | undefined): Faults {
  const key = keyOf(name)
  if (key !== 'diskSlowMs' && key !== 'netDelayMs') {
    if (value !== undefined) throw new SepiolaError('EINVAL', `${name} does not accept a value, but '${value}' was given`)
    return { ...faults, [key]: true }
  }
  const ms = /^\d{1,8}$/.test(value ?? '') ? Number(value) : Number.NaN
  if (!(ms >= 1 && ms <= MS_MAX))
    throw new SepiolaError('EINVAL', `invalid value '${value ?? ''}' for ${name}: expected milliseconds from 1 to ${MS_MAX}`)
  return { ...faults, [key]: ms }
}
/** Removes a fault by its command-line name. "s3" removes all S3 faults. @throws SepiolaError EINVAL. */
export function withoutFault(faults: Faults, name: string): Faults {
  const { [name === 's3' ? name : keyOf(name)]: _, ...others } = faults
  return others
}
/** Formats faults as the command line names them: ["disk-slow 50"]. */
export const faultTexts = (faults: Faults): string[] => [...machineFaults(faults), ...(faults.s3 ?? []).map(s3FaultText)]
/** Formats only the disk and network faults. */
export const machineFaults = (faults: Faults): string[] =>
  faultNames.flatMap((name) => {
    const value = faults[faultKeys[name]]
    return value === undefined || value === false
      ? []
      : [value === true ? name : `${name} ${typeof value === 'number' ? Math.min(value, MS_MAX) : value}`]
  })
/**
 * Reads run/faults.json, and ignores invalid entries. The format is
 * {"osd.0": ["disk-slow 50"], "rgw.a": [{"id": "...", "on": "PutObject", "status": 503}]}.
 */
export function readFaults(path: string): Record<string, Faults> {
  const stored = jsonOrUndefined(readRunFile(path) ?? '{}')
  if (typeof stored !== 'object' || stored === null) return {}
  return Object.fromEntries(Object.entries(stored).map(([daemon, texts]) => [daemon, parseFaults(texts)]))
}
function parseFaults(texts: unknown): Faults {
  let faults: Faults = {}
  for (const text of Array.isArray(texts) ? texts : []) {
    if (isStoredFault(text)) {
      faults = { ...faults, s3: [...(faults.s3 ?? []), text] }
      continue
    }
    const [name = '', value] = String(text).split(' ')
    try {
      faults = withFault(faults, name, value)
    } catch (error) {
      if (!(error instanceof SepiolaError)) throw error
    }
  }
  return faults
}

export interface FaultControl {
  readonly env: Env
  set(faults: Faults): void
}

export function injectable(env: Env, daemon = ''): FaultControl {
  let faults: Faults = {}
  let ofFiles: DiskFaults = {}
  const connections = new Set<FaultyConnection>()
  const disk = faultyDisk(env, () => ofFiles)
  const network: Network = {
    listen: (at, onConnection) => env.network.listen(at, (connection) => onConnection(wrap(connection))),
    async connect(to, options): Promise<Connection> {
      const until = env.clock.monotonic() + (options?.timeoutMs ?? 10_000)
      while (faults.netDrop) {
        if (env.clock.monotonic() >= until) throw new SepiolaError('ETIMEDOUT', `connecting to ${to.host}:${to.port} timed out`)
        await sleep(env.timers, 50)
      }
      return wrap(await env.network.connect(to, options))
    },
  }
  const wrap = (inner: Connection): Connection => {
    const connection = new FaultyConnection(
      env,
      inner,
      () => faults,
      () => connections.delete(connection),
    )
    connections.add(connection)
    return connection
  }
  return {
    env: { ...env, network, disk: disk.disk, kv: disk.kv, diskFaults: () => faults },
    set(next): void {
      faults = next
      // As on a real disk that fills up, an OSD rejects new writes while the writes in flight still succeed.
      ofFiles = daemon.startsWith('osd.') ? { ...next, diskFull: false } : next
      for (const connection of connections) connection.changed()
    },
  }
}

interface DelayedChunk {
  readonly dueMs: number
  /** Undefined marks the end of the stream. */
  readonly chunks: readonly Uint8Array[] | undefined
}

/** Delays or withholds data in both directions, preserving its order. Withheld data is delivered when the fault is cleared. */
class FaultyConnection implements Connection {
  readonly remote: Connection['remote']
  readonly mustEncrypt: Connection['mustEncrypt']
  readonly isForDaemonsOnly: Connection['isForDaemonsOnly']
  readonly isLocal: Connection['isLocal']
  onData: Connection['onData']
  place: Connection['place']
  onDrain: Connection['onDrain']
  onClose: Connection['onClose']
  readonly #env: Env
  readonly #inner: Connection
  readonly #faults: () => Faults
  readonly #out: DelayedChunk[] = []
  readonly #in: DelayedChunk[] = []
  #outBytes = 0
  #inBytes = 0
  #isPaused = false
  #isClosed = false
  #onEnd: (() => void) | undefined

  constructor(env: Env, inner: Connection, faults: () => Faults, onGone: () => void) {
    this.#env = env
    this.#inner = inner
    this.#faults = faults
    this.remote = inner.remote
    this.mustEncrypt = inner.mustEncrypt
    this.isForDaemonsOnly = inner.isForDaemonsOnly
    this.isLocal = inner.isLocal
    inner.onData = (chunk) => this.#received(chunk)
    // While data is queued, the next bytes on the socket are not the bytes that the receiver expects next.
    inner.place = () => (this.#isClear && this.#in.length === 0 && !this.#isPaused ? this.place?.() : undefined)
    inner.onDrain = () => {
      if (this.#out.length === 0) this.onDrain?.()
    }
    inner.onClose = (error) => {
      this.#isClosed = true
      this.#out.length = 0
      this.#outBytes = 0
      this.#onEnd = () => {
        onGone()
        this.onClose?.(error)
      }
      // Deliver the close after the queued data.
      if (this.#in.length === 0) this.#finish()
      else this.#hold(this.#in, undefined)
    }
    if (faults().netDrop) inner.pause()
  }
  get #isClear(): boolean {
    const { netDelayMs, netDrop } = this.#faults()
    return !netDrop && !netDelayMs
  }
  get bufferedBytes(): number {
    return this.#outBytes + this.#inner.bufferedBytes
  }

  changed(): void {
    this.#regulate()
    this.#flush()
  }
  /** No timer is set while `netDrop` blocks all traffic. */
  #hold(queue: DelayedChunk[], chunks: DelayedChunk['chunks']): void {
    const delayMs = this.#faults().netDelayMs ?? 0
    queue.push({ dueMs: this.#env.clock.monotonic() + delayMs, chunks })
    if (!this.#faults().netDrop) this.#env.timers.after(delayMs, () => this.#flush())
  }
  /** Retries shortly if a timer fired a fraction of a millisecond early. */
  #again(queue: readonly DelayedChunk[], now: number): void {
    const [first] = queue
    if (first && first.dueMs > now && first.dueMs - now < 2) this.#env.timers.after(1, () => this.#flush())
  }
  #flush(): void {
    const { netDrop, netDelayMs } = this.#faults()
    if (netDrop) return
    const now = this.#env.clock.monotonic()
    const isDue = (held: DelayedChunk | undefined): boolean => held !== undefined && (!netDelayMs || held.dueMs <= now)
    const hadOut = this.#out.length > 0
    while (isDue(this.#out[0])) {
      const { chunks } = this.#out.shift() as DelayedChunk
      if (!chunks) {
        this.#inner.end()
        continue
      }
      for (const chunk of chunks) this.#outBytes -= chunk.byteLength
      this.#inner.write(chunks)
    }
    if (hadOut && this.#out.length === 0 && this.#inner.bufferedBytes === 0) this.onDrain?.()
    while (!this.#isPaused && isDue(this.#in[0])) {
      const { chunks } = this.#in.shift() as DelayedChunk
      if (!chunks) this.#finish()
      for (const chunk of chunks ?? []) {
        this.#inBytes -= chunk.byteLength
        this.onData?.(chunk)
      }
    }
    this.#again(this.#out, now)
    if (!this.#isPaused) this.#again(this.#in, now)
    this.#regulate()
  }
  #finish(): void {
    const end = this.#onEnd
    this.#onEnd = undefined
    this.#in.length = 0
    end?.()
  }
  #received(chunk: Uint8Array): void {
    if (this.#isClear && this.#in.length === 0 && !this.#isPaused) {
      this.onData?.(chunk)
      return
    }
    this.#inBytes += chunk.byteLength
    this.#hold(this.#in, [chunk.slice()])
    this.#regulate()
  }
  #regulate(): void {
    if (this.#isClosed) return
    if (this.#isPaused || this.#faults().netDrop || this.#inBytes > HELD_BYTES_MAX) this.#inner.pause()
    else this.#inner.resume()
  }
  write(chunks: readonly Uint8Array[], sent?: () => void): void {
    if (this.#isClosed) return
    if (this.#isClear && this.#out.length === 0) {
      this.#inner.write(chunks, sent)
      return
    }
    for (const chunk of chunks) this.#outBytes += chunk.byteLength
    this.#hold(this.#out, [...chunks])
  }
  pause(): void {
    this.#isPaused = true
    this.#inner.pause()
  }
  resume(): void {
    this.#isPaused = false
    if (this.#in.length > 0) this.#flush()
    this.#regulate()
  }
  end(): void {
    if (this.#isClear && this.#out.length === 0) this.#inner.end()
    else this.#hold(this.#out, undefined)
  }
  destroy(error?: Error): void {
    this.#in.length = 0
    if (this.#isClosed) this.#finish()
    else this.#inner.destroy(error)
  }
}
const HELD_BYTES_MAX = 4 << 20

function faultyDisk(env: Env, faults: () => DiskFaults): { disk: Disk; kv: Env['kv'] } {
  const failed = (path: string): SepiolaError =>
    causedBy(new SepiolaError('EIO', `${path}: disk I/O error ${INJECTED}`), { kind: 'injected' })
  const full = (path: string): SepiolaError =>
    causedBy(new SepiolaError('ENOSPC', `${path}: no space left on the disk ${INJECTED}`), { kind: 'injected' })
  /** Applies the injected delay and error before a call. */
  async function before<T>(path: string, run: () => Promise<T>): Promise<T> {
    const { diskSlowMs, diskError } = faults()
    if (diskSlowMs) await sleep(env.timers, diskSlowMs)
    if (diskError) throw failed(path)
    return run()
  }
  const isIdle = (): boolean => {
    const { diskSlowMs, diskError, diskFull } = faults()
    return !diskSlowMs && !diskError && !diskFull
  }
  const guardFile = (path: string, file: DiskFile): DiskFile => ({
    read: (offset, length, into) => (isIdle() ? file.read(offset, length, into) : before(path, () => file.read(offset, length))),
    write: (offset, chunks, isBulk) =>
      isIdle() ? file.write(offset, chunks, isBulk) : before(path, () => grow(path, file, offset, chunks)),
    sync: () => (isIdle() ? file.sync() : before(path, () => file.sync())),
    truncate: (size) => before(path, () => file.truncate(size)),
    size: () => before(path, () => file.size()),
    isDetached: async () => (await file.isDetached?.()) ?? false,
    close: () => file.close(),
  })
  async function grow(path: string, file: DiskFile, offset: number, chunks: readonly Uint8Array[]): Promise<void> {
    const end = offset + chunks.reduce((sum, chunk) => sum + chunk.byteLength, 0)
    if (faults().diskFull && end > (await file.size())) throw full(path)
    return file.write(offset, chunks)
  }
  const guardKv = (path: string, kv: Kv): Kv => ({
    get: (key) => {
      if (faults().diskError) throw failed(path)
      return kv.get(key)
    },
    getMany: (keys) => (isIdle() ? kv.getMany(keys) : before(path, () => kv.getMany(keys))),
    batch: (ops, options) => (isIdle() ? kv.batch(ops, options) : before(path, () => kv.batch(ops, options))),
    async *iterate(range) {
      await before(path, async () => {})
      yield* kv.iterate(range)
    },
    ...(kv.readText && { readText: (range) => before(path, () => (kv as Required<Kv>).readText(range)) }),
    deleteRange: (range) => before(path, () => kv.deleteRange(range)),
    approximateSize: (range) => before(path, () => kv.approximateSize(range)),
    compact: (range) => before(path, async () => kv.compact?.(range)),
    verify: () => kv.verify?.(),
    voucherKey: kv.voucherKey,
    isDetached: async () => (await kv.isDetached?.()) ?? false,
    close: () => kv.close(),
  })
  const { disk } = env
  return {
    disk: {
      open: async (path, mode) => guardFile(path, await before(path, () => disk.open(path, mode))),
      mkdir: (path) => before(path, () => disk.mkdir(path)),
      list: (path) => before(path, () => disk.list(path)),
      stat: (path) => before(path, () => disk.stat(path)),
      rename: (from, to) => before(from, () => disk.rename(from, to)),
      unlink: (path) => before(path, () => disk.unlink(path)),
      removeTree: (path) => before(path, () => disk.removeTree(path)),
      syncDirectory: (path) => before(path, () => disk.syncDirectory(path)),
      async space(path) {
        const space = await before(path, () => disk.space(path))
        return faults().diskFull ? { ...space, freeBytes: 0 } : space
      },
      lock: (path) => disk.lock(path),
    },
    kv: { open: async (path, options) => guardKv(path, await before(path, () => env.kv.open(path, options))) },
  }
}
