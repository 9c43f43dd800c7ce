// Splits a copy's records when its PG splits, and merges them when it is merged (after Ceph's PeeringState::split_into and merge_from). What
// a record says of an object goes where the object goes; what it says of the PG's past goes to all.
import { type Eversion, intersectionOf, type PgId, ZERO_VERSION } from '../../base/mod.ts'
import { isOfPg, pgBits, reversed } from '../../maps/mod.ts'
import type { PgCoreOptions } from './events.ts'
import type { MapView } from './intervals.ts'
import { lastCompleteOf } from './log.ts'
import { MissingSet } from './missing.ts'
import type { PgState } from './pg-state.ts'
import { splitHistory } from './scrub-history.ts'
import { type BackfillCursor, cloneInfo, type PgInfo, sameVersion } from './types.ts'

/** Answers to requests that a merged PG goes on to know, of each of the two. */
const MERGED_DUPS_MAX = 1500
/** Answers that all children of a split together take over from before the parent's log: a transaction is bounded. A PG becomes 16 at most, which
 * take all; only an OSD whose maps are gone may have to make more at once, and they do without the oldest. */
const DUPS_MAX = 48_000

/** How far a backfill had come within the part of the hash order that a PG has now. */
function clipped(cursor: BackfillCursor, seed: number, bits: number): BackfillCursor {
  if (typeof cursor === 'string') return cursor
  const place = reversed(cursor.hash)
  const from = reversed(seed)
  return place < from ? 'min' : place >= from + 2 ** (32 - bits) ? 'max' : cursor
}

/** Takes the children out of a copy that has just begun the interval of the split. How many objects each has is a guess from here on. */
export function splitCore(parent: PgState, children: readonly PgId[], pgNum: number, map: MapView): PgCoreOptions[] {
  const { info } = parent
  const guessed = info.statsInvalid || info.objects > 0 || info.bytes > 0
  const shares = children.length + 1
  const share = { objects: Math.floor(info.objects / shares), bytes: Math.floor(info.bytes / shares) }
  const scrubs = splitHistory(info.history.scrub, shares)
  const born = children.map((pg): PgCoreOptions => {
    const bits = pgBits(pg.seed, pgNum)
    const log = parent.log.splitOff((oid) => isOfPg(oid.hash, pg.seed, bits), Math.ceil(DUPS_MAX / children.length))
    const missing = new MissingSet()
    for (const item of [...parent.missing.values()]) {
      if (!isOfPg(item.oid.hash, pg.seed, bits)) continue
      parent.missing.delete(item.oid)
      missing.set(item)
    }
    const child: PgInfo = {
      ...cloneInfo(info),
      pg,
      ...share,
      statsInvalid: guessed,
      lastBackfill: clipped(info.lastBackfill, pg.seed, bits),
    }
    child.lastComplete = lastCompleteOf(child, missing)
    child.backfilledObjects = Math.min(child.backfilledObjects, child.objects)
    const { epoch } = map
    Object.assign(child.history, {
      epochCreated: epoch,
      sameUpSince: epoch,
      sameIntervalSince: epoch,
      samePrimarySince: epoch,
      scrub: scrubs.part,
    })
    return { ...parent.options, pg, map, info: child, log, missing, past: parent.past, leaseHorizon: parent.leaseGiven }
  })
  info.objects -= share.objects * children.length
  info.bytes -= share.bytes * children.length
  info.statsInvalid = guessed
  info.history.scrub = scrubs.rest
  info.lastBackfill = clipped(info.lastBackfill, parent.pg.seed, pgBits(parent.pg.seed, pgNum))
  info.lastComplete = lastCompleteOf(info, parent.missing)
  return born
}

const isWholeAt = ({ info, missing }: PgState, version: Eversion): boolean =>
  info.lastBackfill === 'max' && missing.size === 0 && sameVersion(info.lastUpdate, version)

/**
 * Takes a source in. `at`: how far both were when they had stopped for it. A copy of which either is not just so is to be backfilled; all
 * others are equal, and so are their logs, which know no change any more but the answers to requests.
 */
export function mergeCore(target: PgState, source: PgState, epoch: number, at: { source: Eversion; target: Eversion } | undefined): void {
  const { info } = target
  const from = source.info
  if (at && isWholeAt(source, at.source) && isWholeAt(target, at.target)) {
    const head = { epoch, version: Math.max(at.source.version, at.target.version) + 2 * MERGED_DUPS_MAX }
    target.log.absorb(source.log, head, MERGED_DUPS_MAX)
    info.lastUpdate = info.lastComplete = head
  } else {
    target.log.claim({ tail: ZERO_VERSION, head: ZERO_VERSION, entries: [] })
    target.missing.clear()
    info.lastUpdate = info.lastComplete = ZERO_VERSION
    info.lastBackfill = 'min'
  }
  info.logTail = target.log.tail
  if (info.rolledTo) info.rolledTo = info.lastUpdate
  info.lastUserVersion = Math.max(info.lastUserVersion, from.lastUserVersion)
  info.objects += from.objects
  info.bytes += from.bytes
  const { scrub } = info.history
  const { omapBytes, omapKeys, largeOmapObjects } = from.history.scrub
  info.history.scrub = {
    ...scrub,
    omapBytes: scrub.omapBytes + omapBytes,
    omapKeys: scrub.omapKeys + omapKeys,
    largeOmapObjects: scrub.largeOmapObjects + largeOmapObjects,
  }
  info.statsInvalid ||= from.statsInvalid
  info.doubt = Math.max(info.doubt, from.doubt)
  info.blankSince = Math.max(info.blankSince, from.blankSince)
  info.purgedSnaps = intersectionOf(info.purgedSnaps, from.purgedSnaps)
  target.leaseGiven = Math.max(target.leaseGiven, source.leaseGiven)
  target.priorReadableUntil = Math.max(target.priorReadableUntil, source.priorReadableUntil)
}
