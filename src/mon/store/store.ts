// The monitor's store: an ordered key/value store on disk, mirrored in memory so that reads are synchronous.
// Writes are visible in memory immediately and reach the disk in order. Writes made in one turn of the event loop, or while a batch is in
// flight, share a batch. A write to a full file system waits for space. Any other write failure is fatal, because memory no longer matches
// the disk.
//
// A key is a prefix, a zero byte and a name, all in UTF-8. The store's own prefixes are `%mon` (identity, seat, and the monmap and keyring
// from mkfs), `%paxos` (durable Paxos state) and `%value` (committed values, keyed by a 16-digit version). All other prefixes belong to
// services, and only committed values modify them.
import { pb } from '../../../proto/mod.ts'
import { assert, compareUtf8, fromUtf8, SepiolaError, utf8 } from '../../base/mod.ts'
import type { Env, Kv, KvOp, KvOpenOptions } from '../../env/mod.ts'
import { INITIAL_STATE, type PaxosStorage, type PersistedState, type PersistWrite, type StoreEntry } from '../../paxos/mod.ts'
import { isOutOfSpace } from '../../store/mod.ts'
import { LATEST_MONMAP } from '../core/cluster/monmap.ts'
import type { StoreReader, StoreWrite } from '../core/common/service.ts'
import type { MonVolume } from './volume.ts'

export const MON_PREFIX = '%mon'
export const storePath = (dataDir: string): string => `${dataDir}/store.db`
const PAXOS_PREFIX = '%paxos'
const VALUE_PREFIX = '%value'
/** The key that marks a monitor that has lost its Paxos promises (check.ts). */
const FORGOT = 'forgot'
/** This entry stays in the store until the store is replaced by a copy from a quorum of the other monitors. */
export const lostPromisesEntry = { prefix: PAXOS_PREFIX, key: FORGOT, value: utf8('1') }
/** Identifies this monitor's entry in the monmap. The cluster's initial monitors have no seat. */
export const seatEntry = (seat: string): StoreEntry => ({ prefix: MON_PREFIX, key: 'seat', value: utf8(seat) })
/** Marks a removed monitor that the remaining monitors no longer need. */
export const removedEntry: StoreEntry = { prefix: MON_PREFIX, key: 'dismissed', value: utf8('1') }
const isOwn = (prefix: string): boolean => prefix.startsWith('%')

const storeKey = (prefix: string, key: string): Uint8Array => utf8(`${prefix}\0${key}`)
const versionKey = (version: number): string => String(version).padStart(16, '0')
const number = (n: number): Uint8Array => utf8(String(n))

interface QueuedBatch {
  ops: KvOp[]
  sync: boolean
  done: (() => void)[]
}

export class MonStore implements StoreReader, PaxosStorage {
  #kv: Kv
  #volume: MonVolume | undefined
  readonly #data = new Map<string, Map<string, Uint8Array>>()
  readonly #sortedKeys = new Map<string, string[]>()
  readonly #onFatal: (error: Error) => void
  #queued: QueuedBatch | undefined
  #writing: Promise<void> | undefined
  #failed = false

  private constructor(kv: Kv, onFatal: (error: Error) => void) {
    this.#kv = kv
    this.#onFatal = onFatal
  }

  /** Opens or creates a store. @throws SepiolaError EIO if it is damaged, EBUSY if another process has it open. */
  static async open(env: Pick<Env, 'kv'>, path: string, onFatal: (error: Error) => void): Promise<MonStore> {
    const store = await MonStore.openDamaged(env, path, onFatal)
    const [problem] = store.problems()
    if (problem === undefined) return store
    await store.close()
    throw new SepiolaError('EIO', `the monitor store in ${path} is damaged: ${problem}`)
  }

  /** Opens a store that may have `problems`. */
  static async openDamaged(
    env: Pick<Env, 'kv'>,
    path: string,
    onFatal: (error: Error) => void,
    options?: KvOpenOptions,
  ): Promise<MonStore> {
    const store = new MonStore(await env.kv.open(path, options), onFatal)
    try {
      for await (const [key, value] of store.#kv.iterate({})) {
        const text = fromUtf8(key)
        const zero = text.indexOf('\0')
        if (zero <= 0) throw new SepiolaError('EIO', `the monitor store in ${path} contains an invalid key`)
        store.#set(text.slice(0, zero), text.slice(zero + 1), value)
      }
    } catch (error) {
      await store.#kv.close()
      if (error instanceof SepiolaError) throw error
      throw new SepiolaError('EIO', `the monitor store in ${path} cannot be read: ${(error as Error).message}`, { cause: error })
    }
    return store
  }

  /** From now on a full file system delays writes and does not fail them. The store closes the volume. */
  surviveFullDisk(volume: MonVolume): void {
    this.#volume = volume
  }

  /** The free space on the store's file system, as last measured. */
  get freeBytes(): number {
    return this.#volume?.freeBytes ?? Number.POSITIVE_INFINITY
  }

