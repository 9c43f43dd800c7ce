// Backs up block images. Each image is read at a temporary snapshot, followed by its own snapshots from the newest to the oldest.
import { EMPTY_BYTES, mapAhead, SepiolaError } from '../../base/mod.ts'
import type { IoCtx } from '../../librados/types.ts'
import { DEFAULT_FEATURES, Image, imageSpecName, RBD } from '../../rbd/mod.ts'
import { snapshotObjects } from '../../rbd/pool/snapshot-objects.ts'
import { absent, hasCode } from '../errors.ts'
import { captureObject, type StoredObject } from '../object-data.ts'
import { jsonRecord, numberKey, objectIn, objectRecord } from '../records.ts'
import { type CaptureContext, isBackupSnapshot, RESTORE_PREFIX } from '../section.ts'
import { IMAGE_LIST, type ImageRecord, type ListRecord, type StateRecord } from './types.ts'

const OBJECTS_AHEAD = 8

type Objects = Map<number, StoredObject>

class ImageCapture {
  readonly #context: CaptureContext
  /** The sections that are complete. Clones share the section of their parent. */
  readonly #done = new Set<string>()

  constructor(context: CaptureContext) {
    this.#context = context
  }

  async image(io: IoCtx, name: string, id: string): Promise<ImageRecord | undefined> {
    const { snapshotName, signal } = this.#context
    const change = async <T>(action: (image: Image) => Promise<T>): Promise<T> => {
      const image = await Image.open(io, name, { id })
      return action(image).finally(() => image.close())
    }
    const removeSnapshot = (image: Image) =>
      image.snapshots().some((snap) => snap.name === snapshotName) ? image.removeSnapshot(snapshotName) : undefined
    try {
      const frozen = await absent(
        change(async (image) => {
          await removeSnapshot(image)
          const snapId = await image.createSnapshot(snapshotName, { signal })
          return {
            snapId,
            snapshots: image.snapshots(),
            features: image.features,
            metadata: [...image.metadata],
            header: image.session.header,
          }
        }),
      )
      if (!frozen) return undefined
      if (frozen.header.group) this.#context.note(`the image groups of pool ${io.poolName} and their snapshots are not in the backup`)
      if (Number.isSafeInteger(frozen.header.snapLimit))
        this.#context.note(`the snapshot limits of the images in pool ${io.poolName} are not in the backup`)
      // An older snapshot usually differs little from the next newer state.
      const newer: Objects | undefined = frozen.snapshots.length > 1 ? new Map() : undefined
      const head = await this.#state(io, id, frozen.snapId, 'head', newer)
      if (!head) throw new SepiolaError('ESTALE', `its snapshot ${snapshotName} was removed while the backup was reading it`)
      const snapshots: ImageRecord['snapshots'][number][] = []
      for (const snap of frozen.snapshots.toReversed()) {
        if (snap.id >= frozen.snapId || isBackupSnapshot(snap.name)) continue
        const section = await this.#state(io, id, snap.id, String(snap.id), newer)
        if (section) snapshots.unshift({ name: snap.name, isProtected: snap.protected, section })
      }
      const features = DEFAULT_FEATURES.filter((feature) => frozen.features.includes(feature))
      const dataPool = io.client.listPools().find((pool) => pool.id === frozen.header.dataPoolId)?.name
      return { name, id, features, dataPool, metadata: frozen.metadata, snapshots, head }
    } finally {
      await absent(change(async (image) => removeSnapshot(image)))
    }
  }

  /** @returns the section's name, or undefined if the snapshot has been removed. */
  async #state(pool: IoCtx, imageId: string, snapId: number, label: string, newer?: Objects): Promise<string | undefined> {
    const context = this.#context
    const section = `images/${pool.poolName}/${pool.namespace && `${pool.namespace}/`}${imageId}@${label}`
    if (this.#done.has(section)) return section
    const source = await snapshotObjects(pool, imageId, snapId)
    if (!source) return undefined
    let parent: StateRecord['parent']
    if (source.parent) {
      const { poolId, namespace, imageId: parentId, snapId: parentSnap, overlap } = source.parent
      const inherited = await this.#state(await context.rados.openPool(poolId, { namespace }), parentId, parentSnap, String(parentSnap))
      // The parent can only disappear if the clone has been flattened meanwhile.
      if (!inherited && (await snapshotObjects(pool, imageId, snapId))?.parent) throw new SepiolaError('EIO', 'its parent does not exist')
      if (!inherited) return this.#state(pool, imageId, snapId, label, newer)
      parent = { section: inherited, overlap }
    }

    const { io, size, layout } = source
    try {
      await context.section(section, async (writer) => {
        await writer.add(jsonRecord(EMPTY_BYTES, { size, layout, parent } satisfies StateRecord))
        const capture = async (n: number): Promise<[number, StoredObject | undefined]> => {
          const stat = await absent(io.stat(source.oid(n), { signal: context.signal }))
          const previous = stat && (await writer.previous(numberKey(n)))
          return [n, stat && (await captureObject(context, io, source.oid(n), stat, previous ? objectIn(previous) : newer?.get(n)))]
        }
        for await (const [n, object] of mapAhead(source.candidates, OBJECTS_AHEAD, capture)) {
          if (!object) continue
          newer?.set(n, object)
          await writer.add(objectRecord(numberKey(n), object))
        }
        if (!(await source.stillExists())) throw new SepiolaError('ESTALE', 'the snapshot was removed')
      })
    } catch (error) {
      if (hasCode(error, 'ENOENT', 'ESTALE') && !(await source.stillExists())) return undefined
      throw error
    }
    this.#done.add(section)
    return section
  }
}

export async function captureImages(context: CaptureContext): Promise<void> {
  const { rados, signal } = context
  const capture = new ImageCapture(context)
  const list: ListRecord[] = []
  for (const { id: poolId, name: pool } of rados.listPools()) {
    const root = await rados.openPool(poolId)
    // An erasure-coded pool cannot list images, and a pool can be deleted meanwhile.
    const namespaces = await absent(RBD.namespace.list(root), 'EOPNOTSUPP')
    for (const namespace of namespaces ? ['', ...namespaces] : []) {
      const io = root.withNamespace(namespace)
      if (namespace !== '') list.push({ pool, namespace })
      for (const { name, id } of await RBD.list(io, signal)) {
        const spec = imageSpecName({ pool, namespace, image: name, snapshot: undefined })
        if (name.startsWith(RESTORE_PREFIX)) {
          context.note(`image ${spec} belongs to an unfinished restore, and is not in the backup`)
          continue
        }
        const image = await capture.image(io, name, id).catch((cause: unknown) => {
          if (!(cause instanceof SepiolaError)) throw cause
          throw new SepiolaError(cause.code, `cannot back up image ${spec}: ${cause.message}`, { cause })
        })
        if (image) list.push({ pool, namespace, image })
      }
      if ((await RBD.trash.list(io)).length > 0) context.note(`the images in the trash of pool ${pool} are not in the backup`)
    }
  }
  await context.section(IMAGE_LIST, async (writer) => {
    for (const [n, record] of list.entries()) await writer.add(jsonRecord(numberKey(n), record))
  })
}
