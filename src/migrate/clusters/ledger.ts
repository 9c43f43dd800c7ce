// The ledger records what a migration has created in the target cluster, and from which state of the source. It is the only basis for
// replacing or deleting anything there. It is stored in a pool of the target, in a namespace for each source cluster.
// A source's stamp is recorded only for content that was read in one state. Otherwise a snapshot that was taken during the read could later
// be mistaken for the copy.
import { hash } from 'node:crypto'
import { fromUtf8, range, SepiolaError } from '../../base/mod.ts'
import { Lock } from '../../env/mod.ts'
import { absent, type IoCtx } from '../../librados/mod.ts'

export const LEDGER_POOL = 'sepiola.migrate'
const VERSION = 1

export const digestOf = (value: unknown): string => hash('sha256', JSON.stringify(value), 'hex').slice(0, 32)

/** Returns a function that passes its argument to `run`. While one call of `run` is in flight, the arguments are collected for the next. */
function batched<T, R>(run: (items: T[]) => Promise<R>): (item: T) => Promise<R> {
  let next: { items: T[]; result: Promise<R> } | undefined
  const lock = new Lock()
  return (item) => {
    if (!next) {
      const items: T[] = []
      const result = lock.run(() => {
        next = undefined
        return run(items)
      })
      next = { items, result }
    }
    next.items.push(item)
    return next.result
  }
}

function decode<T>(bytes: Uint8Array): [key: string, value: T] {
  const [version, key, value] = JSON.parse(fromUtf8(bytes))
  // It is not a SepiolaError, because it must end the migration.
  if (version !== VERSION)
    throw new Error(`pool '${LEDGER_POOL}' has a record of version ${version}, which this release cannot read; upgrade Sepiola`)
  return [key, value]
}

type Change = readonly [name: string, text: string | undefined]

function shardOn(io: IoCtx, oid: string) {
  return {
    read: batched((names: string[]) => absent(io.omapGetByKeys(oid, new Set(names)))),
    write: batched((changes: Change[]) => {
      const latest = [...new Map(changes)]
      const set = latest.filter((change): change is [string, string] => change[1] !== undefined)
      const removed = latest.flatMap(([name, text]) => (text === undefined ? [name] : []))
      return io.operate(oid, (op) => {
        op.create()
        if (set.length > 0) op.omapSet(set)
        if (removed.length > 0) op.omapRmKeys(removed)
      })
    }),
  }
}

export interface Table<T> {
  get(key: string): Promise<T | undefined>
  /** Durable once resolved. `undefined` removes the entry. */
  set(key: string, value: T | undefined): Promise<void>
  /** Yields all entries, in no particular order. */
  entries(): AsyncGenerator<[key: string, value: T]>
}

export class Ledger {
  readonly #io: IoCtx | undefined
  readonly #isWritable: boolean

  /** @param io undefined if the target has no ledger. */
  constructor(io: IoCtx | undefined, isWritable: boolean) {
    this.#io = io
    this.#isWritable = isWritable
  }

  /**
   * @param shards the number of RADOS objects, which keeps each omap small.
   * @param positionOf returns a number from 0 to 1. Keys that are used together should have close positions, so that they share operations.
   */
  table<T>(name: string, shards = 1, positionOf = (key: string) => Number.parseInt(digestOf(key).slice(0, 8), 16) / 2 ** 32): Table<T> {
    const io = this.#io
    const opened: ReturnType<typeof shardOn>[] = []
    const shardOf = (key: string) => {
      const n = Math.floor(positionOf(key) * shards)
      return io && (opened[n] ??= shardOn(io, `${name}.${n}`))
    }
    return {
      async get(key) {
        const digest = digestOf(key)
        const bytes = (await shardOf(key)?.read(digest))?.get(digest)
        return bytes && decode<T>(bytes)[1]
      },
      set: async (key, value) => {
        if (!this.#isWritable) throw new SepiolaError('EROFS', 'a dry run or a comparison must not change the ledger')
        await shardOf(key)?.write([digestOf(key), value === undefined ? undefined : JSON.stringify([VERSION, key, value])])
      },
      async *entries() {
        if (!io) return
        const stats = await Promise.all([...range(0, shards)].map((n) => absent(io.stat(`${name}.${n}`))))
        for (const [n, stat] of stats.entries())
          if (stat) for await (const [, bytes] of io.omapEntries(`${name}.${n}`)) yield decode<T>(bytes)
      },
    }
  }
}
