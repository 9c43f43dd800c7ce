// A pool in Ceph's OSDMap (pg_pool_t).
import {
  BadEncoding,
  bool,
  type Codec,
  eversion,
  list,
  map,
  pg,
  s32,
  s64,
  section,
  str,
  time,
  u8,
  u32,
  u64,
  withDefault,
} from '../encoding/mod.ts'
import { f64 } from './floats.ts'

/** The first snapshot id and the length of each interval. */
export const snapIntervals = map(u64, u64)

export const RJENKINS = 2
/** The only pool flag whose bit differs from Sepiola's. */
export const EC_OVERWRITES = 1 << 2
export const AUTOSCALE_MODES: readonly string[] = ['off', 'warn', 'on']
const noPool = withDefault(s64, -1)

/** A string, an integer or a floating-point number, preceded by a type tag. */
const optionValue: Codec<string | bigint | number> = {
  absent: '',
  read(r) {
    const kind = r.u32()
    if (kind > 2) throw new BadEncoding(`cannot decode a pool option: its value has the unknown type ${kind}`)
    if (kind === 0) return r.str()
    return kind === 1 ? r.bits64() : f64.read(r)
  },
  write(w, value) {
    if (typeof value === 'string') return w.u32(0).str(value)
    return typeof value === 'bigint' ? w.u32(1).bits64(value) : f64.write(w.u32(2), value)
  },
}

export const poolTable = section(29, 5, {
  type: u8,
  size: u8,
  crushRule: u8,
  objectHash: withDefault(u8, RJENKINS),
  pgNum: u32,
  pgpNum: u32,
  localPgNum: u32,
  localPgpNum: u32,
  lastChange: u32,
  snapSeq: u64,
  snapEpoch: u32,
  snaps: map(u64, section(2, 2, { id: u64, stamp: time, name: str })),
  removedSnaps: snapIntervals,
  owner: u64,
  flags: u64,
  crashReplayInterval: u32,
  minSize: u8,
  quotaMaxBytes: u64,
  quotaMaxObjects: u64,
  tiers: list(u64),
  tierOf: noPool,
  cacheMode: u8,
  readTier: noPool,
  writeTier: noPool,
  properties: map(str, str),
  hitSetParams: section(1, 1, { type: u8 }),
  hitSetPeriod: u32,
  hitSetCount: u32,
  stripeWidth: u32,
  targetMaxBytes: u64,
  targetMaxObjects: u64,
  cacheDirtyPpm: u32,
  cacheFullPpm: u32,
  cacheMinFlushAge: u32,
  cacheMinEvictAge: u32,
  erasureProfile: str,
  resendEpochBeforeLuminous: u32,
  minReadRecency: s32,
  expectedObjects: u64,
  cacheDirtyHighPpm: u32,
  minWriteRecency: s32,
  gmtHitSet: withDefault(bool, true),
  fastRead: bool,
  hitSetDecayRate: s32,
  hitSetSearchLast: u32,
  options: section(2, 1, { values: map(s32, optionValue) }),
  resendEpochBeforeNautilus: u32,
  applications: map(str, map(str, str)),
  created: time,
  pgNumTarget: u32,
  pgpNumTarget: u32,
  pgNumPending: u32,
  formerMergeStarted: u32,
  formerMergeClean: u32,
  /** A client that reaches this epoch resends all its pending operations on the pool. */
  resendEpoch: u32,
  autoscaleMode: u8,
  lastMerge: section(1, 1, {
    source: pg,
    readyEpoch: u32,
    lastEpochStarted: u32,
    lastEpochClean: u32,
    sourceVersion: eversion,
    targetVersion: eversion,
  }),
})
