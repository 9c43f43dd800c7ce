// Prints the records of requests on a server's standard error, as pino's JSON lines.
//
// Anybody can cause a failed authentication, so each kind of line has a limit for each minute. Each address also has its own, lower limit, so
// that one client cannot hide the others from fail2ban. Lines are also dropped while the reader of a pipe is behind, because the server must
// not wait for it.
import { STALLED, UNREACHABLE } from '../../base/log-lines.ts'
import type { Logger } from '../../base/mod.ts'
import type { Timers } from '../../env/mod.ts'

const WINDOW_MS = 60_000
const LINES_PER_KIND = 600
export const LINES_PER_ADDRESS = 20

interface Line {
  readonly kind?: string
  readonly address?: string
  readonly err?: unknown
}
export interface Printer {
  readonly log: Logger
  /** Whether the reader has left too much output unread. */
  isBehind(): boolean
}

/** While the data cannot be reached, every request and every background task fails in the same way. */
export const isOutage = ({ err }: Line): boolean => typeof err === 'string' && [STALLED, UNREACHABLE].some((text) => err.includes(text))

function limitsOf(line: Line): [counter: string, max: number][] {
  const { kind = '', address } = line
  if (isOutage(line)) return [['outage', 1]]
  return kind === 'rights'
    ? [[kind, LINES_PER_KIND]]
    : [
        [kind, LINES_PER_KIND],
        [`${kind} ${address}`, LINES_PER_ADDRESS],
      ]
}

export class RequestOutput {
  readonly #printer: Printer
  readonly #timers: Timers
  readonly #isLimited: boolean
  readonly #printed = new Map<string, number>()
  readonly #omitted = new Map<string, number>()
  #window: ReturnType<Timers['after']> | undefined

  /** @param isLimited false if the operator has asked for every request. */
  constructor(printer: Printer, timers: Timers, isLimited: boolean) {
    this.#printer = printer
    this.#timers = timers
    this.#isLimited = isLimited
  }

  print(line: Line, message: string): void {
    const { kind = 'other' } = line
    const limits = this.#isLimited ? limitsOf(line) : []
    const isOmitted = this.#printer.isBehind() || limits.some(([counter, max]) => (this.#printed.get(counter) ?? 0) >= max)
    if (isOmitted || this.#isLimited) this.#window ??= this.#timers.after(WINDOW_MS, () => this.endWindow())
    if (isOmitted) {
      this.#omitted.set(kind, (this.#omitted.get(kind) ?? 0) + 1)
      return
    }
    for (const [counter] of limits) this.#printed.set(counter, (this.#printed.get(counter) ?? 0) + 1)
    this.#printer.log[kind === 'error' ? 'error' : kind === 'authentication-failure' ? 'warn' : 'info'](line, message)
  }

  /** Reports the omitted lines. */
  endWindow(): void {
    this.#window?.cancel()
    this.#window = undefined
    if (this.#omitted.size > 0) this.#printer.log.warn({ omitted: Object.fromEntries(this.#omitted) }, 'some requests were not logged')
    this.#omitted.clear()
    this.#printed.clear()
  }
}
