// Backs up a plain pool: its settings, and each object with the clones that its snapshots read. An unreadable object keeps its record from
// the previous backup. That record names its own version, so no later backup takes it for the current state.

import { pb } from '../../../proto/mod.ts'
import { mapAheadAndDrain } from '../../base/mod.ts'
import type { IoCtx, ListedObject, ObjectStat, RadosIoCtx, SnapSet } from '../../librados/mod.ts'
import { unlessAbsent } from '../../librados/pool/holes.ts'
import type { Pool } from '../../maps/mod.ts'
import { isUnreadable } from '../errors.ts'
import type { BackupRecord, CaptureContext, SectionWriter } from '../section.ts'
import { type CapturedObject, ObjectCopier } from './objects.ts'
import { isPlainObject, strayFinder } from './owners.ts'
import { CLONE_VERSION, RECORD_VERSION } from './records.ts'
import { keyOf, lossOf, OBJECTS_AT_A_TIME, placeIn, SETTINGS_KEY, SNAPSHOTS_KEY } from './section.ts'
import { settingsOf } from './settings.ts'
import { isSelfManaged, needsSnapshotIds, usersSnapshotsOf } from './snapshots.ts'

const withFields = (key: Uint8Array, { record, object }: CapturedObject, fields: pb.BackupRadosObject.$Properties): BackupRecord => ({
  key,
  value: pb.BackupRadosObject.encode({ ...object, ...fields }),
  chunks: record.chunks,
})

export class PoolCapture {
  readonly #context: CaptureContext
  readonly #pool: Pool
  readonly #writer: SectionWriter
  readonly #copier = new ObjectCopier()
  readonly #named: Pool['poolSnaps']
  #needsIds = false

  constructor(context: CaptureContext, pool: Pool, writer: SectionWriter) {
    this.#context = context
    this.#pool = pool
    this.#writer = writer
    this.#named = usersSnapshotsOf(pool)
  }

  get #hasSnapshots(): boolean {
    return this.#named.length > 0 || isSelfManaged(this.#pool)
  }

  async run(): Promise<void> {
    const [pool, writer] = [this.#pool, this.#writer]
    const { rados, signal, note } = this.#context
    await writer.add({ key: SETTINGS_KEY, value: pb.BackupPool.encode(settingsOf(rados.osdMap, pool)), chunks: [] })
    const whole = await rados.openPool(pool.id)
    const isStray = strayFinder(whole, this.#context.refuseUnfound)
    let stray: string | undefined
    const listing = whole.list({ allNamespaces: true, withRemoved: this.#hasSnapshots, signal })
    const captured = mapAheadAndDrain(listing, OBJECTS_AT_A_TIME, async (listed) => {
      if (isPlainObject(pool, listed.oid)) return this.#recordsOf(placeIn(whole, listed), listed)
      if (stray === undefined && (await isStray(listed))) stray = listed.oid
      return []
    })
    for await (const records of captured) for (const record of records) await writer.add(record)
    if (stray !== undefined)
      note(`objects of pool '${pool.name}' with names that are reserved for images, such as '${stray}', are not in the backup`)
    if (this.#named.length > 0 || this.#needsIds) await this.#addSnapshots()
  }

  async #addSnapshots(): Promise<void> {
    const { rados } = this.#context
    await rados.waitForLatestOsdMap()
    const now = rados.osdMap.pools.get(this.#pool.id) ?? this.#pool
    // A snapshot that has been removed meanwhile may lack objects.
    const named = this.#named.flatMap(({ id, name }) => (now.poolSnaps.some((snap) => snap.id === id) ? [{ id, name }] : []))
    if (named.length === 0 && !isSelfManaged(now)) return
    const value = pb.BackupSnapshots.encode({ v: RECORD_VERSION, seq: now.snapSeq, named })
    await this.#writer.add({ key: SNAPSHOTS_KEY, value, chunks: [] })
  }

  async #recordsOf(io: RadosIoCtx, listed: ListedObject): Promise<BackupRecord[]> {
    try {
      if (this.#hasSnapshots) return await this.#historyOf(io, listed)
      const head = await this.#state(io, listed, keyOf(listed), this.#writer)
      return head ? [head.record] : []
    } catch (error) {
      if (!isUnreadable(error)) throw error
      const earlier = await Array.fromAsync(this.#writer.previousRecords(keyOf(listed)))
      this.#report(listed, error, earlier.length > 0)
      this.#needsIds ||= this.#hasSnapshots && earlier.length > 0
      return earlier
    }
  }

  #report(listed: ListedObject, error: Error, hasEarlier: boolean, snaps?: readonly number[]): void {
    this.#context.unreadable({ ...lossOf(this.#pool.name, listed, error, snaps), copy: hasEarlier ? 'earlier' : 'none' })
  }

  #state(io: IoCtx, { oid, locatorKey = '' }: ListedObject, key: Uint8Array, writer: SectionWriter, stat?: ObjectStat) {
    return this.#copier.capture(this.#context, writer, { io, oid, key, stat, fields: { locator: locatorKey }, isMutable: true })
  }

  /** The list of clones is never older than the head, or a snapshot would read data that was written after it. */
  async #historyOf(io: IoCtx, listed: ListedObject): Promise<BackupRecord[]> {
    const { oid } = listed
    const call = { signal: this.#context.signal }
    const key = keyOf(listed)
    this.#context.refuseUnfound(io, oid)
    const [stat, first] = (await unlessAbsent(io.operateRead(oid, (op) => op.stat().listSnaps(), call))) ?? []
    let head: CapturedObject | undefined
    try {
      head = stat && (await this.#state(io, listed, key, this.#writer, stat))
    } catch (error) {
      if (!isUnreadable(error)) throw error
      const record = await this.#writer.previous(key)
      this.#report(listed, error, record !== undefined)
      head = record && { record, object: pb.BackupRadosObject.decode(record.value) }
    }
    const set = stat && head?.object.version === stat.version ? first : await unlessAbsent(io.listSnaps(oid, call))
    if (!set) return []
    this.#needsIds ||= needsSnapshotIds(this.#pool, set.seq)
    // An object that was created after its removal had been seen is left to the next backup.
    const records = head && set.headExists ? [withFields(key, head, { snapSeq: set.seq })] : []
    for (const clone of set.clones) records.push(...(await this.#clone(io, listed, clone, head?.record)))
    return records
  }

  async #clone(io: IoCtx, listed: ListedObject, clone: SnapSet['clones'][number], head: BackupRecord | undefined): Promise<BackupRecord[]> {
    const snaps = clone.snaps.filter((snap) => isSelfManaged(this.#pool) || this.#named.some(({ id }) => id === snap))
    const [key, writer] = [keyOf(listed, clone.id), this.#writer]
    // A new clone is usually the head of the previous backup. Any other state shares most blocks with it.
    const previous = async () => (await writer.previous(key)) ?? (await writer.previous(keyOf(listed))) ?? head
    try {
      // A removed snapshot reads as empty.
      for (const snap of snaps) {
        const state = await this.#state(io.withSnap(snap), listed, key, { ...writer, previous })
        if (state) return [withFields(key, state, { v: CLONE_VERSION, snapSeq: 0, snaps })]
      }
    } catch (error) {
      if (!isUnreadable(error)) throw error
      this.#report(listed, error, false, snaps)
    }
    return []
  }
}
