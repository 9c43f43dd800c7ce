// A list of messages: those that last left or ended, and those on their way.
import type { Decoded } from '../wire/types.ts'
import { Recent } from './recent.ts'

const LISTED = 100

export interface Moment {
  readonly step: number
  readonly timeMs: number
}
/** One record serves all steps: an earlier step ignores `end`. */
export interface Flight {
  readonly id: number
  readonly from: string
  readonly to: string
  readonly message: Decoded
  readonly sent: Moment
  end: (Moment & { readonly fate: 'delivered' | 'lost' }) | undefined
}
export interface TrafficView {
  readonly moved: Recent<Flight>
  readonly underWay: readonly Flight[]
  /** The last step at which a message left or ended. */
  readonly movedAt: number
}

export class Traffic {
  readonly #underWay = new Set<Flight>()
  // A message is entered when it leaves and when it ends.
  #moved = new Recent<Flight>(2 * LISTED)
  #movedAt = -1
  #view: TrafficView | undefined

  note(flight: Flight): void {
    if (flight.end) this.#underWay.delete(flight)
    else this.#underWay.add(flight)
    this.#moved = this.#moved.with(flight)
    this.#movedAt = (flight.end ?? flight.sent).step
    this.#view = undefined
  }
  get view(): TrafficView {
    this.#view ??= { moved: this.#moved, underWay: [...this.#underWay].slice(-LISTED), movedAt: this.#movedAt }
    return this.#view
  }
}

export function flightsOf({ moved, underWay }: TrafficView): Flight[] {
  const latest = [...new Set(moved.items.reverse())].slice(0, LISTED)
  return [...new Set([...latest, ...underWay])].sort((a, b) => a.id - b.id)
}
