// KvView: the KV store with an in-memory overlay of the changes since the last checkpoint. Values carry a checksum (seal.ts) only in the KV
// store itself.
import { toLongLived } from '../../base/mod.ts'
import type { Kv, KvRange } from '../../env/mod.ts'
import { SortedMap } from '../sorted-map.ts'
import { afterPrefix, type BinaryKey, compareKeys, fromKeyBytes, keyBytes } from './keys.ts'
import { RunCache } from './omap-runs.ts'
import { type SealedValue, unseal } from './seal.ts'

/** Changes by key. An undefined value deletes the key. */
export type KvChanges = ReadonlyMap<BinaryKey, Uint8Array | undefined>
export interface KeyRange {
  readonly gte: BinaryKey
  readonly lt: BinaryKey
}
export interface PendingChange {
  readonly key: BinaryKey
  readonly value: Uint8Array | undefined
  /** The number of checkpoints that had started before this change. */
  readonly generation: number
}

export interface KeyQuery {
  readonly from: BinaryKey
  readonly exclusive?: boolean
  readonly lt: BinaryKey
  readonly max: number
}
interface MergedEntry {
  readonly key: BinaryKey
  /** The value from the overlay. A value from the KV store is in `sealed` instead. */
  readonly plain?: Uint8Array
  readonly sealed?: SealedValue
}

/** Up to this many keys are read individually instead of in a batch. */
const FEW = 16
/** This holds about 35,000 entries of a bucket index. */
const RUN_CACHE_BYTES = 4 << 20

/** Yields the records under a prefix as the KV store has them. */
export async function* records(kv: Kv, prefix: BinaryKey): AsyncGenerator<[BinaryKey, SealedValue]> {
  for await (const [key, value] of kv.iterate({ gte: keyBytes(prefix), lt: keyBytes(afterPrefix(prefix)) }))
    yield [fromKeyBytes(key), value]
}

export class KvView {
  readonly kv: Kv
  readonly runs: RunCache
  readonly #pending = new SortedMap<BinaryKey, PendingChange>(compareKeys)
  #generation = 0

  constructor(kv: Kv, runCacheBytes = RUN_CACHE_BYTES) {
    this.kv = kv
    this.runs = new RunCache(runCacheBytes)
  }

  /** Whether nothing has changed since the last checkpoint. */
  get isSettled(): boolean {
    return this.#pending.size === 0
  }

  /** Makes a change visible. */
  put(key: BinaryKey, value: Uint8Array | undefined): void {
    const kept = value && toLongLived(value)
    this.runs.noteChange(key, kept)
    this.#pending.set(key, { key, value: kept, generation: this.#generation })
  }

  /** Yields the overlay's changes under a prefix. */
  *changesUnder(prefix: BinaryKey): Generator<PendingChange> {
    for (const [key, change] of this.#pending.from(prefix, false)) {
      if (!key.startsWith(prefix)) return
      yield change
    }
  }

  /** Returns the whole overlay in key order for a checkpoint. `stored` must be called before the next `take`. */
  take(): PendingChange[] {
    const taken: PendingChange[] = []
    this.#pending.each((pending) => taken.push(pending))
    this.#generation++
    return taken
  }
  /** Drops the changes that `take` returned, now that the KV store has them. Keys that have changed again stay in the overlay. */
  stored(): void {
    this.#pending.keep(({ generation }) => generation === this.#generation)
  }

  /** @throws SepiolaError EIO for a damaged value. */
  get(key: BinaryKey): Uint8Array | undefined {
    const pending = this.#pending.get(key)
    if (pending) return pending.value
    const sealed = this.kv.get(keyBytes(key))
    return sealed && this.#unseal(key, sealed)
  }

