// Ceph's MonMap, and the conversion of Sepiola's monitor map to it.
import { compareUtf8 } from '../../base/mod.ts'
import type { MonMap } from '../../maps/mod.ts'
import { AddrKind, addr, addrs, bool, list, map, section, str, time, timeOf, u8, u16, u32, u64, uuid } from '../encoding/mod.ts'
import { canonical, encodeChecked } from './checked-encoding.ts'
import { RELEASE } from './release.ts'

/** The monitor features from Kraken to Pacific. A client uses them to decide which commands and syntax are available. */
const MON_FEATURES = 0xff
const CLASSIC_ELECTIONS = 1

const features = section(1, 1, { bits: u64 })
export const monMapTable = section(9, 6, {
  fsid: uuid,
  epoch: u32,
  modified: time,
  created: time,
  persistentFeatures: features,
  optionalFeatures: features,
  mons: map(str, section(5, 1, { name: str, addrs, priority: u16, weight: u16, crushLocation: map(str, str) })),
  ranks: list(str),
  minRelease: u8,
  removedRanks: list(u32),
  electionStrategy: u8,
  disallowedLeaders: list(str),
  isStretched: bool,
  tiebreaker: str,
  markedDown: list(str),
})

/** Clients connect to monitors without a nonce, so the map contains none. */
export const cephMonMap = ({ fsid, epoch, modifiedMs, createdMs, mons }: MonMap): Uint8Array =>
  encodeChecked('monmap', monMapTable, {
    fsid: canonical(uuid, fsid),
    epoch,
    modified: timeOf(modifiedMs),
    created: timeOf(createdMs),
    persistentFeatures: { bits: MON_FEATURES },
    mons: mons
      .toSorted((a, b) => compareUtf8(a.name, b.name))
      .map(({ name, addr: at }) => [name, { name, addrs: [canonical(addr, { ...at, kind: AddrKind.v2, nonce: 0 })] }] as const),
    ranks: mons.map(({ name }) => name),
    minRelease: RELEASE,
    electionStrategy: CLASSIC_ELECTIONS,
  })
