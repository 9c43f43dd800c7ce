// Health checks of the PGs' states. The counts come from running totals, and PGs are visited only for the few lines of detail.
import { percent, setText } from '../common/text.ts'
import { countPgs } from '../pgmap/pg-state.ts'
import type { PgState } from '../pgmap/types.ts'
import { type Check, check, DETAIL_MAX, type HealthInputs, plural } from './result.ts'

/** A PG that has been in a bad state for this long is "stuck" in it. */
const STUCK_MS = 60_000
const AVAILABILITY = ['inactive', 'down', 'peering', 'incomplete', 'stale', 'unknown'] as const
const DEGRADED = ['degraded', 'undersized'] as const
const DAMAGED = ['inconsistent', 'recovery_unfound', 'backfill_unfound', 'snaptrim_error', 'failed_repair'] as const

const isIn = ({ states }: PgState, word: string): boolean => (word === 'inactive' ? !states.has('active') : states.has(word))

export function* checkPgs(inputs: HealthInputs): Generator<Check | undefined> {
  const { pgmap, context } = inputs
  const groups = pgmap.groups()
  const sums = pgmap.sum()
  const count = (words: readonly string[]): number => countPgs(groups, (state) => words.some((word) => isIn(state, word)))
  const summary = (words: readonly string[], first: readonly string[] = []): string =>
    [...first, ...words.filter((word) => count([word]) > 0).map((word) => `${plural(count([word]), 'pg')} ${word}`)].join(', ')

  // Every inactive PG also has another state. Detail lines use the most specific one, such as unknown or stale.
  yield check(
    'PG_AVAILABILITY',
    'HEALTH_WARN',
    `Reduced data availability: ${summary(AVAILABILITY)}`,
    pgLines([...AVAILABILITY].reverse(), inputs),
    count(AVAILABILITY),
  )
  const objects = sums.degraded > 0 ? [`${sums.degraded}/${sums.copies} objects degraded (${percent(sums.degraded, sums.copies)})`] : []
  yield check(
    'PG_DEGRADED',
    'HEALTH_WARN',
    `Degraded data redundancy: ${summary(DEGRADED, objects)}`,
    pgLines(DEGRADED, inputs),
    count(DEGRADED) || sums.degraded,
  )
  for (const [code, severity, text, words] of [
    ['PG_DAMAGED', 'HEALTH_ERR', 'Possible data damage', DAMAGED],
    ['PG_RECOVERY_FULL', 'HEALTH_ERR', 'Full OSDs blocking recovery', ['recovery_toofull']],
    ['PG_BACKFILL_FULL', 'HEALTH_WARN', "Low space hindering backfill (add storage if this doesn't resolve itself)", ['backfill_toofull']],
  ] as const) {
    yield check(code, severity, `${text}: ${summary(words)}`, pgLines(words, inputs), count(words))
  }

  if (sums.misplaced > 0 && context.options.get('mon_warn_on_misplaced')) {
    const text = `${sums.misplaced}/${sums.copies} objects misplaced (${percent(sums.misplaced, sums.copies)})`
    yield check('OBJECT_MISPLACED', 'HEALTH_WARN', text, [], sums.misplaced)
  }
  if (sums.unfound > 0) {
    const text = `${sums.unfound}/${sums.objects} objects unfound (${percent(sums.unfound, sums.objects)})`
    const views = pgmap.firstViews(
      DETAIL_MAX,
      (pool) => pgmap.poolSum(pool).unfound,
      ({ report }) => (report?.unfound ?? 0) > 0,
    )
    const lines = views.map(({ id, report }) => `pg ${id} has ${report?.unfound} unfound objects`)
    yield check('OBJECT_UNFOUND', 'HEALTH_WARN', text, lines, sums.unfound)
  }
}

/** Returns one line per PG, for the first of the states that it is in. */
function pgLines(words: readonly string[], { pgmap, context }: HealthInputs): string[] {
  const lines: string[] = []
  for (const word of words) {
    const which = (state: PgState): boolean => isIn(state, word) && words.find((other) => isIn(state, other)) === word
    for (const view of pgmap.firstInStates(DETAIL_MAX - lines.length, which)) {
      const forMs = view.sinceMs > 0 ? context.nowMs - view.sinceMs : 0
      const acting = setText(view.placed.acting)
      if (forMs >= STUCK_MS) {
        lines.push(`pg ${view.id} is stuck ${word} for ${Math.floor(forMs / 1000)}s, current state ${view.state}, last acting ${acting}`)
      } else lines.push(`pg ${view.id} is ${view.state}, acting ${acting}`)
    }
  }
  return lines
}
