// `npm run tool -- campaign`: searches for failures with new seeds, for as long as its budget allows.
import { randomInt } from 'node:crypto'
import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { type Result, runRounds } from './rounds.ts'
import { SEARCHES } from './searches.ts'

const USAGE = `usage: npm run tool -- campaign [OPTIONS] [PART...]

  PART...      run only the searches whose names contain one of these texts
  --minutes N  start no search after this time (default: 60, or no limit with --rounds)
  --rounds N   run each search this many times
  --seed N     the first seed of the first round (default: a new number)
  --workers N  the number of concurrent searches (default: 2, or 1 with a single core)
  --list       print the names of the searches`

function readArguments() {
  const text = { type: 'string' } as const
  const flag = { type: 'boolean' } as const
  const options = { minutes: text, rounds: text, seed: text, workers: text, list: flag, help: flag }
  const { values, positionals: parts } = parseArgs({ options, allowPositionals: true })
  function numberOf(name: 'minutes' | 'rounds' | 'seed' | 'workers'): number | undefined {
    const given = values[name]
    if (given !== undefined && !/^[1-9]\d{0,8}$/.test(given)) throw new Error(`--${name} is '${given}', but must be from 1 to 999999999`)
    return given === undefined ? undefined : Number(given)
  }
  const unmatched = parts.find((part) => !SEARCHES.some(({ name }) => name.includes(part)))
  if (unmatched !== undefined) throw new Error(`no search matches '${unmatched}'; --list prints their names`)
  const searches = SEARCHES.filter(({ name }) => parts.length === 0 || parts.some((part) => name.includes(part)))
  if (values.help || values.list) {
    console.log(values.help ? USAGE : searches.map(({ name }) => name).join('\n'))
    process.exit(0)
  }
  const rounds = numberOf('rounds')
  return {
    searches,
    rounds: rounds ?? Number.POSITIVE_INFINITY,
    minutes: numberOf('minutes') ?? (rounds ? Number.POSITIVE_INFINITY : 60),
    seed: numberOf('seed') ?? randomInt(1_000_000, 900_000_000),
    // Each search can reserve four of the eight ranges of ports (test/support/ports.ts).
    workers: numberOf('workers') ?? Math.min(2, availableParallelism()),
  }
}

const { searches, rounds, minutes, seed, workers } = await Promise.resolve()
  .then(readArguments)
  .catch((error: Error) => {
    console.error(`${error.message}\n\n${USAGE}`)
    process.exit(2)
  })

// Ctrl-C reaches the running searches too, so their results do not count.
let isInterrupted = false
process.once('SIGINT', () => (isInterrupted = true))

const results: Result[] = []
function report(result: Result): void {
  if (isInterrupted) return
  results.push(result)
  console.log(`${result.passed ? 'passed' : 'FAILED'}: ${result.name}, from seed ${result.firstSeed}`)
  if (!result.passed) console.log(result.output)
}

console.log(`The campaign has ${searches.length} searches in each round, and begins with seed ${seed}.`)
await runRounds(searches, seed, { rounds, workers, isOver: () => isInterrupted || process.uptime() > 60 * minutes }, report)

const failed = results.filter(({ passed }) => !passed)
const reached = new Set(results.map(({ name }) => name))
console.log(`\n== Summary of the campaign, after ${(process.uptime() / 60).toFixed(0)} minutes`)
console.log(`${reached.size} of ${searches.length} searches have run.`)
for (const { name, firstSeed } of failed) console.log(`failed; replay: npm run tool -- campaign --rounds 1 --seed ${firstSeed} "${name}"`)
console.log(`${results.length - failed.length} passed, ${failed.length} failed`)
process.exitCode = failed.length > 0 ? 1 : isInterrupted ? 130 : 0
