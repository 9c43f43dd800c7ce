// The types of a placement group: object keys, log entries, info, history and past intervals, with their ordering and wire formats. The
// decoders validate input from peers and from disk, and throw SepiolaError EINVAL if a required field is absent.
import type { pb } from '../../../proto/mod.ts'
import {
  assert,
  compareEversion,
  compareUtf8,
  type Eversion,
  type Intervals,
  isIntervals,
  ownCopy,
  type PgId,
  SepiolaError,
  ZERO_VERSION,
} from '../../base/mod.ts'
import { isLaterScrub, NEVER_SCRUBBED, type ScrubHistory, scrubFromPb, scrubTimesFrom } from './scrub-history.ts'

/** An object within a PG. `snap` 0 = head. */
export interface ObjectKey {
  readonly hash: number
  readonly namespace: string
  readonly name: string
  readonly snap: number
}

let lastObject: ObjectKey | undefined
let lastKey = ''
/** Returns a Map key for an object. It includes the hash, because the same name with another locator key is a different object. */
export function keyOf(oid: ObjectKey): string {
  // One operation requests the same key about a dozen times consecutively.
  if (oid !== lastObject) {
    lastKey = `${oid.hash | 0}.${oid.namespace.length}${oid.snap === 0 ? '' : `@${oid.snap}`}:${oid.namespace}${oid.name}`
    lastObject = oid
  }
  return lastKey
}

function reverseBits(x: number): number {
  let v = x >>> 0
  v = ((v >>> 1) & 0x55555555) | ((v & 0x55555555) << 1)
  v = ((v >>> 2) & 0x33333333) | ((v & 0x33333333) << 2)
  v = ((v >>> 4) & 0x0f0f0f0f) | ((v & 0x0f0f0f0f) << 4)
  v = ((v >>> 8) & 0x00ff00ff) | ((v & 0x00ff00ff) << 8)
  return ((v >>> 16) | (v << 16)) >>> 0
}

/**
 * The listing order: bit-reversed hash, namespace, name. An object and its clones compare as equal, because backfill copies them together.
 */
export function compareObjects(a: ObjectKey, b: ObjectKey): number {
  if (a.hash !== b.hash) return reverseBits(a.hash) - reverseBits(b.hash)
  return compareUtf8(a.namespace, b.namespace) || compareUtf8(a.name, b.name)
}

/** The store's listing order: an object's clones by snapshot, then its head. */
export function compareStored(a: ObjectKey, b: ObjectKey): number {
  const place = ({ snap }: ObjectKey): number => (snap === 0 ? Number.MAX_SAFE_INTEGER : snap)
  return compareObjects(a, b) || place(a) - place(b)
}

/** The progress of a replica's backfill: 'min' for none, 'max' for complete, and otherwise the last backfilled object. */
export type BackfillCursor = 'min' | 'max' | ObjectKey
export const isBackfilled = (oid: ObjectKey, cursor: BackfillCursor): boolean =>
  cursor === 'max' || (cursor !== 'min' && compareObjects(oid, cursor) <= 0)

export interface ReqId {
  readonly client: string
  readonly incarnation: number
  readonly tid: number
}
export const isSameRequest = (a: ReqId, b: ReqId): boolean => a.tid === b.tid && a.incarnation === b.incarnation && a.client === b.client

export const LogOp = { modify: 1, delete: 2, unchanged: 3, clone: 4, whiteout: 5, purged: 6, counted: 7 } as const
/** Whether the entry leaves an object in the store, which a member that missed the entry must recover. */
export const isUpdate = (op: number): boolean => op === LogOp.modify || op === LogOp.clone || op === LogOp.whiteout

export interface LogEntry {
  readonly op: number
  readonly oid: ObjectKey
  readonly version: Eversion
  readonly priorVersion: Eversion
  readonly reqid: ReqId | undefined
  readonly userVersion: number
  readonly mtimeMs: number
  readonly returnCode: number
  /** The outputs of the steps, if the client requested them. */
  readonly outputs?: Uint8Array | undefined
  /** On an erasure-coded shard: the entry was applied here and can be rolled back (members.ts). */
  readonly undoable?: boolean | undefined
  /** For an undoable entry that trims a clone: the snapshots that the clone belonged to. */
  readonly snaps?: readonly number[] | undefined
}

