// The ways to continue after an error. Each names the errors that it expects, and rethrows or logs the others, so that an outage, a
// denied access or a bug never passes for absent data or for success. test/rules/catches.test.ts bans handlers that ignore their error.
import { type Logger, processLog, silentLogger } from './log.ts'
import { isError } from './realms.ts'

/** An error's code (`ENOENT`), its name (`AbortError`), or a test. Codes and names hold across realms, unlike `instanceof`. */
export type ExpectedError = string | ((error: unknown) => boolean)
type Thrown = { readonly code?: unknown; readonly name?: unknown; readonly syscall?: unknown } | null | undefined

export const isExpected = (error: unknown, ...expected: ExpectedError[]): boolean =>
  expected.some((one) => (typeof one === 'string' ? one === (error as Thrown)?.code || one === (error as Thrown)?.name : one(error)))

/** Whether a path leads to no file. */
export const isMissingPath = (error: unknown): boolean => isExpected(error, 'ENOENT', 'ENOTDIR')

/** Whether a call ended because its connection was closed or lost, its time ran out, or its signal aborted. */
export const isInterruption = (error: unknown): boolean =>
  isExpected(error, 'ESHUTDOWN', 'ENOTCONN', 'ECONNRESET', 'ECONNREFUSED', 'ETIMEDOUT', 'ECANCELED', 'AbortError', 'TimeoutError')

export function rethrowUnless(error: unknown, ...expected: ExpectedError[]): undefined {
  if (!isExpected(error, ...expected)) throw error
}

/** Resolves to undefined after an expected error, and rejects after any other. */
export const unless = <T>(call: Promise<T>, ...expected: ExpectedError[]): Promise<T | undefined> =>
  call.catch((error) => rethrowUnless(error, ...expected))

/** Returns undefined if the text is not JSON. */
export function jsonOrUndefined(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    return rethrowUnless(error, 'SyntaxError')
  }
}

/**
 * Returns undefined if a decoder rejects its input. Decoders of protobuf, ciphers and text throw errors of many classes, so `decode` must
 * do nothing else: in particular, no I/O. An error that no input should cause is also logged.
 */
export function unlessMalformed<T>(decode: () => T): T | undefined {
  try {
    return decode()
  } catch (error) {
    const isBug = isExpected(error, 'AssertionFailed', 'ReferenceError') || (error as Thrown)?.syscall !== undefined
    return isBug ? logUnless(error, processLog, 'a decoder failed for another reason than its input') : undefined
  }
}

function describe(error: unknown): string {
  // The message of JSON.parse quotes its input, which may hold a secret.
  if (isExpected(error, 'SyntaxError')) return 'SyntaxError'
  return isError(error) || typeof error !== 'object' ? String(error) : 'a value that is not an Error'
}

const COUNTED_MAX = 1000
const countsByLog = new WeakMap<Logger, Map<string, number>>()

/**
 * Logs a warning unless the error is expected. It serves work that must not fail its caller, such as a cleanup after another error.
 * A failure that repeats is logged the 1st, 10th and 100th time and so on, so that a retry loop cannot flood the log.
 */
export function logUnless(error: unknown, log: Logger, message: string, ...expected: ExpectedError[]): undefined {
  if (isExpected(error, ...expected)) return
  const target = log === silentLogger ? processLog : log
  const counts = countsByLog.get(target) ?? new Map<string, number>()
  countsByLog.set(target, counts)
  if (counts.size === COUNTED_MAX) counts.clear()
  const key = `${message} ${(error as Thrown)?.code}`
  const count = (counts.get(key) ?? 0) + 1
  counts.set(key, count)
  if (Number.isInteger(Math.log10(count))) target.warn({ err: describe(error), ...(count > 1 && { count }) }, message)
}

/** Returns `logUnless` as a rejection handler. */
export const logFailure =
  (log: Logger, message: string, ...expected: ExpectedError[]) =>
  (error: unknown): undefined =>
    logUnless(error, log, message, ...expected)

/** The handler for an error that other code also receives and reports, as with the tail of a queue, or a promise that is awaited later. */
export const reportedElsewhere = (_error: unknown): undefined => undefined

/** Waits for the end of work whose errors other code receives and reports. */
export const allEnded = (work: Iterable<unknown>): Promise<unknown> => Promise.allSettled(work)
