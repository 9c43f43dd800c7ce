// The patterns of MinIO's client: `*` matches any text, also with slashes, and `?` matches one character.

export function matchesWildcards(pattern: string, name: string): boolean {
  const [wanted, given] = [[...pattern], [...name]]
  /** The last star, and the end of the text that it has matched. After a mismatch, that star takes one more character. */
  let retry: { star: number; end: number } | undefined
  let [at, next] = [0, 0]
  while (at < given.length) {
    if (wanted[next] === '*') retry = { star: next++, end: at }
    else if (wanted[next] === '?' || wanted[next] === given[at]) [at, next] = [at + 1, next + 1]
    else if (retry) [at, next] = [++retry.end, retry.star + 1]
    else return false
  }
  return wanted.slice(next).every((character) => character === '*')
}
