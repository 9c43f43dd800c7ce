// Records of a PG on disk, in the omap of its meta object:
//   s/NUMBER    a segment of the log (log-segments.ts)
//   m/OBJECT    a missing object
//   t/OBJECT    a half-received object
//   record      the PG's record
//   fast        the part of it that every write changes
// A record of version 1 has `l/VERSION` for each entry and `d/VERSION` for each answer that has left the log. The first change of such a PG puts
// segments in their place, in one transaction.
import { createHash } from 'node:crypto'
import { pb } from '../../../proto/mod.ts'
import { compareEversion, eversionString, type PgId, parsePgId, pgIdString, SepiolaError } from '../../base/mod.ts'
import { Damage } from '../../store/mod.ts'
import type { ObjectStore, StoreOp } from '../../store/types.ts'
import {
  dupFromPb,
  entryFromPb,
  infoFromPb,
  infoToPb,
  intervalsFromPb,
  intervalsToPb,
  keyOf,
  type LogDup,
  type LogEntry,
  MissingSet,
  type ObjectKey,
  objectFromPb,
  type PastInterval,
  type PgCore,
  type PgInfo,
  PgLog,
  versionFromPb,
} from '../core/mod.ts'
import { LogSegments, readSegment, SEGMENTS, type Segment } from './log-segments.ts'

export const PG_META: ObjectKey = { hash: 0, namespace: '', name: '', snap: 0 }
/** Half-received objects carry a snap from here on, which no snapshot reaches. */
const TEMP_SNAP = 2 ** 52
export const tempOf = (oid: ObjectKey): ObjectKey => ({ ...oid, snap: TEMP_SNAP + oid.snap })
/** An object or a clone: what copies must agree on. */
export const isMember = (oid: ObjectKey): boolean => oid.name !== '' && oid.snap < TEMP_SNAP

const RECORD_VERSION = 2

/** How a log lies on disk. `isStale`: otherwise than in segments that hold just what it has. */
const onDisk = new WeakMap<PgLog, { readonly segments: LogSegments; isStale: boolean }>()
/** Ranges of keys that version 1 had its log in. */
const OLD_LOG = [
  { gte: 'd/', lt: 'd0' },
  { gte: 'l/', lt: 'l0' },
] as const

/** An object's name as part of an omap key, which is bounded: a long one by its digest (object keys begin with a digit). */
export function shortKey(key: string): string {
  const isText = key.isWellFormed()
  if (isText && key.length <= 512) return key
  // Escaped bytes by their UTF-16: as bytes, the end of the namespace and the start of the name could make one character.
  return `#${createHash('sha256')
    .update(key, isText ? 'utf8' : 'utf16le')
    .digest('hex')}`
}
export const tempKey = (oid: ObjectKey): string => `t/${shortKey(keyOf(oid))}`

/** Adds to a transaction what makes a PG's dirty log, missing set and (with `record`) its record durable. */
export function addPersistOps(ops: StoreOp[], core: PgCore, mapEpoch: number, record: boolean): StoreOp[] {
  const cid = pgIdString(core.pg)
  const stored = onDisk.get(core.log) ?? { segments: new LogSegments(), isStale: false }
  onDisk.set(core.log, stored)
  const { isStale } = stored
  stored.isStale = false
  if (isStale) for (const range of OLD_LOG) ops.push({ op: 'omapRmRange', cid, oid: PG_META, ...range })
  const { removed, pairs, appended } = stored.segments.changes(core.log, isStale)
  const missing = core.missing.takeDirty()
  const { info } = core
  for (const [key, item] of missing) {
    if (item) pairs.push([`m/${shortKey(key)}`, pb.PgMissingItem.encode(item)])
    else removed.push(`m/${shortKey(key)}`)
  }
  info.logKeys = core.log.size + 1
  info.answersFrom = core.log.oldestAnswer
  pairs.push(['fast', pb.PgFastInfo.encode(info)])
  if (record || isStale) {
    const value = {
      version: RECORD_VERSION,
      compat: RECORD_VERSION,
      info: infoToPb(info),
      past: intervalsToPb(core.past),
      epoch: mapEpoch,
      pgNum: core.map.pools.get(core.pg.pool)?.pgNum ?? 0,
      snapIndexStale: core.snapIndexStale,
    }
    pairs.push(['record', pb.PgRecord.encode(value)])
  }
  if (appended) ops.push({ op: 'omapAppend', cid, oid: PG_META, key: appended.key, value: appended.value })
  ops.push({ op: 'omapSet', cid, oid: PG_META, pairs })
  if (removed.length > 0) ops.push({ op: 'omapRm', cid, oid: PG_META, keys: removed })
  return ops
}

