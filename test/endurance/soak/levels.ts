// Decides whether a resource is level in the second half of a run, by comparing the medians of the last two quarters.

/**
 * The growth that still counts as level: a share, and an amount. It covers the steps in which heaps and files grow. Memory that is measured
 * after a full collection has no such steps.
 */
const SLACK = {
  'memory (MiB)': { share: 0.1, amount: 8 },
  'collected memory (MiB)': { share: 0, amount: 1 },
  descriptors: { share: 0.1, amount: 4 },
  'disk (MiB)': { share: 0.1, amount: 32 },
}
export type Resource = keyof typeof SLACK

export interface Level {
  readonly of: string
  readonly resource: Resource
  /** The median of each quarter of the run. */
  readonly quarters: readonly number[]
  readonly isLevel: boolean
}

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN

export class Levels {
  readonly #series = new Map<string, { of: string; resource: Resource; quarters: number[][] }>()

  /** @param progress the elapsed share of the run, from 0 to 1. */
  add(of: string, resource: Resource, progress: number, value: number): void {
    const series = this.#series.get(`${of} ${resource}`) ?? { of, resource, quarters: [[], [], [], []] }
    this.#series.set(`${of} ${resource}`, series)
    series.quarters[Math.min(3, Math.floor(progress * 4))]?.push(value)
  }

  /** A series without samples in one of the last two quarters is not level. */
  verdicts(): Level[] {
    return [...this.#series.values()].map(({ of, resource, quarters }) => {
      const medians = quarters.map(median)
      const [, , third = Number.NaN, last = Number.NaN] = medians
      const { share, amount } = SLACK[resource]
      return { of, resource, quarters: medians, isLevel: last <= third * (1 + share) + amount }
    })
  }
}