export interface PgHistory {
  epochCreated: number
  epochPoolCreated: number
  lastEpochStarted: number
  lastIntervalStarted: number
  lastEpochClean: number
  lastIntervalClean: number
  sameUpSince: number
  sameIntervalSince: number
  samePrimarySince: number
  scrub: ScrubHistory
}

/**
 * Whether a replica's data can be trusted to match its log. If an OSD's store has lost records, its replicas may lack objects or have old
 * versions (`lacking`). Such a replica is neither authoritative nor counted while an intact replica exists. After it has been synchronised
 * with an intact replica, it still needs a repair (`unchecked`).
 */
export const CopyDoubt = { none: 0, unchecked: 1, lacking: 2 } as const

export interface PgInfo {
  readonly pg: PgId
  lastUpdate: Eversion
  lastComplete: Eversion
  logTail: Eversion
  lastEpochStarted: number
  lastIntervalStarted: number
  lastUserVersion: number
  lastBackfill: BackfillCursor
  history: PgHistory
  objects: number
  bytes: number
  /** During backfill: the number of objects and clones up to the cursor. */
  backfilledObjects: number
  /** Set after a split, while `objects` and `bytes` are estimates, until the primary has recounted. */
  statsInvalid: boolean
  /** The CopyDoubt value of this replica. */
  doubt: number
  /**
   * For a blank replica, which has lost its PG record: the OSD's newest map epoch when the loss was detected. Other replicas must account
   * for the writes that it acknowledged up to then (interval-coverage.ts). 0 for all other replicas.
   */
  blankSince: number
  /** The snapshots that this PG has completely trimmed. */
  purgedSnaps: Intervals
  /** On an erasure-coded shard: the changes up to this version are on every shard and are never rolled back. */
  rolledTo?: Eversion | undefined
  /** The number of stored log entries plus 1, or 0 if unknown. */
  logKeys: number
  /** The version of the oldest dup, as stored. */
  answersFrom?: Eversion | undefined
}

export interface PastInterval {
  readonly first: number
  readonly last: number
  readonly up: readonly number[]
  readonly acting: readonly number[]
  readonly primary: number
  readonly maybeWentRw: boolean
  /** Set if the maps of these epochs were unavailable, so that anything may have happened. */
  readonly unknown: boolean
}

export const emptyHistory = (): PgHistory => ({
  epochCreated: 0,
  epochPoolCreated: 0,
  lastEpochStarted: 0,
  lastIntervalStarted: 0,
  lastEpochClean: 0,
  lastIntervalClean: 0,
  sameUpSince: 0,
  sameIntervalSince: 0,
  samePrimarySince: 0,
  scrub: NEVER_SCRUBBED,
})

export const emptyInfo = (pg: PgId): PgInfo => ({
  pg,
  lastUpdate: ZERO_VERSION,
  lastComplete: ZERO_VERSION,
  logTail: ZERO_VERSION,
  lastEpochStarted: 0,
  lastIntervalStarted: 0,
  lastUserVersion: 0,
  lastBackfill: 'max',
  history: emptyHistory(),
  objects: 0,
  bytes: 0,
  backfilledObjects: 0,
  statsInvalid: false,
  doubt: CopyDoubt.none,
  blankSince: 0,
  purgedSnaps: [],
  logKeys: 0,
  ...(pg.shard === undefined ? {} : { rolledTo: ZERO_VERSION }),
})
/**
 * Returns the info of a replica that has lost its PG record. It claims no data, whatever objects are in the store. `since` becomes
 * `blankSince`.
 */
