// The latest disk report of each OSD. The table counts the OSDs on each file system as the reports arrive, so that totals need not group
// the OSDs that share none.
import { pb } from '../../../../proto/mod.ts'
import type { OsdReport } from './types.ts'

export class DiskTable {
  readonly #reports = new Map<number, OsdReport>()
  readonly #fileSystems = new Map<string, { osds: number }>()

  get(osd: number): OsdReport | undefined {
    return this.#reports.get(osd)
  }
  values(): IterableIterator<OsdReport> {
    return this.#reports.values()
  }

  set(stat: pb.OsdStat.$Properties): void {
    const report = new pb.OsdStat(stat) as Omit<OsdReport, 'sharing'>
    const sharing = this.#fileSystems.get(report.fileSystem) ?? { osds: 0 }
    if (sharing.osds++ === 0) this.#fileSystems.set(report.fileSystem, sharing)
    this.#leaveFileSystem(report.osd)
    this.#reports.set(report.osd, Object.assign(report, { sharing }))
  }
  delete(osd: number): void {
    this.#leaveFileSystem(osd)
    this.#reports.delete(osd)
  }
  #leaveFileSystem(osd: number): void {
    const name = this.#reports.get(osd)?.fileSystem
    if (name === undefined) return
    const sharing = this.#fileSystems.get(name) as { osds: number }
    if (--sharing.osds === 0) this.#fileSystems.delete(name)
  }
}
