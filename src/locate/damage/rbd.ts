// Names damaged RADOS objects by their image, snapshot and range.
import { SepiolaError } from '../../base/mod.ts'
import type { Rados } from '../../librados/mod.ts'
import type { NamedImage } from '../../rbd/pool/owners.ts'
import type { DamagedObject, Search } from './types.ts'

export async function searchRbd(rados: Rados, objects: readonly DamagedObject[], search: Search): Promise<void> {
  const own = objects.filter(({ oid }) => oid.startsWith('rbd_'))
  if (own.length === 0) return
  const { imageById, inImage, parseImageObject } = await import('../../rbd/pool/owners.ts')
  const damagedHeaders = new Set(own.map(({ oid }) => parseImageObject(oid)).map((name) => name?.kind === 'header' && name.id))
  const images = new Map<string, NamedImage | undefined>()
  const imageOf = async (pool: string, namespace: string, id: string): Promise<NamedImage | undefined> => {
    const key = JSON.stringify([pool, namespace, id])
    if (images.has(key)) return images.get(key)
    const io = await rados.openPool(pool, { namespace })
    const image = await imageById(io, id, !damagedHeaders.has(id), search.signal).catch((error: unknown) =>
      error instanceof SepiolaError ? undefined : Promise.reject(error),
    )
    images.set(key, image)
    search.progress()
    return image
  }
  for (const object of own) {
    const { namespace, oid } = object
    const parsed = parseImageObject(oid)
    const pool = parsed?.poolId === undefined ? object.pool : rados.osdMap.pools.get(parsed.poolId)?.name
    if (pool === undefined) continue
    const where = `rbd:${pool}/${namespace === '' ? '' : `${namespace}/`}`
    if (oid.startsWith('rbd_id.')) {
      const image = oid.slice('rbd_id.'.length)
      search.found(object, { name: where + image, type: 'rbd', pool, namespace, image, part: 'name record' })
    }
    const image = parsed && (await imageOf(pool, namespace, parsed.id))
    if (!image) continue
    const { snapshot, ranges } = parsed.kind === 'data' && image.header ? inImage(image.header, { ...object, ...parsed }) : {}
    const part = [...(parsed.kind === 'data' ? [] : [parsed.kind]), ...(image.isInTrash ? [`in the trash as ${parsed.id}`] : [])].join(', ')
    const name = `${where}${image.name}${snapshot === undefined ? '' : `@${snapshot}`}`
    search.found(
      object,
      { name, type: 'rbd', pool, namespace, image: image.name, ...(snapshot === undefined ? {} : { snapshot }), ...(part ? { part } : {}) },
      ranges,
    )
  }
}
