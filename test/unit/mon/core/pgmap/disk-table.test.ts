// The running count of the OSDs on each file system, against a count over all reports.
import { expect, test } from 'vitest'
import { SimRandom } from '../../../../../src/env/sim/mod.ts'
import { DiskTable } from '../../../../../src/mon/core/pgmap/disk-table.ts'
import { doubleCountedBytes } from '../../../../../src/mon/core/pgmap/shared-disks.ts'

test.each([1, 2, 3])('shared space is counted once while OSDs report, move to other file systems and are removed (seed %i)', (seed) => {
  const random = new SimRandom(seed)
  const table = new DiskTable()
  for (let step = 0; step < 300; step++) {
    const [osd, fileSystem] = [random.below(6), random.pick(['', 'a', 'b', 'c', 'd'])]
    if (random.chance(0.2)) table.delete(osd)
    else table.set({ osd, fileSystem, fileSystemFreeBytes: random.below(100), fileSystemClaimBytes: random.below(110) })
    const reports = [...table.values()]
    const groups = Map.groupBy(reports, (report) => report.fileSystem)
    expect(reports.map(({ sharing }) => sharing.osds)).toEqual(reports.map((report) => groups.get(report.fileSystem)?.length))
    groups.delete('')
    const excess = [...groups.values()].map((group) => {
      const claimed = group.reduce((sum, report) => sum + report.fileSystemClaimBytes, 0)
      return Math.max(0, claimed - Math.max(...group.map((report) => report.fileSystemFreeBytes)))
    })
    expect(doubleCountedBytes(reports)).toBe(excess.reduce((sum, bytes) => sum + bytes, 0))
  }
})
