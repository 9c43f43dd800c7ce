// The pool and OSD records of an OSDMap. The fields mirror proto/osdmap.proto and are read-only.
import { pb } from '../../proto/mod.ts'
import { epoch as asEpoch, type Epoch, type Eversion, type Intervals, isIntervals, type PgId, SepiolaError } from '../base/mod.ts'
import { MAX_DEVICES } from '../crush/mod.ts'
import { modMask } from './placement.ts'

/** The address of one process instance. */
export interface MapAddr {
  readonly host: string
  readonly port: number
  readonly nonce: number
}

/** An erasure code profile, with Ceph's keys and values. */
export type ErasureProfile = Readonly<Record<string, string>>

/** The values of `Pool.type`. */
export const PoolType = { replicated: 1, erasure: 3 } as const

/** A named pool snapshot. */
export interface PoolSnap {
  readonly id: number
  readonly name: string
  readonly stampMs: number
}
/** A merge of the PG `source` into the PG `target`, with the last version of each. */
export interface PgMerge {
  readonly source: number
  readonly target: number
  readonly sourceVersion: Eversion
  readonly targetVersion: Eversion
}

/** A pool in the OSDMap. */
export interface Pool {
  readonly id: number
  readonly name: string
  readonly type: number
  readonly size: number
  readonly minSize: number
  readonly crushRule: number
  readonly pgNum: number
  readonly pgpNum: number
  readonly flags: number
  readonly lastChange: number
  readonly createdEpoch: number
  readonly application: Readonly<Record<string, string>>
  readonly quotaMaxBytes: number
  readonly quotaMaxObjects: number
  readonly erasureProfile: string
  readonly stripeWidth: number
  /** k and m of an erasure-coded pool. */
  readonly dataChunks?: number | undefined
  readonly codingChunks?: number | undefined
  readonly createdMs: number
  readonly options: Readonly<Record<string, string>>
  /** The most recently allocated snapshot id. */
  readonly snapSeq: number
  /** Snapshots that are being trimmed: [first, count, ...]. */
  readonly removedSnaps: Intervals
  /** @internal The snapshot ids that an added data pool has set aside for the file system with this metadata pool. */
  readonly reservedSnaps?: { readonly metadataPool: number; readonly ids: Intervals } | undefined
  /** The pool snapshots, sorted by id. Empty if the pool uses self-managed snapshots. */
  readonly poolSnaps: readonly PoolSnap[]
  /** The target values of pg_num and pgp_num. */
  readonly pgNumTarget: number
  readonly pgpNumTarget: number
  /** If less than pgNum, the PGs from this number up are about to be merged. They and their merge targets serve no I/O. */
  readonly pgNumPending: number
  /** The merges of the last pgNum decrease, with the version at which each source and target stopped. */
  readonly merges: readonly PgMerge[]
  /** The last epoch that changed pgNum or pgNumPending, or 0. */
  readonly pgNumEpoch: number
  /** Derived, not encoded. */
  readonly pgNumMask: number
  readonly pgpNumMask: number
}

/** An OSD in the OSDMap. */
export interface OsdInfo {
  readonly id: number
  readonly exists: boolean
  readonly up: boolean
  /** 16.16 reweight; 0 = out. */
  readonly weight: number
  /** 16.16 primary affinity. 0x10000 is the default and the maximum. */
  readonly primaryAffinity: number
  readonly addr: MapAddr | undefined
  readonly hbAddr: MapAddr | undefined
  readonly uuid: string
  readonly upFrom: number
  readonly upThru: number
  readonly downAt: number
  readonly lastCleanBegin: number
  readonly lastCleanEnd: number
  readonly lostAt: number
  readonly deadEpoch: number
  readonly downStampMs: number
  readonly autoOut: boolean
  readonly oldWeight: number
  /** OsdState bits. */
  readonly state: number
}

const namesIn = <N extends string>(table: Readonly<Record<N, number>>, bits: number): N[] =>
  (Object.keys(table) as N[]).filter((name) => (bits & table[name]) !== 0)

/** OSD state bits other than up and in: disk fullness, and per-OSD flags set by an administrator. The values are Ceph's. */
export const OsdState = {
  full: 1 << 4,
  nearfull: 1 << 5,
  backfillfull: 1 << 6,
  /** The OSD's data and key have been deleted, and its id is reserved for a replacement. */
  destroyed: 1 << 7,
  noup: 1 << 8,
  nodown: 1 << 9,
  noin: 1 << 10,
  noout: 1 << 11,
} as const
/** The name of an OsdState bit. */
export type OsdStateName = keyof typeof OsdState
/** Names of the bits that are set, in bit order. */
export const osdStateNames = (state: number): OsdStateName[] => namesIn(OsdState, state)

