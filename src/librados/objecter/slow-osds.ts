// Finds the OSDs from which this client gets no replies, so that health can say so. An OSD reports its own slow operations, but it cannot
// know that a request or a reply was lost on the way.
//
// - An OSD makes progress when its oldest request is answered, so a long queue on a busy machine is not reported.
// - A request that the caller gives up is no progress, so short timeouts do not hide the fault.
// - Time is counted in checks, so the time for which this process was suspended or starved does not count.
import type { TimerHandle, Timers } from '../../env/mod.ts'
import type { OSDMap } from '../../maps/mod.ts'
import { obstacleOfPg } from './obstacles.ts'
import { ObjectOp, type PendingRequest } from './pending.ts'

const CHECK_MS = 1000
/** Shorter waits are not reported. The monitors compare the reports with osd_op_complaint_time_ms. */
const REPORT_FROM_CHECKS = 5
/** A wait continues after a pause of this many checks without a request, because callers pause before they retry. */
const IDLE_CHECKS_MAX = 3

export interface SlowOsdsHost {
  readonly timers: Pick<Timers, 'after'>
  map(): OSDMap | undefined
  /** Returns the operations in flight, oldest first. */
  operations(): Iterable<PendingRequest>
  /** Is called every second while the requests wait, and with a count of 0 afterwards. */
  report(osd: number, count: number, waitedMs: number): void
}

interface Wait {
  /** The OSD's instance. */
  readonly upFrom: number
  readonly oldestTid: number
  readonly checks: number
  idleChecks: number
  /** Whether the OSD has answered any request since the last check. */
  hasAnswered: boolean
}

/** Returns the OSD that should answer a request promptly. A command may take any time, and a notification waits for its watchers. */
function debtorOf(map: OSDMap, op: PendingRequest): number | undefined {
  if (op.flags === 0 || op.isHeld || (op instanceof ObjectOp && op.isNotify)) return undefined
  const pg = op.pgIn(map)
  // Every obstacle has its own health check.
  return pg && !obstacleOfPg(map, pg, op.flags) ? map.pgToUpActing(pg).actingPrimary : undefined
}

export class SlowOsds {
  readonly #host: SlowOsdsHost
  readonly #waits = new Map<number, Wait>()
  /** It runs only while requests are in flight. */
  #timer: TimerHandle | undefined

  constructor(host: SlowOsdsHost) {
    this.#host = host
  }
  /** Called for each new request. */
  wake(): void {
    this.#timer ??= this.#host.timers.after(CHECK_MS, () => {
      this.#timer = undefined
      this.#check()
    })
  }
  answered({ placement }: PendingRequest): void {
    const wait = placement && this.#waits.get(placement.osd)
    if (wait) wait.hasAnswered = true
  }
  stop(): void {
    this.#timer?.cancel()
  }

  #check(): void {
    const map = this.#host.map()
    const owed = new Map<number, { readonly oldestTid: number; readonly count: number }>()
    for (const op of this.#host.operations()) {
      this.wake()
      const osd = map && debtorOf(map, op)
      if (osd === undefined) continue
      const { oldestTid = op.tid, count = 0 } = owed.get(osd) ?? {}
      owed.set(osd, { oldestTid, count: count + 1 })
    }
    for (const [osd, wait] of this.#waits) {
      wait.idleChecks = owed.has(osd) ? 0 : wait.idleChecks + 1
      const hasProgressed = wait.hasAnswered && owed.get(osd)?.oldestTid !== wait.oldestTid
      const isSameInstance = map?.isUp(osd) && map.osd(osd)?.upFrom === wait.upFrom
      if (hasProgressed || !isSameInstance || wait.idleChecks > IDLE_CHECKS_MAX) this.#end(osd, wait)
    }
    for (const [osd, { oldestTid, count }] of owed) {
      const checks = (this.#waits.get(osd)?.checks ?? -1) + 1
      this.#waits.set(osd, { upFrom: map?.osd(osd)?.upFrom ?? 0, oldestTid, checks, idleChecks: 0, hasAnswered: false })
      if (checks >= REPORT_FROM_CHECKS) this.#host.report(osd, count, checks * CHECK_MS)
    }
    if (this.#waits.size > 0) this.wake()
  }
  #end(osd: number, { checks }: Wait): void {
    this.#waits.delete(osd)
    if (checks >= REPORT_FROM_CHECKS) this.#host.report(osd, 0, 0)
  }
}
