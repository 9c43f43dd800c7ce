// Ceph's OSDMap and its Incremental, as release 16 writes them, and with the fields of later releases that affect placement. Each has a
// part for clients, a part for OSDs and a checksum.
import { crc32c } from '../../base/mod.ts'
import {
  addr,
  addrs,
  BadEncoding,
  bits64,
  bytes,
  type Codec,
  decode,
  encode,
  list,
  map,
  pair,
  pg,
  Reader,
  s32,
  s64,
  section,
  since,
  str,
  struct,
  time,
  u8,
  u32,
  uuid,
  withDefault,
} from '../encoding/mod.ts'
import { f32 } from './floats.ts'
import { poolTable, snapIntervals } from './pool-table.ts'

/**
 * A section that contains a checksum of all its other bytes, `fromEnd` bytes before its end. The section extends to the end of the input.
 */
function withChecksum<T, In>(codec: Codec<T, In>, fromEnd: number): Codec<T, In> {
  const sumOf = (all: Uint8Array): number => ~crc32c(all.subarray(all.length - fromEnd + 4), crc32c(all.subarray(0, -fromEnd))) >>> 0
  return {
    absent: codec.absent,
    read(r) {
      const all = r.raw(r.left)
      if (decode(u32, all.subarray(-fromEnd)) !== sumOf(all)) throw new BadEncoding('the OSD map is damaged: its checksum does not match')
      // The map of a large cluster has more items than a client's message may have.
      return codec.read(new Reader(all, all.length))
    },
    write(w, value) {
      const all = encode(codec, value)
      w.raw(all).setU32(w.length - fromEnd, sumOf(all))
    },
  }
}

/** The bits of an OSD's state, other than those of Sepiola's OsdState. */
export const OsdBit = { exists: 1, up: 2, autoOut: 4 } as const

export const snapsOfPools = map(s64, snapIntervals)
const osdsOfPgs = map(pg, list(s32))
const movesOfPgs = map(pg, map(s32, s32))
const profiles = map(str, map(str, str))
const numbersById = map(s32, u32)
const addrsById = map(s32, addrs)

const osdEpochs = struct({
  version: withDefault(u8, 1),
  lastCleanBegin: u32,
  lastCleanEnd: u32,
  upFrom: u32,
  upThru: u32,
  downAt: u32,
  lostAt: u32,
})
const osdExtras = section(4, 1, {
  downStamp: time,
  laggyProbability: u32,
  laggyInterval: u32,
  features: bits64,
  oldWeight: u32,
  lastPurgedSnapsScrub: time,
  deadEpoch: u32,
})
const latestChanges = { newRemovedSnaps: snapsOfPools, newPurgedSnaps: snapsOfPools, lastUpChange: time, lastInChange: time }
const limits = { nearfullRatio: f32, fullRatio: f32, backfillfullRatio: f32, minCompatClient: u8, osdRelease: u8 }

export const clientPart = section(9, 1, {
  fsid: uuid,
  epoch: u32,
  created: time,
  modified: time,
  pools: map(s64, poolTable),
  poolNames: map(s64, str),
  poolMax: s32,
  flags: u32,
  maxOsd: s32,
  states: list(u32),
  weights: list(u32),
  addrs: list(addrs),
  pgTemp: osdsOfPgs,
  primaryTemp: map(pg, s32),
  primaryAffinities: list(u32),
  crush: bytes,
  erasureProfiles: profiles,
  pgUpmap: osdsOfPgs,
  pgUpmapItems: movesOfPgs,
  crushVersion: u32,
  ...latestChanges,
  pgUpmapPrimaries: since(10, map(pg, s32)),
})
export const osdPart = section(9, 1, {
  heartbeatBackAddrs: list(addrs),
  epochs: list(osdEpochs),
  blocklist: map(addr, time),
  clusterAddrs: list(addrs),
  clusterSnapshotEpoch: u32,
  clusterSnapshot: str,
  uuids: list(uuid),
  extras: list(osdExtras),
  heartbeatFrontAddrs: list(addrs),
  ...limits,
  removedSnapsQueue: snapsOfPools,
  crushNodeFlags: numbersById,
  deviceClassFlags: numbersById,
})
export const osdMapTable = withChecksum(section(8, 7, { forClients: clientPart, forOsds: osdPart, checksum: u32 }), 4)

const clientChanges = section(8, 1, {
  fsid: uuid,
  epoch: u32,
  modified: time,
  poolMax: s64,
  flags: s32,
  wholeMap: bytes,
  crush: bytes,
  maxOsd: s32,
  pools: map(s64, poolTable),
  poolNames: map(s64, str),
  oldPools: list(s64),
  addrs: addrsById,
  flippedStates: numbersById,
  weights: numbersById,
  pgTemp: osdsOfPgs,
  primaryTemp: map(pg, s32),
  primaryAffinities: numbersById,
  erasureProfiles: profiles,
  oldErasureProfiles: list(str),
  pgUpmap: osdsOfPgs,
  oldPgUpmap: list(pg),
  pgUpmapItems: movesOfPgs,
  oldPgUpmapItems: list(pg),
  ...latestChanges,
  pgUpmapPrimaries: since(9, map(pg, s32)),
  oldPgUpmapPrimaries: since(9, list(pg)),
})
const osdChanges = section(9, 1, {
  heartbeatBackAddrs: addrsById,
  upThru: numbersById,
  lastClean: map(s32, pair(u32, u32)),
  lostAt: numbersById,
  blocklist: map(addr, time),
  oldBlocklist: list(addr),
  clusterAddrs: addrsById,
  clusterSnapshot: str,
  uuids: map(s32, uuid),
  extras: map(s32, osdExtras),
  heartbeatFrontAddrs: addrsById,
  features: bits64,
  ...limits,
  crushNodeFlags: numbersById,
  deviceClassFlags: numbersById,
})
export const incrementalTable = withChecksum(
  section(8, 7, { forClients: clientChanges, forOsds: osdChanges, checksum: u32, checksumOfResult: u32 }),
  8,
)
