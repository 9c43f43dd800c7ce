// RBD image records shared by the object class `rbd` and Sepiola's RBD library.
import { compareBytes, decodeName, EMPTY_BYTES } from '../../../base/mod.ts'
import { type Codec, encode, optional, rest, s64, section, since, str, struct, u8, u32, u64, type Value, withDefault } from '../codecs.ts'
import { SNAP_HEAD, time } from '../identifiers.ts'

/** -1 means no pool. */
const poolId = withDefault(s64, -1)

export const SnapKind = { user: 0, group: 1, trash: 2, mirror: 3 } as const
export const SnapProtection = { unprotected: 0, unprotecting: 1, protected: 2 } as const

/** The owner of a snapshot. The encoding of `details` depends on the kind. A user snapshot has no details. */
export const snapNamespace = section(1, 1, { kind: u32, details: rest })
export type SnapNamespace = Value<typeof snapNamespace>
export const USER_SNAP: SnapNamespace = { kind: SnapKind.user, details: EMPTY_BYTES }
export const groupSnapDetails = struct({ poolId, groupId: str, groupSnapId: str })
/** The name and kind that the snapshot had before it was moved to the trash. */
export const trashSnapDetails = struct({ name: str, kind: u32 })

const snapFields = section(8, 8, {
  id: u64,
  name: str,
  size: u64,
  protection: u8,
  flags: u64,
  namespace: snapNamespace,
  time,
  childCount: u32,
  parentOverlap: optional(u64),
})
export type ImageSnap = Value<typeof snapFields>
/** The header key `snapshot_HEX16`. Earlier Sepiola releases stored a trashed snapshot with the kind value that means mirror. */
export const imageSnap: Codec<ImageSnap> = {
  ...snapFields,
  read(reader) {
    const snap = snapFields.read(reader)
    const { kind, details } = snap.namespace
    const isTrash = kind === SnapKind.mirror && compareBytes(details, encode(trashSnapDetails, { name: snap.name })) === 0
    return isTrash ? { ...snap, namespace: { kind: SnapKind.trash, details } } : snap
  },
}

const parentFields = { poolId, namespace: str, imageId: str, snapId: withDefault(s64, SNAP_HEAD) }
/** The snapshot from which a clone was created. */
export const parentSpec = section(1, 1, parentFields)
/** The header key `parent`. Without `headOverlap`, only the clone's snapshots refer to the parent. */
export const imageParent = section(2, 2, { ...parentFields, headOverlap: optional(u64) })
/** A format 2 clone. The parent's header lists its clones under `snap_children_HEX16`. */
export const childSpec = section(2, 1, { poolId, imageId: str, namespace: since(2, str) })

/** The parent of format 1 clones. */
export const childrenParent = struct({ poolId, imageId: str, snapId: s64 })
/**
 * Returns the parent's key in `rbd_children`, followed by the legacy key if that differs. Earlier Sepiola releases built the key by
 * treating each byte as a character.
 */
export function childrenKeys(parent: Value<typeof childrenParent>): [string] | [string, string] {
  const bytes = encode(childrenParent, parent)
  const [key, earlier] = [decodeName(bytes), Buffer.from(bytes).toString('latin1')]
  return key === earlier ? [key] : [key, earlier]
}

/** The input of the methods `child_attach` and `child_detach`. */
export const snapAndChild = struct({ snapId: s64, child: childSpec })

/** The header key `rbd_group_ref`. */
export const groupSpec = section(1, 1, { poolId, groupId: str })

/** The key `id_ID` of `rbd_trash`. */
export const trashSpec = section(2, 1, { source: u8, name: str, deleted: time, deferredUntil: time, state: since(2, u8) })

/** The key `state` of a namespace's `rbd_directory`. */
export const DirectoryState = { ready: 0, closed: 1 } as const
