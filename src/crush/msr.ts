// Multi-step retry (MSR) rules, which Ceph has had since release 19. A classic rule retries each step by itself. An MSR rule repeats the whole
// descent for the positions that are still empty, so it can place several shards in each failure domain and still leave a failed domain.
//
// A block of the rule (take, choosemsr..., emit) fills a range of positions. Each choosemsr step divides its range into strides, and
// chooses an item for each stride.
import type { CrushMap } from './map.ts'
import { type Bucket, ITEM_NONE, MSR_TRIES, type Rule, RuleOp, type RuleStep, RuleType } from './types.ts'

export const isMsrRule = ({ type }: Rule): boolean => type === RuleType.msrFirstn || type === RuleType.msrIndep

/** Whether a map has a multi-step retry (MSR) rule, step or tunable. Ceph before release 19 and Sepiola's monitors refuse such a map. */
export const usesMsr = ({ rules, msrTunables }: CrushMap): boolean =>
  msrTunables.descents !== MSR_TRIES ||
  msrTunables.collisionTries !== MSR_TRIES ||
  rules.some((rule) => rule !== undefined && (isMsrRule(rule) || rule.steps.some(({ op }) => op >= RuleOp.setMsrDescents)))

/** The mapper's operations for one input. */
export interface MsrInput {
  draw(bucket: Bucket, r: number, position: number): number
  isOut(device: number): boolean
}
interface Block {
  readonly start: number
  readonly steps: readonly RuleStep[]
}

/** Splits a rule into its settings and its blocks. @returns undefined if the steps are not in the required order. */
function parse(map: CrushMap, { steps }: Rule): { descents: number; collisionTries: number; blocks: Block[] } | undefined {
  const settings = { ...map.msrTunables }
  const blocks: Block[] = []
  let open: { start: number; steps: RuleStep[] } | undefined
  for (const step of steps) {
    const isSetting = !open && blocks.length === 0
    if (isSetting && step.op === RuleOp.setMsrDescents) settings.descents = step.arg1
    else if (isSetting && step.op === RuleOp.setMsrCollisionTries) settings.collisionTries = step.arg1
    else if (!open && step.op === RuleOp.take) open = { start: step.arg1, steps: [] }
    else if (open && step.op === RuleOp.chooseMsr && step.arg1 >= 0) open.steps.push(step)
    else if (open && step.op === RuleOp.emit && open.start < 0 === open.steps.length > 0) {
      blocks.push(open)
      open = undefined
    } else return undefined
  }
  return open ? undefined : { ...settings, blocks }
}

/** The placement of one input by one rule. */
class Placement {
  /** The device at each position, and the devices in the order in which they were found. */
  readonly byPosition: number[]
  readonly found: number[] = []
  readonly #map: CrushMap
  readonly #input: MsrInput
  readonly #collisionTries: number
  #steps: readonly RuleStep[] = []
  /** For each step of the current block, the items in use. A stride lists its items from its first position. */
  #used: (number | undefined)[][] = []
  #descent = 0

  constructor(map: CrushMap, input: MsrInput, size: number, collisionTries: number) {
    this.#map = map
    this.#input = input
    this.#collisionTries = collisionTries
    this.byPosition = Array.from({ length: size }, () => ITEM_NONE)
  }

  /** @returns the position at which the next block starts. */
  fill({ start, steps }: Block, from: number, descents: number): number {
    const root = this.#map.bucket(start)
    if (!root) return from
    const width = steps.reduce((product, step) => product * this.#stridesOf(step), 1)
    const to = Math.min(from + width, this.byPosition.length)
    const wanted = this.found.length + to - from
    this.#steps = steps
    this.#used = steps.map(() => [])
    for (this.#descent = 0; this.#descent < descents && this.found.length < wanted; this.#descent++) this.#choose(root, 0, width, from, to)
    return to
  }

  #stridesOf({ arg1 }: RuleStep): number {
    return arg1 || this.byPosition.length
  }

  /** Runs one step on the positions from `from` to `to`. @returns the number of positions that it has filled. */
  #choose(bucket: Bucket, level: number, width: number, from: number, to: number): number {
    const step = this.#steps[level] as RuleStep
    const used = this.#used[level] as (number | undefined)[]
    const isLast = level === this.#steps.length - 1
    const stride = width / this.#stridesOf(step)
    /** The positions in `used` of the buckets that yielded nothing. They block the other strides until this step is over. */
    const barren: number[] = []
    let filled = 0
    for (let index = 0, first = from; first < to; index++, first += stride) {
      const end = Math.min(first + stride, to)
      if (!this.byPosition.slice(first, end).includes(ITEM_NONE)) continue
      const item = this.#pick(bucket, step.arg2, index, (candidate) => {
        const at = used.indexOf(candidate, from)
        return at < 0 || at >= to || (at >= first && at < end)
      })
      if (item === undefined || isLast !== (step.arg2 === 0)) continue
      const child = this.#map.bucket(item)
      if (isLast ? child || this.#input.isOut(item) : !child) continue
      const gained = child ? this.#choose(child, level + 1, stride, first, end) : this.#place(first, item)
      filled += gained
      let at = first
      while (used[at] !== undefined && used[at] !== item) at++
      if (at >= end || used[at] === item) continue
      used[at] = item
      if (gained === 0) barren.push(at)
    }
    for (const at of barren) used[at] = undefined
    return filled
  }

  #place(position: number, device: number): number {
    this.byPosition[position] = device
    this.found.push(device)
    return 1
  }

  /** Descends to an item of the type, until `isFree` accepts it. */
  #pick(from: Bucket, type: number, index: number, isFree: (item: number) => boolean): number | undefined {
    for (let attempt = 0; attempt < this.#collisionTries; attempt++) {
      const r = (((this.#descent * this.byPosition.length + index) << 16) + attempt) | 0
      let item: number | undefined
      for (let bucket: Bucket | undefined = from; bucket && (item === undefined || bucket.type !== type); bucket = this.#map.bucket(item)) {
        if (bucket.items.length === 0) return undefined
        item = this.#input.draw(bucket, r, index)
      }
      if (isFree(item as number)) return item
    }
    return undefined
  }
}

/** Returns the devices that an MSR rule selects. A malformed rule selects none. */
export function doMsrRule(map: CrushMap, rule: Rule, size: number, input: MsrInput): number[] {
  const parsed = parse(map, rule)
  if (!parsed) return []
  const placement = new Placement(map, input, size, parsed.collisionTries)
  let position = 0
  for (const block of parsed.blocks) position = placement.fill(block, position, parsed.descents)
  return rule.type === RuleType.msrFirstn ? placement.found : placement.byPosition
}
