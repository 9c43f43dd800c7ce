// Bounds the work of evaluating policies. Wildcards and variables cost the product of the policy's size and the request's, and the gateway
// has one thread for all users. A step is one comparison of two characters.
import { EvaluationError } from './policy-error.ts'

/** For one pass over a set of policies. A policy of 20 KiB whose patterns all share a long prefix needs a tenth. */
const PASS_STEPS = 200_000
/** For all decisions of one request: enough for that policy and the 1,000 keys of DeleteObjects. */
export const REQUEST_STEPS = 25_000_000

/** One instance: a stack trace would cost more than the work that was refused. */
const exceeded = new EvaluationError('evaluating it takes too many steps')

export class Budget {
  #left: number

  constructor(steps: number) {
    this.#left = steps
  }

  get isSpent(): boolean {
    return this.#left < 0
  }
  /** @throws EvaluationError. */
  spend(steps: number): void {
    this.#left -= steps
    if (this.#left < 0) throw exceeded
  }

  /** Runs one pass over policies with a budget of its own, and charges what it spends to `request`. */
  static pass<T>(request: Budget | undefined, work: (budget: Budget) => T): T {
    const steps = request ? Math.min(PASS_STEPS, request.#left) : PASS_STEPS
    const budget = new Budget(steps)
    const result = work(budget)
    if (request) request.#left -= steps - budget.#left
    return result
  }
}
