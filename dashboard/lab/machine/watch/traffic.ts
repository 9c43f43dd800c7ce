// Traffic: the messages that are in flight or were recently sent, delivered or lost.
import type { DecodedMessage } from '../wire/types.ts'
import { RecentList } from './recent.ts'

const LISTED = 100

export interface Moment {
  readonly step: number
  readonly timeMs: number
}
/** All steps share one record per message. A step before `end` ignores that field. */
export interface Flight {
  readonly id: number
  readonly from: string
  readonly to: string
  readonly message: DecodedMessage
  readonly sent: Moment
  end: (Moment & { readonly fate: 'delivered' | 'lost' }) | undefined
}
export interface TrafficView {
  readonly moved: RecentList<Flight>
  readonly inFlight: readonly Flight[]
  /** The last step at which a message was sent, delivered or lost. */
  readonly movedAt: number
}

export class Traffic {
  readonly #inFlight = new Set<Flight>()
  // Each message is added twice: when it is sent, and when it is delivered or lost.
  #moved = new RecentList<Flight>(2 * LISTED)
  #movedAt = -1
  #view: TrafficView | undefined

  note(flight: Flight): void {
    if (flight.end) this.#inFlight.delete(flight)
    else this.#inFlight.add(flight)
    this.#moved = this.#moved.with(flight)
    this.#movedAt = (flight.end ?? flight.sent).step
    this.#view = undefined
  }
  get view(): TrafficView {
    this.#view ??= { moved: this.#moved, inFlight: [...this.#inFlight].slice(-LISTED), movedAt: this.#movedAt }
    return this.#view
  }
}

export function flightsOf({ moved, inFlight }: TrafficView): Flight[] {
  const latest = [...new Set(moved.items.reverse())].slice(0, LISTED)
  return [...new Set([...latest, ...inFlight])].sort((a, b) => a.id - b.id)
}
