// The limits of a query. They bound its memory, and how long it can block other requests.
import { S3Error } from '../../../common/errors.ts'

/** The same limit as in AWS. */
export const EXPRESSION_MAX_BYTES = 256 << 10
/** The maximum size of an input or result record, as in AWS. */
export const RECORD_MAX_BYTES = 1 << 20
export const DELIMITER_MAX_BYTES = 16
/** The maximum nesting depth of expressions, paths and JSON. */
export const DEPTH_MAX = 200
/** The maximum length of a number, a timestamp or a timestamp pattern. */
export const SCALAR_MAX_LENGTH = 1000
/** The step limit per record. A step is about one character that an expression examines. */
const STEPS_MAX = 1 << 24

/**
 * Reports the estimated memory of one part of a query: its statement, its input or its result. Parsed data can be many times larger than
 * its text, and a query keeps it while other queries run. @throws S3Error SlowDown.
 */
export type ReportMemory = (bytes: number) => void

export const recordTooLarge = (where: 'input' | 'result'): S3Error =>
  new S3Error('OverMaxRecordSize', `A record in the ${where} is larger than the S3 Select limit of ${RECORD_MAX_BYTES} bytes.`)

export const nestedTooDeeply = (): S3Error =>
  new S3Error('UnsupportedSqlStructure', `The expression is nested more than ${DEPTH_MAX} levels deep.`)

/** Quotes and shortens client input for an error message. */
export const excerpt = (text: string): string => `'${text.length > 60 ? `${text.slice(0, 60).toWellFormed()}...` : text}'`

/** Limits the processing of one record, which blocks all other requests. */
export class Budget {
  #left = STEPS_MAX

  renew(): void {
    this.#left = STEPS_MAX
  }
  /** @throws S3Error ExternalEvalException. */
  spend(steps: number): void {
    this.#left -= steps
    if (this.#left < 0)
      throw new S3Error(
        'ExternalEvalException',
        `The query exceeds the limit of ${STEPS_MAX} steps for one record. Simplify the expression.`,
      )
  }
}
