// The report of a failed simulation: its seed, its faults, and the command that replays it under the current test runner.
import { basename, isAbsolute, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { inspect } from 'node:util'
import { commandLine, ownRuntimeWords } from '../../src/env/node/mod.ts'
import type { SimulatedRun, SimulationFailure } from './types.ts'

const FAULTS_SHOWN = 12
const LINES_AT_EXIT_MAX = 5

/** Vitest's record of the current test. It is not a public API. Without it the replay command names only the file. */
interface VitestTest {
  readonly type?: string
  readonly name?: string
  /** If true, the record may belong to another test. */
  readonly concurrent?: boolean
  readonly context?: { readonly signal?: AbortSignal; onTestFailed?(handler: () => void): void }
}
const vitestTest = (): VitestTest | undefined => {
  const current = (globalThis as { __vitest_worker__?: { current?: VitestTest } }).__vitest_worker__?.current
  return current?.type === 'test' && !current.concurrent ? current : undefined
}

/** Returns a signal that aborts when Vitest cancels the test. */
export const runnersSignal = (): AbortSignal | undefined => vitestTest()?.context?.signal

const shortPath = (path: string): string => (isAbsolute(path) && !relative('.', path).startsWith('..') ? relative('.', path) : path)

/** Returns the first file in the stack that is named like a test file, if any. */
function testFileOf(stack: string): string[] {
  const files = stack
    .split('\n')
    .slice(2)
    .flatMap((line) => /(?:\(|at (?:async )?)((?:file:\/\/|\/|[A-Z]:\\).*)/.exec(line)?.[1]?.replace(/:\d+:\d+\)?$/, '') ?? [])
    .map((file) => (file.startsWith('file:') ? fileURLToPath(file) : file))
  const file = files.find((one) => /[._-](test|spec)\.\w+$|__tests__/.test(one) && !one.includes('node_modules'))
  return file === undefined ? [] : [shortPath(file)]
}

/** Returns a function that builds the replay command for a seed. @param stack the stack of the call to `Cluster.simulate`. */
export function replayOf(stack: string): (seed: number) => string {
  const { NODE_OPTIONS } = process.env
  const words = commandOf(stack)
  return (seed) => commandLine({ SEPIOLA_SEED: String(seed), ...(NODE_OPTIONS?.trim() ? { NODE_OPTIONS } : {}) }, words)
}

/** A test runner's variables are inherited by the programs that its tests start, so the innermost runner is checked first. */
function commandOf(stack: string): string[] {
  const [, script, ...args] = process.argv
  if ('__vitest_worker__' in globalThis) {
    const name = vitestTest()?.name?.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
    return ['npx', 'vitest', 'run', ...testFileOf(stack), ...(name ? ['-t', `${name}$`] : [])]
  }
  const file = script === undefined ? [] : [shortPath(script)]
  if (process.env['NODE_TEST_CONTEXT']) return ['node', ...loaders(), '--test', ...file]
  if (process.env['JEST_WORKER_ID']) return ['npx', 'jest', ...testFileOf(stack)]
  return [basename(process.argv0), ...ownRuntimeWords(), ...file, ...args]
}

/** Node's test runner passes dozens of options to its processes. A replay needs only the options that load code. */
function loaders(): string[] {
  const given = ownRuntimeWords().flatMap((word, i, all) =>
    /^(--import|--require|--loader|-r)$/.test(word) ? `${word}=${all[i + 1]}` : word,
  )
  return [...new Set(given.filter((word) => /^--(import|require|loader|experimental-(transform-types|test-module-mocks))\b/.test(word)))]
}

function describeRun({ faults, replay }: SimulatedRun): string {
  const shown = faults.slice(-FAULTS_SHOWN).map(({ atMs, kind, what }) => `  ${(atMs / 1000).toFixed(3).padStart(7)} s  ${kind}: ${what}`)
  const head =
    faults.length === 0 ? 'No faults.' : faults.length > shown.length ? `The last ${shown.length} of ${faults.length} faults:` : 'Faults:'
  return [head, ...shown, `Replay: ${replay}`].join('\n')
}

export const recordOf = ({ seed, traceHash, elapsedMs, faults, replay }: SimulatedRun): SimulatedRun => ({
  ...{ seed, traceHash, elapsedMs, replay },
  faults: [...faults],
})

export interface FailureDetails {
  readonly cause?: unknown
  readonly note?: string | undefined
}

/** @param stack the stack of the call to `Cluster.simulate`, which is more useful than the place where the failure was detected. */
export function failureOf(run: SimulatedRun, stack: string, what: string, more: FailureDetails = {}): SimulationFailure {
  const head = `seed ${run.seed} failed after ${(run.elapsedMs / 1000).toFixed(3)} s of virtual time: ${what.trimEnd()}`
  const message = [head, ...(more.note ? [more.note] : []), describeRun(run)].join('\n')
  const error = new Error(message, 'cause' in more ? { cause: more.cause } : {})
  // Not enumerable, because test runners would print all of it again.
  const fields = Object.entries({ name: 'SimulationFailure', ...recordOf(run) }).map(([name, value]) => [
    name,
    { value, configurable: true },
  ])
  error.stack = [`SimulationFailure: ${message}`, ...stack.split('\n').slice(2)].join('\n')
  return Object.defineProperties(error, Object.fromEntries(fields)) as SimulationFailure
}

export const textOf = (thrown: unknown): string => {
  const { name, message } = Object(thrown) as Partial<Error>
  return typeof message === 'string' ? `${name && name !== 'Error' ? `${name}: ` : ''}${message}` : inspect(thrown)
}

const reportsAtExit: (() => string)[] = []

/**
 * Prints the seed if the test fails. A simulation without a body cannot see that itself, so this uses Vitest's hook or the process's exit
 * status.
 */
export function reportIfTestFails(run: () => SimulatedRun): void {
  const text = (): string => `The simulation had seed ${run().seed}. ${describeRun(run())}\n`
  const context = vitestTest()?.context
  if (context?.onTestFailed) context.onTestFailed(() => void process.stderr.write(text()))
  else if (reportsAtExit.push(text) === 1) {
    process.once('exit', (status) => {
      if (status !== 0 || process.exitCode) for (const one of reportsAtExit) process.stderr.write(one())
    })
  }
  if (reportsAtExit.length > LINES_AT_EXIT_MAX) reportsAtExit.shift()
}
