// The records of `rbd_mirroring` that several method groups share. The class only stores them, and Ceph's rbd-mirror copies the data.
import { s64, section, since, str, time, u8, type Value, withDefault } from '../../../../../ceph/encoding/mod.ts'
import { Table } from '../../fields.ts'

export const PeerDirection = { receives: 0, sends: 1, both: 2 } as const
export const mirrorPeer = section(2, 1, {
  id: str,
  site: str,
  client: str,
  unusedPool: withDefault(s64, -1),
  direction: since(2, withDefault(u8, PeerDirection.both)),
  mirrorUuid: since(2, str),
  lastSeen: since(2, time),
})
export type MirrorPeer = Value<typeof mirrorPeer>

export const MirrorState = { disabling: 0, enabled: 1 } as const
/** `globalId` identifies the image at all sites. */
export const mirrorImage = section(2, 1, { globalId: str, state: u8, mode: since(2, u8) })
export const mirroredImages = new Table('image_', mirrorImage)
export const imageIdsByGlobalId = new Table('global_', str)
