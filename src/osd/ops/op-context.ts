// The context of a running operation: the stored object, overlaid with the changes of earlier steps, and the list of resulting changes.
import type { pb } from '../../../proto/mod.ts'
import { type Chunks, EMPTY_BYTES, OMAP_KEYS_PER_OPERATION_MAX } from '../../base/mod.ts'
import type { Random } from '../../env/mod.ts'
import type { Change, HeldBlocks, ObjectStore } from '../../store/mod.ts'
import type { AllocHint, DataChange, ObjectContext, ObjectKey, WatchRecord } from '../core/mod.ts'
import type { Caller } from './caller.ts'
import type { CopiedObject, SpooledOmap } from './copy-source.ts'
import { fail, type OpResultData, type StepResult } from './result.ts'
import { NO_WATCHERS, type WatchEffect, WatchSteps } from './watch.ts'

/** The source of stored data for an operation. With `noOmap`, objects have no omap and cannot be given one. */
export type ObjectReader = Pick<
  ObjectStore,
  'read' | 'extents' | 'getAttr' | 'getAttrs' | 'omapHeader' | 'omapGet' | 'omapRange' | 'omapPacked'
> & {
  readonly noOmap?: true
  /** @internal */
  readonly lease?: ObjectStore['lease']
  /** @internal */
  readonly readHeld?: ObjectStore['readHeld']
}

export interface OpLimits {
  readonly objectBytesMax: number
  readonly writeBytesMax: number
  /** The maximum total output of all steps. */
  readonly answerBytesMax: number
  isRemovedSnap(snap: number): boolean
}
/** Runs an operation's steps with semantics other than the native ones. */
export interface StepRunner {
  /** Returns a negative errno to fail the operation before its first step, or 0. */
  refusal(context: ObjectContext): number
  step(run: OpContext, index: number): StepResult | Promise<StepResult>
}
/** @internal The OSD's loans of blocks (clients/loans.ts). */
export interface Lender {
  readonly mayLease: boolean
  /** @returns an encoded BlockLoan. If there are too many loans, it releases the blocks and returns undefined. */
  lend(owner: Caller, blocks: HeldBlocks): Uint8Array | undefined
  /** Returns the blocks that a client has leased. */
  leased(owner: Caller, id: number): HeldBlocks | undefined
  /** Returns the blocks that a client has staged. */
  staged(owner: Caller, id: number): HeldBlocks | undefined
  /** Ends the loans of the staged blocks in these changes, which the store takes over. @returns false, and ends none, if any has ended. */
  claim(changes: readonly Change[]): boolean
}

/** The caller of an operation, and the time on this OSD's clock. */
export interface OpOrigin {
  readonly caller: Caller
  readonly nowMs: number
  readonly random: Pick<Random, 'bytes'>
  /** The fetched source object of each copy_from step. */
  readonly copied?: ReadonlyMap<pb.Op.$Properties, CopiedObject> | undefined
  readonly runner?: StepRunner | undefined
  /** @internal Set if the caller may borrow blocks. */
  readonly lender?: Lender | undefined
}
export interface OpOutcome {
  /** 0, or the negative errno of the step that failed. */
  readonly rval: number
  readonly results: OpResultData[]
  readonly changes: Change[]
  /** The changed data ranges, used to update clone overlaps. */
  readonly dataChanges: readonly DataChange[]
  readonly exists: boolean
  readonly size: number
  readonly allocHint: AllocHint | undefined
  /** The object's watchers after the operation. */
  readonly watchers: readonly WatchRecord[]
  readonly watchersChanged: boolean
  readonly watchEffects: readonly WatchEffect[]
}

export type DataEdit =
  | { readonly offset: number; readonly data: Chunks }
  | { readonly offset: number; readonly length: number }
  | { readonly cut: number }

/** The implementation of one step type. */
type Step = (run: OpContext, op: pb.Op.$Properties, data: Uint8Array) => StepResult | Promise<StepResult>
export type StepTable = Readonly<Record<number, Step>>

/** Builds a successful result without data. */
export const valueResult = (result: pb.OpResult.$Properties): OpResultData => ({ result: { rval: 0, ...result }, data: [] })

const NO_EFFECTS: readonly WatchEffect[] = []

