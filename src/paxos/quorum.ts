// Majority arithmetic for quorums.
/** Returns the smallest size at which any two sets of monitors share a member. */
export const majorityOf = (count: number): number => Math.floor(count / 2) + 1

export const isMajority = (members: Iterable<number>, count: number): boolean => {
  const distinct = new Set<number>()
  for (const rank of members) if (rank >= 0 && rank < count) distinct.add(rank)
  return distinct.size >= majorityOf(count)
}
