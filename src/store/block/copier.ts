// Copier: the background work for the copies of system records (copies.ts). It copies the blocks of large writes, and sweeps the collections
// whose copies may be incomplete: after a crash while copies were due, after an earlier release has used the store, and when a rule is new.
import { isPromise } from '../../base/mod.ts'
import { Damage } from '../damage.ts'
import type { CopyRule } from '../types.ts'
import { kvOp } from './checkpoint.ts'
import { findCopy } from './copies.ts'
import { readCheckpoint } from './files.ts'
import { afterPrefix, type BinaryKey, COPY_PREFIX, parseCopyKey, SWEPT_KEY } from './keys.ts'
import type { KeyRange } from './kv-view.ts'
import type { Onode } from './onode.ts'
import { keysOf, rangesOf } from './parts.ts'
import { Pacer, type PacerEnv } from './reclaim/pacer.ts'
import type { StoreState } from './state.ts'
import type { Transactions } from './transactions.ts'

export interface CopierHost {
  readonly state: StoreState
  readonly transactions: Pick<Transactions, 'deferredApply' | 'taken' | 'failure' | 'requestCheckpoint'>
  /** Whether the file system has enough free space for a sweep to add copies. */
  readonly hasSpace: () => Promise<boolean>
}

const PAGE_KEYS = 256
const RETRY_MS = 30_000
const SPACE_POLL_MS = 1000
const idOf = ({ collections, kind }: CopyRule): string => `${collections} ${kind}`

export class Copier {
  readonly #host: CopierHost
  readonly #pacer: Pacer
  #rules: readonly CopyRule[] | undefined
  /** The IDs of the rules whose objects all have their copies. */
  readonly #swept = new Set<string>()
  #mayHaveOrphans = true
  #delayMs = 0
  /** Whether a sweep has stopped for lack of space. It starts again as soon as there is space. */
  #awaitsSpace = false
  /** Whether copies have changed since a checkpoint was last requested. */
  #hasChanges = false
  /** The number of objects whose due copies are being made. */
  #copying = 0

  /** @param seq the checkpoint from which the mount has replayed the log, or undefined if records may have been lost. */
  constructor(host: CopierHost, env: PacerEnv, seq: number | undefined) {
    this.#host = host
    this.#pacer = new Pacer(env)
    host.state.copies.endReplay()
    host.state.copies.progressAt = (at) => this.#progressAt(at)
    // Any release that changes the store moves its checkpoint, which invalidates the record.
    const [sweptAt, ...ids] = Buffer.from(unlessDamaged(() => host.state.view.get(SWEPT_KEY)) ?? [])
      .toString()
      .split('\n')
    if (sweptAt !== String(seq)) return
    for (const id of ids) this.#swept.add(id)
    this.#mayHaveOrphans = false
  }

