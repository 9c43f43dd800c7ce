// `npm test`, `npm run test:long` and `npm run test:release`: runs the Vitest projects of one run, and ends with a summary.
import { appendFileSync } from 'node:fs'
import { relative } from 'node:path'
import { parseArgs } from 'node:util'
import { createVitest, type TestSpecification, type Vitest } from 'vitest/node'
import { parseSize, type Size } from '../support/size.ts'
import { rotatedBy } from './order.ts'
import { Scratch } from './scratch.ts'
import { Summary } from './summary.ts'

const USAGE = `usage: npm test | npm run test:long | npm run test:release [-- OPTIONS]

  PART...          run only the files whose paths contain one of these texts
  --seconds N      stop after this time, and name the files that did not finish (Linux only)
  --first N        take the files in the order of their names, beginning with number N and wrapping around
  --failures FILE  append the reasons why the run failed to this file`

/** The time that interrupted tests get for their hooks. */
const GRACE_MS = 30_000

function refuse(reason: string): never {
  console.error(`${reason}\n\n${USAGE}`)
  process.exit(2)
}

function readArguments(): { run: Size; filters: string[]; seconds?: number; first?: number; failures?: string } {
  const options = {
    seconds: { type: 'string' },
    first: { type: 'string' },
    failures: { type: 'string' },
    help: { type: 'boolean' },
  } as const
  const { values, positionals } = parseArgs({ options, allowPositionals: true })
  if (values.help) {
    console.log(USAGE)
    process.exit(0)
  }
  const [seconds, first] = [values.seconds, values.first].map((text) => {
    if (text !== undefined && !/^\d{1,6}$/.test(text)) throw new Error(`'${text}' is not a whole number below 1,000,000`)
    return text === undefined ? undefined : Number(text)
  })
  if (seconds !== undefined && process.platform !== 'linux') throw new Error('--seconds needs Linux')
  return { run: parseSize(positionals[0] ?? ''), filters: positionals.slice(1), seconds, first, failures: values.failures }
}

async function runWithin(seconds: number, vitest: Vitest, files: TestSpecification[], summary: Summary): Promise<void> {
  if (seconds === 0) return summary.runOutOfTime()
  const scratch = new Scratch()
  let timer = setTimeout(() => {
    summary.addUnhandled(vitest.state.getUnhandledErrors())
    summary.runOutOfTime()
    console.log('\nThe time is over. The running tests are interrupted, and their errors from here on do not count.')
    timer = setTimeout(() => scratch.killProcesses(), GRACE_MS)
    void vitest.cancelCurrentRun('keyboard-input')
  }, seconds * 1000)
  process.once('exit', () => scratch.remove())
  await vitest.runTestSpecifications(files).finally(() => clearTimeout(timer))
}

const { run, filters, seconds, first, failures } = await Promise.resolve()
  .then(readArguments)
  .catch((error: Error) => refuse(error.message))
process.env['SEPIOLA_TEST_SIZE'] = run
const summary = new Summary()
const vitest = await createVitest('test', {
  watch: false,
  project: [run],
  reporters: [run === 'short' ? 'dot' : 'default', summary],
  ...(first !== undefined && { sequence: { sequencer: rotatedBy(first) } }),
})
await vitest.standalone()
const files = await vitest.globTestSpecifications(filters)
const paths = files.map(({ moduleId }) => relative(process.cwd(), moduleId).replaceAll('\\', '/'))
for (const filter of ['', ...filters].reverse())
  if ((await vitest.globTestSpecifications([filter])).length === 0)
    refuse(`no file of the ${run} run matches '${filter}'; 'npx vitest run FILE' runs a file of any run`)
for (const path of paths) summary.expectFile(path)

if (seconds === undefined) await vitest.runTestSpecifications(files)
else await runWithin(seconds, vitest, files, summary)
summary.addUnhandled(vitest.state.getUnhandledErrors())
await vitest.close()
if (failures !== undefined) appendFileSync(failures, summary.failures.map((failure) => `${failure}\n`).join(''))
process.stdout.write(`\n== Summary of the ${run} run, after ${process.uptime().toFixed(0)} s\n${summary}\n`, () =>
  process.exit(summary.failures.length === 0 ? 0 : 1),
)