export const blankInfo = (pg: PgId, since: number): PgInfo => ({
  ...emptyInfo(pg),
  lastBackfill: 'min',
  doubt: CopyDoubt.lacking,
  blankSince: since,
})
/** Returns the info of a PG at the creation of its pool. `nowMs` is the wall-clock time from which its first scrub is scheduled. */
export function createdInfo(pg: PgId, epoch: number, nowMs: number): PgInfo {
  assert(epoch > 0, "a pool's creation epoch must be positive")
  const info = emptyInfo(pg)
  Object.assign(info.history, {
    epochCreated: epoch,
    epochPoolCreated: epoch,
    lastEpochClean: epoch,
    sameUpSince: epoch,
    sameIntervalSince: epoch,
    samePrimarySince: epoch,
    scrub: { ...NEVER_SCRUBBED, ...scrubTimesFrom(nowMs) },
  })
  return info
}
export const cloneInfo = (info: PgInfo): PgInfo => ({ ...info, history: { ...info.history } })
export const isEmptyInfo = (info: PgInfo): boolean => info.lastUpdate.version === 0
export const isIncompleteInfo = (info: PgInfo): boolean => info.lastBackfill !== 'max'
export const isLacking = (info: PgInfo): boolean => info.doubt >= CopyDoubt.lacking
/** Whether the PG was never created on that OSD. */
export const isAbsentInfo = (info: PgInfo): boolean => info.history.epochCreated === 0

export const sameVersion = (a: Eversion, b: Eversion): boolean => a.version === b.version && a.epoch === b.epoch
export const maxVersion = (a: Eversion, b: Eversion): Eversion => (compareEversion(a, b) >= 0 ? a : b)
export const minVersion = (a: Eversion, b: Eversion): Eversion => (compareEversion(a, b) <= 0 ? a : b)

/** Adopts every field that is newer in another member's history. Returns whether anything changed. */
export function mergeHistory(into: PgHistory, from: PgHistory): boolean {
  let changed = false
  const raise = (field: 'lastEpochStarted' | 'lastIntervalStarted' | 'lastEpochClean' | 'lastIntervalClean'): void => {
    if (from[field] <= into[field]) return
    into[field] = from[field]
    changed = true
  }
  if (from.epochCreated > into.epochCreated) {
    into.epochCreated = from.epochCreated
    changed = true
  }
  if (from.epochPoolCreated > into.epochPoolCreated) {
    into.epochPoolCreated = from.epochPoolCreated
    changed = true
  }
  raise('lastEpochStarted')
  raise('lastIntervalStarted')
  raise('lastEpochClean')
  raise('lastIntervalClean')
  if (isLaterScrub(from.scrub, into.scrub)) {
    into.scrub = from.scrub
    changed = true
  }
  return changed
}

// --- wire forms ---
const required = <T>(value: T | null | undefined, field: string): T => {
  if (value === null || value === undefined) throw new SepiolaError('EINVAL', `a message lacks the required field '${field}'`)
  return value
}

export const pgFromPb = (p: pb.PgId.$Properties | null | undefined): PgId => {
  const pg = required(p, 'pg')
  return { pool: pg.pool ?? 0, seed: pg.seed ?? 0, ...(pg.shard == null ? {} : { shard: pg.shard }) }
}
export const versionFromPb = (v: pb.Eversion.$Properties | null | undefined): Eversion =>
  v ? { epoch: v.epoch ?? 0, version: Number(v.version ?? 0) } : ZERO_VERSION
export const objectFromPb = (o: pb.ObjectId.$Properties | null | undefined): ObjectKey => {
  const oid = required(o, 'object')
  return { hash: (oid.hash ?? 0) >>> 0, namespace: oid.namespace ?? '', name: oid.name ?? '', snap: Number(oid.snap ?? 0) }
}
export const reqIdFromPb = (r: pb.ReqId.$Properties | null | undefined): ReqId | undefined =>
  r ? { client: r.client ?? '', incarnation: r.incarnation ?? 0, tid: Number(r.tid ?? 0) } : undefined

/** Returns a copy of the outputs of an entry or dup, if it has any. */
export const outputsOf = ({ outputs }: { readonly outputs?: Uint8Array | null | undefined }): { outputs: Uint8Array } | undefined =>
  outputs?.length ? { outputs: ownCopy(outputs) } : undefined