  /** Returns the problems that prevent a monitor from using this store. */
  problems(): string[] {
    const { firstCommitted, lastCommitted } = this.paxosState()
    if (![firstCommitted, lastCommitted].every((n) => Number.isSafeInteger(n) && n >= 0)) return ['a version is not a number']
    if (firstCommitted > lastCommitted) return [`first committed version ${firstCommitted} is above the last, ${lastCommitted}`]
    const problems = this.#missingVersions().map((version) => `committed version ${version} is missing`)
    if (lastCommitted > 0 && !this.get(MON_PREFIX, 'identity')) problems.push('it has no identity')
    return problems
  }
  #missingVersions(): number[] {
    const { firstCommitted, lastCommitted } = this.paxosState()
    const missing: number[] = []
    for (let v = Math.max(1, firstCommitted); v <= lastCommitted; v++) if (!this.value(v)) missing.push(v)
    return missing
  }

  /**
   * Makes a damaged store usable. If there are other monitors, the replicated state is erased, and the monitor copies it from them before
   * it votes again. A single monitor continues with the remaining data.
   */
  async repair(alone: boolean): Promise<void> {
    const ops: KvOp[] = []
    if (alone) {
      for (const version of this.#missingVersions())
        ops.push({ type: 'put', key: storeKey(VALUE_PREFIX, versionKey(version)), value: encodeTransaction([]) })
    } else {
      // Keep the newest monmap, because the monitors listed at mkfs may all have been removed.
      ops.push({ type: 'put', key: storeKey(MON_PREFIX, 'monmap'), value: this.newestMonMap() as Uint8Array })
      for (const [prefix, values] of this.#data) {
        if (!isOwn(prefix) || prefix === VALUE_PREFIX)
          for (const key of values.keys()) ops.push({ type: 'del', key: storeKey(prefix, key) })
      }
      for (const key of ['first_committed', 'last_committed', 'pending']) ops.push({ type: 'del', key: storeKey(PAXOS_PREFIX, key) })
      ops.push({ type: 'put', key: storeKey(PAXOS_PREFIX, FORGOT), value: lostPromisesEntry.value })
    }
    await this.#kv.batch(ops, { sync: true })
  }

  get(prefix: string, key: string): Uint8Array | undefined {
    return this.#data.get(prefix)?.get(key)
  }

  /** Returns the committed monmap, or the monmap from mkfs before the first commit. */
  newestMonMap(): Uint8Array | undefined {
    return this.get(...LATEST_MONMAP) ?? this.get(MON_PREFIX, 'monmap')
  }

  /** @internal Unlike `keys`, it sorts nothing. */
  isEmpty(prefix: string): boolean {
    return !this.#data.get(prefix)?.size
  }

  keys(prefix: string): string[] {
    let keys = this.#sortedKeys.get(prefix)
    if (!keys) {
      keys = [...(this.#data.get(prefix)?.keys() ?? [])].sort(compareUtf8)
      this.#sortedKeys.set(prefix, keys)
    }
    return [...keys]
  }

  #set(prefix: string, key: string, value: Uint8Array): void {
    let keys = this.#data.get(prefix)
    if (!keys) this.#data.set(prefix, (keys = new Map()))
    if (!keys.has(key)) this.#sortedKeys.delete(prefix)
    keys.set(key, value)
  }
  #unset(prefix: string, key: string): void {
    if (this.#data.get(prefix)?.delete(key)) this.#sortedKeys.delete(prefix)
  }

  // ---- Paxos

  paxosState(): PersistedState {
    const read = (key: string): number => {
      const bytes = this.get(PAXOS_PREFIX, key)
      return bytes ? Number(fromUtf8(bytes)) : 0
    }
    const pending = this.get(PAXOS_PREFIX, 'pending')
    return {
      ...INITIAL_STATE,
      electionEpoch: read('election_epoch'),
      acceptedPn: read('accepted_pn'),
      lastPn: read('last_pn'),
      firstCommitted: read('first_committed'),
      lastCommitted: read('last_committed'),
      pending: pending && pb.PaxosPending.decode(pending),
      forgot: this.get(PAXOS_PREFIX, FORGOT) !== undefined,
    }
  }

  value(version: number): Uint8Array | undefined {
    return this.get(VALUE_PREFIX, versionKey(version))
  }

  snapshot(): readonly StoreEntry[] {
    const entries: StoreEntry[] = []
    for (const prefix of [...this.#data.keys()].sort(compareUtf8)) {
      if (isOwn(prefix)) continue
      for (const key of this.keys(prefix)) entries.push({ prefix, key, value: this.get(prefix, key) as Uint8Array })
    }
    return entries
  }

  /** Applies a Paxos write. Resolves when the write is durable if `sync` is true, and otherwise when the batch has been written. */
  persist(write: PersistWrite, sync: boolean): Promise<void> {
    const ops: KvOp[] = []
    const put = (prefix: string, key: string, value: Uint8Array): void => {
      this.#set(prefix, key, value)
      ops.push({ type: 'put', key: storeKey(prefix, key), value })
    }
    const erase = (prefix: string, key: string): void => {
      this.#unset(prefix, key)
      ops.push({ type: 'del', key: storeKey(prefix, key) })
    }
    const meta = (key: string, n: number | undefined): void => {
      if (n !== undefined) put(PAXOS_PREFIX, key, number(n))
    }
    meta('election_epoch', write.electionEpoch)
    meta('accepted_pn', write.acceptedPn)
    meta('last_pn', write.lastPn)
    if (write.pending) put(PAXOS_PREFIX, 'pending', pb.PaxosPending.encode(write.pending))
    if (write.forgot === false) erase(PAXOS_PREFIX, FORGOT)
    if (write.replace) {
      for (const prefix of [...this.#data.keys()]) {
        if (!isOwn(prefix) || prefix === VALUE_PREFIX) for (const key of this.keys(prefix)) erase(prefix, key)
      }
      for (const { prefix, key, value } of write.replace.entries) if (!isOwn(prefix)) put(prefix, key, value)
      const { valuesFrom, values } = write.replace
      values.forEach((value, i) => void put(VALUE_PREFIX, versionKey(valuesFrom + i), value))
      meta('first_committed', valuesFrom)
      meta('last_committed', valuesFrom + values.length - 1)
    }
    for (const { version, value } of write.commits ?? []) {
      put(VALUE_PREFIX, versionKey(version), value)
      for (const change of decodeTransaction(value)) {
        if (change.op === 'put') put(change.prefix, change.key, change.value)
        else erase(change.prefix, change.key)
      }
      meta('last_committed', version)
    }
    if (write.firstCommitted !== undefined) {
      const first = this.paxosState().firstCommitted
      for (let v = Math.max(1, first); v < write.firstCommitted; v++) erase(VALUE_PREFIX, versionKey(v))
      meta('first_committed', write.firstCommitted)
    }
    return this.#write(ops, sync)
  }

  /** Durably writes local entries that are not replicated, such as those of mkfs. */
  seed(entries: readonly StoreEntry[]): Promise<void> {
    for (const { prefix, key, value } of entries) this.#set(prefix, key, value)
    return this.#write(
      entries.map(({ prefix, key, value }) => ({ type: 'put', key: storeKey(prefix, key), value })),
      true,
    )
  }

  #write(ops: KvOp[], sync: boolean): Promise<void> {
    return new Promise((resolve) => {
      this.#queued ??= { ops: [], sync: false, done: [] }
      this.#queued.ops.push(...ops)
      this.#queued.sync ||= sync
      this.#queued.done.push(resolve)
      this.#writing ??= this.#drain()
    })
  }

  async #drain(): Promise<void> {
    await undefined // so that all writes of this turn go in one batch
    while (this.#queued && !this.#failed) {
      const { ops, sync, done } = this.#queued
      this.#queued = undefined
      try {
        if (ops.length > 0) await this.#batch(ops, sync)
      } catch (error) {
        // Waiters are never resolved, because their writes did not happen and never will in this process.
        this.#failed = true
        if (isOutOfSpace(error) && this.#volume?.isClosed) return
        this.#onFatal(new SepiolaError('EIO', `writing the monitor store failed: ${(error as Error).message}`, { cause: error }))
        return
      }
      for (const resolve of done) resolve()
    }
    this.#writing = undefined
  }

  /** LevelDB accepts no write after a failed one until it is opened again. A batch holds only puts and deletes, so it can be repeated. */
  async #batch(ops: KvOp[], sync: boolean): Promise<void> {
    for (;;) {
      try {
        return await this.#kv.batch(ops, { sync })
      } catch (error) {
        if (!this.#volume || !isOutOfSpace(error)) throw error
        await this.#kv.close()
        this.#kv = await this.#volume.reopen(error)
      }
    }
  }

  async close(): Promise<void> {
    await this.#volume?.close()
    while (this.#writing && !this.#failed) await this.#writing
    await this.#kv.close()
  }
}

export function encodeTransaction(writes: readonly StoreWrite[]): Uint8Array {
  return pb.MonTransaction.encode({
    writes: writes.map((w) => ({ prefix: w.prefix, key: w.key, value: w.op === 'put' ? w.value : undefined })),
  })
}

export function decodeTransaction(value: Uint8Array): StoreWrite[] {
  return pb.MonTransaction.decode(value).writes.map(({ prefix, key, value: bytes }) => {
    assert(prefix && !isOwn(prefix), 'a Paxos value writes only to service prefixes')
    return bytes ? { op: 'put', prefix, key: key ?? '', value: bytes } : { op: 'erase', prefix, key: key ?? '' }
  })
}
