// Reports failed OSDs to the monitors, and takes reports back. A report is sent again to whichever monitor answers, until the map says the
// same.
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
  /** `stands`: whether we would still say so of an OSD that is up. */
  mapChanged(mon: MonLink | undefined, map: OSDMap, stands: (osd: number) => boolean): void {
    for (const osd of this.#reported) if (!map.isUp(osd) || !stands(osd)) this.#forget(mon, osd)
  }
  #forget(mon: MonLink | undefined, osd: number): void {
    if (this.#reported.delete(osd)) mon?.forget(slotOf(osd))
  }
}

const slotOf = (osd: number): string => `failure ${osd}`
