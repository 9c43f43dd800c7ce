// The plan of one logged, replicated transaction on an object and its clones: log entries, changes, the new object info and the change in
// the PG's counts. The primary builds the plan, and it is applied atomically.
import { assert, chunksLength, type Eversion, type Intervals, ZERO_VERSION } from '../../base/mod.ts'
import { type Change, MAX_ATTR_VALUE_BYTES } from '../../store/mod.ts'
import {
  type Clone,
  cloneBefore,
  clonedBytes,
  cloneKey,
  coarsened,
  Digest,
  digestOf,
  encodeObjectInfo,
  type LogEntry,
  LogOp,
  NO_SNAPSHOTS,
  OBJECT_INFO_ATTR,
  type ObjectContext,
  type ObjectInfo,
  type ObjectKey,
  overlapAfter,
  type PgCore,
  type ReqId,
  type SnapContext,
  type Snapshots,
  type WatchRecord,
  withoutSnaps,
} from '../core/mod.ts'
import { PG_META } from '../disk/pg-store.ts'
import { indexed, unindexed } from '../disk/snap-index.ts'
import type { OpOutcome } from '../ops/mod.ts'

export interface WritePlan {
  readonly oid: ObjectKey
  /** The log entries of clones, which precede the head's entry. */
  readonly before: readonly LogEntry[]
  readonly entry: LogEntry
  readonly changes: readonly Change[]
  /** The object's state after the write. */
  readonly context: ObjectContext
  /** The amounts to add to the PG's counts. */
  readonly objects: number
  readonly bytes: number
  /** Set if shards must not create rollback objects, because it is unknown which of them have the replaced content. */
  readonly unkept?: true
  /** The clones that are deleted or lose snapshots, with the snapshots that they belonged to. */
  readonly unindexed?: readonly { readonly key: ObjectKey; readonly snaps: readonly number[] }[]
  /** The snapshots that the PG records as purged. */
  readonly purged?: Intervals
}
/** The metadata that is recorded for a client write. */
export interface WriteStamp extends Pick<ObjectInfo, 'userVersion' | 'mtimeMs' | 'mtimeNs'>, Pick<LogEntry, 'outputs'> {
  readonly reqid: ReqId
  /** Whether a new clone's id is the `seq` of the snapshot context, as in Ceph. */
  readonly cloneBySeq?: boolean
}
interface Head {
  readonly oid: ObjectKey
  readonly context: ObjectContext
  /** The locator key, which is hashed instead of the name, or '' to hash the name. */
  readonly locator?: string
  /** The version of the transaction's first log entry. */
  readonly version: Eversion
}

/** The maximum size of an object info, with a margin below the store's limit for an attribute. */
const RECORD_BYTES_MAX = MAX_ATTR_VALUE_BYTES - 1024
const OVERLAP_RANGES_MAX = 256

const next = ({ epoch, version }: Eversion): Eversion => ({ epoch, version: version + 1 })
const logged = (op: number, oid: ObjectKey, version: Eversion, priorVersion: Eversion, info?: ObjectInfo, reqid?: ReqId): LogEntry => ({
  op,
  oid,
  version,
  priorVersion,
  reqid,
  userVersion: info?.userVersion ?? 0,
  mtimeMs: info?.mtimeMs ?? 0,
  returnCode: 0,
})
const attrsOf = (bytes: Uint8Array): Map<string, Uint8Array> => new Map<string, Uint8Array>().set(OBJECT_INFO_ATTR, bytes)
const record = (oid: ObjectKey, bytes: Uint8Array): Change => ({ op: 'setAttrs', oid, attrs: attrsOf(bytes) })

/**
 * Encodes an object info with its snapset, and drops overlap ranges if necessary to make it fit. Returns undefined if it is still too
 * large.
 */
function fitting(info: ObjectInfo, snapshots: Snapshots): { info: ObjectInfo; bytes: Uint8Array } | undefined {
  if (snapshots.seq === 0 && snapshots.clones.length === 0) return { info, bytes: encodeObjectInfo(info) }
  for (let ranges = OVERLAP_RANGES_MAX; ; ranges >>= 1) {
    const fit = { ...info, snapshots: coarsened(snapshots, ranges) }
    const bytes = encodeObjectInfo(fit)
    if (bytes.length <= RECORD_BYTES_MAX) return { info: fit, bytes }
    if (ranges === 0) return undefined
  }
}
export function countsOf({ exists, info }: ObjectContext): { objects: number; bytes: number } {
  const { clones, seq } = info?.snapshots ?? NO_SNAPSHOTS
  if (clones.length === 0) return { objects: exists ? 1 : 0, bytes: exists ? (info?.size ?? 0) : 0 }
  return { objects: (exists ? 1 : 0) + clones.length, bytes: (exists ? (info?.size ?? 0) : 0) + clonedBytes({ seq, clones }) }
}
function difference(after: ObjectContext, before: ObjectContext): { objects: number; bytes: number } {
  const [a, b] = [countsOf(after), countsOf(before)]
  return { objects: a.objects - b.objects, bytes: a.bytes - b.bytes }
}

