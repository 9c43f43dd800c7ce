// The byte ranges that one owner has locked in a file, as fcntl(2) keeps them.

/** A bigint is used only beyond the safe integers, so that equal offsets have the same type. */
export interface LockedRange<Offset extends number | bigint = number> {
  readonly type: number
  readonly start: Offset
  /** Exclusive. */
  readonly end: Offset
}

/** The ranges without the bytes of another range. A range that extends past both of its ends is split. */
export const withoutRange = <T extends LockedRange<number | bigint>>(
  ranges: readonly T[],
  { start, end }: Pick<T, 'start' | 'end' | 'type'>,
): T[] =>
  ranges.flatMap((range) => {
    if (range.end <= start || range.start >= end) return range
    return [...(range.start < start ? [{ ...range, end: start }] : []), ...(range.end > end ? [{ ...range, start: end }] : [])]
  })

/** The ranges with a new range, which replaces what it overlaps and merges with its neighbours of the same type. */
export function withRange<T extends LockedRange<number | bigint>>(ranges: readonly T[], added: T): T[] {
  const others = withoutRange(ranges, added)
  const before = others.find(({ type, end }) => type === added.type && end === added.start)
  const after = others.find(({ type, start }) => type === added.type && start === added.end)
  const merged = { ...added, start: (before ?? added).start, end: (after ?? added).end }
  return [...others.filter((range) => range !== before && range !== after), merged]
}
