// The statistics that an OSD sends to the monitors.
import { expect, test } from 'vitest'
import { cleanCluster, PG } from '../harness.ts'

test('every PG is reported in each interval, although one PG is reported more often', async () => {
  const cluster = await cleanCluster({ pgNum: 16, options: { osd_stats_interval_ms: 5000 } })
  for (let interval = 0; interval < 2; interval++) {
    cluster.mon.stats.clear()
    for (let second = 0; second < 7; second++) {
      cluster.primaryOf(PG)?.publish()
      await cluster.world.run(1000)
    }
    expect(cluster.mon.stats.size).toBe(16)
  }
})