export function entryFromPb(p: pb.PgLogEntry.$Properties | null | undefined): LogEntry {
  const e = required(p, 'log entry')
  return {
    op: e.op ?? 0,
    oid: objectFromPb(e.oid),
    version: versionFromPb(e.version),
    priorVersion: versionFromPb(e.priorVersion),
    reqid: reqIdFromPb(e.reqid),
    userVersion: Number(e.userVersion ?? 0),
    mtimeMs: Number(e.mtimeMs ?? 0),
    returnCode: e.returnCode ?? 0,
    ...outputsOf(e),
    ...(e.undoable ? { undoable: true, ...(e.snaps && e.snaps.length > 0 ? { snaps: e.snaps.map(Number) } : {}) } : {}),
  }
}

const historyFromPb = (p: pb.PgHistory.$Properties | null | undefined): PgHistory => ({
  epochCreated: p?.epochCreated ?? 0,
  epochPoolCreated: p?.epochPoolCreated ?? 0,
  lastEpochStarted: p?.lastEpochStarted ?? 0,
  lastIntervalStarted: p?.lastIntervalStarted ?? 0,
  lastEpochClean: p?.lastEpochClean ?? 0,
  lastIntervalClean: p?.lastIntervalClean ?? 0,
  sameUpSince: p?.sameUpSince ?? 0,
  sameIntervalSince: p?.sameIntervalSince ?? 0,
  samePrimarySince: p?.samePrimarySince ?? 0,
  scrub: NEVER_SCRUBBED,
})

export { historyFromPb }

function intervalsChecked(flat: readonly number[]): Intervals {
  if (!isIntervals(flat))
    throw new SepiolaError(
      'EINVAL',
      "a PG's list of purged snapshots is malformed; check the store of the OSD that sent it with 'sepiola objectstore fsck'",
    )
  return flat
}

export function infoFromPb(p: pb.PgInfo.$Properties | null | undefined): PgInfo {
  const i = required(p, 'PG info')
  return {
    pg: pgFromPb(i.pg),
    lastUpdate: versionFromPb(i.lastUpdate),
    lastComplete: versionFromPb(i.lastComplete),
    logTail: versionFromPb(i.logTail),
    lastEpochStarted: i.lastEpochStarted ?? 0,
    lastIntervalStarted: i.lastIntervalStarted ?? 0,
    lastUserVersion: Number(i.lastUserVersion ?? 0),
    lastBackfill: i.backfillMin ? 'min' : i.lastBackfill ? objectFromPb(i.lastBackfill) : 'max',
    history: { ...historyFromPb(i.history), scrub: scrubFromPb(i.scrub) },
    objects: Number(i.objects ?? 0),
    bytes: Number(i.bytes ?? 0),
    backfilledObjects: Number(i.backfilledObjects ?? 0),
    statsInvalid: i.statsInvalid ?? false,
    doubt: i.doubt ?? CopyDoubt.none,
    blankSince: i.blankSince ?? 0,
    purgedSnaps: intervalsChecked(i.purgedSnaps ?? []),
    logKeys: 0,
    ...(i.pg?.shard == null ? {} : { rolledTo: versionFromPb(i.rolledTo) }),
  }
}
export function infoToPb(info: PgInfo): pb.PgInfo.$Properties {
  return {
    ...info,
    purgedSnaps: [...info.purgedSnaps],
    scrub: info.history.scrub,
    backfillMin: info.lastBackfill === 'min',
    lastBackfill: typeof info.lastBackfill === 'string' ? null : info.lastBackfill,
  }
}

export const intervalsFromPb = (p: pb.PastIntervals.$Properties | null | undefined): PastInterval[] =>
  (p?.intervals ?? []).map((i) => ({
    first: i.first ?? 0,
    last: i.last ?? 0,
    up: i.up ?? [],
    acting: i.acting ?? [],
    primary: i.primary ?? -1,
    maybeWentRw: i.maybeWentRw ?? false,
    unknown: i.unknown ?? false,
  }))
export const intervalsToPb = (intervals: readonly PastInterval[]): pb.PastIntervals.$Properties => ({
  intervals: intervals.map((i) => ({ ...i, up: [...i.up], acting: [...i.acting] })),
})
