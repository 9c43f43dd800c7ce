// Suggestions for "did you mean ...?": finds the command names and keys that are closest to what was typed.
/** The edit distance: insertions, deletions, substitutions and swaps of adjacent letters. */
function distance(a: string, b: string): number {
  let [before, last]: [number[], number[]] = [[], Array.from({ length: b.length + 1 }, (_, j) => j)]
  for (let i = 1; i <= a.length; i++) {
    const row = [i]
    for (let j = 1; j <= b.length; j++) {
      const equal = a[i - 1] === b[j - 1]
      let least = Math.min((last[j] as number) + 1, (row[j - 1] as number) + 1, (last[j - 1] as number) + (equal ? 0 : 1))
      if (!equal && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]) least = Math.min(least, (before[j - 2] as number) + 1)
      row.push(least)
    }
    ;[before, last] = [last, row]
  }
  return last[b.length] as number
}

const WORD_CHARS_MAX = 40
/** The costs of an omitted word and of an extra word. */
const [MISSING_WORD, EXTRA_WORD] = [0.7, 0.9]
/** Words that differ in at least this fraction of their letters are unrelated. */
const DIFFERENT = 0.5
/** The maximum average distance per word for a suggestion. */
const NEAR = 0.4

/** Words that users substitute for each other. */
const synonyms = [
  ['rm', 'remove', 'delete', 'del'],
  ['ls', 'list'],
  ['create', 'add', 'new', 'make'],
  ['info', 'show', 'get'],
  ['rename', 'mv', 'move'],
  ['cp', 'copy'],
]

function wordDistance(typed: string, word: string): number {
  if (typed === word) return 0
  if (synonyms.some((group) => group.includes(typed) && group.includes(word))) return 0.3
  const begin = typed.slice(0, WORD_CHARS_MAX).toLowerCase()
  const share = distance(begin, word) / Math.max(begin.length, word.length)
  return share < DIFFERENT ? Math.max(share, 0.1) : Number.POSITIVE_INFINITY
}

/** The distance from the beginning of the typed words to a name. The remaining words may be arguments. */
function nameDistance(typed: readonly string[], name: readonly string[]): number {
  let last = Array.from({ length: name.length + 1 }, (_, j) => j * MISSING_WORD)
  let least = Number.POSITIVE_INFINITY
  const end = name.length
  for (let i = 1; i <= Math.min(typed.length, name.length + 1); i++) {
    const row = [i * EXTRA_WORD]
    for (let j = 1; j <= name.length; j++) {
      const changed = (last[j - 1] as number) + wordDistance(typed[i - 1] as string, name[j - 1] as string)
      row.push(Math.min(changed, (last[j] as number) + EXTRA_WORD, (row[j - 1] as number) + MISSING_WORD))
    }
    // If more words follow, the name's last word must have been typed.
    const ending = (last[end - 1] as number) + wordDistance(typed[i - 1] as string, name[end - 1] as string)
    least = Math.min(least, i === typed.length ? (row[end] as number) : ending)
    last = row
  }
  return least / end
}

/** Returns up to `max` of the closest names that are about as close as the best match. The result is empty if no name is close. */
export function nearestNames(typed: readonly string[], names: readonly string[], max = 3): string[] {
  const near = names
    .map((name) => ({ name, cost: nameDistance(typed, name.split(' ')) }))
    .filter(({ cost }) => cost <= NEAR)
    .sort((a, b) => a.cost - b.cost)
  const first = near[0]?.cost ?? 0
  return near
    .filter(({ cost }) => cost <= first * 1.25)
    .slice(0, max)
    .map(({ name }) => name)
}

/** The words of a key in camel case, snake case or kebab case. */
export const keyWords = (key: string): string[] =>
  key
    .slice(0, WORD_CHARS_MAX)
    .replace(/(?<=[a-z\d])(?=[A-Z])/g, ' ')
    .toLowerCase()
    .split(/[ _-]/)

/** The known key that `typed` is a misspelling of: it differs in case and separators, or by one letter (two letters in a long key). */
export function misspelledKey(typed: string, known: readonly string[]): string | undefined {
  const letters = keyWords(typed).join('')
  const costs = known.map((key) => distance(letters, keyWords(key).join('')))
  const least = Math.min(...costs)
  return least <= (letters.length < 3 ? 0 : letters.length < 7 ? 1 : 2) ? known[costs.indexOf(least)] : undefined
}

/** The known key nearest to `typed`: a misspelling, else the key that shares the most words with it ('slowDisk' gives 'diskSlowMs'). */
export function nearestKey(typed: string, known: readonly string[]): string | undefined {
  const words = keyWords(typed)
  const overlaps = known.map(keyWords).map((others) => {
    const shared = words.filter((word) => others.some((other) => wordDistance(word, other) < NEAR)).length
    return shared / Math.max(words.length, others.length)
  })
  const most = Math.max(...overlaps)
  return misspelledKey(typed, known) ?? (most >= 0.5 ? known[overlaps.indexOf(most)] : undefined)
}
