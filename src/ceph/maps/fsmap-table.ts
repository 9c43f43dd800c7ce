// The tables of Ceph's MDSMap, FSMap and FSMapUser, in the versions of Ceph 16.
import {
  addrs,
  bits64,
  bool,
  bytes,
  list,
  map,
  s32,
  s64,
  section,
  since,
  str,
  struct,
  time,
  u8,
  u16,
  u32,
  u64,
  withDefault,
} from '../encoding/mod.ts'

/** The id of no file system, and the number of no rank. */
export const NONE = -1
const orNone = withDefault(s32, NONE)
const featureSet = struct({ mask: u64, names: map(u64, str) })
/** The on-disk features of Ceph's MDS, which clients do not evaluate. */
const compatSet = struct({ compat: featureSet, readOnly: featureSet, incompat: featureSet })

export const mdsInfoTable = section(10, 4, {
  gid: u64,
  name: str,
  rank: s32,
  incarnation: s32,
  state: s32,
  stateSeq: u64,
  addrs,
  laggySince: time,
  standbyForRank: orNone,
  standbyForName: str,
  exportTargets: list(s32),
  features: bits64,
  joinFscid: orNone,
  isStandbyReplay: bool,
  flags: since(9, u64),
  compat: since(10, compatSet),
})

export const mdsMapTable = section(5, 4, {
  epoch: u32,
  flags: u32,
  lastFailure: u32,
  root: s32,
  sessionTimeoutSeconds: u32,
  sessionAutocloseSeconds: u32,
  maxFileSize: u64,
  maxMds: s32,
  daemons: map(u64, mdsInfoTable),
  dataPools: list(s64),
  casPool: withDefault(s64, NONE),
  /** The version of the fields that follow. */
  extension: withDefault(u16, 16),
  compat: compatSet,
  metadataPool: s64,
  created: time,
  modified: time,
  tableServer: s32,
  in: list(s32),
  incarnations: map(s32, s32),
  up: map(s32, u64),
  failed: list(s32),
  stopped: list(s32),
  lastFailureOsdEpoch: u32,
  everAllowedFeatures: u8,
  explicitlyAllowedFeatures: u8,
  hasInlineData: bool,
  isEnabled: bool,
  name: str,
  damaged: list(s32),
  balancer: str,
  standbysWanted: s32,
  oldMaxMds: s32,
  minClientRelease: u8,
  requiredClientFeatures: bytes,
})

export const fsMapUserTable = section(1, 1, {
  epoch: u32,
  defaultFscid: s32,
  filesystems: list(section(1, 1, { fscid: s32, name: str })),
})

export const fsMapTable = section(7, 6, {
  epoch: u32,
  nextFscid: u64,
  defaultFscid: s32,
  compat: compatSet,
  allowsSeveral: bool,
  /** `mdsMap` is an encoded `mdsMapTable`. */
  filesystems: list(section(2, 1, { fscid: s32, mdsMap: bytes, mirroring: section(1, 1, { isMirrored: bool, peerCount: u32 }) })),
  /** The file system of each daemon, by gid. */
  roles: map(u64, s32),
  standbys: map(u64, mdsInfoTable),
  standbyEpochs: map(u64, u32),
  everAllowedSeveral: bool,
})
