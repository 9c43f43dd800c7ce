// Distinguishes a refusal of bad input from a programming error.
import { inspect } from 'node:util'
import { type Logger, SepiolaError } from '../../../src/base/mod.ts'

/** The runtime's own errors. A bare RangeError is not among them: the protobuf decoders refuse with it. */
const RUNTIME_ERROR =
  /TypeError|ReferenceError|URIError|AssertionError|Cannot (read|set) propert|Cannot convert|Cannot mix BigInt|cannot be converted to|is not a function|is not iterable|Maximum call stack|Invalid (array|string|typed array) length|Invalid (time|count) value|allocation failed|outside (of )?(the|buffer) bounds|is out of range\. It must|ERR_INVALID_ARG|Map maximum size/

/** @throws Error if an answer or a log line reports a programming error. */
export function checkText(where: string, text: string): void {
  const found = RUNTIME_ERROR.exec(text)
  if (found) throw new Error(`${where}: ${text.slice(Math.max(0, found.index - 80), found.index + 700)}`)
}

/** Runs a call that refuses bad input with a SepiolaError. @returns whether it accepted. */
export async function accepts(call: () => unknown): Promise<boolean> {
  try {
    await call()
    return true
  } catch (error) {
    if (!(error instanceof SepiolaError)) throw error
    checkText('a refusal', `${error.message} ${(error.cause as Error | undefined)?.stack ?? ''}`)
    return false
  }
}

export function watchingLogger(report: (error: unknown) => void): Logger {
  const check = (fields: object, message: string): void => {
    try {
      for (const name of ['err', 'error', 'reason']) {
        const value = (fields as Record<string, unknown>)[name]
        if ('code' in fields && fields.code === 'InternalError' && value) throw new Error(`an internal error: ${value}`)
        if (value !== undefined) checkText(`logged '${message}'`, typeof value === 'string' ? value : inspect(value))
      }
    } catch (error) {
      report(error)
    }
  }
  const logger: Logger = { debug: check, info: check, warn: check, error: check, child: () => logger }
  return logger
}