/**
 * Plans a client write. `snapContext` must not contain removed snapshots. Returns 'E2BIG' if the object has too many clones for its object
 * info.
 */
export function planWrite(
  { oid, context, version: first, locator = '' }: Head,
  outcome: OpOutcome,
  snapContext: SnapContext,
  about: WriteStamp,
): WritePlan | 'E2BIG' {
  const { info: old } = context
  const prior = old?.version ?? ZERO_VERSION
  const head = { exists: context.exists, size: context.exists ? (old?.size ?? 0) : 0 }
  const { set, clone } = cloneBefore(old?.snapshots ?? NO_SNAPSHOTS, snapContext, head, about.cloneBySeq)
  const before: LogEntry[] = []
  const changes: Change[] = []
  let version = first
  if (clone && old) {
    addClone(before, changes, cloneKey(oid, clone), clone, old, version)
    version = next(version)
  }
  const snapshots = overlapAfter(set, outcome.dataChanges)
  const kept = outcome.exists || snapshots.clones.length > 0
  const fit = fitting(infoAfter(context, outcome, version, locator, about), snapshots)
  if (!fit) return 'E2BIG'
  if (outcome.exists) for (const change of outcome.changes) changes.push(change)
  else {
    changes.push({ op: 'remove' })
    if (kept) changes.push({ op: 'touch' })
  }
  if (kept) withRecord(changes, fit.bytes)
  const after: ObjectContext = { exists: outcome.exists, info: kept ? fit.info : undefined }
  const { objects, bytes } = difference(after, context)
  const entry = logged(logOpOf(after), oid, version, prior, fit.info, about.reqid)
  const { outputs } = about
  return { oid, before, entry: outputs ? { ...entry, outputs } : entry, changes, context: after, objects, bytes }
}
/** Adds the log entry and the changes that preserve the head's old content as a clone. */
function addClone(before: LogEntry[], changes: Change[], to: ObjectKey, clone: Clone, old: ObjectInfo, version: Eversion): void {
  const { snapshots: _snapshots, watchers: _watchers, ...content } = old
  before.push(logged(LogOp.clone, to, version, ZERO_VERSION, old))
  changes.push(
    { op: 'clone', to },
    record(to, encodeObjectInfo({ ...content, version, priorVersion: old.version, snaps: clone.snaps })),
    indexed(to, clone.snaps),
  )
}
function infoAfter(context: ObjectContext, outcome: OpOutcome, version: Eversion, locator: string, about: WriteStamp): ObjectInfo {
  const { exists, info: old } = context
  return {
    version,
    priorVersion: old?.version ?? ZERO_VERSION,
    userVersion: about.userVersion,
    mtimeMs: about.mtimeMs,
    mtimeNs: about.mtimeNs,
    size: outcome.size,
    lastReqid: about.reqid,
    dataDigest: outcome.exists ? digestAfter(outcome.changes, outcome.size, exists ? old : undefined) : undefined,
    // `fitting` adds the snapset if there is one.
    snapshots: undefined,
    whiteout: outcome.exists ? undefined : true,
    snaps: undefined,
    watchers: outcome.watchers.length > 0 ? outcome.watchers : undefined,
    allocHint: outcome.allocHint,
    locator: locator || undefined,
  }
}
/** A removed head that keeps its object info for its clones is a whiteout. */
function logOpOf(after: ObjectContext): number {
  if (after.exists) return LogOp.modify
  return after.info ? LogOp.whiteout : LogOp.delete
}

/**
 * Plans the log entry for a write that failed or changed nothing. The entry names no object, so it triggers no recovery. It has the
 * object's hash, so it follows the object in a split.
 */
export function planUnchanged({ oid: { hash }, context, version }: Head, returnCode: number, { reqid, outputs }: WriteStamp): WritePlan {
  const oid = { ...PG_META, hash }
  const entry = { ...logged(LogOp.unchanged, oid, version, ZERO_VERSION, context.info, reqid), returnCode, outputs }
  return { oid, before: [], entry, changes: [], context, objects: 0, bytes: 0 }
}
/** Plans a change of the watcher list. The user version and the mtime do not change, and no clone is created. */
export function planWatchers(
  { oid, context, version }: Head & { readonly context: ObjectContext & { readonly info: ObjectInfo } },
  watchers: readonly WatchRecord[],
  reqid: ReqId | undefined,
): WritePlan | 'E2BIG' {
  const { watchers: _, ...old } = context.info
  const info: ObjectInfo = { ...old, version, priorVersion: old.version, lastReqid: reqid, ...(watchers.length > 0 ? { watchers } : {}) }
  const entry = logged(LogOp.modify, oid, version, old.version, info, reqid)
  const bytes = encodeObjectInfo(info)
  if (bytes.length > RECORD_BYTES_MAX) return 'E2BIG'
  return { oid, before: [], entry, changes: [record(oid, bytes)], context: { ...context, info }, objects: 0, bytes: 0 }
}
/** Adds the object info to the last change if that sets attributes, and otherwise appends a change. */
function withRecord(changes: Change[], bytes: Uint8Array): void {
  const last = changes.at(-1)
  if (last?.op !== 'setAttrs' || last.oid) {
    changes.push({ op: 'setAttrs', attrs: attrsOf(bytes) })
    return
  }
  changes[changes.length - 1] = { op: 'setAttrs', attrs: new Map(last.attrs).set(OBJECT_INFO_ATTR, bytes) }
}

