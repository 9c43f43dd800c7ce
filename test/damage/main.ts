// `npm run tool -- damage`: see HELP.
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { previousRelease } from '../support/previous-release.ts'
import { program } from '../support/program.ts'
import { describeTrial } from './plan.ts'
import { type SweepOptions, sweep } from './sweep.ts'

const HELP = `npm run tool -- damage [options]

Fills two servers with users, versions and multipart objects, stops the first and kills the second. Each trial damages a copy of one folder.
The command needs Linux and a C compiler. It exits with code 1 if a trial fails.

Every file and every sampled sector gets garbage, zeros, a flipped bit and EIO. Every kind of file gets runs of up to 256 such sectors, and
runs that are stale (from an earlier time) or misplaced (from another place or another server, with valid checksums). The server must then
start unaided, serve no wrong byte, lose only the objects with data in those sectors, and list exactly those.

Files are also truncated, deleted, replaced, or unprotected (damaged while their copies are gone). Then 'salvage' and 'objectstore fsck
--repair' must each recover every object that survives, and fsck's counts and exit code must be true. In every trial, a start or a repair
that fails must change nothing.

  --sectors N    the number of sampled sectors (default: 500)
  --trials N     run only a random sample of N trials
  --only REGEXP  run only the trials whose description matches, such as 'ldb (stale|misplaced)'
  --ending HOW   sweep only the server that was 'stopped' or 'killed'
  --seed N       the seed of the content and of the samples (default: 1)
  --previous     sweep the previous release instead
`

const text = { type: 'string' } as const
const { values } = parseArgs({
  options: {
    help: { type: 'boolean', short: 'h' },
    sectors: text,
    trials: text,
    only: text,
    ending: text,
    seed: text,
    previous: { type: 'boolean' },
  },
})
const numberOf = (name: 'sectors' | 'trials' | 'seed', standard: number): number => {
  const value = Number(values[name] ?? standard)
  if (!Number.isSafeInteger(value) || value < 0) throw new TypeError(`--${name} takes a whole number, not '${values[name]}'`)
  return value
}

if (values.help) process.stdout.write(HELP)
else {
  const previous = values.previous ? await previousRelease() : undefined
  if (previous?.whyNot) throw new Error(previous.whyNot)
  const endings = (['stopped', 'killed'] as const).filter((ending) => ending === (values.ending ?? ending))
  if (endings.length === 0) throw new TypeError(`--ending takes 'stopped' or 'killed', not '${values.ending}'`)
  const only = new RegExp(values.only ?? '')
  const share = (name: 'sectors' | 'trials', standard: number): number => Math.ceil(numberOf(name, standard) / endings.length)
  const sweepOf = (ending: SweepOptions['ending']) =>
    sweep({
      program: previous ? join(previous.folder, 'dist/sepiola.js') : program,
      ending,
      seed: numberOf('seed', 1),
      sectors: share('sectors', 500),
      select: (trials, random) =>
        random.shuffle(trials.filter((trial) => only.test(describeTrial(trial)))).slice(0, share('trials', 2 ** 30)),
      onResult: (result) =>
        console.error(
          `${result.problems.length > 0 ? 'FAIL' : 'ok'} ${ending} ${describeTrial(result)}: ${[`${result.lost} lost`, ...result.problems].join('; ')}`,
        ),
    })
  const results = (await Promise.all(endings.map(sweepOf))).flat()
  for (const [how, own] of Map.groupBy(results, (result) => result.how)) {
    const count = (test: (result: (typeof own)[number]) => unknown): number => own.filter(test).length
    const repairs = count(({ neededRepair }) => neededRepair)
    console.log(
      `${how}: ${count(({ problems }) => problems.length === 0)} of ${own.length} passed; ${count(({ lost }) => lost)} lost objects, at most ${Math.max(...own.map(({ lost }) => lost))}; ${repairs} needed fsck --repair`,
    )
  }
  process.exitCode = results.some(({ problems }) => problems.length > 0) ? 1 : 0
}
