// The seeds of a randomised test. The short, long and release runs always use the same seeds, so their results repeat. A campaign
// (test/campaign) searches for new failures, and sets SEPIOLA_TEST_FIRST_SEED to a new number in each round.
// SEPIOLA_TEST_SEEDS replays chosen seeds: `7`, `7-20` or `4,9,11`.
import { type BySize, sized } from './size.ts'

const consecutive = (first: number, count: number): number[] => Array.from({ length: count }, (_, n) => first + n)

/** @throws Error unless the text is a list of seeds and of ranges of seeds. */
export function parseSeeds(text: string): number[] {
  return text.split(',').flatMap((part) => {
    const [first = Number.NaN, last = first] = /^\d+(-\d+)?$/.test(part) ? part.split('-').map(Number) : []
    if (!(first <= last)) throw new Error(`'${text}' is not a list of seeds; write 7, 7-20 or 4,9,11`)
    return consecutive(first, last + 1 - first)
  })
}

const { SEPIOLA_TEST_SEEDS, SEPIOLA_TEST_FIRST_SEED } = process.env
const replayed = SEPIOLA_TEST_SEEDS ? parseSeeds(SEPIOLA_TEST_SEEDS) : undefined
const firstNewSeed = SEPIOLA_TEST_FIRST_SEED ? parseSeeds(SEPIOLA_TEST_FIRST_SEED)[0] : undefined

/** Whether the seeds are the test's own. Only then can a test expect that a rare event occurs. */
export const hasUsualSeeds = replayed === undefined && firstNewSeed === undefined

/**
 * Returns the seeds for this run.
 * @param counts The number of seeds, for each size.
 * @param failed The seeds that have ever failed. Add a seed here when a campaign finds it.
 */
export function seedsFor(counts: BySize<number>, failed: readonly number[] = []): number[] {
  if (replayed) return replayed
  if (firstNewSeed !== undefined) return consecutive(firstNewSeed, sized(counts))
  return [...new Set([...consecutive(1, sized(counts)), ...failed])]
}
