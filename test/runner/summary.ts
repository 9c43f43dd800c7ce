// The summary that ends a test run. It names the slowest files, what was skipped, and what failed.
import { stripVTControlCharacters } from 'node:util'
import type { Reporter, SerializedError, TestCase, TestModule } from 'vitest/node'
import type { Measured } from './durations.ts'
import type { Unit } from './plan.ts'

const REASON_LENGTH_MAX = 600
const MESSAGE_LENGTH_MAX = 20_000
const SLOWEST_COUNT = 20

/** Keeps both ends of a long text, because a message that quotes a program's output has the error at its end. */
const shortened = (text: string, lengthMax: number): string =>
  text.length > lengthMax ? `${text.slice(0, lengthMax / 2)} [...] ${text.slice(-lengthMax / 2)}` : text

/** Returns an error's message and its first frame in a test file as one line, so that the end of a log explains the failure. */
function reasonOf(error: SerializedError | undefined, lengthMax: number): string {
  // Vitest appends a query to the URL of a test file.
  const place = /([\w.-]+\.test\.ts)(?:\?[^:]*)?(:\d+)/.exec(error?.stack ?? '')
  return `${place ? `${place[1]}${place[2]}: ` : ''}${shortened(stripVTControlCharacters(error?.message ?? '').replace(/\s+/g, ' '), lengthMax)}`
}

const labelOf = (file: string, variant: string | undefined): string => (variant ? `${file} ${variant}` : file)

interface Progress {
  readonly unit: Unit
  readonly unfinished: Set<string>
  seconds: number
}

export class Summary implements Reporter {
  #passed = 0
  readonly #failed: string[] = []
  readonly #skipped: string[] = []
  readonly #progress = new Map<string, Progress>()
  readonly #onUnitEnd: (unit: Unit) => void

  constructor(onUnitEnd: (unit: Unit) => void) {
    this.#onUnitEnd = onUnitEnd
  }

  /** The run fails unless all files of the unit finish. */
  expect(unit: Unit): void {
    this.#progress.set(unit.name, { unit, unfinished: new Set(unit.files), seconds: 0 })
  }

  skip(name: string, reason?: string): void {
    this.#skipped.push(`skipped: ${name}${reason ? ` (${reason})` : ''}`)
  }

  fail(name: string, error: unknown): void {
    this.#failed.push(`failed: ${name}\n  ${reasonOf(error as SerializedError | undefined, REASON_LENGTH_MAX)}`)
    // Vitest prints whole messages only at the end, which can be hours away, and not at all if the run is interrupted.
    console.log(`\nfailed: ${name}\n  ${reasonOf(error as SerializedError | undefined, MESSAGE_LENGTH_MAX)}`)
  }

  /** A variant's files are in a project of its name. */
  #progressOf(file: TestModule): Progress {
    return (this.#progress.get(file.project.name) ?? this.#progress.get(file.relativeModuleId)) as Progress
  }

  #labelOf(file: TestModule): string {
    return labelOf(file.relativeModuleId, this.#progressOf(file).unit.variant?.name)
  }

  onTestCaseResult(test: TestCase): void {
    const result = test.result()
    const name = `${this.#labelOf(test.module)}: ${test.fullName}`
    if (result.state === 'passed') this.#passed++
    if (result.state === 'failed') this.fail(name, result.errors[0])
    if (result.state === 'skipped') this.skip(name, result.note)
  }

  onTestModuleEnd(file: TestModule): void {
    for (const suite of [file, ...file.children.allSuites()]) for (const error of suite.errors()) this.fail(this.#labelOf(file), error)
    const progress = this.#progressOf(file)
    const { collectDuration, duration } = file.diagnostic()
    progress.seconds += (collectDuration + duration) / 1000
    progress.unfinished.delete(file.relativeModuleId)
    if (progress.unfinished.size === 0) this.#onUnitEnd(progress.unit)
  }

  /** The units that have finished, beginning with the slowest. */
  get measured(): Measured[] {
    return [...this.#progress.values()]
      .filter(({ unfinished }) => unfinished.size === 0)
      .map(({ unit, seconds }) => ({ name: unit.name, size: unit.size, seconds }))
      .sort((a, b) => b.seconds - a.seconds)
  }

  /** The reasons why the run failed. */
  get failures(): string[] {
    const unfinished = [...this.#progress.values()].flatMap(({ unit, unfinished }) =>
      [...unfinished].map((file) => `did not finish: ${labelOf(file, unit.variant?.name)}`),
    )
    return [...unfinished, ...this.#failed]
  }

  toString(): string {
    return [
      ...this.measured.slice(0, SLOWEST_COUNT).map(({ name, seconds }) => `${seconds.toFixed(0).padStart(5)} s  ${name}`),
      ...this.#skipped,
      ...this.failures,
      `${this.#passed} passed, ${this.#failed.length} failed, ${this.#skipped.length} skipped`,
    ].join('\n')
  }
}
