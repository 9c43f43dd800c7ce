// Runs the tests of a googletest program. A test that crashes or hangs fails alone: the program is restarted for the remaining tests.
import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { run } from '../support/program.ts'

export interface Launch {
  readonly path: string
  readonly env: NodeJS.ProcessEnv
  readonly cwd: string
  /** The user to run as, if not the current one. */
  readonly user?: { readonly uid: number; readonly gid: number } | undefined
  /** A test that takes longer hangs. */
  readonly patienceMs: number
}
export interface TestResult {
  readonly name: string
  readonly end: 'passed' | 'skipped' | 'failed' | 'crashed' | 'hung'
  readonly ms: number
  /** The last lines that it printed. */
  readonly output: string
}

const LINES_KEPT = 30
const ENDS = { OK: 'passed', SKIPPED: 'skipped', FAILED: 'failed' } as const

/** As SUITE.TEST, without the tests that the program has disabled. */
export async function listTests({ path, env, cwd }: Launch): Promise<string[]> {
  const { code, stdout, stderr } = await run(path, ['--gtest_list_tests'], { env, cwd })
  if (code !== 0) throw new Error(`${path} does not list its tests: ${stderr}`)
  const names: string[] = []
  let suite = ''
  for (const line of stdout.split('\n')) {
    const [, indent, word] = /^( {2})?(\S+)(?: +#.*)?$/.exec(line) ?? []
    if (word && indent) names.push(suite + word)
    else if (word) suite = word
  }
  return names.filter((name) => !name.includes('DISABLED_'))
}

/** One life of the program, which takes at least one test out of `left`. */
async function runSome({ path, env, cwd, user, patienceMs }: Launch, left: Set<string>, tell: (result: TestResult) => void): Promise<void> {
  const args = [`--gtest_filter=${[...left].join(':')}`, '--gtest_color=no']
  const child = spawn(path, args, { env: { ...process.env, ...env }, cwd, ...user, stdio: ['ignore', 'pipe', 'pipe'] })
  const kill = (): boolean => child.kill('SIGKILL')
  const watchdog = setTimeout(kill, patienceMs)
  process.once('exit', kill)
  const before = left.size
  let running: string | undefined
  let lines: string[] = []
  let since = performance.now()
  const finish = (name: string, end: TestResult['end']): void => {
    left.delete(name)
    tell({ name, end, ms: performance.now() - since, output: lines.join('\n') })
    running = undefined
    lines = []
    since = performance.now()
    watchdog.refresh()
  }
  const onLine = (line: string): void => {
    const [, word, name = ''] = /\[ +(RUN|OK|SKIPPED|FAILED) +\] ([^\s,]+)/.exec(line) ?? []
    if (word === 'RUN') running = name
    // Some of Ceph's tests skip themselves by saying so and passing.
    else if (name === running) finish(name, word === 'OK' && lines.includes('SKIPPING') ? 'skipped' : ENDS[word as keyof typeof ENDS])
    else if (lines.push(line) > LINES_KEPT) lines.shift()
  }
  for (const input of [child.stdout, child.stderr]) createInterface({ input }).on('line', onLine)
  await new Promise((resolve) => child.once('close', resolve))
  const blamed = running ?? (left.size === before ? [...left][0] : undefined)
  lines.push(`the program ended with ${child.signalCode ?? `exit code ${child.exitCode}`}`)
  if (blamed !== undefined) finish(blamed, child.killed ? 'hung' : 'crashed')
  clearTimeout(watchdog)
  process.off('exit', kill)
}

export async function runTests(launch: Launch, names: readonly string[], tell: (result: TestResult) => void): Promise<void> {
  const left = new Set(names)
  while (left.size > 0) await runSome(launch, left, tell)
}