  #valueOf({ key, plain, sealed }: MergedEntry): Uint8Array {
    return plain ?? this.#unseal(key, sealed as SealedValue)
  }
  /** A record is lost only if the KV store cannot repair its file. */
  #unseal(key: BinaryKey, sealed: SealedValue): Uint8Array {
    try {
      return unseal(key, sealed)
    } catch (error) {
      this.kv.verify?.()
      throw error
    }
  }

  /** @throws SepiolaError EIO for a damaged value. */
  async getMany(keys: readonly BinaryKey[]): Promise<(Uint8Array | undefined)[]> {
    if (keys.length <= FEW) return keys.map((key) => this.get(key))
    const found = keys.map((key) => this.#pending.get(key))
    const stored = await this.kv.getMany(keys.filter((_, i) => !found[i]).map(keyBytes))
    let next = 0
    return keys.map((key, i) => {
      const pending = found[i]
      if (pending) return pending.value
      const sealed = stored[next++]
      return sealed && this.#unseal(key, sealed)
    })
  }

  /**
   * Returns up to `max` entries of [from, lt) in order, as of the time of the call. `exclusive` omits `from` itself.
   * @param own the caller's uncommitted changes, which take precedence.
   * @throws SepiolaError EIO for a damaged value.
   */
  async range(query: KeyQuery, own?: KvChanges): Promise<{ entries: [BinaryKey, Uint8Array][]; more: boolean }> {
    const { found, more } = await this.#merge(query, own)
    return { entries: found.map((one) => [one.key, this.#valueOf(one)]), more }
  }
  /** Like `range`, but returns only keys, including those with damaged values. */
  async rangeKeys(query: KeyQuery, own?: KvChanges): Promise<{ keys: BinaryKey[]; more: boolean }> {
    const { found, more } = await this.#merge(query, own)
    return { keys: found.map(({ key }) => key), more }
  }

  /**
   * Returns the overlay's entries and the range of the KV store that, when merged, begin with the first `max` + 1 entries of a query. The
   * caller must start to read the range before any other change is applied.
   */
  plan(query: KeyQuery, own?: KvChanges): { over: MergedEntry[]; range: KvRange } {
    const { from, exclusive = false, lt, max } = query
    const over = this.#over(query, max + 1, own)
    const gone = over.reduce((n, { plain }) => n + (plain ? 0 : 1), 0)
    return { over, range: { [exclusive ? 'gt' : 'gte']: keyBytes(from), lt: keyBytes(lt), limit: max + 1 + gone } }
  }

  async #merge(query: KeyQuery, own?: KvChanges): Promise<{ found: MergedEntry[]; more: boolean }> {
    const { max } = query
    const want = max + 1
    const { over, range } = this.plan(query, own)
    // The iterator takes its snapshot in the first call of next(), which must happen before any other change is applied.
    const stored = this.kv.iterate(range)[Symbol.asyncIterator]()
    let next = stored.next()
    const found: MergedEntry[] = []
    let i = 0
    try {
      let result = await next
      while (found.length < want) {
        const mine = over[i]
        const theirs = result.done ? undefined : fromKeyBytes(result.value[0])
        if (mine === undefined && theirs === undefined) break
        if (mine !== undefined && (theirs === undefined || mine.key <= theirs)) {
          i++
          if (mine.plain) found.push(mine)
          if (mine.key !== theirs) continue
        } else if (!result.done) found.push({ key: theirs as BinaryKey, sealed: result.value[1] })
        next = stored.next()
        result = await next
      }
    } finally {
      await stored.return?.()
    }
    return { found: found.slice(0, max), more: found.length > max }
  }

  /** Returns the overlay's entries in the range, up to `want` live ones. An entry without a value is a deleted key. */
  #over(query: { from: BinaryKey; exclusive?: boolean; lt: BinaryKey }, want: number, own?: KvChanges): MergedEntry[] {
    const { from, exclusive = false, lt } = query
    const mine: MergedEntry[] = []
    const found = (key: BinaryKey, value: Uint8Array | undefined): MergedEntry => (value ? { key, plain: value } : { key })
    for (const [key, value] of own ?? []) {
      if (key < lt && (exclusive ? key > from : key >= from)) mine.push(found(key, value))
    }
    mine.sort((a, b) => compareKeys(a.key, b.key))
    const over: MergedEntry[] = []
    let puts = 0
    let i = 0
    const add = (one: MergedEntry): void => {
      over.push(one)
      if (one.plain) puts++
    }
    for (const [key, pending] of this.#pending.from(from, exclusive)) {
      if (key >= lt || puts >= want) break
      for (; i < mine.length && (mine[i] as MergedEntry).key < key; i++) add(mine[i] as MergedEntry)
      if (mine[i]?.key === key) continue
      add(found(key, pending.value))
    }
    for (; i < mine.length && puts < want; i++) add(mine[i] as MergedEntry)
    return over
  }

  /** Yields all entries under a prefix. Each page is consistent on its own. `value` throws SepiolaError EIO for a damaged value. */
  async *under(prefix: BinaryKey): AsyncGenerator<{ key: BinaryKey; value: () => Uint8Array }> {
    const lt = prefix === '' ? '\xff' : afterPrefix(prefix)
    for (let from = prefix, exclusive = false; ; exclusive = true) {
      const { found, more } = await this.#merge({ from, exclusive, lt, max: 512 })
      for (const one of found) yield { key: one.key, value: () => this.#valueOf(one) }
      if (!more) return
      from = (found[found.length - 1] as MergedEntry).key
    }
  }
}
