// `npm run tool -- fuzz`: gives the targets rounds of inputs until the time is over, and ends with a summary (test/fuzz/README.md).
import { randomInt } from 'node:crypto'
import { parseArgs } from 'node:util'
import { causeOf, describeFinding } from './engine/findings.ts'
import { type Round, Supervisor } from './engine/supervisor.ts'
import { targets } from './targets.ts'

const USAGE = `usage: npm run tool -- fuzz [OPTIONS]
  --seconds N    continue for this long; default: one round of each target
  --seed N       the seed of the first round; default: a random seed
  --only NAMES   targets or groups, separated by commas
  --inputs N     inputs in each round; default: as in the test suite, or four times that with --seconds
  --input FILE   run a saved input on the target that --only names
  --watchdog N   seconds after which an input counts as a hang; default: 90
targets: ${targets.map(({ group, name }) => `${name} (${group})`).join(', ')}`

function usageError(problem: string): never {
  console.error(`${problem}\n${USAGE}`)
  process.exit(2)
}
function parseOptions() {
  const text = { type: 'string' } as const
  const options = { seconds: text, seed: text, only: text, inputs: text, input: text, watchdog: text, help: { type: 'boolean' } } as const
  try {
    return parseArgs({ options }).values
  } catch (error) {
    usageError((error as Error).message)
  }
}
const options = parseOptions()
function whole(name: 'seconds' | 'seed' | 'inputs' | 'watchdog'): number | undefined {
  const given = options[name]
  if (given !== undefined && !/^\d{1,9}$/.test(given)) usageError(`--${name} takes a whole number, not '${given}'.`)
  return given === undefined ? undefined : Number(given)
}
if (options.help) {
  console.log(USAGE)
  process.exit()
}

const only = options.only?.split(',')
const unknown = only?.find((word) => !targets.some(({ name, group }) => word === name || word === group))
if (unknown !== undefined) usageError(`There is no target or group '${unknown}'.`)
const chosen = targets.filter(({ name, group }) => !only || only.includes(name) || only.includes(group))
const files = options.input === undefined ? undefined : [options.input]
if (files && chosen.length !== 1) usageError('--input needs --only with the name of one target.')
const [seconds, firstSeed, inputs] = [whole('seconds'), whole('seed') ?? randomInt(100_000_000), whole('inputs')]

const supervisor = new Supervisor((whole('watchdog') ?? 90) * 1000)
const totals = chosen.map((target) => ({ target, accepted: 0, refused: 0, findings: 0, ms: 0 }))
const causes = new Map<string, { description: string; times: number }>()
let isInterrupted = false
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => (isInterrupted = true))

async function runRound(total: (typeof totals)[number], seed: number): Promise<void> {
  const { name, inputs: suiteInputs } = total.target
  const round: Round = { target: name, seed, files, inputs: files?.length ?? inputs ?? suiteInputs * (seconds === undefined ? 1 : 4) }
  const started = performance.now()
  const { accepted, refused, findings } = await supervisor.run(round)
  total.ms += performance.now() - started
  total.accepted += accepted
  total.refused += refused
  // Ctrl-C ends the worker too.
  for (const finding of isInterrupted ? [] : findings) {
    total.findings++
    const cause = causeOf(name, finding)
    const known = causes.get(cause) ?? { description: describeFinding(round, finding), times: 0 }
    causes.set(cause, known)
    if (known.times++ === 0) console.log(`\n${known.description}`)
  }
}

console.log(`Fuzzing ${chosen.length} targets from seed ${firstSeed}.`)
const isOver = (): boolean => isInterrupted || (seconds !== undefined && performance.now() > seconds * 1000)
for (let seed = firstSeed; !isOver() && (seconds !== undefined || seed === firstSeed); seed++) {
  for (const total of totals) if (!isOver()) await runRound(total, seed)
}
await supervisor.stop()

const row = (name: string, ...cells: unknown[]): void =>
  console.log(name.padEnd(20) + cells.map((cell) => String(cell).padStart(10)).join(''))
const sum = (column: 'accepted' | 'refused' | 'findings' | 'ms'): number => totals.reduce((all, total) => all + total[column], 0)
console.log()
row('target', 'accepted', 'refused', 'findings', 'seconds')
for (const { target, accepted, refused, findings, ms } of totals) row(target.name, accepted, refused, findings, (ms / 1000).toFixed(1))
row('total', sum('accepted'), sum('refused'), sum('findings'), (sum('ms') / 1000).toFixed(1))
for (const [cause, { description, times }] of causes)
  console.log(`\n${times} x ${cause}\n${description.slice(description.indexOf('  replay the input'))}`)
const shallow = files ? [] : totals.filter(({ accepted, refused }) => accepted === 0 && refused > 0)
for (const { target } of shallow) console.log(`\n${target.name} accepted no input: its generator does not get past the first check.`)
process.exitCode = causes.size + shallow.length > 0 ? 1 : 0
