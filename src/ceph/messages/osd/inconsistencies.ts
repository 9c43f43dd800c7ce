// Scrub results in the format of librados' scrubls operation, including the object metadata that `rados list-inconsistent-obj` prints.
import {
  bool,
  bytes,
  type Codec,
  entity,
  eversion,
  type Input,
  list,
  map,
  raw,
  s32,
  s64,
  section,
  str,
  struct,
  time,
  u8,
  u32,
  u64,
} from '../../encoding/mod.ts'
import { locator, objectPosition } from './object-ids.ts'

export const scrubListRequest = section(1, 1, { interval: u32, ofSnapsets: u32, name: str, namespace: str, snap: s64, max: u64 })
export const scrubListReply = section(1, 1, { interval: u32, items: list(bytes) })

/** Error bits by error name. */
export const ShardErrorBit = {
  missing: 1 << 1,
  stat_error: 1 << 2,
  read_error: 1 << 3,
  data_digest_mismatch_info: 1 << 9,
  ec_hash_mismatch: 1 << 12,
  info_missing: 1 << 14,
  info_corrupted: 1 << 15,
  obj_size_info_mismatch: 1 << 18,
} as const
export const ObjectErrorBit = {
  object_info_inconsistency: 1 << 1,
  data_digest_mismatch: 1 << 4,
  omap_digest_mismatch: 1 << 5,
  size_mismatch: 1 << 6,
  attr_value_mismatch: 1 << 7,
  attr_name_mismatch: 1 << 8,
  snapset_inconsistency: 1 << 9,
} as const
export const SnapsetErrorBit = { clone_missing: 1 << 2, headless: 1 << 5, size_mismatch: 1 << 6, extra_clones: 1 << 9 } as const

const objectId = section(1, 1, { name: str, namespace: str, key: str, snap: s64 })
const digest = struct({ isKnown: bool, value: u32 })
export const scrubbedCopy = struct({ attrs: map(str, bytes), size: u64, omapDigest: digest, dataDigest: digest, isSelected: bool })
/** A missing replica is encoded as no bytes. */
const optionalCopy: Codec<Input<typeof scrubbedCopy> | undefined> = {
  absent: undefined,
  read: (r) => (r.left > 0 ? scrubbedCopy.read(r) : undefined),
  write: (w, copy) => copy && scrubbedCopy.write(w, copy),
}

export const inconsistentObject = section(2, 2, {
  errors: u64,
  object: objectId,
  version: u64,
  shards: map(section(1, 1, { osd: s32, shard: u8 }), section(3, 3, { errors: u64, isPrimary: bool, copy: optionalCopy })),
  shardErrors: u64,
})
export const inconsistentSnapset = section(1, 1, { errors: u64, object: objectId, extra: list(u64), missing: list(u64) })

const requestId = section(2, 2, { entity, tid: u64, incarnation: u32 })
export const ObjectInfoFlag = { whiteout: 1 << 1, dataDigest: 1 << 4 } as const

/** object_info_t, the attribute "_". In the same position, a head has an unused request id and a clone has an unused snapshot list. */
export const objectInfo = (isHead: boolean) =>
  section(15, 8, {
    place: objectPosition,
    locator,
    category: str,
    version: eversion,
    priorVersion: eversion,
    lastRequest: requestId,
    size: u64,
    mtime: time,
    unused: isHead ? requestId : list(u64),
    truncationAndOldWatchers: raw(21),
    userVersion: eversion,
    tmapAndWatchers: raw(5),
    flags: u32,
    localMtime: time,
    dataDigest: u32,
    omapDigest: u32,
  })

/** SnapSet, the attribute "snapset". */
export const snapSet = section(3, 2, {
  seq: u64,
  headExists: bool,
  snaps: list(u64),
  clones: list(u64),
  overlaps: map(u64, map(u64, u64)),
  sizes: map(u64, u64),
  snapsOfClones: map(u64, list(u64)),
})
