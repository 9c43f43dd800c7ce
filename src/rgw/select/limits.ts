// The limits of a query. Together they bound its memory, and how long it can keep the gateway from other requests.
import { S3Error } from '../common/errors.ts'

/** As with AWS. */
export const EXPRESSION_MAX_BYTES = 256 << 10
/** Of the input and of the result, as with AWS. */
export const RECORD_MAX_BYTES = 1 << 20
export const DELIMITER_MAX_BYTES = 16
/** Of expressions, of paths and of JSON. */
export const DEPTH_MAX = 200
/** Longer text is no number and no timestamp, and no pattern for one. */
export const SCALAR_MAX_LENGTH = 1000
/** A step is about one character that an expression looks at. */
const STEPS_MAX = 1 << 24

/**
 * Reports the estimated memory of one part of a query: its statement, its input or its result. Parsed data can be many times larger than
 * its text, and a query keeps it while other queries run. @throws S3Error SlowDown.
 */
export type ReportMemory = (bytes: number) => void

export const recordTooLarge = (where: 'input' | 'result'): S3Error =>
  new S3Error('OverMaxRecordSize', `A record of the ${where} is larger than ${RECORD_MAX_BYTES} bytes.`)

export const nestedTooDeeply = (): S3Error =>
  new S3Error('UnsupportedSqlStructure', `The expression is nested more than ${DEPTH_MAX} levels deep.`)

/** Text of the client's, short enough for a message. */
export const excerpt = (text: string): string => `'${text.length > 60 ? `${text.slice(0, 60).toWellFormed()}...` : text}'`

/** Counts the work on one record, during which the gateway serves nobody else. */
export class Budget {
  #left = STEPS_MAX

  renew(): void {
    this.#left = STEPS_MAX
  }
  /** @throws S3Error ExternalEvalException. */
  spend(steps: number): void {
    this.#left -= steps
    if (this.#left < 0) throw new S3Error('ExternalEvalException', `The query takes more than ${STEPS_MAX} steps for one record.`)
  }
}
