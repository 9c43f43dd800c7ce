// The recount of a PG's objects after a split, which only estimates each child's share. The primary scans the objects in hash order while
// clients keep writing. Changes to objects already scanned are added to the totals, and changes to later objects are seen by the scan. The
// result is logged so that every member receives it.

import type { PgInterval } from '../common/interval.ts'
import type { RunningPg } from '../common/running-pg.ts'
import { countsOf, planCounted } from '../common/write-plan.ts'
import { compareObjects, type ObjectKey } from '../core/mod.ts'
import { isMember } from '../disk/pg-store.ts'

const PAGE = 256
const RETRY_MS = 1000

export class ObjectCounter {
  readonly #pg: RunningPg
  #running = false
  #loggedError = ''
  #retry: { cancel(): void } | undefined
  /** The last object that has been counted or is being counted. */
  #cursor: ObjectKey | undefined
  /** The objects still to count, in order, up to `#end`. */
  #window: ObjectKey[] = []
  #end: ObjectKey | 'max' = 'max'
  #objects = 0
  #bytes = 0

  constructor(pg: RunningPg) {
    this.#pg = pg
  }

  reset(): void {
    this.#running = false
    this.#retry?.cancel()
    this.#retry = undefined
  }

  /** Starts a recount if one is needed and the PG is clean. */
  kick(): void {
    const { core, host, interval, removed } = this.#pg
    if (removed || this.#running || this.#retry || !core.info.statsInvalid || !core.isPrimary || !core.clean || !core.mayOrder) return
    this.#running = true
    this.#cursor = undefined
    this.#objects = this.#bytes = 0
    this.#run(interval).catch((error) => {
      if (interval !== this.#pg.interval) return
      if (typeof error !== 'object' || error === null || !('code' in error)) {
        host.fatal(error)
        return
      }
      // An object info is damaged. The next read of that object repairs it. Without another replica it stays damaged until it is deleted.
      if (this.#loggedError !== String(error)) host.log.error({ pg: this.#pg.cid, error: String(error) }, 'counting objects failed')
      this.#loggedError = String(error)
      this.#running = false
      this.#retry = host.env.timers.after(RETRY_MS, () => {
        this.#retry = undefined
        this.kick()
      })
    })
  }

  /** Accounts for a submitted write. */
  note(oid: ObjectKey, objects: number, bytes: number): void {
    if (!this.#running || !isMember(oid)) return
    if (this.#cursor && compareObjects(oid, this.#cursor) <= 0) {
      this.#objects += objects
      this.#bytes += bytes
      return
    }
    if (this.#end !== 'max' && compareObjects(oid, this.#end) > 0) return
    const at = this.#window.findIndex((one) => compareObjects(one, oid) >= 0)
    if (at < 0) this.#window.push(oid)
    else if (compareObjects(this.#window[at] as ObjectKey, oid) !== 0) this.#window.splice(at, 0, oid)
  }

  async #run(interval: PgInterval): Promise<void> {
    const pg = this.#pg
    let after: ObjectKey | undefined
    for (let end = false; !end; ) {
      this.#window = []
      this.#end = 'max'
      const page = await pg.host.store.listObjects(pg.cid, after ? { after, max: PAGE } : { max: PAGE })
      if (interval !== pg.interval) return
      end = page.end
      after = page.objects.at(-1) ?? after
      this.#end = end || !after ? 'max' : after
      // A head accounts for its clones. If only the clones are in this page, the head is in the next.
      for (const oid of page.objects) if (isMember(oid) && oid.snap === 0) this.note(oid, 0, 0)
      for (let oid = this.#window.shift(); oid; oid = this.#window.shift()) {
        await this.#count(oid, interval)
        if (interval !== pg.interval) return
      }
    }
    this.#running = false
    const { core, host } = pg
    if (!core.mayOrder) return
    const { objects, bytes } = core.info
    const plan = planCounted(core, this.#objects - objects, this.#bytes - bytes, host.env.clock.now())
    pg.writes.submit(interval, pg.objects.get(plan.oid), plan, () => pg.publish())
  }

  async #count(oid: ObjectKey, interval: PgInterval): Promise<void> {
    const pg = this.#pg
    const state = pg.objects.get(oid)
    await new Promise<void>((resolve) => state.acquire(false, resolve))
    if (interval !== pg.interval) return
    try {
      // Objects that were written during the wait for the lock, possibly including this one, must be counted first.
      const next = this.#window[0]
      if (next && compareObjects(next, oid) <= 0) {
        this.note(oid, 0, 0)
        return
      }
      this.#cursor = oid
      const context = await pg.contextOf(state)
      if (interval !== pg.interval) return
      const { objects, bytes } = countsOf(context)
      this.#objects += objects
      this.#bytes += bytes
    } finally {
      if (interval === pg.interval) state.release(false)
    }
  }
}
