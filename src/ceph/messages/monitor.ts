// Messages between clients and monitors, other than maps.
import {
  addrs,
  bool,
  bytes,
  entity,
  list,
  map,
  optional,
  raw,
  s32,
  s64,
  section,
  str,
  struct,
  time,
  trailing,
  u8,
  u16,
  u32,
  u64,
  uuid,
  withDefault,
} from '../encoding/mod.ts'

const kind = <C>(type: number, version: number, compat: number, front: C) => ({ type, version, compat, front })
/** The first fields of messages to and from the monitors' services. */
const service = { version: u64, formerMon: withDefault(u16, 0xffff), formerTid: u64 }
const ofCluster = { ...service, fsid: uuid }

export const MON_GET_MAP = kind(5, 1, 1, struct({}))
/** A request for tickets on an established session. */
export const AUTH = kind(17, 1, 1, struct({ ...service, method: u32, payload: bytes, monMapEpoch: trailing(u32) }))
export const AUTH_REPLY = kind(18, 1, 1, struct({ method: u32, result: s32, globalId: u64, payload: bytes, text: str }))
export const SUBSCRIBE_ONCE = 1
/** Linux sends version 2, which has no host name. */
export const MON_SUBSCRIBE = kind(15, 3, 1, struct({ topics: map(str, struct({ start: u64, flags: u8 })), hostname: trailing(str) }))
export const CONFIG = kind(62, 1, 1, map(str, str))
export const MON_GET_VERSION = kind(19, 1, 1, struct({ handle: u64, topic: str }))
export const MON_GET_VERSION_REPLY = kind(20, 2, 2, struct({ handle: u64, newest: u64, oldest: u64 }))

/** The data segment is the input file. */
export const MON_COMMAND = kind(50, 1, 1, struct({ ...ofCluster, parts: list(str) }))
/** The data segment is the output. */
export const MON_COMMAND_ACK = kind(51, 1, 1, struct({ ...service, result: s32, text: str, parts: list(str) }))

export const PoolOp = { create: 0x01, delete: 0x02, createSnap: 0x11, deleteSnap: 0x12, createOwnSnap: 0x21, deleteOwnSnap: 0x22 } as const
export const DEFAULT_RULE = 0xffff
export const POOL_OP = kind(
  49,
  4,
  2,
  struct({ ...ofCluster, pool: u32, op: u32, owner: u64, snap: u64, name: str, padding: u8, rule: withDefault(u16, DEFAULT_RULE) }),
)
/** The client waits for the OSDMap of `epoch`. */
export const POOL_OP_REPLY = kind(48, 1, 1, struct({ ...ofCluster, result: s32, epoch: u32, output: optional(bytes) }))

export const STATFS = kind(13, 2, 1, struct({ ...ofCluster, pool: optional(s64) }))
export const STATFS_REPLY = kind(14, 1, 1, struct({ fsid: uuid, version: u64, kib: u64, kibUsed: u64, kibAvailable: u64, objects: u64 }))
export const GET_POOL_STATS = kind(58, 1, 1, struct({ ...ofCluster, pools: list(str) }))

const objectSums = section(20, 14, {
  bytes: u64,
  objects: u64,
  clones: u64,
  copies: u64,
  missingOnPrimary: u64,
  degraded: u64,
  unfound: u64,
  reads: u64,
  readKib: u64,
  writes: u64,
  writeKib: u64,
  ofScrubAndRecovery: raw(10 * 8),
  misplaced: u64,
  ofCacheTiers: raw(9 * 8),
  missing: u64,
  legacySnapSets: u64,
  largeOmaps: u64,
  manifests: u64,
  omapBytes: u64,
  omapKeys: u64,
  repaired: u64,
})

/** Totals over all replicas. */
const storeSums = section(1, 1, {
  total: u64,
  available: u64,
  reserved: u64,
  allocated: u64,
  stored: u64,
  ofCompression: raw(3 * 8),
  omapAllocated: u64,
  metadata: u64,
})

/** The statistics of a pool (pool_stat_t). */
const poolStats = section(7, 5, {
  objects: section(2, 2, { sums: objectSums, categories: u32 }),
  logSize: u64,
  logSizeOnDisk: u64,
  up: s32,
  acting: s32,
  store: storeSums,
  stores: s32,
})

export const GET_POOL_STATS_REPLY = kind(59, 2, 1, struct({ ...ofCluster, pools: map(str, poolStats), hasStoreStats: bool }))

const logEntry = section(5, 5, { kind: u32, id: str, rank: entity, addrs, stamp: time, seq: u64, level: u16, text: str, channel: str })
export const LOG = kind(52, 1, 1, struct({ ...ofCluster, entries: list(logEntry) }))
export const LOG_ACK = kind(53, 1, 1, struct({ fsid: uuid, lastSeq: u64, channel: str }))