  setRules(rules: readonly CopyRule[]): void {
    const { copies } = this.#host.state
    const ids = rules.map(idOf)
    if (this.#rules?.length === ids.length && this.#rules.every((rule, i) => idOf(rule) === ids[i])) return
    for (const id of this.#swept) {
      if (ids.includes(id) && !copies.hasMissedChanges) continue
      this.#swept.delete(id)
      this.#mayHaveOrphans = true
    }
    copies.hasMissedChanges = false
    copies.setRules(rules)
    this.#rules = rules
    this.consider()
  }

  /** Starts the work that is due. It is called after each checkpoint. */
  consider(): void {
    const { state, transactions } = this.#host
    if (!this.#rules || !this.#pacer.isIdle || transactions.failure) return
    if (state.copies.uncopied.size === 0 && !this.#mayHaveOrphans && !this.#unsweptRule()) return
    this.#pacer.start(
      this.#delayMs,
      () => this.#work(),
      () => this.consider(),
    )
  }

  /** Ends a sweep, and makes the copies that the last transactions need. */
  async stop(): Promise<void> {
    const { transactions } = this.#host
    await this.#pacer.stop()
    await transactions.taken()
    if (transactions.failure) return
    transactions.deferredApply.applyAll()
    await this.#copyChanged()
  }

  /** Saves the next mount a sweep that has ended since the last checkpoint. It is called when no checkpoint can follow. */
  async recordProgress(): Promise<void> {
    const { kv } = this.#host.state.view
    if (this.#host.transactions.failure || !this.#isCurrent) return
    await kv.batch([kvOp(SWEPT_KEY, this.#progressAt((await readCheckpoint(kv)).seq))], { sync: true })
  }
  get #isCurrent(): boolean {
    return this.#rules !== undefined && !this.#mayHaveOrphans && this.#host.state.copies.uncopied.size === 0 && this.#copying === 0
  }
  #progressAt(seq: number): Uint8Array | undefined {
    return this.#isCurrent ? Buffer.from([seq, ...this.#swept].join('\n')) : undefined
  }

  #unsweptRule(): CopyRule | undefined {
    return this.#rules?.find((rule) => !this.#swept.has(idOf(rule)))
  }

  async #work(): Promise<void> {
    this.#delayMs = 0
    try {
      await this.#copyChanged()
      this.#awaitsSpace &&= !(await this.#host.hasSpace())
      const rule = this.#unsweptRule()
      if (this.#awaitsSpace) this.#delayMs = SPACE_POLL_MS
      else if (rule) await this.#sweep(rule)
      else if (this.#mayHaveOrphans) await this.#removeOrphans()
    } catch (error) {
      this.#delayMs = this.#awaitsSpace ? SPACE_POLL_MS : RETRY_MS
      this.#host.state.log.warn({ error: String(error) }, 'failed to make the second copies of system records; the store will try again')
    }
  }

  async #copyChanged(): Promise<void> {
    const { uncopied } = this.#host.state.copies
    for (const [key, indexes] of [...uncopied]) {
      uncopied.delete(key)
      this.#copying++
      await this.#copyBlocks(key, indexes).finally(() => this.#copying--)
    }
    if (!this.#hasChanges) return
    this.#hasChanges = false
    await this.#host.transactions.requestCheckpoint()
  }

  /** Copies the existing records of a rule. Transactions keep the copies current from the moment that the rule is set. */
  async #sweep(rule: CopyRule): Promise<void> {
    const { collections, view } = this.#host.state
    const selected = [...collections.values()].filter(({ cid }) => cid.startsWith(rule.collections))
    for (const range of selected.flatMap(({ parts }) => rangesOf(parts))) {
      const isComplete = await this.#scan(keysOf(range), (key) => {
        const onode = this.#record(key)
        if (!onode) return
        const missing = Array.from({ length: onode.mapped }, (_, i) => i).filter((i) => onode.map[i] && !findCopy(view, key, onode, i))
        return missing.length > 0 ? this.#addCopies(key, missing) : undefined
      })
      if (!isComplete) return
    }
    if (this.#rules?.some((current) => idOf(current) === idOf(rule))) this.#swept.add(idOf(rule))
  }
  async #addCopies(key: BinaryKey, indexes: readonly number[]): Promise<void> {
    this.#awaitsSpace = !(await this.#host.hasSpace())
    if (this.#awaitsSpace) throw new Error('the file system is nearly full')
    await this.#copyBlocks(key, indexes)
    if (indexes.length >= PAGE_KEYS) await this.#copyChanged()
  }

  async #removeOrphans(): Promise<void> {
    const rules = this.#rules
    const isComplete = await this.#scan({ gte: COPY_PREFIX, lt: afterPrefix(COPY_PREFIX) }, (recordKey) => {
      const { key, index } = parseCopyKey(recordKey)
      if (this.#record(key)?.map[index]) return
      this.#host.state.copies.remove(recordKey)
      this.#hasChanges = true
    })
    if (isComplete && rules === this.#rules) this.#mayHaveOrphans = false
  }

  /** Visits the keys of a range, with a pause after each page. @returns false if the store is closing. */
  async #scan({ gte, lt }: KeyRange, visit: (key: BinaryKey) => Promise<void> | void): Promise<boolean> {
    const { cache, view } = this.#host.state
    for (let from = gte; !this.#pacer.isStopped; ) {
      cache.makeRecords()
      const { keys, more } = await view.rangeKeys({ from, exclusive: true, lt, max: PAGE_KEYS })
      for (const key of keys) {
        const visiting = visit(key)
        if (isPromise(visiting)) await visiting
      }
      await this.#copyChanged()
      if (!more) return true
      from = keys.at(-1) as BinaryKey
      await this.#pacer.pause()
    }
    return false
  }

  /** Returns the current state of an object, if it is a system record. */
  #record(key: BinaryKey): Onode | null {
    const { copies, cache } = this.#host.state
    const rule = copies.ruleFor(key)
    return rule ? copies.asRecord(rule, unlessDamaged(() => cache.peek(key)) ?? null) : null
  }

  /** Skips each block that is damaged or changes during the read. After an I/O error, the blocks stay due. */
  async #copyBlocks(key: BinaryKey, indexes: Iterable<number>): Promise<void> {
    const { state } = this.#host
    const read = new Map<number, { checksum: number; bytes: Uint8Array }>()
    for (const index of indexes) {
      const onode = this.#record(key)
      if (!onode?.map[index]) continue
      try {
        read.set(index, { checksum: onode.checksums[index] as number, bytes: await state.readBlocks(onode, index, 1, () => key) })
      } catch (error) {
        if (error instanceof Damage) continue
        state.copies.uncopied.set(key, new Set([...indexes, ...(state.copies.uncopied.get(key) ?? [])]))
        throw error
      }
    }
    const now = this.#record(key)
    for (const [index, { checksum, bytes }] of read) {
      if (!now?.map[index] || now.checksums[index] !== checksum) continue
      state.copies.put(key, index, bytes)
      this.#hasChanges = true
    }
  }
}

function unlessDamaged<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (error instanceof Damage) return undefined
    throw error
  }
}
