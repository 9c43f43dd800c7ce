// Decides which pools and objects belong to the gateway, a file system or an image. Those are backed up by their own kind of data.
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
