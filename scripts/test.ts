// `npm test`, `test:long` and `test:release`: runs every step of the plan, also after a step has failed, and ends with one summary.
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { longRun, releaseRun, type Step, shortRun } from './test-plan.ts'
import { type StepResult, stepResult, summaryOf, type VitestReport } from './test-summary.ts'

const isRelease = process.argv.includes('--release')
const isLong = isRelease || process.argv.includes('--long')
const print = (text: string): void => void process.stdout.write(`${text}\n`)

function runStep({ script, description, files }: Step, reportFile: string): StepResult {
  print(`\n== npm run ${script}: ${description}`)
  const args = files ? [...files, '--reporter=dot', '--reporter=json', `--outputFile.json=${reportFile}`] : []
  const env = { ...process.env, SEPIOLA_TEST_LONG: isLong ? '1' : '', SEPIOLA_TEST_RELEASE: isRelease ? '1' : '' }
  const startedMs = performance.now()
  const { status } = spawnSync('npm', ['run', '--silent', script, '--', ...args], { stdio: 'inherit', env })
  const report = existsSync(reportFile) ? (JSON.parse(readFileSync(reportFile, 'utf8')) as VitestReport) : undefined
  return stepResult(script, status === 0, (performance.now() - startedMs) / 1000, report)
}

if (!isLong) print('The tests have a budget of 8 minutes on two idle cores. `npm run test:long` runs the slower tests.')
else if (!isRelease) print('The long run takes 30 to 45 minutes on two idle cores.')
const steps = isRelease ? releaseRun() : isLong ? longRun() : shortRun()
const reports = mkdtempSync(join(tmpdir(), 'sepiola-reports-'))
try {
  const results = steps.map((step, index) => runStep(step, join(reports, `${index}.json`)))
  print(`\n${summaryOf(results)}`)
  process.exitCode = results.every(({ ok }) => ok) ? 0 : 1
} finally {
  rmSync(reports, { recursive: true, force: true })
}