/**
 * The placement of a PG. `up` lists the running OSDs that CRUSH and upmaps select. `acting` lists the OSDs that currently serve the PG,
 * which pg_temp can override. A primary of -1 means none.
 */
export interface UpActing {
  readonly up: readonly number[]
  readonly upPrimary: number
  readonly acting: readonly number[]
  readonly actingPrimary: number
}

/** Cluster-wide OSDMap flags. The values are Ceph's. */
export const MapFlag = {
  nearfull: 1 << 0,
  full: 1 << 1,
  pauserd: 1 << 2,
  pausewr: 1 << 3,
  pauserec: 1 << 4,
  noup: 1 << 5,
  nodown: 1 << 6,
  noout: 1 << 7,
  noin: 1 << 8,
  nobackfill: 1 << 9,
  norecover: 1 << 10,
  noscrub: 1 << 11,
  'nodeep-scrub': 1 << 12,
  notieragent: 1 << 13,
  norebalance: 1 << 14,
  sortbitwise: 1 << 15,
  recovery_deletes: 1 << 19,
  purged_snapdirs: 1 << 20,
  nosnaptrim: 1 << 21,
  pglog_hardlimit: 1 << 22,
} as const
/** The name of a MapFlag bit. */
export type MapFlagName = keyof typeof MapFlag
/** Names of the flags that are set, in bit order. */
export const mapFlagNames = (flags: number): MapFlagName[] => namesIn(MapFlag, flags)

/** The Ceph release that introduced pg_upmap. Every map requires at least this release of its clients. */
export const LUMINOUS = 12
/** The 16.16 reweight of an OSD that is fully in. */
export const OSD_IN = 0x10000
/** The default and maximum primary affinity: 1, in 16.16 fixed point. */
export const MAX_PRIMARY_AFFINITY = 0x10000
const MAX_PG_NUM = 1 << 20
const MAX_POOL_ID = 1 << 20

/** Returns the error for an invalid map. */
export const badMap = (what: string): SepiolaError => new SepiolaError('EINVAL', `invalid cluster map: ${what}`)

/** The protobuf form of a pool. */
export type PbPool = pb.PoolInfo.$Properties
/** The protobuf form of an OSD. */
export type PbOsd = pb.OsdInfo.$Properties
/** The protobuf form of an address. */
export type PbAddr = pb.Addr.$Properties

/** Converts a protobuf pool record. @throws SepiolaError EINVAL if it is invalid. */
export function poolFromPb(from: PbPool): Pool {
  const p = new pb.PoolInfo(from)
  const { id, pgNum, pgpNum, size } = p
  // A Ceph cluster that was created before release 12 has a pool 0.
  if (id < 0 || id > MAX_POOL_ID) throw badMap(`pool id ${id} is not between 0 and ${MAX_POOL_ID}`)
  if (pgNum < 1 || pgNum > MAX_PG_NUM || pgpNum < 1 || pgpNum > pgNum)
    throw badMap(`pg_num ${pgNum} or pgp_num ${pgpNum} of pool ${id} is out of range`)
  if (!isIntervals(p.removedSnaps)) throw badMap(`the removed snapshots of pool ${id} are out of order`)
  const reserved = p.reservedSnaps && { metadataPool: p.reservedSnaps.metadataPool ?? 0, ids: p.reservedSnaps.ids ?? [] }
  if (reserved && !isIntervals(reserved.ids)) throw badMap(`the reserved snapshots of pool ${id} are out of order`)
  if (size < 1 || size > 255) throw badMap(`pool ${id} has size ${size}, which is not between 1 and 255`)
  return {
    id,
    name: p.name,
    type: p.type,
    size,
    minSize: p.minSize,
    crushRule: p.crushRule,
    pgNum,
    pgpNum,
    flags: p.flags,
    lastChange: p.lastChange,
    createdEpoch: p.createdEpoch,
    application: { ...p.application },
    quotaMaxBytes: p.quotaMaxBytes,
    quotaMaxObjects: p.quotaMaxObjects,
    erasureProfile: p.erasureProfile,
    stripeWidth: p.stripeWidth,
    ...(p.type === PoolType.erasure ? chunksFromPb(p) : {}),
    createdMs: p.createdMs,
    options: { ...p.options },
    snapSeq: p.snapSeq,
    removedSnaps: p.removedSnaps,
    ...(reserved && { reservedSnaps: reserved }),
    poolSnaps: p.poolSnaps.map(({ id: snap, name, stampMs }) => ({ id: snap ?? 0, name: name ?? '', stampMs: stampMs ?? 0 })),
    pgNumTarget: p.pgNumTarget || pgNum,
    pgpNumTarget: p.pgpNumTarget || pgpNum,
    pgNumPending: Math.min(p.pgNumPending || pgNum, pgNum),
    merges: p.merges.map(mergeFromPb),
    pgNumEpoch: p.pgNumEpoch,
    pgNumMask: modMask(pgNum),
    pgpNumMask: modMask(pgpNum),
  }
}

