// Splitting and merging of a replica's PG metadata (after Ceph's PeeringState::split_into and merge_from). Metadata about an object follows
// the object. Metadata about the PG's history is copied to every child.
import { type Eversion, intersectionOf, type PgId, ZERO_VERSION } from '../../base/mod.ts'
import { isOfPg, pgBits, reversed } from '../../maps/mod.ts'
import type { PgCoreOptions } from './events.ts'
import type { MapView } from './intervals.ts'
import { lastCompleteOf } from './log.ts'
import { MissingSet } from './missing.ts'
import type { PgState } from './pg-state.ts'
import { type ScrubHistory, splitHistory } from './scrub-history.ts'
import { type BackfillCursor, cloneInfo, type PgInfo, sameVersion } from './types.ts'
import { withUnreadable } from './unreadable.ts'

/** The number of dups that a merged PG keeps from each of the two PGs. */
const MERGED_DUPS_MAX = 1500
/**
 * The total number of the parent's dups that the children of a split inherit, which bounds the transaction. A PG splits into at most 16 PGs
 * per epoch, and those inherit all dups. Only an OSD that has missed maps may create more children in one step, and they lose the oldest
 * dups.
 */
const DUPS_MAX = 48_000

/** Clips a backfill cursor to the hash range that the PG now covers. */
function clipped(cursor: BackfillCursor, seed: number, bits: number): BackfillCursor {
  if (typeof cursor === 'string') return cursor
  const place = reversed(cursor.hash)
  const from = reversed(seed)
  return place < from ? 'min' : place >= from + 2 ** (32 - bits) ? 'max' : cursor
}

/** Keeps only the unreadable objects that belong to one PG of a split. */
function clippedUnreadable(scrub: ScrubHistory, seed: number, pgNum: number): ScrubHistory {
  const bits = pgBits(seed, pgNum)
  const own = scrub.unreadable.filter(({ oid }) => isOfPg(oid.hash, seed, bits))
  return withUnreadable(scrub, own)
}

/** Splits the children off a replica that has just entered the interval of the split. The object counts are estimates from then on. */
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
      scrub: clippedUnreadable(scrubs.part, pg.seed, pgNum),
    })
    return { ...parent.options, pg, map, info: child, log, missing, past: parent.past, leaseHorizon: parent.leaseGiven }
  })
  info.objects -= share.objects * children.length
  info.bytes -= share.bytes * children.length
  info.statsInvalid = guessed
  info.history.scrub = clippedUnreadable(scrubs.rest, parent.pg.seed, pgNum)
  info.lastBackfill = clipped(info.lastBackfill, parent.pg.seed, pgBits(parent.pg.seed, pgNum))
  info.lastComplete = lastCompleteOf(info, parent.missing)
  return born
}

const isWholeAt = ({ info, missing }: PgState, version: Eversion): boolean =>
  info.lastBackfill === 'max' && missing.size === 0 && sameVersion(info.lastUpdate, version)

/**
 * Merges a source PG into the target. `at` holds the last updates of both PGs when they stopped for the merge. If either local PG is not
 * complete at exactly that version, the result must be backfilled. All other replicas end up identical, with identical logs that contain
 * only dups.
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
  const { omapBytes, omapKeys, largeOmapObjects, unreadable, unreadableOverflow } = from.history.scrub
  const merged = withUnreadable(scrub, [...scrub.unreadable, ...unreadable])
  info.history.scrub = {
    ...merged,
    unreadableOverflow: merged.unreadableOverflow || unreadableOverflow,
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
