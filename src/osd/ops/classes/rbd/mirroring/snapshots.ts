// Mirror snapshots: the peers that still need each snapshot, and the progress of its copy.
import { bits64, bool, encode, list, map, SnapKind, s64, str, struct, u8, type Value } from '../../../../../ceph/encoding/mod.ts'
import { fail } from '../../../result.ts'
import { decodeOr, writes } from '../../encodings.ts'
import type { ClassObject, ObjectClass } from '../../types.ts'
import { snapAt, storeSnap } from '../keys.ts'

/** This state and all higher ones are non-primary. */
const NON_PRIMARY = 2

export const mirrorSnapDetails = struct({
  state: u8,
  complete: bool,
  peers: list(str),
  primaryUuid: str,
  primarySnapId: bits64,
  lastCopiedObject: bits64,
  snapIds: map(bits64, bits64),
})
type Details = Value<typeof mirrorSnapDetails>

async function changeDetails(object: ClassObject, id: number, change: (old: Details) => Partial<Details>): Promise<void> {
  const snap = await snapAt(id).get(object)
  const { kind, details } = snap.namespace
  if (kind !== SnapKind.mirror) fail('EINVAL')
  const old = decodeOr('EIO', mirrorSnapDetails, details)
  await storeSnap(object, { ...snap, namespace: { kind, details: encode(mirrorSnapDetails, { ...old, ...change(old) }) } })
}

export const mirrorSnapshotMethods: ObjectClass = {
  mirror_image_snapshot_unlink_peer: writes(struct({ id: s64, peer: str }), (object, { id, peer }) =>
    changeDetails(object, id, ({ peers }) => (peers.includes(peer) ? { peers: peers.filter((other) => other !== peer) } : fail('ENOENT'))),
  ),

  mirror_image_snapshot_set_copy_progress: writes(
    struct({ id: s64, complete: bool, lastCopiedObject: bits64 }),
    (object, { id, complete, lastCopiedObject }) =>
      changeDetails(object, id, ({ state }) => (state >= NON_PRIMARY ? { complete, lastCopiedObject } : { complete })),
  ),
}
