// Simulated monitors whose PGs take several slices to place and to transfer, under faults.

import { expect, test } from 'vitest'
import { fromUtf8 } from '../../../src/base/mod.ts'
import type { OSDMap } from '../../../src/maps/mod.ts'
import type { DaemonMessage } from '../../../src/mon/core/common/service.ts'
import type { Monitor } from '../../../src/mon/mod.ts'
import { seedsFor } from '../../support/seeds.ts'
import { MapDriver } from './core/map-driver.ts'
import { names, started } from './sim-monitors.ts'

const SEEDS = seedsFor({ short: 2, campaign: 50 }, [485_967_376])
const PGS = 1200

test.each(SEEDS)('every monitor reports the states of the newest map, also after it has restarted (seed %i)', async (seed) => {
  const cluster = await started(seed)
  const { world } = cluster
  const monitor = (name: string): Monitor => cluster.monitors.get(name) as Monitor
  const run = async (name: string, args: object): Promise<string> => {
    const reply = await world.run(monitor(name).command(args))
    expect(reply.rc, reply.outs).toBe(0)
    return fromUtf8(reply.out)
  }
  await run('a', { prefix: 'config set', who: 'mon', name: 'mon_max_pg_per_osd', value: '2000' })
  await run('a', { prefix: 'osd pool create', pool: 'data', pg_num: String(PGS), size: '2' })
  await world.run(1000)
  const map = monitor('a').daemon.services.osdmap.map as OSDMap
  const pgs = [...map.pgsOfPool(1)].map((pg) => ({ pg, state: ['active', 'clean'], reportedEpoch: map.epoch, objects: 1 }))
  for (const name of names)
    monitor(name).daemon.services.pgmap.handle({ type: 'PgStats', body: { pgs } } as unknown as DaemonMessage, new MapDriver().context)

  for (let round = 0; round < 3; round++) {
    // One monitor keeps running, because the reports are only in memory.
    const victims = names.toSpliced(world.random.below(3), 1).slice(world.random.below(2))
    for (const name of victims) world.kill(`mon.${name}`, { powerLoss: false })
    await world.run(world.random.below(2000))
    await world.run(Promise.all(victims.map((name) => cluster.start(name))))
    await run(world.random.pick(names), { prefix: 'osd crush add-bucket', name: `rack${round}`, type: 'rack' })
    // An unplaced PG would be unknown. So would a PG whose report has not arrived, but its object would be missing too.
    const { pg_summary } = JSON.parse(await run(world.random.pick(names), { prefix: 'pg stat', format: 'json' }))
    expect(pg_summary.num_pg_by_state.find(({ name }: { name: string }) => name !== 'unknown')?.num ?? 0).toBe(pg_summary.num_objects)
    await world.run(() => names.every((name) => monitor(name).quorum.length === 3))
    await world.run(100)
    for (const name of names) expect(await run(name, { prefix: 'pg stat' })).toContain(`${PGS} stale+active+clean`)
  }
  expect(cluster.fatal).toEqual([])
})
