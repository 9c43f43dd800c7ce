// Crash recovery for an ordered store's logs, which keeps its batches in order after a power loss.
//
// Unsynced pages reach the disk in any order, and LevelDB continues reading after a missing batch. Each batch therefore records how many of
// the preceding operations were unsynced when it was written, which implies that all earlier operations were durable. Recovery keeps
// everything before the first missing batch. If that batch had been durable, the store is damaged.

/** A readable batch in a log. */
export interface LoggedBatch {
  /** The sequence number of its first operation. The next batch's is `sequence + operations`. */
  readonly sequence: number
  readonly operations: number
  /** The number of preceding operations that were not known to be durable. Undefined if the batch does not record it. */
  readonly uncovered: number | undefined
}

export type Verdict =
  | { readonly kind: 'whole' }
  /**
   * Something is missing before the batch at index `before`. 'cut' means that the missing part had never been durable, and neither had
   * anything after it.
   */
  | { readonly kind: 'cut' | 'damaged'; readonly before: number }

/** @param headMissing whether unreadable data precedes the first batch. */
export function judgeLogs(batches: readonly LoggedBatch[], headMissing: boolean): Verdict {
  let durableBelow: number | undefined
  for (const { sequence, uncovered } of batches) {
    if (uncovered !== undefined) durableBelow = Math.max(durableBelow ?? 0, sequence - uncovered)
  }
  // No batch has a count, so this is a store of version 1, whose batches are accepted as they are.
  if (durableBelow === undefined) return { kind: 'whole' }
  let expected = headMissing ? undefined : batches[0]?.sequence
  for (const [i, { sequence, operations }] of batches.entries()) {
    if (expected !== sequence) return { kind: (expected ?? sequence - 1) < durableBelow ? 'damaged' : 'cut', before: i }
    expected = sequence + operations
  }
  return { kind: 'whole' }
}
