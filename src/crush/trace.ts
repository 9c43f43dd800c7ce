// Rule tracing. Records every descent that the mapper makes for one input, with each bucket's draw and the outcome.
import { hash32_3 } from './hash.ts'
import { negLn } from './ln.ts'
import { type doRule, type Observer, observeRule } from './mapper.ts'
import { type Bucket, BucketAlg, type ChooseArgs } from './types.ts'

/** One bucket's choice of an item. */
export interface Draw {
  readonly bucket: Bucket
  /** The number that distinguishes this draw from the bucket's other draws for the same input. */
  readonly r: number
  readonly winner: number
  /** For a straw2 bucket, returns each item's straw length from 0 to 1. The longest straw wins. */
  straws(): number[] | undefined
}
/** One attempt to fill a position in the result: the draws from the starting bucket downwards. */
export interface Descent {
  /** Index of the rule's step. */
  readonly step: number
  /** The position in the step's result that this descent tries to fill. */
  readonly slot: number
  readonly draws: Draw[]
  /** The verdict on the last winner. 'collision': an earlier descent chose it. 'rejected': it is out, or the step cannot use it. */
  verdict: Parameters<Observer['judged']>[0]
}

/** Runs `doRule` with the same arguments, and returns its result together with the descents that produced it. An MSR rule reports none. */
export function traceRule(...call: Parameters<typeof doRule>): { result: number[]; descents: Descent[] } {
  const [, , x, , , args] = call
  const descents: Descent[] = []
  let step = -1
  let open: Descent | undefined
  const observer: Observer = {
    step() {
      step++
      open = undefined
    },
    drew(slot, bucket, r, position, winner) {
      if (!open || open.draws.at(-1)?.winner !== bucket.id) {
        open = { step, slot, draws: [], verdict: 'rejected' }
        descents.push(open)
      }
      open.draws.push({ bucket, r, winner, straws: () => strawsOf(bucket, x | 0, r, position, args) })
    },
    judged(verdict) {
      if (open) open.verdict = verdict
      open = undefined
    },
  }
  return { result: observeRule(observer, ...call), descents }
}

/** `negLn` is -log2 in these units. */
const LOG_ONE = 2 ** 44

/** The mapper compares ln(u) / weight. u ^ (mean weight / weight) has the same order and is suitable for display. */
function strawsOf(bucket: Bucket, x: number, r: number, position: number | undefined, args: ChooseArgs | undefined): number[] | undefined {
  if (bucket.alg !== BucketAlg.straw2 || position === undefined) return undefined
  const { weightSet = [], ids = bucket.items } = args?.get(-1 - bucket.id) ?? {}
  const weights = weightSet[position] ?? weightSet.at(-1) ?? bucket.weights
  const mean = weights.reduce((sum, weight) => sum + weight, 0) / weights.length
  return Array.from(weights, (weight, i) => {
    const log = negLn(hash32_3(x, ids[i] as number, r) & 0xffff) / LOG_ONE
    return weight === 0 ? 0 : 2 ** ((-log * mean) / weight)
  })
}
