// The command `ceph tell osd.N perf dump`, which returns the OSD's counters under Ceph's names.

import type { OsdPerfDump } from '../../../base/mod.ts'
import { slowOps } from '../../clients/op-tracker.ts'
import type { CommandHost } from './host.ts'

export function perfDump(osd: CommandHost): OsdPerfDump {
  const pgs = [...osd.pgs.values()]
  const primary = pgs.filter(({ core }) => core.isPrimary).length
  const member = pgs.filter(({ core }) => core.isActing && !core.isPrimary).length
  const { space } = osd.disk
  return {
    osd: {
      op_wip: pgs.reduce((sum, pg) => sum + pg.ops.size, 0),
      op_slow: slowOps(osd, osd.options.get('osd_op_complaint_time_ms')).count,
      ...osd.counters.inAll,
      numpg: pgs.length,
      numpg_primary: primary,
      numpg_replica: member,
      numpg_stray: pgs.length - primary - member,
      stat_bytes: space?.totalBytes ?? 0,
      stat_bytes_used: space?.usedBytes ?? 0,
      stat_bytes_avail: space?.availBytes ?? 0,
    },
    objectstore: { commit_lat: { avgtime: osd.commits.average(osd.env.clock.monotonic()) / 1000 } },
    loans: osd.loans.counters,
    pools: osd.counters.byPool,
    images: osd.counters.byImage,
    recovery_from: osd.counters.bySender,
  }
}
