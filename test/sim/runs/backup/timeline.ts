// The model of the `backup` workload. An item is something that is created once and removed at most once: an object's content, a version,
// a user. A restored set of items is correct if one instant during the backup explains the presence or absence of them all.

/** In logical time. An operation that got no reply never ends, because it may take effect at any later time. */
export interface Span {
  readonly begun: number
  ended: number
}
export interface Item {
  readonly serial: number
  /** Where it is stored, such as "plain/key". Successive items can have the same place. */
  readonly place: string
  readonly size: number
  readonly created: Span
  removed?: Span
}

export const dataOf = ({ serial, size }: Item): Buffer => Buffer.alloc(size, `${serial};`)

export class Timeline {
  readonly items: Item[] = []
  #now = 0

  begin(): Span {
    return { begun: ++this.#now, ended: Number.POSITIVE_INFINITY }
  }
  end(span: Span): void {
    span.ended = ++this.#now
  }

  /** Records an operation that creates an item and, at the same instant, removes `replaced`. */
  async create(place: string, size: number, write: (item: Item) => Promise<unknown>, replaced?: Item): Promise<Item> {
    const item = { serial: this.items.length, place, size, created: this.begin() }
    this.items.push(item)
    if (replaced) replaced.removed = item.created
    await write(item)
    this.end(item.created)
    return item
  }
  async remove(item: Item, write: () => Promise<unknown>): Promise<void> {
    item.removed = this.begin()
    await write()
    this.end(item.removed)
  }
}

/** @param found the serial numbers of the items that were restored. @throws Error unless an instant of the backup explains them. */
export function checkInstant(items: readonly Item[], found: ReadonlySet<number>, backup: Span): void {
  const contradicts = ({ serial, created, removed }: Item, at: number): boolean =>
    found.has(serial) ? at < created.begun || at > (removed?.ended ?? at) : at > created.ended && at < (removed?.begun ?? at + 1)
  let fewest: Item[] | undefined
  for (let at = backup.begun + 0.5; at < backup.ended; at++) {
    const wrong = items.filter((item) => contradicts(item, at))
    if (wrong.length === 0) return
    if (!fewest || wrong.length < fewest.length) fewest = wrong
  }
  const shown = fewest?.slice(0, 5).map((item) => `${found.has(item.serial) ? 'has' : 'lacks'} ${JSON.stringify(item)}`)
  throw new Error(`no instant of the backup ${JSON.stringify(backup)} explains what was restored; at best it ${shown?.join(', and ')}`)
}

/** Returns the serial number of a restored item. @throws Error if the item had another place or other data. */
export function checked({ items }: Timeline, serial: number, place: string, data: Uint8Array | undefined): number {
  const item = items[serial]
  if (item?.place !== place || !data || !dataOf(item).equals(data))
    throw new Error(`${place} was restored with data that nobody wrote to it`)
  return serial
}
