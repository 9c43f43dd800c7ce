// User metadata. An image's metadata is in its header, and a pool's in `rbd_info`. librbd treats keys that start with conf_ as options.
import { bytes, map, rest, str } from '../../../../ceph/encoding/mod.ts'
import { reads, writes } from '../encodings.ts'
import { listRange, Table } from '../fields.ts'
import type { ObjectClass } from '../types.ts'

const PREFIX = 'metadata_'
const metadata = new Table(PREFIX, rest)
const pairs = map(str, bytes)
/** The number of entries listed when a caller requests 0. */
const LISTED = { ceph: 64, own: 1000 }

export const metadataMethods: ObjectClass = {
  metadata_get: reads(str, bytes, (object, key) => metadata.at(key).get(object)),
  metadata_list: reads(listRange, pairs, (object, { after, max }) =>
    metadata.list(object, { after, max: max || (object.caller.speaksCeph ? LISTED.ceph : LISTED.own) }),
  ),
  metadata_set: writes(pairs, (object, given) => object.omapSet(given.map(([key, value]) => [PREFIX + key, value]))),
  metadata_remove: writes(str, (object, key) => metadata.at(key).remove(object)),
}
