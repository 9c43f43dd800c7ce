// `npm test`: every step of the suite in turn; says beforehand what each does and how long it takes, and ends with the first that fails.
import { spawnSync } from 'node:child_process'

/** Minutes on two cores. */
const steps: readonly { readonly script: string; readonly what: string; readonly minutes: number }[] = [
  { script: 'check:quick', what: 'generated code, types, lint, imports, docs', minutes: 0.3 },
  { script: 'build', what: 'the program and the package', minutes: 0.2 },
  { script: 'test:inside', what: 'units, contracts and simulated clusters, in one process', minutes: 4 },
  {
    script: 'test:cluster',
    what: 'clusters of real processes, the samples in the docs, and chromium and stock clients where they are installed',
    minutes: 9.5,
  },
]

const total = steps.reduce((sum, { minutes }) => sum + minutes, 0)
const say = (text: string): void => void process.stdout.write(`${text}\n`)
say(`The whole suite takes about ${Math.ceil(total)} minutes on two cores; \`npm run test:quick\` tries the main ways in one.`)
for (const { script, what, minutes } of steps) {
  say(`\n== npm run ${script}: ${what} (${minutes < 1 ? 'seconds' : `${minutes} min`})`)
  const { status, signal } = spawnSync('npm', ['run', '--silent', script], { stdio: 'inherit' })
  if (status !== 0) {
    say(`npm run ${script} failed${signal ? ` (${signal})` : ''}; the steps after it did not run.`)
    process.exit(status ?? 1)
  }
}
