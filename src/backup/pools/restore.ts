// Restores a plain pool. A pool with snapshots is filled under a temporary name, because its objects pass through their earlier states.
// A pool that exists receives only the current objects.
import { pb } from '../../../proto/mod.ts'
import { forEachLimit, mapAheadAndDrain } from '../../base/mod.ts'
import { type IoCtx, NO_SNAPS, type RadosIoCtx, type WriteOp } from '../../librados/mod.ts'
import { absent, isDamage } from '../errors.ts'
import type { RestoreContext, RestoreStep, SectionReader } from '../section.ts'
import { batchesOf } from './batches.ts'
import { createObject } from './create-object.ts'
import { contentOf, ObjectCopier } from './objects.ts'
import { decodeValue } from './records.ts'
import {
  type History,
  historiesOf,
  lossOf,
  OBJECTS_AT_A_TIME,
  type ObjectState,
  placeIn,
  poolNameOf,
  SETTINGS_KEY,
  SNAPSHOTS_KEY,
} from './section.ts'
import { restorePool, restoreQuotas } from './settings.ts'
import { allocateSnapshots, contextAfter, seqBefore } from './snapshots.ts'

/** Returns the state that a snapshot reads, or the head if there is no snapshot. */
const stateAt = ({ head, clones }: History, snap: number | undefined): ObjectState | undefined =>
  snap === undefined || (head && snap > head.object.snapSeq) ? head : clones.find(({ object }) => object.snaps.includes(snap))

export class PoolRestore implements RestoreStep {
  readonly name: string
  readonly #context: RestoreContext
  readonly #section: SectionReader
  readonly #pool: string
  readonly #copier = new ObjectCopier()

  /** @param pool the name to restore it under. */
  constructor(context: RestoreContext, section: SectionReader, pool: string) {
    this.name = `pool ${pool}`
    this.#context = context
    this.#section = section
    this.#pool = pool
  }

