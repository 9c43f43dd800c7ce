// `npm test`, `npm run test:long` and `npm run test:release`: runs the planned files in one pool of workers, and ends with a summary.
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { BaseSequencer, createVitest, type TestSpecification } from 'vitest/node'
import { parseSize, reaches, type Size } from '../support/size.ts'
import { readDurations, recordDurations } from './durations.ts'
import { testFiles } from './places.ts'
import { shardsOf, type Unit, unitsOf } from './plan.ts'
import { RUN_SETTINGS, workerSettings } from './settings.ts'
import { Summary } from './summary.ts'
import { type Surroundings, VARIANTS } from './variants.ts'

const USAGE = `usage: npm test | npm run test:long | npm run test:release [-- OPTIONS]

  PART...        run only the files and variants whose names contain one of these texts
  --through RUN  add the later runs up to 'long' or 'release'; each file runs once, at its largest size
  --shard K/N    run part K of N parts that take about the same time
  --record       save the durations in test/runner/durations.json, which orders later runs`

const files = testFiles(process.cwd())

function shardOf(units: readonly Unit[], text: string): Unit[] {
  const [part = 0, count = 0] = /^\d{1,3}\/\d{1,3}$/.test(text) ? text.split('/').map(Number) : []
  const shard = shardsOf(units, readDurations(), Math.max(count, 1))[part - 1]
  if (!shard || part > count) throw new Error(`'${text}' is not a shard; write 2/4 for the second of four parts`)
  return shard
}

function readArguments(): { run: Size; units: Unit[]; record: boolean } {
  const options = {
    through: { type: 'string' },
    shard: { type: 'string', default: '1/1' },
    record: { type: 'boolean', default: false },
    help: { type: 'boolean' },
  } as const
  const { values, positionals } = parseArgs({ options, allowPositionals: true })
  if (values.help) {
    console.log(USAGE)
    process.exit(0)
  }
  const [name = '', ...parts] = positionals
  const first = parseSize(name)
  const run = parseSize(values.through ?? first)
  if (!reaches(run, first)) throw new Error(`the ${run} run is not later than the ${first} run`)
  const all = unitsOf(first, run, files, VARIANTS)
  const unmatched = parts.find((part) => !all.some(({ name }) => name.includes(part)))
  if (unmatched !== undefined) throw new Error(`no file of the ${run} run matches '${unmatched}'; 'npx vitest run FILE' runs any file`)
  const chosen = all.filter(({ name }) => parts.length === 0 || parts.some((part) => name.includes(part)))
  return { run, units: shardOf(chosen, values.shard), record: values.record }
}

const { run, units, record } = await Promise.resolve()
  .then(readArguments)
  .catch((error: Error) => {
    console.error(`${error.message}\n\n${USAGE}`)
    process.exit(2)
  })

/** The surroundings of the variants. Each is closed after its last file, so that its daemons do not idle through the rest of the run. */
const surroundings = new Map<Unit, Surroundings>()
const closings: Promise<void>[] = []

function close(unit: Unit): void {
  const closing = surroundings.get(unit)?.close?.()
  surroundings.delete(unit)
  if (closing) closings.push(closing.catch((error) => summary.fail(unit.name, error)))
}

const summary = new Summary(close)

for (const unit of units) {
  if (unit.variant?.isMissing) summary.skip(unit.name, 'a program is missing')
  else if (unit.variant)
    await unit.variant.open().then(
      (opened) => surroundings.set(unit, opened),
      (error) => summary.fail(unit.name, error),
    )
}

class InPlannedOrder extends BaseSequencer {
  override sort = async (planned: TestSpecification[]): Promise<TestSpecification[]> => planned
}

// A worker ends whenever the next file is of another project, so all files outside the variants share one project.
const projects = [
  { test: { ...workerSettings(run, { SEPIOLA_TEST_SIZE: run }), name: run } },
  ...[...surroundings].map(([{ name }, { variables }]) => ({
    test: { ...workerSettings(run, { SEPIOLA_TEST_SIZE: 'short', ...variables }), name },
  })),
]
const vitest = await createVitest('test', {
  ...RUN_SETTINGS,
  config: false,
  watch: false,
  projects,
  reporters: [run === 'short' ? 'dot' : 'default', summary],
  sequence: { sequencer: InPlannedOrder },
})
await vitest.standalone()

const ready = units.filter((unit) => !unit.variant || surroundings.has(unit))
for (const unit of ready) summary.expect(unit)
await vitest.runTestSpecifications(
  ready.flatMap(({ files, variant }) => {
    const project = vitest.getProjectByName(variant?.name ?? run)
    return files.map((file) => project.createSpecification(resolve(file).replaceAll('\\', '/')))
  }),
)
for (const error of vitest.state.getUnhandledErrors()) summary.fail('an error outside the tests', error)
for (const unit of ready) close(unit)
await Promise.all([vitest.close(), ...closings])

if (record) recordDurations(summary.measured, [...files, ...VARIANTS.map(({ name }) => name)])
process.stdout.write(`\n== Summary of the ${run} run, after ${process.uptime().toFixed(0)} s\n${summary}\n`, () =>
  process.exit(summary.failures.length === 0 ? 0 : 1),
)
