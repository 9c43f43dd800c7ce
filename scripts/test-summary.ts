// The summary that ends a test run: a line for each step, the failures with their reasons, and the totals.
import { relative } from 'node:path'
import { stripVTControlCharacters } from 'node:util'

/** The part of Vitest's JSON report that the summary uses. */
export interface VitestReport {
  readonly testResults: readonly {
    readonly name: string
    readonly status: string
    /** The error of a file that failed outside its tests. */
    readonly message?: string
    readonly assertionResults: readonly {
      readonly fullName: string
      readonly status: string
      readonly failureMessages?: readonly string[]
    }[]
  }[]
}

export interface StepResult {
  readonly script: string
  readonly ok: boolean
  readonly seconds: number
  readonly passed: number
  readonly skipped: number
  /** The failed tests. A step or a file that fails outside a test is listed by its own name. */
  readonly failures: readonly string[]
}

const REASON_LENGTH_MAX = 600

/** Keeps both ends of a long text, because a message that quotes a program's output has the error at its end. */
const shortened = (text: string): string =>
  text.length > REASON_LENGTH_MAX ? `${text.slice(0, REASON_LENGTH_MAX / 2)} [...] ${text.slice(-REASON_LENGTH_MAX / 2)}` : text

/** Returns a failure's message and the first frame in a test file as one indented line, so that the end of a log explains the failure. */
function reasonOf(failure: string | undefined): string {
  if (!failure) return ''
  const [message = '', ...frames] = stripVTControlCharacters(failure).split(/\n\s+at /)
  const place = /[\w-]+\.test\.ts:\d+/.exec(frames.join('\n'))
  return `\n  ${place ? `${place[0]}: ` : ''}${shortened(message.replace(/\s+/g, ' '))}`
}

export function stepResult(script: string, exitedCleanly: boolean, seconds: number, report: VitestReport | undefined): StepResult {
  const files = report?.testResults ?? []
  const tests = files.flatMap(({ assertionResults }) => assertionResults)
  const count = (status: string): number => tests.filter((test) => test.status === status).length
  const failures = files.flatMap(({ name, status, message, assertionResults }) => {
    const file = relative(process.cwd(), name)
    const failed = assertionResults
      .filter((test) => test.status === 'failed')
      .map(({ fullName, failureMessages }) => `${file}: ${fullName}${reasonOf(failureMessages?.[0])}`)
    return failed.length === 0 && status === 'failed' ? [`${file}${reasonOf(message)}`] : failed
  })
  if (!exitedCleanly && failures.length === 0) failures.push(`npm run ${script}`)
  const passed = count('passed')
  return { script, ok: failures.length === 0, seconds, passed, skipped: tests.length - passed - count('failed'), failures }
}

export function summaryOf(results: readonly StepResult[]): string {
  const total = (value: (result: StepResult) => number): number => results.reduce((sum, result) => sum + value(result), 0)
  const row = (status: string, name: string, seconds: number): string =>
    `${status.padEnd(7)}${name.padEnd(14)}${seconds.toFixed(0).padStart(5)} s`
  const failures = results.flatMap((result) => result.failures)
  const seconds = total((result) => result.seconds)
  return [
    '== Summary',
    ...results.map((result) => row(result.ok ? 'ok' : 'FAILED', result.script, result.seconds)),
    row('', 'total', seconds),
    ...failures.map((failure) => `failed: ${failure}`),
    `${total((result) => result.passed)} passed, ${failures.length} failed, ${total((result) => result.skipped)} skipped`,
  ].join('\n')
}
