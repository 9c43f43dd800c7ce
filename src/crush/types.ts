// The types of a CRUSH map: buckets, rules, tunables and choose_args. The numeric constants are Ceph's and appear in the binary encoding.
import { SepiolaError } from '../base/mod.ts'

/** The bucket algorithms. */
export const BucketAlg = { uniform: 1, list: 2, tree: 3, straw: 4, straw2: 5 } as const
/** The names of the bucket algorithms, indexed by BucketAlg value. */
export const bucketAlgName = ['', 'uniform', 'list', 'tree', 'straw', 'straw2'] as const

/** The operations of rule steps. */
export const RuleOp = {
  noop: 0,
  take: 1,
  chooseFirstn: 2,
  chooseIndep: 3,
  emit: 4,
  chooseleafFirstn: 6,
  chooseleafIndep: 7,
  setChooseTries: 8,
  setChooseleafTries: 9,
  setChooseLocalTries: 10,
  setChooseLocalFallbackTries: 11,
  setChooseleafVaryR: 12,
  setChooseleafStable: 13,
  setMsrDescents: 14,
  setMsrCollisionTries: 15,
  chooseMsr: 16,
} as const
/** @internal The values of `Rule.type`. */
export const RuleType = { replicated: 1, erasure: 3, msrFirstn: 4, msrIndep: 5 } as const
/** @internal The default of both tunables of multi-step retry rules. */
export const MSR_TRIES = 100

/** A hole in an indep result (CRUSH_ITEM_NONE). */
export const ITEM_NONE = 0x7fffffff
/** The weight 1.0. Weights are 16.16 fixed-point numbers. */
export const WEIGHT_ONE = 0x10000
/** The maximum weight of a device: 100, in 16.16 fixed point. */
export const MAX_DEVICE_WEIGHT = 100 * 0x10000
/** The maximum weight of a bucket: 65535, in 16.16 fixed point. */
export const MAX_BUCKET_WEIGHT = 65535 * 0x10000

/** The maximum number of buckets. This limit and the following ones bound the memory and time that an untrusted map can take. */
export const MAX_BUCKETS = 1 << 20
/** The maximum number of devices in a map. */
export const MAX_DEVICES = 1 << 20
/** The maximum number of rules in a map. */
export const MAX_RULES = 256
/** The maximum value of a retry setting in a rule or tunable. */
export const MAX_TRIES = 1 << 16
/** The maximum number of items that one rule step can choose. */
export const MAX_STEP_ITEMS = 4096

/** An immutable CRUSH bucket. An edit replaces the bucket with a new object. */
export interface Bucket {
  readonly id: number
  readonly type: number
  readonly alg: number
  readonly hash: number
  readonly weight: number
  readonly items: Int32Array
  /** The 16.16 weight of each item. */
  readonly weights: Float64Array
  /** Precomputed data: running sums (list), node weights (tree) or straw lengths (straw). Empty for other algorithms. */
  readonly aux: Float64Array
}

/** One step of a rule. `op` is a RuleOp value, which determines the meaning of the arguments. */
export interface RuleStep {
  readonly op: number
  readonly arg1: number
  readonly arg2: number
}
/** A placement rule. */
export interface Rule {
  readonly ruleset: number
  /** 1 replicated, 3 erasure, 4 msr_firstn, 5 msr_indep. */
  readonly type: number
  readonly minSize: number
  readonly maxSize: number
  readonly steps: readonly RuleStep[]
}

/** The settings that select a variant of the CRUSH algorithm. Changing them can move data. */
export interface Tunables {
  chooseLocalTries: number
  chooseLocalFallbackTries: number
  chooseTotalTries: number
  chooseleafDescendOnce: number
  chooseleafVaryR: number
  chooseleafStable: number
  strawCalcVersion: number
  allowedBucketAlgs: number
}
/** The tunables of Ceph's `legacy` (argonaut) profile. */
export const legacyTunables: Readonly<Tunables> = {
  chooseLocalTries: 2,
  chooseLocalFallbackTries: 5,
  chooseTotalTries: 19,
  chooseleafDescendOnce: 0,
  chooseleafVaryR: 0,
  chooseleafStable: 0,
  strawCalcVersion: 0,
  allowedBucketAlgs: 22,
}
/** The tunables of Ceph's `optimal` (jewel) profile, which new maps use. */
export const optimalTunables: Readonly<Tunables> = {
  chooseLocalTries: 0,
  chooseLocalFallbackTries: 0,
  chooseTotalTries: 50,
  chooseleafDescendOnce: 1,
  chooseleafVaryR: 1,
  chooseleafStable: 1,
  strawCalcVersion: 1,
  allowedBucketAlgs: 54,
}

/** Overrides the weights (by position in the result) and the ids that one bucket uses in its straw2 draws. */
export interface ChooseArg {
  readonly weightSet: readonly Float64Array[]
  readonly ids: Int32Array | undefined
}
/** A choose_args set, keyed by bucket index (-1 - id). */
export type ChooseArgs = ReadonlyMap<number, ChooseArg>
/** The id of the choose_args set for pools that have no set of their own. */
export const DEFAULT_CHOOSE_ARGS = -1

/** An invalid CRUSH map, or an edit that would make a map invalid. `line` is set for errors in a text map. */
export class CrushError extends SepiolaError {
  override readonly name = 'CrushError'
  readonly line: number | undefined
  constructor(message: string, options: { line?: number; code?: 'EINVAL' | 'ENOENT' | 'EEXIST' | 'EBUSY' | 'ENOTEMPTY' } = {}) {
    super(options.code ?? 'EINVAL', options.line === undefined ? message : `line ${options.line}: ${message}`)
    this.line = options.line
  }
}
