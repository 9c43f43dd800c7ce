// Selects the system records: the objects whose data describes other objects, so that losing a block of them would cost a bucket, a user, an
// image or a file system. The block store keeps a second copy of their data. The OSD's own records are all in omaps.
import { pb } from '../../../proto/mod.ts'
import { applicationMetadata, unlessMalformed } from '../../base/mod.ts'
import type { OSDMap, Pool } from '../../maps/mod.ts'
import type { CopyRule } from '../../store/types.ts'

/** The endings of the names of the gateway's pools that hold no object data. */
const GATEWAY_POOLS = ['.rgw.root', '.rgw.meta', '.rgw.log', '.rgw.buckets.index', '.rgw.buckets.non-ec']
const IMAGE_RECORDS = ['rbd_id.', 'rbd_info', 'rbd_object_map.']
const GATEWAY_TAG = 'user.rgw.tag'
const GATEWAY_HEAD = 'user.rgw.head'
const HAS_TAIL = 't'.charCodeAt(0)

/** Whether an object is the head of a multipart object. Its data is the manifest, without which the stripes cannot be found or freed. */
function isManifest(attrs: ReadonlyMap<string, Uint8Array>): boolean {
  const head = attrs.get(GATEWAY_TAG)?.[0] === HAS_TAIL && attrs.get(GATEWAY_HEAD)
  if (!head) return false
  // Any client can set these attributes.
  return unlessMalformed(() => pb.RgwHead.decode(head).parts > 0) ?? false
}

function ruleOf({ id, name, application }: Pool): CopyRule[] {
  const collections = `${id}.`
  const isMetadata = 'metadata' in applicationMetadata(application['cephfs'] ?? '')
  if (isMetadata || GATEWAY_POOLS.some((ending) => name.endsWith(ending))) return [{ kind: 'all', collections }]
  if ('rgw' in application) return [{ kind: 'manifests', collections, attrs: isManifest }]
  return 'cephfs' in application && !('rbd' in application) ? [] : [{ kind: 'images', collections, names: IMAGE_RECORDS }]
}

/** The pools that hold only system records come first, so that an existing store protects them first. */
export function systemRecords(map: OSDMap): CopyRule[] {
  const rules = [...map.pools.values()].flatMap(ruleOf)
  return [...rules.filter(({ kind }) => kind === 'all'), ...rules.filter(({ kind }) => kind !== 'all')]
}
