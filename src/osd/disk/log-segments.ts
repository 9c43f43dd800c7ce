// The on-disk format of a PG log: segments of a few dozen entries, each stored under one omap key of the PG's meta object. A write appends
// its entry to the last segment. Trimmed entries stay in place and serve as dups until their whole segment is obsolete. Trimming therefore
// writes nothing and only removes whole segments. Any other change, which only peering and splits make, rewrites the whole log.
import { pb } from '../../../proto/mod.ts'
import { compareEversion, type Eversion, joinChunks, ZERO_VERSION } from '../../base/mod.ts'
import { dupFromPb, entryFromPb, type LogDup, type LogEntry, type PgLog } from '../core/mod.ts'

export const SEGMENTS = 's/'
/** A segment ends with the entry that makes it exceed this size. */
const SEGMENT_BYTES = 3000

export interface Segment {
  readonly key: string
  bytes: number
  /** The newest version in the segment. */
  last: Eversion
}
/** Changes to the meta object's omap. The removals are applied last. */
export interface SegmentChanges {
  readonly removed: string[]
  readonly pairs: [string, Uint8Array][]
  appended: { readonly key: string; readonly value: Uint8Array } | undefined
}

const newest = (a: Eversion, b: Eversion): Eversion => (compareEversion(a, b) > 0 ? a : b)

/** @throws if the value is not a valid segment. */
export function readSegment(key: string, value: Uint8Array): { segment: Segment; entries: LogEntry[]; dups: LogDup[] } {
  const stored = pb.PgLogSegment.decode(value)
  const entries = stored.entries.map(entryFromPb)
  const dups = stored.dups.map(dupFromPb)
  const last = [...dups, ...entries].map(({ version }) => version).reduce(newest, ZERO_VERSION)
  return { segment: { key, bytes: value.length, last }, entries, dups }
}

export class LogSegments {
  /** Oldest first. */
  readonly #segments: Segment[]
  #next: number

  constructor(stored: Segment[] = []) {
    this.#segments = stored
    const last = stored.at(-1)
    this.#next = last ? Number.parseInt(last.key.slice(SEGMENTS.length), 16) + 1 : 0
  }

  /**
   * Returns the changes that bring the disk up to date with the log, and marks the log as stored. @param rewrite rewrites the whole log.
   */
  changes(log: PgLog, rewrite: boolean): SegmentChanges {
    const changes: SegmentChanges = { removed: [], pairs: [], appended: undefined }
    const { added, isReordered, isTrimmed } = log.takeDirty()
    const last = this.#segments.at(-1)
    if (rewrite || isReordered) {
      for (const { key } of this.#segments.splice(0)) changes.removed.push(key)
      this.#begin(changes, log.dups, log.entries())
      return changes
    }
    if (last && last.bytes < SEGMENT_BYTES && added.length === 1) {
      const value = pb.PgLogSegment.encode({ entries: added as pb.PgLogEntry.$Properties[] })
      last.bytes += value.length
      last.last = newest(last.last, (added[0] as LogEntry).version)
      changes.appended = { key: last.key, value }
    } else if (added.length > 0) this.#begin(changes, [], added)
    while (isTrimmed && this.#segments.length > 1 && !log.knows((this.#segments[0] as Segment).last)) {
      changes.removed.push((this.#segments.shift() as Segment).key)
    }
    return changes
  }

  /** Creates new segments for these dups and entries. */
  #begin({ pairs }: SegmentChanges, dups: readonly LogDup[], entries: readonly LogEntry[]): void {
    const items = [
      ...dups.map((dup) => ({ version: dup.version, value: pb.PgLogSegment.encode({ dups: [dup] }) })),
      ...entries.map((entry) => ({
        version: entry.version,
        value: pb.PgLogSegment.encode({ entries: [entry as pb.PgLogEntry.$Properties] }),
      })),
    ]
    for (let at = 0; at < items.length; ) {
      const segment: Segment = { key: SEGMENTS + (this.#next++).toString(16).padStart(12, '0'), bytes: 0, last: ZERO_VERSION }
      const values: Uint8Array[] = []
      for (let item = items[at]; item && segment.bytes < SEGMENT_BYTES; item = items[++at]) {
        values.push(item.value)
        segment.bytes += item.value.length
        segment.last = newest(segment.last, item.version)
      }
      this.#segments.push(segment)
      pairs.push([segment.key, joinChunks(values)])
    }
  }
}