export const persistOps = (core: PgCore, mapEpoch: number, record: boolean): StoreOp[] => addPersistOps([], core, mapEpoch, record)

export const createOps = (pg: PgId): StoreOp[] => {
  const cid = pgIdString(pg)
  return [
    { op: 'createCollection', cid },
    { op: 'touch', cid, oid: PG_META },
  ]
}

export interface StoredPg {
  readonly pg: PgId
  readonly info: PgInfo
  readonly past: PastInterval[]
  readonly log: PgLog
  readonly missing: MissingSet
  /** The map up to which it is worked out. */
  readonly epoch: number
  readonly temps: ObjectKey[]
  /** Records under names that earlier versions gave them: to be removed. */
  readonly stale: string[]
  /** What keys begin with that cannot be read: likewise. */
  readonly damaged: readonly string[]
  /** The pool's at that map; 0: not known. */
  readonly pgNum: number
  readonly snapIndexStale: boolean
  /** In what its records contradict one another: some have been lost, or are as they were before. */
  readonly flaws: readonly string[]
}

/** @returns in place of a PG why its record cannot be had. @throws SepiolaError EIO when a newer version has written it. */
export async function loadPg(store: ObjectStore, cid: string): Promise<StoredPg | string> {
  const pg = parsePgId(cid)
  if (!pg) throw new SepiolaError('EIO', `collection ${cid} is no placement group`)
  const records = await readRecords(store, cid)
  const record = records.values.get('record')
  if (!record) return records.flaws[0] ?? 'its record is gone'
  const decoded = readable(() => pb.PgRecord.decode(record))
  if (!decoded?.info) return 'its record cannot be read'
  if (decoded.compat > RECORD_VERSION) throw new SepiolaError('EIO', `PG ${cid} has a record of a newer format (${decoded.compat})`)
  return readable(() => decodePg(pg, decoded, records)) ?? 'its records make no sense'
}

/** Undefined in place of what cannot be understood. */
function readable<T>(decode: () => T): T | undefined {
  try {
    return decode()
  } catch {
    return undefined
  }
}

interface Records {
  readonly values: Map<string, Uint8Array>
  /** Kinds of which nothing can be read. */
  readonly damaged: string[]
  readonly flaws: string[]
}
/** What a PG's keys begin with, and what they hold. */
const kinds = [
  ['record', 'its record'],
  ['fast', 'what it did last'],
  [SEGMENTS, 'its log'],
  ['l/', 'its log'],
  ['m/', 'what it lacks'],
  ['d/', 'what it answered'],
  ['t/', 'what it was receiving'],
] as const

/** Keys are read in pages, whole or not at all: one that is damaged takes those of its kind along. */
async function readRecords(store: ObjectStore, cid: string): Promise<Records> {
  const values = new Map<string, Uint8Array>()
  const damaged: string[] = []
  const flaws: string[] = []
  const read = async (prefix: string): Promise<void> => {
    let after: string | undefined
    for (;;) {
      const page = await store.omapRange(cid, PG_META, { prefix, ...(after === undefined ? {} : { after }), max: 1000 })
      for (const [key, value] of page.pairs) values.set(key, value)
      if (!page.more) break
      after = page.pairs.at(-1)?.[0]
    }
  }
  try {
    await read('')
  } catch (error) {
    if (!(error instanceof Damage)) throw error
    values.clear()
    for (const [kind, what] of kinds) {
      await read(kind).catch((failure) => {
        if (!(failure instanceof Damage)) throw failure
        for (const key of [...values.keys()]) if (key.startsWith(kind)) values.delete(key)
        damaged.push(kind)
        flaws.push(`${what} cannot be read`)
      })
    }
  }
  return { values, damaged, flaws }
}

