// The monitor's store: an ordered key/value store on disk, mirrored in memory so that reads are synchronous.
// Writes are visible in memory immediately and reach the disk in order. Writes made in one turn of the event loop, or while a batch is in
// flight, share a batch. A write to a full file system waits for space. Any other write failure is fatal, because memory no longer matches
// the disk.
//
// A record has a prefix and a key (records.ts). The store's own prefixes are `%mon` (identity, seat, and the monmap and keyring from mkfs),
// `%paxos` (durable Paxos state) and `%value` (committed values, keyed by a 16-digit version). All other prefixes belong to services, and
// only committed values modify them.
import { pb } from '../../../proto/mod.ts'
import { assert, SepiolaError, utf8 } from '../../base/mod.ts'
import type { Env, Kv, KvOp, KvOpenOptions } from '../../env/mod.ts'
import { INITIAL_STATE, type PaxosStorage, type PersistedState, type PersistWrite, type StoreEntry } from '../../paxos/mod.ts'
import { isResolvedByReopening } from '../../store/mod.ts'
import { LATEST_MONMAP } from '../core/cluster/monmap.ts'
import type { StoreReader, StoreWrite } from '../core/common/service.ts'
import {
  batchOf,
  type DiskContents,
  isOwn,
  MON_PREFIX,
  PAXOS_PREFIX,
  type Records,
  readRecords,
  replacementOf,
  VALUE_PREFIX,
  versionKey,
} from './records.ts'
import type { MonVolume } from './volume.ts'

export const storePath = (dataDir: string): string => `${dataDir}/store.db`
/** The key that marks a monitor that has lost its Paxos promises. */
const FORGOT = 'forgot'
/** This entry stays in the store until the store is replaced by a copy from a quorum of the other monitors. */
export const lostPromisesEntry = { prefix: PAXOS_PREFIX, key: FORGOT, value: utf8('1') }
/** Identifies this monitor's entry in the monmap. The cluster's initial monitors have no seat. */
export const seatEntry = (seat: string): StoreEntry => ({ prefix: MON_PREFIX, key: 'seat', value: utf8(seat) })
/** Marks a removed monitor that the remaining monitors no longer need. */
export const removedEntry: StoreEntry = { prefix: MON_PREFIX, key: 'dismissed', value: utf8('1') }

const number = (n: number): Uint8Array => utf8(String(n))

/** Returns the problems that prevent a monitor from using what was read from its disk. */
export function problemsOf({ records, damage }: DiskContents): string[] {
  const [first, last] = [records.number(PAXOS_PREFIX, 'first_committed'), records.number(PAXOS_PREFIX, 'last_committed')]
  if (![first, last].every((n) => Number.isSafeInteger(n) && n >= 0)) return [...damage, 'a version is not a number']
  if (first > last) return [...damage, `first committed version ${first} is above the last, ${last}`]
  let missing = Math.max(1, first)
  while (missing <= last && records.get(VALUE_PREFIX, versionKey(missing))) missing++
  return [
    ...damage,
    ...(missing <= last ? [`committed version ${missing} is missing`] : []),
    ...(last > 0 && !records.get(MON_PREFIX, 'identity') ? ['it has no identity'] : []),
  ]
}

/** Returns the committed monmap, or the monmap from mkfs before the first commit. */
export const newestMonMapIn = (records: StoreReader): Uint8Array | undefined =>
  records.get(...LATEST_MONMAP) ?? records.get(MON_PREFIX, 'monmap')

/** Erases the replicated state. The monitor then copies it from a quorum of the other monitors before it votes again. */
export function forgetReplicatedState(records: Records): void {
  // Keep the newest monmap, because the monitors listed at mkfs may all have been removed.
  records.put(MON_PREFIX, 'monmap', newestMonMapIn(records) as Uint8Array)
  for (const prefix of records.prefixes()) if (!isOwn(prefix) || prefix === VALUE_PREFIX) records.clear(prefix)
  for (const key of ['first_committed', 'last_committed', 'pending']) records.apply({ op: 'erase', prefix: PAXOS_PREFIX, key })
  records.apply({ op: 'put', ...lostPromisesEntry })
}

interface QueuedBatch {
  readonly writes: StoreWrite[]
  sync: boolean
  /** The batch replaces every record on disk. */
  isWhole: boolean
  readonly done: (() => void)[]
}

export class MonStore implements StoreReader, PaxosStorage {
  #kv: Kv
  #volume: MonVolume | undefined
  readonly #records: Records
  #isSealed: boolean
  readonly #onFatal: (error: Error) => void
  #queued: QueuedBatch | undefined
  #writing: Promise<void> | undefined
  #failed = false

  private constructor(kv: Kv, { records, isSealed }: DiskContents, onFatal: (error: Error) => void) {
    this.#kv = kv
    this.#records = records
    this.#isSealed = isSealed
    this.#onFatal = onFatal
  }

  /** Opens or creates a store. @throws SepiolaError EIO if it is damaged, EBUSY if another process has it open. */
  static async open(env: Pick<Env, 'kv'>, path: string, onFatal: (error: Error) => void, hooks?: KvOpenOptions): Promise<MonStore> {
    const kv = await env.kv.open(path, hooks)
    try {
      const contents = await readRecords(kv)
      const [problem] = problemsOf(contents)
      if (problem !== undefined) throw new SepiolaError('EIO', `the monitor store in ${path} is damaged: ${problem}`)
      return new MonStore(kv, contents, onFatal)
    } catch (error) {
      await kv.close()
      if (error instanceof SepiolaError) throw error
      throw new SepiolaError('EIO', `the monitor store in ${path} cannot be read: ${(error as Error).message}`, { cause: error })
    }
  }

