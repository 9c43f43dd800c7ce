// Backs up block images. Each image is read at a temporary snapshot, followed by its own snapshots from the newest to the oldest. A bad
// sector costs only its block.
import { EMPTY_BYTES, mapAhead, SepiolaError } from '../../base/mod.ts'
import { type IoCtx, objectBytes, objectToFile, RadosError } from '../../librados/mod.ts'
import { DEFAULT_FEATURES, Image } from '../../rbd/mod.ts'
import { type SnapshotObjects, snapshotObjects } from '../../rbd/pool/snapshot-objects.ts'
import { DIRECTORY, headerObject, lookUpName, objectMapObject } from '../../rbd/stored.ts'
import { absent, hasCode, ifReadable } from '../errors.ts'
import type { DataGap, StoredObject } from '../object-data.ts'
import { captureAroundDamage, partialStamp } from '../object-salvage.ts'
import { jsonIn, jsonRecord, numberKey, objectIn, objectRecord } from '../records.ts'
import { replacingSnapshot } from '../replace-snapshot.ts'
import { type CaptureContext, isBackupSnapshot, type SectionWriter } from '../section.ts'
import { rangesText } from './flaws.ts'
import { damageName, HEAD, type ImageRecord, type StateRecord, type StateSummary, sectionPrefix } from './types.ts'

const OBJECTS_AHEAD = 8
/** The summaries of more states would not fit into the image's record. */
const SUMMARIES_MAX = 1000

/** The objects of the states that an older snapshot of the image is likely to share. */
interface Neighbours {
  /** The next newer state. */
  readonly newer: Map<number, StoredObject>
  /** The head in the previous backup, where it has changed since. */
  readonly former: Map<number, StoredObject>
}

export class ImageCapture {
  readonly #context: CaptureContext
  /** The sections that are complete. Clones share the section of their parent. */
  readonly #done = new Map<string, StateSummary>()

  constructor(context: CaptureContext) {
    this.#context = context
  }