/**
 * Plans the trimming of removed snapshots from an object. Clones without any remaining snapshot are deleted, as is a whiteout without
 * clones. Returns undefined if there is nothing to trim.
 */
export function planTrim(
  { oid, context, version: first }: Head,
  isRemoved: (snap: number) => boolean,
  cloneInfo: (clone: Clone) => ObjectInfo | undefined,
): WritePlan | undefined {
  const { info: old } = context
  if (!old?.snapshots) return undefined
  const { set, dropped, changed } = withoutSnaps(old.snapshots, isRemoved)
  if (dropped.length + changed.length === 0) return undefined
  const before: LogEntry[] = []
  const changes: Change[] = []
  const unindexedClones: { key: ObjectKey; snaps: readonly number[] }[] = []
  let version = first
  for (const clone of dropped) {
    const key = cloneKey(oid, clone)
    unindexedClones.push({ key, snaps: clone.snaps })
    before.push(logged(LogOp.delete, key, version, cloneInfo(clone)?.version ?? ZERO_VERSION, old))
    changes.push({ op: 'remove', oid: key }, unindexed(key, clone.snaps))
    version = next(version)
  }
  for (const clone of changed) {
    const key = cloneKey(oid, clone)
    const gone = old.snapshots.clones.find(({ id }) => id === clone.id)?.snaps.filter((snap) => !clone.snaps.includes(snap)) ?? []
    changes.push(unindexed(key, gone))
    unindexedClones.push({ key, snaps: [...clone.snaps, ...gone] })
    const info = cloneInfo(clone)
    if (!info) continue
    before.push(logged(LogOp.modify, key, version, info.version, info))
    changes.push(record(key, encodeObjectInfo({ ...info, version, priorVersion: info.version, snaps: clone.snaps })))
    version = next(version)
  }
  const kept = context.exists || set.clones.length > 0
  // The object info fits, if necessary without overlaps, because it lists fewer snapshots than before.
  const fit = fitting({ ...old, version, priorVersion: old.version }, set)
  assert(fit, 'an object info no longer fits after trimming')
  if (kept) changes.push(record(oid, fit.bytes))
  else changes.push({ op: 'remove' })
  const after: ObjectContext = { exists: context.exists, info: kept ? fit.info : undefined }
  return {
    oid,
    before,
    entry: logged(logOpOf(after), oid, version, old.version, old),
    changes,
    context: after,
    ...difference(after, context),
    unindexed: unindexedClones,
  }
}

/** Plans a correction of the PG's counts by the given differences. */
export function planCounted(core: PgCore, objects: number, bytes: number, mtimeMs: number): WritePlan {
  const entry = { ...logged(LogOp.counted, PG_META, core.nextVersion(), ZERO_VERSION), userVersion: core.info.lastUserVersion, mtimeMs }
  return { oid: PG_META, before: [], entry, changes: [], context: { exists: false, info: undefined }, objects, bytes }
}

/** Plans the log entry that records snapshots as purged. */
export function planPurged(core: PgCore, purged: Intervals, mtimeMs: number): WritePlan {
  const entry = { ...logged(LogOp.purged, PG_META, core.nextVersion(), ZERO_VERSION), userVersion: core.info.lastUserVersion, mtimeMs }
  return { oid: PG_META, before: [], entry, changes: [], context: { exists: false, info: undefined }, objects: 0, bytes: 0, purged }
}

/**
 * Returns the digest of the head's data after the changes, or undefined if it cannot be computed without reading. The object info stores
 * it, and deep scrubs verify it.
 */
function digestAfter(changes: readonly Change[], size: number, before: ObjectInfo | undefined): number | undefined {
  const ofData = changes.filter(({ op }) => op === 'write' || op === 'zero' || op === 'truncate' || op === 'remove' || op === 'clone')
  if (ofData.length === 0) return before?.size === size ? before.dataDigest : undefined
  const last = ofData.at(-1)
  // The digest is known only if the last data change overwrites the whole object.
  if (last?.op !== 'write' || last.offset !== 0 || last.oid) return undefined
  if (chunksLength(last.data) !== size) return undefined
  const [only] = last.data
  if (only && last.data.length === 1) return digestOf(only)
  const digest = new Digest()
  for (const chunk of last.data) digest.update(chunk)
  return digest.value
}
