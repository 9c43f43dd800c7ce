// Messages that carry maps.
import type { OSDMap } from '../../maps/mod.ts'
import { bytes, encode, map, str, struct, trailing, u32, uuid } from '../encoding/mod.ts'
import { fsMapTable, fsMapUserTable } from '../maps/fsmap-table.ts'
import { mgrMapTable } from '../maps/mgrmap.ts'
import { cephOsdMap } from '../maps/osdmap.ts'
import { snapsOfPools } from '../maps/osdmap-table.ts'

export const MON_MAP = { type: 4, version: 1, compat: 1, front: bytes } as const
export const MGR_MAP = { type: 0x704, version: 1, compat: 1, front: mgrMapTable } as const
/** `map` is an encoded `mdsMapTable`, and `name` is that of its file system. */
export const MDS_MAP = {
  type: 21,
  version: 2,
  compat: 1,
  front: struct({ fsid: uuid, epoch: u32, map: bytes, name: trailing(str) }),
} as const
export const FS_MAP = { type: 45, version: 1, compat: 1, front: struct({ epoch: u32, map: fsMapTable }) } as const
export const FS_MAP_USER = { type: 103, version: 1, compat: 1, front: struct({ epoch: u32, map: fsMapUserTable }) } as const
export const OSD_MAP = {
  type: 41,
  version: 4,
  compat: 3,
  front: struct({
    fsid: uuid,
    incrementals: map(u32, bytes),
    maps: map(u32, bytes),
    oldest: u32,
    newest: u32,
    gapRemovedSnaps: snapsOfPools,
  }),
} as const

/**
 * Encodes the front of an OSD_MAP message with one or more full maps in epoch order. A client that lacks epochs before the first map
 * requests those from `oldest` onwards from a monitor. It skips any earlier epochs and then resends all its operations.
 */
export const osdMapMessage = (maps: readonly OSDMap[], oldest: number, newest: number): Uint8Array =>
  encode(OSD_MAP.front, { fsid: maps[0]?.fsid, maps: maps.map((one) => [one.epoch, cephOsdMap(one)] as const), oldest, newest })
