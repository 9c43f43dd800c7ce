// An object while an operation runs on it: what the store has, what earlier steps changed of it, and the changes that come of it.
import type { pb } from '../../../proto/mod.ts'
import { type Chunks, EMPTY_BYTES, OMAP_KEYS_PER_OPERATION_MAX } from '../../base/mod.ts'
import type { Random } from '../../env/mod.ts'
import type { Change, ObjectStore } from '../../store/mod.ts'
import type { AllocHint, DataChange, ObjectContext, ObjectKey, WatchRecord } from '../core/mod.ts'
import type { Caller } from './caller.ts'
import type { CopiedObject, SpooledOmap } from './copy-source.ts'
import { fail, type OpResultData, type StepResult } from './result.ts'
import { NO_WATCHERS, type WatchEffect, WatchSteps } from './watch.ts'

/** Where an operation finds what is stored. `noOmap`: objects have none, and are given none. */
export type ObjectReader = Pick<ObjectStore, 'read' | 'extents' | 'getAttr' | 'getAttrs' | 'omapHeader' | 'omapGet' | 'omapRange'> & {
  readonly noOmap?: true
}

export interface OpLimits {
  readonly objectBytesMax: number
  readonly writeBytesMax: number
  /** What all steps together may answer. */
  readonly answerBytesMax: number
  isRemovedSnap(snap: number): boolean
}
/** Runs an operation's steps by other rules than Sepiola's own. */
export interface StepRunner {
  /** The error with which it ends before its first step, or 0. */
  refusal(context: ObjectContext): number
  step(run: OpContext, index: number): StepResult | Promise<StepResult>
}
/** Who runs the operation, and when by this OSD's clock. */
export interface OpOrigin {
  readonly caller: Caller
  readonly nowMs: number
  readonly random: Pick<Random, 'bytes'>
  /** What steps that copy from other objects have brought, by step. */
  readonly copied?: ReadonlyMap<pb.Op.$Properties, CopiedObject> | undefined
  readonly runner?: StepRunner | undefined
}
export interface OpOutcome {
  /** 0 or a negative errno: of the step that failed. */
  readonly rval: number
  readonly results: OpResultData[]
  readonly changes: Change[]
  /** What the changes do to the data, for the clones that share it. */
  readonly dataChanges: readonly DataChange[]
  readonly exists: boolean
  readonly size: number
  readonly allocHint: AllocHint | undefined
  /** Who watches the object afterwards, and whether that is a change. */
  readonly watchers: readonly WatchRecord[]
  readonly watchersChanged: boolean
  readonly watchEffects: readonly WatchEffect[]
}

export type DataEdit =
  | { readonly offset: number; readonly data: Chunks }
  | { readonly offset: number; readonly length: number }
  | { readonly cut: number }

/** How a step of one kind is done. */
export type Step = (run: OpContext, op: pb.Op.$Properties, data: Uint8Array) => StepResult | Promise<StepResult>
export type StepTable = Readonly<Record<number, Step>>

/** A value, and no data. */
export const valueResult = (result: pb.OpResult.$Properties): OpResultData => ({ result: { rval: 0, ...result }, data: [] })

const NO_EFFECTS: readonly WatchEffect[] = []

export class OpContext {
  readonly store: ObjectReader
  readonly cid: string
  /** What reads show through to: the object, or the clone it was rolled back to. */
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
  // What earlier steps of this operation changed, over what the store has. Most operations have no use for maps: they are made when asked for.
  /** Nothing of the stored object shows through any more. */
  fresh: boolean
  dataEdits: DataEdit[] = []
  #attrs: Map<string, Uint8Array | undefined> | undefined
  #omap: Map<string, Uint8Array | undefined> | undefined
  omapCleared = false
  omapRanges: { gte: string; lt: string }[] = []
  header: Uint8Array | undefined
  #omapKeysNamed = 0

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
  /** Who watches the object by now. */
  get watched(): Pick<OpOutcome, 'watchers' | 'watchersChanged' | 'watchEffects'> {
    const watching = this.#watching
    if (!watching) return { watchers: this.#watchers, watchersChanged: false, watchEffects: NO_EFFECTS }
    return { watchers: watching.watchers, watchersChanged: watching.changed, watchEffects: watching.effects }
  }
  /** As it was when the operation began. */
  get unwatched(): Pick<OpOutcome, 'watchers' | 'watchersChanged' | 'watchEffects'> {
    return { watchers: this.#watchers, watchersChanged: false, watchEffects: NO_EFFECTS }
  }

  /** Steps name so many more omap keys. */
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
  /** There is an object, and nothing in it. Its watchers stay. */
  replace(): void {
    if (this.exists) this.changes.push({ op: 'remove' })
    this.exists = true
    this.size = 0
    this.fresh = true
    this.#empty()
    this.dataChanges.push({ from: 0 })
    this.changes.push({ op: 'touch' })
  }
  /** Of the object that has just been replaced, the omap is what has been kept aside. */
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
  /** Everything that earlier steps did is undone; what is there is the stored object `oid`. */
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
