// Bounds the work of evaluating policies. Wildcards and variables cost the product of the policy's size and the request's, and the gateway
// has one thread for all users.
import { EvaluationError } from './policy-error.ts'

/** Character comparisons for one pass over a set of policies. A policy of 20 KiB whose patterns all share a long prefix needs a tenth. */
const STEPS_MAX = 200_000

/** One instance: it is thrown for every remaining statement, and a stack trace would cost more than the work that was refused. */
const exceeded = new EvaluationError(`evaluation takes more than ${STEPS_MAX} steps`)

export class Budget {
  #left = STEPS_MAX

  /** @throws EvaluationError. */
  spend(steps: number): void {
    this.#left -= steps
    if (this.#left < 0) throw exceeded
  }
}
