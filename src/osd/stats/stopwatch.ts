// The stopwatch, which records the stages of one selected operation on the primary and the other members. It costs all other operations one
// field check.
import type { ObjectKey, ReqId } from '../core/mod.ts'

/**
 * One stage of an operation. The names are those of Ceph's op tracker where it has an equivalent.
 *
 *   primary   initiated -> started -> ordered -> commit_rec (from each member, including itself) -> done
 *   read      initiated -> started -> done
 *   member    initiated -> commit_sent
 */
export interface OpEvent {
  readonly event: 'initiated' | 'started' | 'ordered' | 'commit_rec' | 'commit_sent' | 'done'
  /** The milliseconds since the first event. */
  readonly ms: number
  readonly osd?: number | undefined
}
export type MarkEvent = (event: OpEvent['event'], osd?: number) => void

const EVENTS_MAX = 100

export class Stopwatch {
  readonly #now: () => number
  #wanted: { readonly name: string; readonly nonce: number | undefined } | undefined
  #timed: { readonly reqid: ReqId; readonly events: OpEvent[]; readonly mark: MarkEvent } | undefined

  constructor(now: () => number) {
    this.#now = now
  }

  /** Selects the next operation on an object with this name. If `nonce` is given, only the client with that address nonce matches. */
  start(name: string, nonce: number | undefined): void {
    this.#wanted = { name, nonce }
    this.#timed = undefined
  }
  stop(): OpEvent[] {
    const events = this.#timed?.events ?? []
    this.#wanted = undefined
    this.#timed = undefined
    return events
  }

  /** Returns the function that records events, or undefined if this is not the selected operation. */
  of({
    oid,
    reqid,
    arrivedMs,
  }: {
    readonly oid: ObjectKey
    readonly reqid?: ReqId | undefined
    readonly arrivedMs?: number
  }): MarkEvent | undefined {
    const wanted = this.#wanted
    if (!wanted || !reqid || oid.name !== wanted.name || (wanted.nonce ?? reqid.incarnation) !== reqid.incarnation) return undefined
    this.#timed ??= { reqid, ...this.#begin(arrivedMs ?? this.#now()) }
    const { tid, incarnation } = this.#timed.reqid
    return tid === reqid.tid && incarnation === reqid.incarnation ? this.#timed.mark : undefined
  }
  #begin(firstMs: number): { events: OpEvent[]; mark: MarkEvent } {
    const events: OpEvent[] = [{ event: 'initiated', ms: 0 }]
    const mark: MarkEvent = (event, osd) => {
      if (events.length < EVENTS_MAX) events.push({ event, ms: this.#now() - firstMs, osd })
    }
    return { events, mark }
  }
}