  async conflicts(): Promise<boolean> {
    const { rados, signal } = this.#context
    const pool = await absent(rados.openPool(this.#pool))
    if (!pool || (await pool.list({ allNamespaces: true, pageSize: 1, signal })[Symbol.asyncIterator]().next()).done) return false
    const stats = mapAheadAndDrain(historiesOf(this.#context, this.#section), OBJECTS_AT_A_TIME, async (history) =>
      history.head ? absent(placeIn(pool, history).stat(history.oid, { signal })) : undefined,
    )
    for await (const stat of stats) if (stat) return true
    return false
  }

  async run(isResumed: boolean): Promise<void> {
    const [context, name] = [this.#context, this.#pool]
    const saved = await this.#record(SETTINGS_KEY, pb.BackupPool, 'settings')
    const snapshots = await this.#record(SNAPSHOTS_KEY, pb.BackupSnapshots, 'snapshots')
    let isFilled = false
    const fill =
      snapshots &&
      (async (pool: RadosIoCtx): Promise<void> => {
        await (snapshots.named.length > 0 ? this.#replayNamed(pool, snapshots) : this.#replaySelfManaged(pool, snapshots))
        isFilled = true
      })
    if (saved) await restorePool(context, saved, name, fill)
    else if (!(await absent(context.rados.openPool(name)))) await context.rados.createPool(name)
    if (!isFilled) await this.#createHeads(await context.rados.openPool(name), snapshots, isResumed)
    if (saved) await restoreQuotas(context, saved, name)
  }

  async #record<T extends { v: number }>(key: Uint8Array, codec: { decode(bytes: Uint8Array): T }, what: string): Promise<T | undefined> {
    try {
      const record = await this.#section.get(key)
      return record && decodeValue(codec, record.value)
    } catch (error) {
      if (!isDamage(error)) throw error
      this.#context.lost({ name: `the ${what} of pool ${poolNameOf(this.#section)}`, reason: error.message })
      return undefined
    }
  }

  #each(act: (history: History) => Promise<void>): Promise<void> {
    return forEachLimit(historiesOf(this.#context, this.#section), OBJECTS_AT_A_TIME, act)
  }
  /** Writes one state within the limit on memory. @returns undefined if the state is lost. */
  async #write<T>(history: History, { object }: ObjectState, write: () => Promise<T>): Promise<T | undefined> {
    try {
      return await this.#copier.admit(object.size, write)
    } catch (error) {
      if (!isDamage(error)) throw error
      this.#context.lost(lossOf(poolNameOf(this.#section), history, error, object.snaps))
      return undefined
    }
  }
  #allocate(pool: IoCtx, wanted: number): Promise<number> {
    const { rados, signal } = this.#context
    return allocateSnapshots(pool, rados.osdMap.pools.get(pool.poolId)?.snapSeq ?? 0, wanted, signal)
  }

  async #createHeads(pool: RadosIoCtx, snapshots: pb.BackupSnapshots | undefined, isResumed: boolean): Promise<void> {
    const context = this.#context
    // A self-managed snapshot that is older than a head must not read it.
    const hidesHeads = snapshots?.named.length === 0 && (await absent(this.#allocate(pool, snapshots.seq), 'EINVAL')) !== undefined
    let lacksSnapshots = snapshots?.named.some(({ name }) => !isResumed || !pool.snapList().some((snap) => snap.name === name)) ?? false
    let kept = 0
    await this.#each(async (history) => {
      const { oid, head, clones } = history
      const io = placeIn(pool, history).withSnapContext(hidesHeads ? contextAfter([], head?.object.snapSeq ?? 0) : NO_SNAPS)
      const isNew =
        head &&
        (await this.#write(history, head, () => createObject(context, io, oid, contentOf(context, head.object, head.chunks)).then(Boolean)))
      if (isNew === false) kept++
      if (clones.length > 0 && !lacksSnapshots && !(isResumed && (await absent(io.listSnaps(oid)))?.clones.length)) lacksSnapshots = true
    })
    if (kept > 0 && !isResumed)
      context.note(`${kept} objects of pool '${this.#pool}' were created during the restore, and were not replaced`)
    if (!lacksSnapshots) return
    const reason = `only a new pool can receive them; restore them with --pool ${poolNameOf(this.#section)} --as NEW-POOL`
    context.lost({ name: `the snapshots of pool ${poolNameOf(this.#section)}`, reason })
  }

  /** Replaces the head with a state. It removes the head if there is no state, or if the state is lost. */
  async #replace(io: IoCtx, history: History, state: ObjectState | undefined): Promise<void> {
    const { signal } = this.#context
    const write = async ({ object, chunks }: ObjectState): Promise<boolean> => {
      let isFirst = true
      for await (const { steps } of batchesOf(contentOf(this.#context, object, chunks))) {
        const build = (op: WriteOp): void => {
          if (isFirst) op.create().remove().create()
          for (const step of steps) step(op)
        }
        await io.operate(history.oid, build, { signal, mtime: new Date(object.mtimeMs), mtimeNs: object.mtimeNs })
        isFirst = false
      }
      return true
    }
    if (!(state && (await this.#write(history, state, () => write(state))))) await absent(io.remove(history.oid, { signal }))
  }

  /** A repetition creates no clone twice, because the OSD ignores the snapshots that an object has already passed. */
  async #replaySelfManaged(pool: RadosIoCtx, { seq }: pb.BackupSnapshots): Promise<void> {
    await this.#allocate(pool, seq)
    await this.#each(async (history) => {
      const io = placeIn(pool, history)
      const earlier: number[][] = []
      for (const clone of history.clones) {
        await this.#replace(io.withSnapContext(contextAfter(earlier, seqBefore(clone.object.snaps))), history, clone)
        earlier.push(clone.object.snaps)
      }
      await this.#replace(io.withSnapContext(contextAfter(earlier, history.head?.object.snapSeq ?? 0)), history, history.head)
    })
  }

  async #replayNamed(pool: RadosIoCtx, { named }: pb.BackupSnapshots): Promise<void> {
    const snapshots = named.map(({ id, name }) => ({ id: id ?? 0, name: name ?? '' }))
    for (const [n, snapshot] of [...snapshots, undefined].entries()) {
      if (pool.snapList().some(({ name }) => name === snapshot?.name)) continue
      await this.#each(async (history) => {
        const [before, state] = [n === 0 ? undefined : stateAt(history, snapshots[n - 1]?.id), stateAt(history, snapshot?.id)]
        if (state !== before) await this.#replace(placeIn(pool, history), history, state)
      })
      if (snapshot) await pool.snapCreate(snapshot.name)
    }
    this.#context.note(`the snapshots of pool '${this.#pool}' keep their names and contents, but have new dates and may have new IDs`)
  }
}
