// The summary that ends a test run. It names what was skipped, what did not fit into the time, and what failed.
import { stripVTControlCharacters } from 'node:util'
import type { Reporter, SerializedError, TestCase, TestModule } from 'vitest/node'

const REASON_LENGTH_MAX = 600

/** Keeps both ends of a long text, because a message that quotes a program's output has the error at its end. */
const shortened = (text: string): string =>
  text.length > REASON_LENGTH_MAX ? `${text.slice(0, REASON_LENGTH_MAX / 2)} [...] ${text.slice(-REASON_LENGTH_MAX / 2)}` : text

/** Returns an error's message and its first frame in a test file as one line, so that the end of a log explains the failure. */
function reasonOf(error: SerializedError | undefined): string {
  const place = /[\w.-]+\.test\.ts:\d+/.exec(error?.stack ?? '')
  return `${place ? `${place[0]}: ` : ''}${shortened(stripVTControlCharacters(error?.message ?? '').replace(/\s+/g, ' '))}`
}

export class Summary implements Reporter {
  #passed = 0
  readonly #failed: string[] = []
  readonly #skipped: string[] = []
  readonly #unfinished = new Map<string, 'not reached' | 'interrupted'>()
  #isOutOfTime = false

  expectFile(file: string): void {
    this.#unfinished.set(file, 'not reached')
  }

  /** Ignores all later results, which the interruption would distort. */
  runOutOfTime(): void {
    this.#isOutOfTime = true
  }

  onTestModuleQueued({ relativeModuleId }: TestModule): void {
    if (!this.#isOutOfTime) this.#unfinished.set(relativeModuleId, 'interrupted')
  }

  onTestCaseResult(test: TestCase): void {
    if (this.#isOutOfTime) return
    const result = test.result()
    const name = `${test.module.relativeModuleId}: ${test.fullName}`
    if (result.state === 'passed') this.#passed++
    if (result.state === 'failed') this.#fail(name, result.errors[0])
    if (result.state === 'skipped') this.#skipped.push(result.note ? `${name} (${result.note})` : name)
  }

  onTestModuleEnd(file: TestModule): void {
    if (this.#isOutOfTime) return
    this.#unfinished.delete(file.relativeModuleId)
    for (const suite of [file, ...file.children.allSuites()]) for (const error of suite.errors()) this.#fail(file.relativeModuleId, error)
  }

  /** Adds errors that belong to no test, such as an unhandled rejection or the crash of a worker. */
  addUnhandled(errors: readonly unknown[]): void {
    if (!this.#isOutOfTime) for (const error of errors) this.#fail('an error outside the tests', error as SerializedError)
  }

  #fail(name: string, error: SerializedError | undefined): void {
    this.#failed.push(`failed: ${name}\n  ${reasonOf(error)}`)
    // Vitest prints reasons only at the end, which can be an hour away.
    console.log(`\n${this.#failed.at(-1)}`)
  }

  get #unfinishedFiles(): string[] {
    return [...this.#unfinished].map(([file, state]) => `${state}: ${file}`).sort()
  }

  /** The reasons why the run failed. An unfinished file is a reason unless the time limit explains it. */
  get failures(): string[] {
    return [...(this.#isOutOfTime ? [] : this.#unfinishedFiles), ...this.#failed]
  }

  toString(): string {
    const totals = `${this.#passed} passed, ${this.#failed.length} failed, ${this.#skipped.length} skipped`
    const isEmpty = this.#passed + this.#failed.length + this.#skipped.length === 0
    return [
      ...this.#skipped.map((test) => `skipped: ${test}`),
      ...this.#unfinishedFiles,
      ...this.#failed,
      this.#isOutOfTime && isEmpty ? 'The time was over before a test of this run had finished.' : totals,
    ].join('\n')
  }
}
