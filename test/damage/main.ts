// `npm run tool -- damage`: see HELP.
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { previousRelease } from '../support/previous-release.ts'
import { program } from '../support/program.ts'
import { describeTrial, type SweepOptions, sweep } from './sweep.ts'

const HELP = `npm run tool -- damage [options]

Fills two servers with users, versions and multipart objects, stops the first and kills the second. Each trial damages a copy of one folder.
Every file and every sampled sector gets garbage, zeros, a flipped bit and EIO. The server must then start unaided, serve no wrong byte, lose only
the objects with data in that sector, and list exactly those. Every file is also truncated and deleted. Then 'salvage' and 'objectstore fsck
--repair' must each recover every object that survives. The command needs Linux and a C compiler. It exits with code 1 if a trial fails.

  --sectors N    the number of sampled sectors (default: 500)
  --trials N     run only a random sample of N trials
  --only TEXT    run only the trials whose description contains this text, such as 'block flip'
  --seed N       the seed of the content and of the samples (default: 1)
  --previous     sweep the previous release instead
`

const text = { type: 'string' } as const
const { values } = parseArgs({
  options: { help: { type: 'boolean', short: 'h' }, sectors: text, trials: text, only: text, seed: text, previous: { type: 'boolean' } },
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
  const half = (name: 'sectors' | 'trials', standard: number): number => Math.ceil(numberOf(name, standard) / 2)
  const sweepOf = (ending: SweepOptions['ending']) =>
    sweep({
      program: previous ? join(previous.folder, 'dist/sepiola.js') : program,
      ending,
      seed: numberOf('seed', 1),
      sectors: half('sectors', 500),
      select: (trials, random) =>
        random.shuffle(trials.filter((trial) => describeTrial(trial).includes(values.only ?? ''))).slice(0, half('trials', 2 ** 30)),
      onResult: (result) =>
        console.error(
          `${result.problems.length > 0 ? 'FAIL' : 'ok'} ${ending} ${describeTrial(result)}: ${[`${result.lost} lost`, ...result.problems].join('; ')}`,
        ),
    })
  const results = (await Promise.all([sweepOf('stopped'), sweepOf('killed')])).flat()
  for (const [how, own] of Map.groupBy(results, (result) => result.how)) {
    const count = (test: (result: (typeof own)[number]) => unknown): number => own.filter(test).length
    const repairs = count(({ neededRepair }) => neededRepair)
    console.log(
      `${how}: ${count(({ problems }) => problems.length === 0)} of ${own.length} passed; ${count(({ lost }) => lost)} lost objects, at most ${Math.max(...own.map(({ lost }) => lost))}; ${repairs} needed fsck --repair`,
    )
  }
  process.exitCode = results.some(({ problems }) => problems.length > 0) ? 1 : 0
}