export class OpContext {
  readonly store: ObjectReader
  readonly cid: string
  /** The stored object that reads use: the target, or the clone to which it was rolled back. */
  oid: ObjectKey
  readonly target: ObjectKey
  readonly limits: OpLimits
  readonly origin: OpOrigin
  readonly context: ObjectContext
  exists: boolean
  size: number
  allocHint: AllocHint | undefined
  readonly changes: Change[] = []
  readonly dataChanges: DataChange[] = []
  readonly #watchers: readonly WatchRecord[]
  #watching: WatchSteps | undefined
  // The changes of earlier steps, which overlay the stored object. The maps are created lazily, because most operations do not need them.
  /** Whether none of the stored object's content is visible any more. */
  fresh: boolean
  dataEdits: DataEdit[] = []
  /** Staged data is not in memory, so later steps cannot read it. */
  hasStaged = false
  #attrs: Map<string, Uint8Array | undefined> | undefined
  #omap: Map<string, Uint8Array | undefined> | undefined
  omapCleared = false
  omapRanges: { gte: string; lt: string }[] = []
  header: Uint8Array | undefined
  #omapKeysNamed = 0
  groupWork = 0

  constructor(store: ObjectReader, cid: string, oid: ObjectKey, context: ObjectContext, limits: OpLimits, origin: OpOrigin) {
    this.store = store
    this.cid = cid
    this.oid = oid
    this.target = oid
    this.context = context
    this.limits = limits
    this.origin = origin
    this.exists = context.exists
    this.size = context.exists ? (context.info?.size ?? 0) : 0
    this.fresh = !context.exists
    this.allocHint = context.exists ? context.info?.allocHint : undefined
    this.#watchers = (context.exists ? context.info?.watchers : undefined) ?? NO_WATCHERS
  }

  get attrs(): Map<string, Uint8Array | undefined> {
    this.#attrs ??= new Map()
    return this.#attrs
  }
  get omap(): Map<string, Uint8Array | undefined> {
    this.#omap ??= new Map()
    return this.#omap
  }
  get watching(): WatchSteps {
    this.#watching ??= new WatchSteps(this.#watchers, this.origin.caller)
    return this.#watching
  }
  /** The watchers after the steps so far. */
  get watched(): Pick<OpOutcome, 'watchers' | 'watchersChanged' | 'watchEffects'> {
    const watching = this.#watching
    if (!watching) return { watchers: this.#watchers, watchersChanged: false, watchEffects: NO_EFFECTS }
    return { watchers: watching.watchers, watchersChanged: watching.changed, watchEffects: watching.effects }
  }
  /** The watchers at the start of the operation. */
  get unwatched(): Pick<OpOutcome, 'watchers' | 'watchersChanged' | 'watchEffects'> {
    return { watchers: this.#watchers, watchersChanged: false, watchEffects: NO_EFFECTS }
  }

  /** Counts omap keys against the limit per operation. */
  nameOmapKeys(count: number): void {
    this.#omapKeysNamed += count
    if (this.#omapKeysNamed > OMAP_KEYS_PER_OPERATION_MAX) fail('E2BIG')
  }
  mustExist(): void {
    if (!this.exists) fail('ENOENT')
  }
  create(): void {
    if (this.exists) return
    this.exists = true
    this.size = 0
    this.changes.push({ op: 'touch' })
  }
  remove(): void {
    this.mustExist()
    this.exists = false
    this.size = 0
    this.fresh = true
    this.#empty()
    this.allocHint = undefined
    if (this.#watching || this.#watchers.length > 0) this.watching.clear()
    this.dataChanges.push({ from: 0 })
    this.changes.push({ op: 'remove' })
  }
  /** Replaces the object with an empty one, and keeps its watchers. */
  replace(): void {
    if (this.exists) this.changes.push({ op: 'remove' })
    this.exists = true
    this.size = 0
    this.fresh = true
    this.#empty()
    this.dataChanges.push({ from: 0 })
    this.changes.push({ op: 'touch' })
  }
  /** Uses the spooled omap for the object that has just been replaced. */
  take(spool: SpooledOmap): void {
    for (const change of spool.placing(this.target)) this.changes.push(change)
    this.oid = spool.kept
    this.fresh = false
    this.omapCleared = false
  }
  #empty(): void {
    this.dataEdits = []
    this.#attrs = undefined
    this.clearOmap()
  }
  clearOmap(): void {
    this.#omap = undefined
    this.omapRanges = []
    this.omapCleared = true
    this.header = EMPTY_BYTES
  }
  /** Discards the changes of earlier steps and continues from the stored object `oid`. */
  restart(oid: ObjectKey, size: number): void {
    this.dataEdits = []
    this.#attrs = undefined
    this.#omap = undefined
    this.omapRanges = []
    this.omapCleared = false
    this.header = undefined
    this.fresh = false
    this.exists = true
    this.changes.length = 0
    this.dataChanges.length = 0
    this.oid = oid
    this.size = size
  }
}
