// Plans one logged, replicated transaction on an object and its clones: log entries, changes, the head's new record, and the PG's new counts.
// It is made on the primary, and all of it takes effect together.
import { assert, type Eversion, type Intervals, ZERO_VERSION } from '../../base/mod.ts'
import type { Change } from '../../store/mod.ts'
import { maxAttrValueBytes } from '../../store/mod.ts'
import {
  type Clone,
  cloneBefore,
  clonedBytes,
  cloneKey,
  coarsened,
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
import { digestAfter } from './data-digest.ts'

export interface WritePlan {
  readonly oid: ObjectKey
  /** Of clones, before the head's own. */
  readonly before: readonly LogEntry[]
  readonly entry: LogEntry
  readonly changes: readonly Change[]
  /** The object afterwards. */
  readonly context: ObjectContext
  /** What is added to the PG's counts. */
  readonly objects: number
  readonly bytes: number
  /** Who has what this replaces is not known: shards keep none of it. */
  readonly unkept?: true
  /** Clones that go or lose snapshots, and the snapshots that they stood for. */
  readonly unindexed?: readonly { readonly key: ObjectKey; readonly snaps: readonly number[] }[]
  /** Snapshots that the PG notes as purged. */
  readonly purged?: Intervals
}
/** What is recorded of a client's write, beside what it changes. */
export interface WriteStamp extends Pick<ObjectInfo, 'userVersion' | 'mtimeMs' | 'mtimeNs'>, Pick<LogEntry, 'outputs'> {
  readonly reqid: ReqId
  /** A clone is named by the `seq` of the snapshot context, as Ceph names it. */
  readonly cloneBySeq?: boolean
}
interface Head {
  readonly oid: ObjectKey
  readonly context: ObjectContext
  /** What is hashed in place of the object's name; '' its name. */
  readonly locator?: string
  /** Of the transaction's first entry. */
  readonly version: Eversion
}

/** A record is kept this far below what the store takes for an attribute. */
const RECORD_BYTES_MAX = maxAttrValueBytes - 1024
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

/** The record with its snapshots, with less said of what clones share where it would be too long. undefined: it is too long all the same. */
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

/** A client's write. `context`'s snapshots that have been removed are not in it. 'E2BIG': the object has more clones than its record can name. */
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
    const to = cloneKey(oid, clone)
    const { snapshots: _snapshots, watchers: _watchers, ...content } = old
    before.push(logged(LogOp.clone, to, version, ZERO_VERSION, old))
    changes.push(
      { op: 'clone', to },
      record(to, encodeObjectInfo({ ...content, version, priorVersion: prior, snaps: clone.snaps })),
      indexed(to, clone.snaps),
    )
    version = next(version)
  }
  const snapshots = overlapAfter(set, outcome.dataChanges)
  const kept = outcome.exists || snapshots.clones.length > 0
  const dataDigest = outcome.exists ? digestAfter(outcome.changes, outcome.size, context.exists ? old : undefined) : undefined
  const fit = fitting(
    {
      version,
      priorVersion: prior,
      userVersion: about.userVersion,
      mtimeMs: about.mtimeMs,
      mtimeNs: about.mtimeNs,
      size: outcome.size,
      lastReqid: about.reqid,
      dataDigest,
      // Put in where there are any.
      snapshots: undefined,
      whiteout: outcome.exists ? undefined : true,
      snaps: undefined,
      watchers: outcome.watchers.length > 0 ? outcome.watchers : undefined,
      allocHint: outcome.allocHint,
      locator: locator || undefined,
    },
    snapshots,
  )
  if (!fit) return 'E2BIG'
  if (outcome.exists) for (const change of outcome.changes) changes.push(change)
  else {
    changes.push({ op: 'remove' })
    if (kept) changes.push({ op: 'touch' })
  }
  if (kept) withRecord(changes, fit.bytes)
  const after: ObjectContext = { exists: outcome.exists, info: kept ? fit.info : undefined }
  const op = outcome.exists ? LogOp.modify : kept ? LogOp.whiteout : LogOp.delete
  const { objects, bytes } = difference(after, context)
  const entry = logged(op, oid, version, prior, fit.info, about.reqid)
  const { outputs } = about
  return { oid, before, entry: outputs ? { ...entry, outputs } : entry, changes, context: after, objects, bytes }
}
/** A write that has failed or changed nothing. Its entry names no object, so nothing is recovered by it; the hash takes it along in a split. */
export function planUnchanged({ oid: { hash }, context, version }: Head, returnCode: number, { reqid, outputs }: WriteStamp): WritePlan {
  const oid = { ...PG_META, hash }
  const entry = { ...logged(LogOp.unchanged, oid, version, ZERO_VERSION, context.info, reqid), returnCode, outputs }
  return { oid, before: [], entry, changes: [], context, objects: 0, bytes: 0 }
}
/** A change of who watches an object: neither its version nor its time that users see changes, nor is anything kept for snapshots. */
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
/** The record goes with the last attributes that are set, where those come last. */
function withRecord(changes: Change[], bytes: Uint8Array): void {
  const last = changes.at(-1)
  if (last?.op !== 'setAttrs' || last.oid) {
    changes.push({ op: 'setAttrs', attrs: attrsOf(bytes) })
    return
  }
  changes[changes.length - 1] = { op: 'setAttrs', attrs: new Map(last.attrs).set(OBJECT_INFO_ATTR, bytes) }
}

/** Takes removed snapshots off an object: clones left with none go, and a head that was kept for them alone. undefined: nothing to do. */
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
  // Without its overlaps it fits: it names fewer snapshots than before.
  const fit = fitting({ ...old, version, priorVersion: old.version }, set)
  assert(fit, 'a record has grown by trimming')
  if (kept) changes.push(record(oid, fit.bytes))
  else changes.push({ op: 'remove' })
  const after: ObjectContext = { exists: context.exists, info: kept ? fit.info : undefined }
  const op = context.exists ? LogOp.modify : kept ? LogOp.whiteout : LogOp.delete
  return {
    oid,
    before,
    entry: logged(op, oid, version, old.version, old),
    changes,
    context: after,
    ...difference(after, context),
    unindexed: unindexedClones,
  }
}

/** Corrects the counts by what they were wrong by. */
export function planCounted(core: PgCore, objects: number, bytes: number, mtimeMs: number): WritePlan {
  const entry = { ...logged(LogOp.counted, PG_META, core.nextVersion(), ZERO_VERSION), userVersion: core.info.lastUserVersion, mtimeMs }
  return { oid: PG_META, before: [], entry, changes: [], context: { exists: false, info: undefined }, objects, bytes }
}

/** Notes snapshots of which nothing is left. */
export function planPurged(core: PgCore, purged: Intervals, mtimeMs: number): WritePlan {
  const entry = { ...logged(LogOp.purged, PG_META, core.nextVersion(), ZERO_VERSION), userVersion: core.info.lastUserVersion, mtimeMs }
  return { oid: PG_META, before: [], entry, changes: [], context: { exists: false, info: undefined }, objects: 0, bytes: 0, purged }
}
