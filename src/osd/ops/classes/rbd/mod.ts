// The object class `rbd`, which stores image metadata for librbd (after Ceph's cls_rbd). Inputs, outputs and stored bytes use Ceph's
// encoding for both Ceph and native clients.
import type { ObjectClass } from '../types.ts'
import { childrenMethods } from './children.ts'
import { dataMethods } from './data.ts'
import { directoryMethods } from './directory.ts'
import { featureMethods } from './features.ts'
import { groupMethods } from './groups.ts'
import { headerMethods } from './header.ts'
import { idMethods } from './ids.ts'
import { metadataMethods } from './metadata.ts'
import { migrationMethods } from './migration.ts'
import { mirrorImageMethods } from './mirroring/images.ts'
import { mirrorPeerMethods } from './mirroring/peers.ts'
import { mirrorSnapshotMethods } from './mirroring/snapshots.ts'
import { mirrorStatusMethods } from './mirroring/status.ts'
import { namespaceMethods } from './namespaces.ts'
import { objectMapMethods } from './object-map.ts'
import { oldFormatMethods } from './old-format.ts'
import { parentMethods } from './parents.ts'
import { snapshotMethods } from './snapshots.ts'
import { trashMethods } from './trash.ts'

export const rbdClass: ObjectClass = {
  ...headerMethods,
  ...featureMethods,
  ...snapshotMethods,
  ...parentMethods,
  ...childrenMethods,
  ...metadataMethods,
  ...migrationMethods,
  ...oldFormatMethods,
  ...dataMethods,
  ...objectMapMethods,
  ...idMethods,
  ...directoryMethods,
  ...namespaceMethods,
  ...trashMethods,
  ...groupMethods,
  ...mirrorPeerMethods,
  ...mirrorImageMethods,
  ...mirrorStatusMethods,
  ...mirrorSnapshotMethods,
}
