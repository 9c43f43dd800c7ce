// The byte ranges of an image that a backup cannot restore as they were. A restored image lists them in its metadata, so it is never
// taken for whole.
import type { ByteRange } from '../../locate/mod.ts'

/** 'outdated' bytes have an earlier state. */
const FLAW_KINDS = ['lost', 'outdated'] as const
export interface Flaw extends ByteRange {
  readonly kind: (typeof FLAW_KINDS)[number]
  readonly reason: string
}

const RANGES_SHOWN = 8
/** Beyond this number, the last range covers all further ranges. */
const RANGES_STORED = 1000

/** Returns the part of a flaw that is within a range, as a list. */
export function clipped(flaw: Flaw, { offset, length }: ByteRange): Flaw[] {
  const [from, to] = [Math.max(flaw.offset, offset), Math.min(flaw.offset + flaw.length, offset + length)]
  return from < to ? [{ ...flaw, offset: from, length: to - from }] : []
}

/** Returns the first and the last byte of each range, in order, with adjacent ranges joined. */
function boundsOf(ranges: readonly ByteRange[], countMax = Number.POSITIVE_INFINITY): string[] {
  const joined: [first: number, last: number][] = []
  for (const { offset, length } of ranges.toSorted((a, b) => a.offset - b.offset)) {
    const before = joined.at(-1)
    if (before && (offset <= before[1] + 1 || joined.length === countMax)) before[1] = Math.max(before[1], offset + length - 1)
    else joined.push([offset, offset + length - 1])
  }
  return joined.map((bounds) => bounds.join('-'))
}

export function rangesText(ranges: readonly ByteRange[]): string {
  const all = boundsOf(ranges)
  return `bytes ${all.slice(0, RANGES_SHOWN).join(', ')}${all.length > RANGES_SHOWN ? ` and ${all.length - RANGES_SHOWN} more ranges` : ''}`
}

export const describeFlaws = (flaws: readonly Flaw[]): string =>
  Array.from(
    Map.groupBy(flaws, ({ kind }) => kind),
    ([kind, group]) => `${rangesText(group)} are ${kind} (${group[0]?.reason})`,
  ).join('; ')

const keyOf = (kind: Flaw['kind'], snapshot: string | undefined): string => `sepiola.${kind}${snapshot === undefined ? '' : `@${snapshot}`}`

function rangesIn(text = ''): ByteRange[] {
  const ranges = text.split(',').map((bounds) => bounds.split('-').map(Number))
  return ranges.flatMap(([offset = 0, last]) => (last !== undefined && last >= offset ? [{ offset, length: last - offset + 1 }] : []))
}

/** Returns the ranges that an image's metadata lists for a snapshot. */
export const markedRanges = (metadata: ReadonlyMap<string, string>, snapshot: string): ByteRange[] =>
  FLAW_KINDS.flatMap((kind) => rangesIn(metadata.get(keyOf(kind, snapshot))))

/** Adds the flaws of a snapshot, or of the head, to an image's metadata. */
export function markFlaws(metadata: Map<string, string>, snapshot: string | undefined, flaws: readonly Flaw[]): void {
  for (const [kind, group] of Map.groupBy(flaws, (flaw) => flaw.kind)) {
    const key = keyOf(kind, snapshot)
    metadata.set(key, boundsOf([...rangesIn(metadata.get(key)), ...group], RANGES_STORED).join(','))
  }
}
