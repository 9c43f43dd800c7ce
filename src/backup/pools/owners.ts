// Decides which pools and objects belong to the gateway, a file system or an image. Those are backed up by their own kind of data.
import { absent, type IoCtx, type ListedObject } from '../../librados/mod.ts'
import type { Pool } from '../../maps/mod.ts'

const hasGatewayName = (name: string): boolean => name === '.rgw.root' || name.startsWith('default.rgw.')
export const isGatewayPool = ({ name, application }: Pool): boolean => hasGatewayName(name) || Object.hasOwn(application, 'rgw')

/** A pool that a user has given to a bucket or a storage class may hold other objects too. */
export const isPlainPool = ({ name, application }: Pool): boolean => !hasGatewayName(name) && !Object.hasOwn(application, 'cephfs')

const IMAGE_LISTS = /^rbd_(?:directory|children|trash|namespace|info|mirroring|mirror_leader|group_directory)$/
const IMAGE_OBJECTS = /^rbd_(?:id|header|object_map|data|group_header)\./
const IMAGE_JOURNALS = /^journal(?:_data)?\.[0-9a-f.]{8,64}$/
/** A storage class can use any pool. */
const S3_STRIPES = /^default\.[0-9a-f]{24}__shadow_/

export const isPlainObject = (pool: Pool, oid: string): boolean =>
  !IMAGE_LISTS.test(oid) &&
  !IMAGE_OBJECTS.test(oid) &&
  !S3_STRIPES.test(oid) &&
  !(Object.hasOwn(pool.application, 'rbd') && IMAGE_JOURNALS.test(oid))

/** Returns a test for the objects of a pool that are named like a part of an image, but cannot belong to any image. */
export function strayFinder(pool: IoCtx): (object: ListedObject) => Promise<boolean> {
  const withImages = new Set<string>()
  return async ({ oid, namespace }) => {
    if (!IMAGE_OBJECTS.test(oid)) return false
    // The data can be in another pool than the image.
    if (oid.startsWith('rbd_data.')) return !/^\.[0-9a-f]{16}$/.test(oid.slice(-17))
    for (const list of ['rbd_directory', 'rbd_group_directory'])
      if (!withImages.has(namespace) && (await absent(pool.withNamespace(namespace).stat(list)))) withImages.add(namespace)
    return !withImages.has(namespace)
  }
}
