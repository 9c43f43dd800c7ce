// A running total over named items, such as the keys of a bucket. It can be recounted exactly while this gateway changes the items.
//
// Every change holds the lock of its item and reports its difference. A count reads the items in order, page by page, and does not block
// changes. It adds the differences of the items that it has passed. If an item was locked while its page was being read, the page may show
// either state, so the count measures that item again under its lock.
import { compareUtf8 } from '../../../base/mod.ts'
import { NOTHING, plus, type Totals } from './totals.ts'

export interface Page {
  readonly items: readonly (readonly [name: string, totals: Totals])[]
  /** The last name that the page covers. Undefined for the last page. */
  readonly last: string | undefined
}
/** Reads items in the order of their names. A read reflects every change that finished before the read began. */
export interface Source {
  page(after: string): Promise<Page>
  measure(name: string): Promise<Totals>
}

interface Count {
  total: Totals
  /** The last name that has been passed. Undefined once all names have been passed. */
  cursor: string | undefined
  /** The items that have been locked since the read of the current page began. */
  touched: Set<string>
  /** The items that have been passed, but must be measured again. */
  readonly unsettled: Set<string>
}

const hasPassed = ({ cursor }: Count, name: string): boolean => cursor === undefined || compareUtf8(name, cursor) <= 0

export class Counter {
  total = NOTHING
  /** The number of items that the last count found. */
  items = 0
  readonly #locks = new Map<string, Promise<unknown>>()
  #count: Count | undefined

  /** Runs `act` after all earlier calls for the same item have finished. */
  locked<T>(name: string, act: () => Promise<T>): Promise<T> {
    this.#count?.touched.add(name)
    const turn = (this.#locks.get(name) ?? Promise.resolve()).then(act)
    const release = (): void => {
      if (this.#locks.get(name) === end) this.#locks.delete(name)
    }
    const end = turn.then(release, release)
    this.#locks.set(name, end)
    return turn
  }

  /** Reports the difference that a change has made. The caller holds the item's lock. */
  add(name: string, difference: Totals): void {
    const count = this.#count
    this.total = plus(this.total, difference)
    if (count && hasPassed(count, name) && !count.unsettled.has(name)) count.total = plus(count.total, difference)
  }

  /** Replaces the total with a new count. Counts must not overlap, and the caller must not hold a lock. */
  async count(source: Source): Promise<Totals> {
    const count: Count = { total: NOTHING, cursor: '', touched: new Set(), unsettled: new Set() }
    let found = 0
    this.#count = count
    try {
      while (count.cursor !== undefined) {
        const after = count.cursor
        count.touched = new Set(this.#locks.keys())
        const { items, last } = await source.page(after)
        found += items.length
        count.cursor = last
        for (const name of count.touched) if (compareUtf8(name, after) > 0 && hasPassed(count, name)) count.unsettled.add(name)
        for (const [name, totals] of items) if (!count.unsettled.has(name)) count.total = plus(count.total, totals)
        const settled = await Promise.allSettled([...count.unsettled].map((name) => this.#settle(count, name, source)))
        for (const result of settled) if (result.status === 'rejected') throw result.reason
      }
      this.items = found
      this.total = count.total
      return count.total
    } finally {
      this.#count = undefined
    }
  }

  #settle(count: Count, name: string, source: Source): Promise<void> {
    return this.locked(name, async () => {
      const totals = await source.measure(name)
      count.total = plus(count.total, totals)
      count.unsettled.delete(name)
    })
  }
}
