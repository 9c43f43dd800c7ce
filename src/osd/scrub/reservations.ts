// Scrub reservations. The primary takes a slot on its own OSD and on every other member's OSD, or takes none. It never waits for a slot
// while holding another.
import { ScrubReserveKind as Kind, type MessageBody } from '../../../proto/mod.ts'
import { osdOf } from '../core/mod.ts'
import type { ScrubHost } from './host.ts'

export class ScrubReservations {
  readonly #pg: ScrubHost
  /** On the primary: the members that have not replied yet, and the members that have granted a slot. */
  #attempt: { readonly asked: Set<number>; readonly granted: Set<number>; readonly done: (granted: boolean) => void } | undefined
  #local = false
  /** On a member: whether the primary holds a slot on this OSD. */
  #remote = false

  constructor(pg: ScrubHost) {
    this.#pg = pg
  }

  /** Calls `done` once, with true if all slots were taken and with false if none is held. */
  take(done: (granted: boolean) => void): void {
    const { core, host } = this.#pg
    if (!host.scrubs.local.tryTake()) {
      done(false)
      return
    }
    this.#local = true
    // One request covers all shards on the same OSD.
    const speakers = new Map(core.now.acting.map((member) => [osdOf(member), member]))
    speakers.delete(host.whoami)
    const asked = new Set(speakers.values())
    this.#attempt = { asked, granted: new Set(), done }
    for (const osd of asked) this.#send(osd, Kind.request)
    if (asked.size === 0) done(true)
  }
  /** Releases the slots that this PG took as primary. */
  release(): void {
    for (const osd of [...(this.#attempt?.granted ?? []), ...(this.#attempt?.asked ?? [])]) this.#send(osd, Kind.release)
    this.#forget()
  }
  /** Releases the local slots at the end of an interval. The other members release theirs independently. */
  reset(): void {
    this.#forget()
    this.#releaseRemote()
  }
  #forget(): void {
    this.#attempt = undefined
    if (this.#local) this.#pg.host.scrubs.local.release()
    this.#local = false
  }
  #releaseRemote(): void {
    if (this.#remote) this.#pg.host.scrubs.remote.release()
    this.#remote = false
  }

  on(from: number, { epoch, kind }: MessageBody<'ScrubReserve'>): void {
    const { core, host } = this.#pg
    if (epoch < core.intervalSince) return
    const attempt = this.#attempt
    if (kind === Kind.request || kind === Kind.release) {
      if (from !== core.now.actingPrimary || core.phase !== 'replica') return
      if (kind === Kind.release) this.#releaseRemote()
      else {
        this.#remote ||= host.scrubs.remote.tryTake()
        this.#send(from, this.#remote ? Kind.grant : Kind.reject)
      }
    } else if (attempt?.asked.delete(from)) {
      if (kind === Kind.grant) {
        attempt.granted.add(from)
        if (attempt.asked.size === 0) attempt.done(true)
      } else {
        this.release()
        attempt.done(false)
      }
    }
  }
  #send(osd: number, kind: number): void {
    const { core, interval } = this.#pg
    interval.send(osd, 'ScrubReserve', { epoch: core.map.epoch, pg: core.pg, kind })
  }
}
