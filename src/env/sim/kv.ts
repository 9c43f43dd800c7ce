// The simulated Kv of one process: a LevelDB-like engine (kv-medium.ts) below the production write ordering (kv/writes.ts).
import { reportedElsewhere, SepiolaError } from '../../base/mod.ts'
import { guardVoucher, VOUCHER_KEY } from '../kv/voucher.ts'
import { type LogEngine, OrderedWrites, uncoveredIn } from '../kv/writes.ts'
import type { Kv, KvOp, KvProvider, KvRange } from '../types.ts'
import type { StorageDriver } from './disk.ts'
import { type KvChange, KvMedium } from './kv-medium.ts'
import { normalize, parentOf, type SimStorage } from './storage.ts'

const text = (bytes: Uint8Array): string => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1')
const bytesOf = (key: string): Uint8Array => {
  const bytes = new Uint8Array(key.length)
  for (let i = 0; i < key.length; i++) bytes[i] = key.charCodeAt(i)
  return bytes
}
/** LevelDB opens a store by writing its logs into a table, and then a new manifest. */
const MANIFEST_BYTES = 8192
const ENTRIES_AT_A_TIME = 256
/** LevelDB's binding removes a range in several batches. */
const KEYS_CLEARED_AT_A_TIME = 16

export function createSimKv(storage: SimStorage, driver: StorageDriver): KvProvider {
  return {
    open: (given, options = {}) => {
      const { onDamage, acceptDamage } = options
      const path = normalize(given)
      return driver.perform('open', 0, () => {
        if (storage.files.has(path)) throw new SepiolaError('EIO', `opening the store in ${path}: it is a file`)
        let state = storage.stores.get(path)
        if (state?.open) throw new SepiolaError('EBUSY', `opening the store in ${path}: it is open elsewhere`, { retriable: false })
        if (!state) {
          if (!storage.directories.has(parentOf(path)) && !storage.directories.has(path))
            throw new SepiolaError('EIO', `no directory for ${path}`)
          state = new KvMedium()
          storage.stores.set(path, state)
        }
        if (state.damage !== undefined) {
          if (!onDamage) throw new SepiolaError('EIO', `opening the store in ${path}: ${state.damage}`, { retriable: false })
          onDamage(state.damage)
          state.isVerifiable = false
          if (acceptDamage) state.damage = undefined
        }
        if (state.flushBytes + MANIFEST_BYTES > storage.volume.freeBytes) throw new SepiolaError('ENOSPC', `no space to open ${path}`)
        state.open = true
        const opened = state
        return () => {
          if (!opened.isVerifiable) opened.current.delete(text(VOUCHER_KEY))
          opened.isVerifiable = true
          opened.begin(driver.logs)
          return guardVoucher(new SimKv(opened, path, storage, driver), opened.current.get(text(VOUCHER_KEY)) !== undefined, options)
        }
      })
    },
  }
}

class SimKv implements Kv {
  readonly #state: KvMedium
  readonly #path: string
  readonly #storage: SimStorage
  readonly #driver: StorageDriver
  readonly #writes: OrderedWrites
  #closed = false

