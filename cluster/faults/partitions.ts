// Network partitions between daemons on the real Env.
//
// The initiator of a connection knows from the address which daemon it calls, so only initiators enforce a partition. New connections
// across it hang until they time out. Established connections carry no data in either direction until it heals.
import { jsonOrUndefined, SepiolaError } from '../../src/base/mod.ts'
import type { Connection, Endpoint, Env, Network } from '../../src/env/mod.ts'
import { readRunFile } from '../../src/env/node/mod.ts'

/** Groups of daemon names. Daemons in different groups cannot reach each other. A daemon that is in no group reaches all others. */
export type Partition = readonly (readonly string[])[]

/** Reads run/partition.json. */
export function readPartition(path: string): Partition {
  const value = jsonOrUndefined(readRunFile(path) ?? '[]')
  return Array.isArray(value) ? (value as Partition) : []
}

export function separated(partition: Partition, a: string, b: string): boolean {
  const groupOf = (name: string): number => partition.findIndex((group) => group.includes(name))
  const [ga, gb] = [groupOf(a), groupOf(b)]
  return ga >= 0 && gb >= 0 && ga !== gb
}

class StallableConnection implements Connection {
  readonly remote: Endpoint
  readonly isLocal: Connection['isLocal']
  onData: Connection['onData']
  place: Connection['place']
  onDrain: Connection['onDrain']
  onClose: Connection['onClose']
  readonly #inner: Connection
  readonly #held: Uint8Array[] = []
  #heldBytes = 0
  #stalled = false
  #paused = false
  #ending = false
  #closed = false

  constructor(inner: Connection, onClosed: () => void) {
    this.#inner = inner
    this.remote = inner.remote
    this.isLocal = inner.isLocal
    inner.onData = (chunk) => this.onData?.(chunk)
    inner.place = () => this.place?.()
    inner.onDrain = () => {
      if (!this.#stalled) this.onDrain?.()
    }
    inner.onClose = (error) => {
      this.#closed = true
      onClosed()
      this.onClose?.(error)
    }
  }
  get bufferedBytes(): number {
    return this.#heldBytes + this.#inner.bufferedBytes
  }
  stall(stalled: boolean): void {
    if (this.#stalled === stalled || this.#closed) return
    this.#stalled = stalled
    if (stalled) {
      this.#inner.pause()
      return
    }
    if (!this.#paused) this.#inner.resume()
    if (this.#held.length > 0) this.#inner.write(this.#held.splice(0))
    this.#heldBytes = 0
    if (this.#ending) this.#inner.end()
  }
  write(chunks: readonly Uint8Array[], sent?: () => void): void {
    if (!this.#stalled) {
      this.#inner.write(chunks, sent)
      return
    }
    this.#held.push(...chunks)
    for (const chunk of chunks) this.#heldBytes += chunk.byteLength
  }
  pause(): void {
    this.#paused = true
    this.#inner.pause()
  }
  resume(): void {
    this.#paused = false
    if (!this.#stalled) this.#inner.resume()
  }
  end(): void {
    if (this.#stalled) this.#ending = true
    else this.#inner.end()
  }
  destroy(error?: Error): void {
    this.#inner.destroy(error)
  }
}

export interface PartitionControl {
  readonly network: Network
  set(partition: Partition): void
}

/** Wraps a daemon's network. `nameOf` returns the daemon at an address, or undefined for an address that is never partitioned. */
export function partitionable(env: Env, self: string, nameOf: (to: Endpoint) => string | undefined): PartitionControl {
  let partition: Partition = []
  const open = new Map<StallableConnection, string>()
  const waiting = new Set<() => void>()
  const blocked = (name: string | undefined): boolean => name !== undefined && separated(partition, self, name)
  const network: Network = {
    listen: (at, onConnection) => env.network.listen(at, onConnection),
    async connect(to, options): Promise<Connection> {
      const name = nameOf(to)
      if (blocked(name)) await healedOrTimeout(options?.timeoutMs ?? 10_000, to, () => blocked(name))
      const inner = await env.network.connect(to, options)
      if (name === undefined) return inner
      const connection: StallableConnection = new StallableConnection(inner, () => open.delete(connection))
      open.set(connection, name)
      connection.stall(blocked(name))
      return connection
    },
  }
  function healedOrTimeout(timeoutMs: number, to: Endpoint, still: () => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = env.timers.after(timeoutMs, () => {
        waiting.delete(check)
        reject(new SepiolaError('ETIMEDOUT', `connecting to ${to.host}:${to.port} timed out`))
      })
      const check = (): void => {
        if (still()) return
        waiting.delete(check)
        timer.cancel()
        resolve()
      }
      waiting.add(check)
    })
  }
  return {
    network,
    set(next): void {
      partition = next
      for (const [connection, name] of open) connection.stall(blocked(name))
      for (const check of [...waiting]) check()
    },
  }
}