  /** @returns undefined if the image has been removed. @throws RadosError EIO if its header, or that of a parent, is unreadable. */
  async image(io: IoCtx, name: string, id: string): Promise<ImageRecord | undefined> {
    const { snapshotName, signal, refuseUnfound } = this.#context
    for (const oid of [headerObject(id), objectMapObject(id)]) refuseUnfound(io, oid)
    const change = async <T>(action: (image: Image) => Promise<T>): Promise<T> => {
      const image = await Image.open(io, name, { id })
      return action(image).finally(() => image.close())
    }
    const removeSnapshot = (image: Image) =>
      image.snapshots().some((snap) => snap.name === snapshotName) ? image.removeSnapshot(snapshotName) : undefined
    const freeze = async (image: Image) => {
      await removeSnapshot(image)
      const snapId = await image.createSnapshot(snapshotName, { signal })
      return { snapId, snaps: image.session.snaps, features: image.features, header: image.session.header }
    }
    try {
      const frozen = await absent(replacingSnapshot(() => change(freeze)))
      if (!frozen) return undefined
      const { metadata, dataPoolId, createdMs, modifiedMs, accessedMs, snapLimit } = frozen.header
      const neighbours = frozen.snaps.length > 1 ? { newer: new Map(), former: new Map() } : undefined
      const head = await this.#state(io, id, frozen.snapId, HEAD, neighbours)
      if (!head) throw new SepiolaError('ESTALE', `its snapshot ${snapshotName} was removed while the backup was reading it`)
      const snapshots: ImageRecord['snapshots'][number][] = []
      for (const { id: snapId, name: snapshot, protection, timestampMs } of frozen.snaps) {
        if (snapId >= frozen.snapId || isBackupSnapshot(snapshot)) continue
        const section = await this.#state(io, id, snapId, String(snapId), neighbours)
        if (section) snapshots.unshift({ name: snapshot, isProtected: protection === 'protected', section, timestampMs })
      }
      return this.#withStates({
        ...{ name, id, snapshots, head, metadata: [...metadata] },
        features: DEFAULT_FEATURES.filter((feature) => frozen.features.includes(feature)),
        dataPool: io.client.listPools().find((pool) => pool.id === dataPoolId)?.name,
        dates: { createdMs, modifiedMs, accessedMs },
        snapLimit: Number.isSafeInteger(snapLimit) ? snapLimit : undefined,
      })
    } finally {
      await absent(change(async (image) => removeSnapshot(image)))
    }
  }

  #withStates(image: ImageRecord): ImageRecord {
    const states: Record<string, StateSummary> = {}
    for (const first of [image.head, ...image.snapshots.map(({ section }) => section)].slice(0, SUMMARIES_MAX))
      for (let section: string | undefined = first; section !== undefined; section = states[section]?.parent?.section)
        states[section] = this.#done.get(section) as StateSummary
    return { ...image, states }
  }

  /** Takes an image over from the previous backup. @returns undefined if that backup has lost a part of it. */
  async keep(image: ImageRecord): Promise<ImageRecord | undefined> {
    const keepState = async (section: string): Promise<boolean> => {
      if (section !== image.head && this.#done.has(section)) return true
      let [record, objects] = [undefined as StateRecord | undefined, 0]
      await this.#context.section(section, async (writer) => {
        for await (const previous of writer.previousRecords(EMPTY_BYTES)) {
          if (previous.key.byteLength === 0) record = jsonIn<StateRecord>(previous)
          else objects++
          await writer.add(previous)
        }
      })
      if (!record || objects !== (image.states?.[section]?.objects ?? objects)) return false
      if (record.parent && !(await keepState(record.parent.section))) return false
      this.#done.set(section, { ...record, objects })
      return true
    }
    for (const section of [image.head, ...image.snapshots.map((snapshot) => snapshot.section)])
      if (!(await keepState(section))) return undefined
    return this.#withStates(image)
  }

  /** @returns the section's name, or undefined if the snapshot has been removed. */
  async #state(pool: IoCtx, imageId: string, snapId: number, label: string, neighbours?: Neighbours): Promise<string | undefined> {
    const context = this.#context
    const section = sectionPrefix(pool.poolName, pool.namespace, imageId) + label
    if (this.#done.has(section)) return section
    for (const oid of [headerObject(imageId), objectMapObject(imageId, snapId)]) context.refuseUnfound(pool, oid)
    const source = await snapshotObjects(pool, imageId, snapId)
    if (!source) return undefined
    let parent: StateRecord['parent']
    if (source.parent) {
      const { poolId, namespace, imageId: parentId, snapId: parentSnap, overlap } = source.parent
      const inherited = await this.#state(await context.rados.openPool(poolId, { namespace }), parentId, parentSnap, String(parentSnap))
      // The parent can only disappear if the clone has been flattened meanwhile.
      if (!inherited && (await snapshotObjects(pool, imageId, snapId))?.parent) throw new RadosError('EIO', 'its parent does not exist')
      if (!inherited) return this.#state(pool, imageId, snapId, label, neighbours)
      parent = { section: inherited, overlap }
    }

    const record: StateRecord = { size: source.size, layout: source.layout, parent }
    let result = { objects: 0, gaps: [] as DataGap[] }
    try {
      await context.section(section, async (writer) => {
        await writer.add(jsonRecord(EMPTY_BYTES, record))
        result = await this.#objects(writer, source, label === HEAD, neighbours)
        if (!(await source.stillExists())) throw new SepiolaError('ESTALE', 'the snapshot was removed')
      })
    } catch (error) {
      if (hasCode(error, 'ENOENT', 'ESTALE') && !(await source.stillExists())) return undefined
      throw error
    }
    if (result.gaps.length > 0) await this.#report(pool, imageId, label === HEAD ? undefined : source.snapshot, result.gaps)
    this.#done.set(section, { ...record, objects: result.objects })
    return section
  }

  /** @returns the number of objects, and the gaps in the image's offsets. */
  async #objects(writer: SectionWriter, source: SnapshotObjects, isHead: boolean, neighbours: Neighbours | undefined) {
    const { io, size, layout } = source
    const capture = async (n: number): Promise<[number, StoredObject | undefined]> => {
      const similar = neighbours?.newer.get(n)
      const earlier = async (stamp: string | undefined): Promise<StoredObject | undefined> => {
        const record = await writer.previous(numberKey(n))
        const previous = record && objectIn(record)
        if (isHead && previous && previous.stamp !== stamp) neighbours?.former.set(n, previous)
        if (previous || stamp === undefined) return previous
        // Another state can fill a gap only if it has the same version of the object, because it may be newer.
        return [neighbours?.former.get(n), similar].find((other) => other?.stamp === stamp || other?.stamp === partialStamp(stamp))
      }
      return [n, await captureAroundDamage(this.#context, io, source.oid(n), { bytesMax: objectBytes(layout, n, size), earlier, similar })]
    }
    const result = { objects: 0, gaps: [] as DataGap[] }
    for await (const [n, object] of mapAhead(source.candidates, OBJECTS_AHEAD, capture)) {
      if (!object) continue
      neighbours?.newer.set(n, object)
      await writer.add(objectRecord(numberKey(n), object))
      result.objects++
      for (const { offset, length, copy } of object.gaps ?? [])
        for (const bytes of objectToFile(layout, n, offset, length)) result.gaps.push({ ...bytes, copy })
    }
    return result
  }

  async #report(pool: IoCtx, imageId: string, snapshot: string | undefined, gaps: readonly DataGap[]): Promise<void> {
    const lookUp = async (): Promise<string | undefined> => {
      this.#context.refuseUnfound(pool, DIRECTORY)
      return lookUpName(pool, imageId)
    }
    const name = damageName({ pool: pool.poolName, namespace: pool.namespace, image: (await ifReadable(lookUp())) ?? imageId, snapshot })
    const copy = gaps.some((gap) => gap.copy === 'none') ? 'none' : 'earlier'
    this.#context.unreadable({ name, reason: `unreadable: ${rangesText(gaps)}; the other bytes are in the backup`, copy })
  }
}
