// Tracks the calls that a differential test has in flight on each file system, and adds them to the test's failure. A timeout then names the
// side and the call that did not return.
import { inspect } from 'node:util'
import type { TestContext } from 'vitest'

export type Side = "Node's fs" | 'Sepiola'
type Method = (...args: unknown[]) => unknown

const SIDES: readonly Side[] = ["Node's fs", 'Sepiola']
/** The calls that return a handle with calls of its own. */
const OPENERS = ['open', 'opendir']
const shown = (value: unknown): string => inspect(value, { depth: 0, maxArrayLength: 4, maxStringLength: 200, breakLength: Infinity })

export class PendingCalls {
  readonly #pending = new Set<{ readonly side: Side; readonly describe: () => string }>()

  constructor({ onTestFailed }: Pick<TestContext, 'onTestFailed'>) {
    onTestFailed(({ task }) => {
      const [error] = task.result?.errors ?? []
      if (error && this.#pending.size > 0) error.message += `\n${this.#report()}`
    })
  }

  /** Runs one side of a test. The side counts as pending until it ends, even while it waits for a stream or an iterator. */
  run<F extends object, T>(side: Side, fs: F, work: (fs: F) => Promise<T>): Promise<T> {
    const tracked = new Proxy(fs, {
      get: (target, name) => {
        const value = Reflect.get(target, name)
        return typeof value === 'function' ? this.#tracking(side, target, String(name), value as Method) : value
      },
    })
    return this.#track(side, () => "the test's steps", work(tracked))
  }

  #track<T>(side: Side, describe: () => string, call: Promise<T>): Promise<T> {
    const entry = { side, describe }
    const end = (): void => void this.#pending.delete(entry)
    this.#pending.add(entry)
    call.then(end, end)
    return call
  }
  #tracking(side: Side, self: object, name: string, method: Method): Method {
    return (...args) => {
      const result = method.apply(self, args)
      if (!(result instanceof Promise)) return result
      if (OPENERS.includes(name))
        result.then(
          (handle) => this.#trackHandle(side, handle, shown(args[0])),
          () => {},
        )
      return this.#track(side, () => `${name}(${args.map(shown).join(', ')})`, result)
    }
  }
  /** A proxy would fail the brand checks of calls that take a handle, so the handle itself gets the tracking methods. */
  #trackHandle(side: Side, handle: object, path: string): void {
    const members = { ...Object.getOwnPropertyDescriptors(Object.getPrototypeOf(handle)), ...Object.getOwnPropertyDescriptors(handle) }
    for (const [name, { value }] of Object.entries(members)) {
      if (typeof value !== 'function' || name === 'constructor') continue
      const tracking = this.#tracking(side, handle, `handle of ${path}: ${name}`, value)
      Object.defineProperty(handle, name, { value: tracking, configurable: true, writable: true })
    }
  }

  #report(): string {
    return SIDES.map((side) => {
      const calls = [...this.#pending].filter((entry) => entry.side === side).map(({ describe }) => describe())
      return `Pending on ${side}: ${calls.join('; ') || 'nothing'}`
    }).join('\n')
  }
}