const versionFromPb = (v: pb.Eversion.$Properties | null | undefined): Eversion => ({ epoch: v?.epoch ?? 0, version: v?.version ?? 0 })
const mergeFromPb = (m: pb.PgMerge.$Properties): PgMerge => ({
  source: m.source ?? 0,
  target: m.target ?? 0,
  sourceVersion: versionFromPb(m.sourceVersion),
  targetVersion: versionFromPb(m.targetVersion),
})
/** Converts a pool to its protobuf record. */
export const poolToPb = (pool: Omit<Pool, 'pgNumMask' | 'pgpNumMask'>): PbPool => ({
  ...pool,
  reservedSnaps: pool.reservedSnaps ? { ...pool.reservedSnaps, ids: [...pool.reservedSnaps.ids] } : null,
  removedSnaps: [...pool.removedSnaps],
  poolSnaps: [...pool.poolSnaps],
  merges: pool.merges.map((merge) => ({ ...merge })),
})
/** Reads and validates the chunk layout of an erasure-coded pool. */
function chunksFromPb(p: pb.PoolInfo): Pick<Pool, 'dataChunks' | 'codingChunks'> {
  const [dataChunks, codingChunks] = [p.dataChunks ?? 0, p.codingChunks ?? 0]
  if (dataChunks < 1 || codingChunks < 1 || dataChunks + codingChunks !== p.size || p.stripeWidth < 1 || p.stripeWidth % dataChunks !== 0)
    throw badMap(
      `k=${dataChunks} and m=${codingChunks} of pool ${p.id} do not match its size ${p.size} or its stripe width ${p.stripeWidth}`,
    )
  return { dataChunks, codingChunks }
}

const addrFromPb = (a: PbAddr | null | undefined): MapAddr | undefined =>
  a?.host ? { host: a.host, port: a.port ?? 0, nonce: a.nonce ?? 0 } : undefined

/** Converts a protobuf OSD record. @throws SepiolaError EINVAL if its id is out of range. */
export function osdFromPb(from: PbOsd): OsdInfo {
  const o = new pb.OsdInfo(from)
  if (o.id >= MAX_DEVICES) throw badMap(`OSD id ${o.id} exceeds the limit of ${MAX_DEVICES - 1}`)
  return {
    id: o.id,
    exists: o.exists,
    up: o.up,
    weight: o.weight,
    primaryAffinity: from.primaryAffinity ?? MAX_PRIMARY_AFFINITY,
    addr: addrFromPb(o.addr),
    hbAddr: addrFromPb(o.hbAddr),
    uuid: o.uuid,
    upFrom: o.upFrom,
    upThru: o.upThru,
    downAt: o.downAt,
    lastCleanBegin: o.lastCleanBegin,
    lastCleanEnd: o.lastCleanEnd,
    lostAt: o.lostAt,
    deadEpoch: o.deadEpoch,
    downStampMs: o.downStampMs,
    autoOut: o.autoOut,
    oldWeight: o.oldWeight,
    state: o.state,
  }
}

/** Converts a protobuf PG id. @throws SepiolaError EINVAL if it is missing. */
export function pgFromPb(pg: pb.PgId.$Properties | null | undefined): PgId {
  if (!pg) throw badMap('an entry has no PG id')
  return { pool: pg.pool ?? 0, seed: pg.seed ?? 0 }
}
/** Converts a protobuf epoch. A missing value is 0. */
export const epochFromPb = (n: number | null | undefined): Epoch => asEpoch(n ?? 0)
