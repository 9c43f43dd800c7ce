// The statistics of a pool (pool_stat_t).
import { raw, s32, section, u32, u64 } from '../encoding/mod.ts'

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

export const poolStats = section(7, 5, {
  objects: section(2, 2, { sums: objectSums, categories: u32 }),
  logSize: u64,
  logSizeOnDisk: u64,
  up: s32,
  acting: s32,
  store: storeSums,
  stores: s32,
})
