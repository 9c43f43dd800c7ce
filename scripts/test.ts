// `npm test` and `npm run test:long`: every step in turn; says beforehand what each does and how long it takes, and ends with the first that fails.
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

interface Step {
  readonly script: string
  readonly args?: readonly string[]
  readonly what: string
  /** On two cores. */
  readonly minutes: number
}

const build: Step = { script: 'build', what: 'the program and the package', minutes: 0.2 }
const suite: readonly Step[] = [
  { script: 'check:quick', what: 'generated code, types, lint, imports, docs', minutes: 0.3 },
  build,
  { script: 'test:inside', what: 'units, contracts and simulated clusters, in one process', minutes: 4 },
  {
    script: 'test:cluster',
    what: 'clusters of real processes, the samples in the docs, and chromium and stock clients where they are installed',
    minutes: 9,
  },
]

/** The test files that go further in the long run (test/support/length.ts). */
function shortenedFiles(): string[] {
  const root = join(import.meta.dirname, '..')
  return readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' })
    .map((file) => join('test', file))
    .filter((file) => file.endsWith('.test.ts') && /support\/(length|commands-inside)\.ts'/.test(readFileSync(join(root, file), 'utf8')))
}
const longRun = (files: readonly string[]): readonly Step[] => [
  build,
  { script: 'sim', args: ['--regressions', '--workers', '2'], what: 'every seed that ever failed', minutes: 1.5 },
  { script: 'test:inside', args: files, what: 'shortened units and simulations, whole', minutes: 1 },
  {
    script: 'test:cluster',
    args: files,
    what: "shortened tests of real processes, whole: thrashing, Ceph's tests, a Linux guest",
    minutes: 6,
  },
]

const isLong = process.argv.includes('--long')
const steps = isLong ? longRun(shortenedFiles()) : suite
const total = Math.ceil(steps.reduce((sum, { minutes }) => sum + minutes, 0))
const say = (text: string): void => void process.stdout.write(`${text}\n`)
say(
  isLong
    ? `What \`npm test\` shortens or leaves out takes about ${total} minutes on two cores.`
    : `The suite takes about ${total} minutes on two cores; \`npm run test:quick\` tries the main ways in one, and \`npm run test:long\` runs what the suite has no time for.`,
)
const env = isLong ? { ...process.env, SEPIOLA_TEST_LONG: '1' } : process.env
for (const { script, args = [], what, minutes } of steps) {
  say(`\n== npm run ${script}: ${what} (${minutes < 1 ? 'seconds' : `${minutes} min`})`)
  const { status, signal } = spawnSync('npm', ['run', '--silent', script, '--', ...args], { stdio: 'inherit', env })
  if (status !== 0) {
    say(`npm run ${script} failed${signal ? ` (${signal})` : ''}; the steps after it did not run.`)
    process.exit(status ?? 1)
  }
}
