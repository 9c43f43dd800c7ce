// The on-disk metadata of a PG, in the omap of its meta object:
//   s/NUMBER    a log segment (log-segments.ts)
//   m/OBJECT    a missing object
//   t/OBJECT    a partly received object
//   record      the PG record
//   fast        the part of the record that every write changes
// Format version 1 has `l/VERSION` for each log entry and `d/VERSION` for each dup. The first change to such a PG replaces these keys with
// segments in one transaction.
import { createHash } from 'node:crypto'
import { pb } from '../../../proto/mod.ts'
import { compareEversion, eversionString, type PgId, parsePgId, pgIdString, SepiolaError, unlessMalformed } from '../../base/mod.ts'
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
/** The offset added to the snapshot id of a partly received object. No real snapshot id reaches it. */
const TEMP_SNAP = 2 ** 52
export const tempOf = (oid: ObjectKey): ObjectKey => ({ ...oid, snap: TEMP_SNAP + oid.snap })
/** Whether the key is a head or a clone, as opposed to internal objects that may differ between replicas. */
export const isMember = (oid: ObjectKey): boolean => oid.name !== '' && oid.snap < TEMP_SNAP

const RECORD_VERSION = 2

/** The on-disk layout of each log. `isStale` is set if the disk does not hold exactly the log's content as segments. */
const onDisk = new WeakMap<PgLog, { readonly segments: LogSegments; isStale: boolean }>()
/** The key ranges of the log in format version 1. */
const OLD_LOG = [
  { gte: 'd/', lt: 'd0' },
  { gte: 'l/', lt: 'l0' },
] as const

/**
 * Shortens an object key for use in an omap key, whose length is limited. A long key is replaced by "#" and its digest. Object keys start
 * with a number, so the two forms cannot collide.
 */
export function shortKey(key: string): string {
  const isText = key.isWellFormed()
  if (isText && key.length <= 512) return key
  // Hash escaped bytes as UTF-16. As raw bytes, the end of the namespace and the start of the name could combine into one character.
  return `#${createHash('sha256')
    .update(key, isText ? 'utf8' : 'utf16le')
    .digest('hex')}`
}
export const tempKey = (oid: ObjectKey): string => `t/${shortKey(keyOf(oid))}`

/** Adds the operations that persist a PG's dirty log and missing set to a transaction. With `record`, the full PG record is written too. */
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
  /** The map epoch at which the record was written. */
  readonly epoch: number
  readonly temps: ObjectKey[]
  /** Keys to remove, because they have the names that earlier releases used. */
  readonly stale: string[]
  /** Key prefixes to remove, because their keys cannot be read. */
  readonly damaged: readonly string[]
  /** The pool's pg_num at that epoch, or 0 if unknown. */
  readonly pgNum: number
  readonly snapIndexStale: boolean
  /** Inconsistencies in the metadata, which show that records were lost or reverted. */
  readonly flaws: readonly string[]
}

/** @returns the PG, or the reason why its record cannot be loaded. @throws SepiolaError EIO if a newer release wrote the record. */
export async function loadPg(store: ObjectStore, cid: string, pg = parsePgId(cid)): Promise<StoredPg | string> {
  if (!pg) throw new SepiolaError('EIO', `the OSD's store contains the unexpected collection ${cid}, whose name is not a PG id`)
  const records = await readRecords(store, cid)
  const record = records.values.get('record')
  if (!record) return records.flaws[0] ?? 'its record is gone'
  const decoded = unlessMalformed(() => pb.PgRecord.decode(record))
  if (!decoded?.info) return 'its record cannot be read'
  if (decoded.compat > RECORD_VERSION)
    throw new SepiolaError(
      'EIO',
      `PG ${cid} was written by a newer version of Sepiola (format ${decoded.compat}); upgrade Sepiola to use it`,
    )
  return unlessMalformed(() => decodePg(pg, decoded, records)) ?? 'its records make no sense'
}

/** Returns the PG whose record is in a collection, if the record can be read. */
export async function recordedPg(store: ObjectStore, cid: string): Promise<PgId | undefined> {
  const record = (await readRecords(store, cid)).values.get('record')
  return record && unlessMalformed(() => infoFromPb(pb.PgRecord.decode(record).info).pg)
}

interface Records {
  readonly values: Map<string, Uint8Array>
  /** The key prefixes that cannot be read. */
  readonly damaged: string[]
  readonly flaws: string[]
}
/** The key prefixes of a PG, each with a description for error messages. */
const kinds = [
  ['record', 'its record'],
  ['fast', 'what it did last'],
  [SEGMENTS, 'its log'],
  ['l/', 'its log'],
  ['m/', 'what it lacks'],
  ['d/', 'what it answered'],
  ['t/', 'what it was receiving'],
] as const

/** Reads all keys. A page of keys is read completely or not at all, so one damaged key causes the loss of all keys with its prefix. */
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
  const fast = fastBytes && unlessMalformed(() => pb.PgFastInfo.decode(fastBytes))
  if (fast) applyFastInfo(info, fast, pg)
  else if (flaws.length === 0) flaws.push('what it did last is gone')
  const { entries, missing, temps, dups, segments, stale, unread } = decodeKeyedRecords(values, info)
  if (unread > 0) flaws.push(`${unread} of its records cannot be read`)
  // If there are stale keys, leave the missing set dirty so that it is rewritten.
  if (stale.length === 0) missing.takeDirty()
  const first = entries[0]?.version
  // The log tail was stored in the lost `fast` record.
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
  // A segment is kept whole while any part of it is needed, so it may contain expired dups.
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

function applyFastInfo(info: PgInfo, fast: pb.PgFastInfo, pg: PgId): void {
  info.lastUpdate = versionFromPb(fast.lastUpdate)
  info.lastComplete = versionFromPb(fast.lastComplete)
  info.logTail = versionFromPb(fast.logTail)
  info.logKeys = fast.logKeys
  info.lastUserVersion = fast.lastUserVersion
  info.objects = fast.objects
  info.bytes = fast.bytes
  if (pg.shard !== undefined) info.rolledTo = versionFromPb(fast.rolledTo)
}

/** Decodes the log, the missing set and the list of temporary objects. `unread` counts the records that cannot be decoded. */
function decodeKeyedRecords(values: Records['values'], info: PgInfo) {
  const entries: LogEntry[] = []
  const missing = new MissingSet()
  const temps: ObjectKey[] = []
  const dups: LogDup[] = []
  const segments: Segment[] = []
  const stale: string[] = []
  let unread = 0
  for (const [key, value] of values) {
    const understood = unlessMalformed(() => {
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
    // Keep the segment, so that its number is not reused before it is removed.
    if (key.startsWith(SEGMENTS)) segments.push({ key, bytes: value.length, last: info.logTail })
    else stale.push(key)
  }
  return { entries, missing, temps, dups, segments, stale, unread }
}

function logFlaws({ lastUpdate, logKeys }: PgInfo, entries: readonly LogEntry[]): string[] {
  const flaws: string[] = []
  const last = entries.at(-1)?.version
  if (last && compareEversion(last, lastUpdate) > 0)
    flaws.push(`its log goes on to ${eversionString(last)}, its last update was ${eversionString(lastUpdate)}`)
  else if (logKeys > 0 && logKeys !== entries.length + 1) flaws.push(`its log has ${entries.length} entries, not ${logKeys - 1}`)
  return flaws
}
