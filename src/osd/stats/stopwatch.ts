// Stopwatch: notes the stages of one chosen operation, on its primary and on the other members. All others pay a look at one field for it.
import type { ObjectKey, ReqId } from '../core/mod.ts'

/**
 * By Ceph's names where its op tracker has them.
 *
 *   primary   initiated -> started -> ordered -> commit_rec (of each member, itself too) -> done      a read: initiated -> started -> done
 *   member                            initiated -> commit_sent
 */
export interface OpEvent {
  readonly event: 'initiated' | 'started' | 'ordered' | 'commit_rec' | 'commit_sent' | 'done'
  /** Since the first event. */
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

  /** For the next operation on an object of this name: of any client, or of the one whose address ends in `nonce`. */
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

  /** Undefined unless this is the chosen operation. */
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
