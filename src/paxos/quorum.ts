// Majority arithmetic for quorums.
/** Returns the smallest size at which any two sets of monitors share a member. */
export const majorityOf = (count: number): number => Math.floor(count / 2) + 1