  constructor(state: KvMedium, path: string, storage: SimStorage, driver: StorageDriver) {
    this.#state = state
    this.#path = path
    this.#storage = storage
    this.#driver = driver
    this.#writes = new OrderedWrites(this.#engine())
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.#driver.now('kvRead', () => {
      this.#mustBeOpen()
      return this.#state.current.get(text(key))?.slice()
    })
  }
  getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    return this.#perform('kvRead', 0, () => {
      const values = keys.map((key) => this.#state.current.get(text(key))?.slice())
      return () => values
    })
  }
  async batch(ops: readonly KvOp[], { sync }: { sync: boolean }): Promise<void> {
    if (ops.length > 0 || sync) await this.#writes.batch(ops, sync)
  }
  deleteRange(range: { gte: Uint8Array; lt: Uint8Array }): Promise<void> {
    return this.#writes.deleteRange(range)
  }
  /** LevelDB uses only its index for this, so no time passes. */
  async approximateSize({ gte, lt }: { gte: Uint8Array; lt: Uint8Array }): Promise<number> {
    this.#mustBeOpen()
    let bytes = 0
    for (const [key, value] of this.#state.current.snapshot(text(gte), text(lt), false)) bytes += key.length + value.length
    return bytes
  }

  compact(): Promise<void> {
    return this.#perform('kvSync', 0, () => {
      if (this.#state.flushBytes > this.#storage.volume.freeBytes) throw new SepiolaError('ENOSPC', `no space for ${this.#path}`)
      this.#state.compact(this.#driver.logs)
      return () => {}
    })
  }

  #engine(): LogEngine {
    const state = this.#state
    return {
      write: (first, ops, sync) => {
        let bytes = 0
        for (const op of ops) bytes += op.key.length + (op.type === 'put' ? op.value.length : 0)
        const changes = [first, ...ops].map((op) => ({ key: text(op.key), value: op.type === 'put' ? op.value.slice() : undefined }))
        return this.#write(sync, bytes, changes, uncoveredIn(first.key))
      },
      deleteRange: async ({ gte, lt }) => {
        const keys = [...state.current.snapshot(text(gte), text(lt), false)].map(([key]) => key)
        for (let i = 0; i < keys.length; i += KEYS_CLEARED_AT_A_TIME) {
          const changes = keys.slice(i, i + KEYS_CLEARED_AT_A_TIME).map((key) => ({ key, value: undefined }))
          await this.#write(false, changes.length * 16, changes, undefined)
        }
      },
      logs: () => state.logs.map((log) => log.number),
      syncLog: (number) =>
        this.#perform('kvSync', 0, () => {
          const log = state.logs.find((log) => log.number === number)
          const batches = log?.batches.length ?? 0
          return () => log?.synced(batches)
        }),
      syncNames: () =>
        this.#perform('kvSync', 0, () => {
          const logs = [...state.logs]
          return () => {
            for (const log of logs) log.named = true
          }
        }),
    }
  }
  #write(sync: boolean, bytes: number, changes: readonly KvChange[], uncovered: number | undefined): Promise<void> {
    const begin = () => {
      if (bytes > this.#storage.volume.freeBytes) throw new SepiolaError('ENOSPC', `no space for ${this.#path}`)
      const log = this.#state.write(changes, uncovered, this.#driver.logs)
      const batches = log.batches.length
      return () => {
        if (sync) log.synced(batches)
      }
    }
    return this.#perform(sync ? 'kvSync' : 'kvWrite', bytes, begin, (random) => this.#state.failWrite(changes, uncovered, random))
  }

  iterate(range: KvRange): AsyncIterable<[Uint8Array, Uint8Array]> {
    this.#mustBeOpen()
    const from = range.gte ? text(range.gte) : range.gt && `${text(range.gt)}\0`
    const to = range.lt ? text(range.lt) : range.lte && `${text(range.lte)}\0`
    const entries = this.#state.current.snapshot(from, to, range.reverse ?? false)
    return this.#pages(entries, range.limit === undefined || range.limit < 0 ? Number.POSITIVE_INFINITY : range.limit)
  }
  async *#pages(entries: Generator<[string, Uint8Array]>, limit: number): AsyncGenerator<[Uint8Array, Uint8Array]> {
    for (let left = limit; left > 0; ) {
      const page = await this.#perform('kvRead', 0, () => {
        const some: [Uint8Array, Uint8Array][] = []
        while (some.length < Math.min(ENTRIES_AT_A_TIME, left)) {
          const next = entries.next()
          if (next.done) break
          some.push([bytesOf(next.value[0]), next.value[1].slice()])
        }
        return () => some
      })
      if (page.length === 0) return
      left -= page.length
      yield* page
    }
  }

  async close(): Promise<void> {
    await this.#writes.close().catch(reportedElsewhere)
    await this.#driver.perform('look', 0, () => {
      this.#closed = true
      return () => {
        this.#state.open = false
      }
    })
  }
  #mustBeOpen(): void {
    if (this.#closed) throw new SepiolaError('EIO', `the store in ${this.#path} is closed`, { retriable: false })
  }
  readonly #perform: StorageDriver['perform'] = (op, bytes, begin, onSyncError) => {
    const beginIfOpen = () => {
      this.#mustBeOpen()
      return begin()
    }
    return this.#driver.perform(op, bytes, beginIfOpen, onSyncError)
  }
}
