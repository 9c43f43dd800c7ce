// Failure reports to the monitors, and their cancellation. A report is resent to each newly connected monitor until the map marks the OSD
// down.
import type { OSDMap } from '../../../maps/mod.ts'
import type { MonLink } from '../mon-link.ts'

export class FailureReporter {
  readonly #reported = new Set<number>()

  report(mon: MonLink | undefined, body: { readonly target: number; readonly failed: boolean }): void {
    const { target, failed } = body
    if (failed) this.#reported.add(target)
    else this.#forget(mon, target)
    mon?.send('OsdFailure', body, failed ? { keep: slotOf(target) } : {})
    if (failed) mon?.doubt?.()
  }
  /** Drops obsolete reports. `stands` returns whether an OSD that is up is still considered failed. */
  mapChanged(mon: MonLink | undefined, map: OSDMap, stands: (osd: number) => boolean): void {
    for (const osd of this.#reported) if (!map.isUp(osd) || !stands(osd)) this.#forget(mon, osd)
  }
  #forget(mon: MonLink | undefined, osd: number): void {
    if (this.#reported.delete(osd)) mon?.forget(slotOf(osd))
  }
}

const slotOf = (osd: number): string => `failure ${osd}`
