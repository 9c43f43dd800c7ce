// Finds the images of all pools for a backup, and lists them with the settings of their pools. What the cluster cannot read is taken over
// from the previous backup.
import { EMPTY_BYTES, SepiolaError } from '../../base/mod.ts'
import { absent, type IoCtx } from '../../librados/mod.ts'
import { PoolType } from '../../maps/mod.ts'
import { imageSpecName, RBD } from '../../rbd/mod.ts'
import { DIRECTORY, hasRemovalMark, INFO, NAMESPACES, TRASH } from '../../rbd/stored.ts'
import { hasCode, isUnreadable } from '../errors.ts'
import { notInBackup } from '../inventory/survey.ts'
import { jsonIn, jsonRecord, numberKey } from '../records.ts'
import { type CaptureContext, RESTORE_PREFIX } from '../section.ts'
import { ImageCapture } from './capture.ts'
import { imageSettingsOf } from './pool-records.ts'
import { damageName, IMAGE_LIST, type ImageRecord, type ListRecord } from './types.ts'

export class ImageList {
  readonly #context: CaptureContext
  readonly #capture: ImageCapture
  readonly #list: ListRecord[] = []
  #previous: ListRecord[] | undefined

  constructor(context: CaptureContext) {
    this.#context = context
    this.#capture = new ImageCapture(context)
  }

  async capture(): Promise<void> {
    const { rados } = this.#context
    for (const { id, type } of [...rados.osdMap.pools.values()]) {
      // An erasure-coded pool cannot list images.
      if (type === PoolType.erasure) continue
      const root = await rados.openPool(id)
      const namespaces = await this.#read(root, NAMESPACES, RBD.namespace.list, (earlier) => [
        ...new Set(earlier.map((one) => one.namespace)),
      ])
      for (const namespace of new Set(['', ...namespaces])) await this.#namespace(root.withNamespace(namespace))
    }
    await this.#context.section(IMAGE_LIST, async (writer) => {
      for (const [n, record] of this.#list.entries()) await writer.add(jsonRecord(numberKey(n), record))
    })
  }

  /** Returns the previous backup's records of a pool. Only a section's writer can read them, and the final list replaces this section. */
  async #earlierIn({ poolName }: IoCtx): Promise<ListRecord[]> {
    if (!this.#previous)
      await this.#context.section(IMAGE_LIST, async (writer) => {
        this.#previous = await Array.fromAsync(writer.previousRecords(EMPTY_BYTES), (record) => jsonIn<ListRecord>(record))
      })
    return this.#previous?.filter(({ pool }) => pool === poolName) ?? []
  }

  /** Reads a list from an object. @param instead derives the list from the previous backup if the object is unreadable. */
  async #read<T>(io: IoCtx, oid: string, read: (io: IoCtx) => Promise<T[]>, instead = (_: ListRecord[]): T[] => []): Promise<T[]> {
    try {
      this.#context.refuseUnfound(io, oid)
      return await read(io)
    } catch (error) {
      if (!isUnreadable(error)) throw error
      const earlier = instead(await this.#earlierIn(io))
      this.#context.unreadable({
        name: `rados:${io.poolName}/${oid}`,
        reason: error.message,
        copy: earlier.length > 0 ? 'earlier' : 'none',
      })
      return earlier
    }
  }

  async #namespace(io: IoCtx): Promise<void> {
    const { signal, note } = this.#context
    const { poolName: pool, namespace } = io
    const ofNamespace = (earlier: ListRecord[]): ListRecord[] => earlier.filter((record) => record.namespace === namespace)
    const readSettings = async () =>
      Array.from(await imageSettingsOf(io), ([key, value]) => [key, Buffer.from(value).toString('base64')] as const)
    const settings = await this.#read(io, INFO, readSettings, (earlier) => ofNamespace(earlier).flatMap((record) => record.settings ?? []))
    if (namespace !== '' || settings.length > 0) this.#list.push({ pool, namespace, ...(settings.length > 0 && { settings }) })
    const images = await this.#read<Pick<ImageRecord, 'name' | 'id'>>(
      io,
      DIRECTORY,
      () => RBD.list(io, signal),
      (earlier) => ofNamespace(earlier).flatMap(({ image }) => image ?? []),
    )
    for (const { name, id } of images) {
      const image = await this.#image(io, name, id)
      if (image) this.#list.push({ pool, namespace, image })
    }
    const trash = await this.#read(io, TRASH, RBD.trash.list)
    if (trash.length > 0) note(notInBackup('trash', `pool ${pool}`))
  }

  async #image(io: IoCtx, name: string, id: string): Promise<ImageRecord | undefined> {
    const spec = { pool: io.poolName, namespace: io.namespace, image: name, snapshot: undefined }
    if (name.startsWith(RESTORE_PREFIX)) {
      this.#context.note(`image ${imageSpecName(spec)} belongs to an unfinished restore, and is not in the backup`)
      return undefined
    }
    try {
      // An interrupted removal leaves the name, and only a part of the data.
      if (await absent(hasRemovalMark(io, id, this.#context.signal))) {
        this.#context.note(`image ${imageSpecName(spec)} is partly removed, and is not in the backup`)
        return undefined
      }
      return await this.#capture.image(io, name, id)
    } catch (cause) {
      if (!(cause instanceof SepiolaError)) throw cause
      const { code, message } = cause
      // An image with a journal, or at its limit of snapshots, refuses the backup's snapshot.
      if (!isUnreadable(cause) && !hasCode(cause, 'EDQUOT', 'EROFS', 'EOPNOTSUPP'))
        throw new SepiolaError(code, `cannot back up image ${imageSpecName(spec)}: ${message}`, { cause })
      const earlier = (await this.#earlierIn(io)).find(({ namespace, image }) => namespace === io.namespace && image?.id === id)?.image
      const kept = earlier && (await this.#capture.keep({ ...earlier, name }))
      this.#context.unreadable({ name: damageName(spec), reason: message, copy: kept ? 'earlier' : 'none' })
      return kept
    }
  }
}