  /** From now on a full file system delays writes and does not fail them. The store closes the volume. */
  surviveFullDisk(volume: MonVolume): void {
    this.#volume = volume
  }

  /** The free space on the store's file system, as last measured. */
  get freeBytes(): number {
    return this.#volume?.freeBytes ?? Number.POSITIVE_INFINITY
  }

  /** Seals all records, in one batch with the writes of this turn. Earlier releases cannot read a sealed store. */
  seal(): void {
    if (this.#isSealed) return
    this.#isSealed = true
    void this.rewrite()
  }

  /** Rewrites the disk from memory. The write opens LevelDB again if its files need a repair. */
  rewrite(): Promise<void> {
    return this.#write([], true, true)
  }

  /** Reads the disk again, and rewrites it from memory if it is damaged. @returns the damage. @throws the errors of the disk. */
  async scrubDisk(): Promise<string[]> {
    const problems = problemsOf(await readRecords(this.#kv))
    if (problems.length > 0) await this.rewrite()
    return problems
  }

  /** Erases the replicated state, so that the monitor copies it again at its next start. The monitor must have stopped. */
  discardReplicatedState(): Promise<void> {
    forgetReplicatedState(this.#records)
    return this.rewrite()
  }

  get(prefix: string, key: string): Uint8Array | undefined {
    return this.#records.get(prefix, key)
  }

  newestMonMap(): Uint8Array | undefined {
    return newestMonMapIn(this.#records)
  }

  /** @internal Unlike `keys`, it sorts nothing. */
  isEmpty(prefix: string): boolean {
    return this.#records.isEmpty(prefix)
  }

  keys(prefix: string): string[] {
    return this.#records.keys(prefix)
  }

  // ---- Paxos

  paxosState(): PersistedState {
    const read = (key: string): number => this.#records.number(PAXOS_PREFIX, key)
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
    return this.#records.entries(this.#records.prefixes().filter((prefix) => !isOwn(prefix)))
  }

  /** Applies a Paxos write. Resolves when the write is durable if `sync` is true, and otherwise when the batch has been written. */
  persist(write: PersistWrite, sync: boolean): Promise<void> {
    const writes: StoreWrite[] = []
    const apply = (change: StoreWrite): void => {
      this.#records.apply(change)
      writes.push(change)
    }
    const put = (prefix: string, key: string, value: Uint8Array): void => apply({ op: 'put', prefix, key, value })
    const erase = (prefix: string, key: string): void => apply({ op: 'erase', prefix, key })
    const meta = (key: string, n: number | undefined): void => {
      if (n !== undefined) put(PAXOS_PREFIX, key, number(n))
    }
    meta('election_epoch', write.electionEpoch)
    meta('accepted_pn', write.acceptedPn)
    meta('last_pn', write.lastPn)
    if (write.pending) put(PAXOS_PREFIX, 'pending', pb.PaxosPending.encode(write.pending))
    if (write.forgot === false) erase(PAXOS_PREFIX, FORGOT)
    if (write.replace) {
      for (const prefix of this.#records.prefixes()) {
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
      for (const change of decodeTransaction(value)) apply(change)
      meta('last_committed', version)
    }
    if (write.firstCommitted !== undefined) {
      const first = this.paxosState().firstCommitted
      for (let v = Math.max(1, first); v < write.firstCommitted; v++) erase(VALUE_PREFIX, versionKey(v))
      meta('first_committed', write.firstCommitted)
    }
    return this.#write(writes, sync)
  }

  /** Durably writes local entries that are not replicated, such as those of mkfs. */
  seed(entries: readonly StoreEntry[]): Promise<void> {
    const writes = entries.map((entry): StoreWrite => ({ op: 'put', ...entry }))
    for (const write of writes) this.#records.apply(write)
    return this.#write(writes, true)
  }

  #write(writes: readonly StoreWrite[], sync: boolean, isWhole = false): Promise<void> {
    return new Promise((resolve) => {
      this.#queued ??= { writes: [], sync: false, isWhole: false, done: [] }
      for (const write of writes) this.#queued.writes.push(write)
      this.#queued.sync ||= sync
      this.#queued.isWhole ||= isWhole
      this.#queued.done.push(resolve)
      this.#writing ??= this.#drain()
    })
  }

  async #drain(): Promise<void> {
    await undefined // so that all writes of this turn go in one batch
    while (this.#queued && !this.#failed) {
      const { writes, sync, isWhole, done } = this.#queued
      this.#queued = undefined
      try {
        // Nothing else is queued, so the records in memory are what the disk will hold after this batch.
        if (isWhole) await this.#batch('whole', sync)
        else if (writes.length > 0) await this.#batch(batchOf(writes, this.#isSealed ? this.#records.sums : undefined), sync)
      } catch (error) {
        // Waiters are never resolved, because their writes did not happen and never will in this process.
        this.#failed = true
        if (isResolvedByReopening(error) && this.#volume?.isClosed) return
        this.#onFatal(new SepiolaError('EIO', `writing the monitor store failed: ${(error as Error).message}`, { cause: error }))
        return
      }
      for (const resolve of done) resolve()
    }
    this.#writing = undefined
  }

  /** LevelDB accepts no write after a failed one until it is opened again. A batch holds only puts and deletes, so it can be repeated. */
  async #batch(ops: KvOp[] | 'whole', sync: boolean): Promise<void> {
    for (;;) {
      try {
        return await this.#kv.batch(ops === 'whole' ? await replacementOf(this.#kv, this.#records, this.#isSealed) : ops, { sync })
      } catch (error) {
        if (!this.#volume || !isResolvedByReopening(error)) throw error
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