function decodePg(pg: PgId, decoded: pb.PgRecord, { values, damaged, flaws }: Records): StoredPg {
  const info = infoFromPb(decoded.info)
  const fastBytes = values.get('fast')
  const fast = fastBytes && readable(() => pb.PgFastInfo.decode(fastBytes))
  if (fast) {
    info.lastUpdate = versionFromPb(fast.lastUpdate)
    info.lastComplete = versionFromPb(fast.lastComplete)
    info.logTail = versionFromPb(fast.logTail)
    info.logKeys = fast.logKeys
    info.lastUserVersion = fast.lastUserVersion
    info.objects = fast.objects
    info.bytes = fast.bytes
    if (pg.shard !== undefined) info.rolledTo = versionFromPb(fast.rolledTo)
  } else if (flaws.length === 0) flaws.push('what it did last is gone')
  const entries: LogEntry[] = []
  const missing = new MissingSet()
  const temps: ObjectKey[] = []
  const dups: LogDup[] = []
  const segments: Segment[] = []
  const stale: string[] = []
  let unread = 0
  for (const [key, value] of values) {
    const understood = readable(() => {
      if (key.startsWith(SEGMENTS)) {
        const read = readSegment(key, value)
        segments.push(read.segment)
        entries.push(...read.entries)
        dups.push(...read.dups)
      } else if (key.startsWith('l/')) entries.push(entryFromPb(pb.PgLogEntry.decode(value)))
      else if (key.startsWith('d/')) dups.push(dupFromPb(pb.PgLogDup.decode(value)))
      else if (key.startsWith('m/')) {
        const item = pb.PgMissingItem.decode(value)
        const oid = objectFromPb(item.oid)
        missing.set({ oid, need: versionFromPb(item.need), have: versionFromPb(item.have) })
        if (key !== `m/${shortKey(keyOf(oid))}`) stale.push(key)
      } else if (key.startsWith('t/')) {
        const oid = objectFromPb(pb.ObjectId.decode(value))
        temps.push(oid)
        if (key !== tempKey(oid)) stale.push(key)
      }
      return true
    })
    if (understood) continue
    unread++
    // Its number is not given out again before it has gone.
    if (key.startsWith(SEGMENTS)) segments.push({ key, bytes: value.length, last: info.logTail })
    else stale.push(key)
  }
  if (unread > 0) flaws.push(`${unread} of its records cannot be read`)
  // What is stale is written anew.
  if (stale.length === 0) missing.takeDirty()
  const first = entries[0]?.version
  // How far the log had been trimmed was said there.
  if (!fast) info.logTail = first ? { epoch: first.epoch, version: first.version - 1 } : info.lastUpdate
  const trimmed = entries.splice(0, entries.filter(({ version }) => compareEversion(version, info.logTail) <= 0).length)
  const isOld = decoded.compat < RECORD_VERSION
  if (isOld && trimmed.length > 0) flaws.push(`${trimmed.length} log entries are back that had been trimmed`)
  for (const { reqid, version, userVersion, returnCode, outputs } of isOld ? [] : trimmed) {
    if (reqid) dups.push({ reqid, version, userVersion, returnCode, outputs })
  }
  flaws.push(...logFlaws(info, entries))
  const last = entries.at(-1)?.version
  if (last && compareEversion(last, info.lastUpdate) > 0) info.lastUpdate = last
  // A segment stays whole while any of it is known.
  const from = fast?.answersFrom
  const known = isOld || !fast ? dups : dups.filter(({ version }) => from && compareEversion(version, versionFromPb(from)) >= 0)
  const log = PgLog.from(info.logTail, info.lastUpdate, entries, known)
  onDisk.set(log, { segments: new LogSegments(segments), isStale: isOld || flaws.length > 0 })
  return {
    pg,
    info,
    past: intervalsFromPb(decoded.past),
    log,
    missing,
    epoch: decoded.epoch,
    temps,
    stale,
    damaged,
    pgNum: decoded.pgNum,
    snapIndexStale: decoded.snapIndexStale,
    flaws,
  }
}

function logFlaws({ lastUpdate, logKeys }: PgInfo, entries: readonly LogEntry[]): string[] {
  const flaws: string[] = []
  const last = entries.at(-1)?.version
  if (last && compareEversion(last, lastUpdate) > 0)
    flaws.push(`its log goes on to ${eversionString(last)}, its last update was ${eversionString(lastUpdate)}`)
  else if (logKeys > 0 && logKeys !== entries.length + 1) flaws.push(`its log has ${entries.length} entries, not ${logKeys - 1}`)
  return flaws
}
