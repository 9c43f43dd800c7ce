// A budget that limits the cost of evaluating policies. Wildcards and variables cost the product of the policy size and the request size,
// and the gateway serves all users on one thread. One step is one comparison of two characters.
import { EvaluationError } from './policy-error.ts'

/** The step limit for one pass over a set of policies. A 20 KiB policy whose patterns all share a long prefix needs a tenth of it. */
const PASS_STEPS = 200_000
/** The step limit for all decisions of one request. It is enough for such a policy and the 1,000 keys of DeleteObjects. */
export const REQUEST_STEPS = 25_000_000

/** A shared instance, because capturing a stack trace would cost more than the refused evaluation. */
const exceeded = new EvaluationError('evaluating the policy takes too many steps; simplify its patterns or conditions')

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
