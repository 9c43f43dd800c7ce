// Slow operations: counted once they are old, reported to the monitors, and cleared when they complete.
import { expect, test } from 'vitest'
import { opsInFlight, slowOps } from '../../../../src/osd/clients/op-tracker.ts'
import { cleanCluster, POOL } from '../harness.ts'

test('an operation that waits for a replica is slow, named, and not any more once it is answered', async () => {
  const cluster = await cleanCluster({ seed: 5, options: { osd_heartbeat_grace_ms: 600_000 } })
  const { world, mon } = cluster
  const client = cluster.client()
  await world.run(client.write('a', 'x'))
  const { actingPrimary, acting } = mon.map.pgToUpActing({ pool: POOL, seed: 0 })
  const osd = cluster.osd(actingPrimary)
  cluster.pause(acting.find((id) => id !== actingPrimary) as number)
  const waiting = client.write('a', 'y')
  await world.run(5000)
  expect(slowOps(osd, 10_000)).toEqual({ count: 0, oldestMs: 0 })
  expect(opsInFlight(osd)).toMatchObject({
    num_ops: 1,
    ops: [{ description: expect.stringMatching(/^osd_op\(client\.test.* 1\.0 .*\[writeFull\]\)$/) }],
  })
  await world.run(6000)
  expect(slowOps(osd, 10_000).count).toBe(1)
  expect(slowOps(osd, 10_000).oldestMs).toBeGreaterThan(10_000)
  expect(opsInFlight(osd, 60_000).num_ops).toBe(0)
  cluster.resume(acting.find((id) => id !== actingPrimary) as number)
  await world.run(waiting, 60_000)
  expect(slowOps(osd, 10_000).count).toBe(0)
  expect(opsInFlight(osd)).toEqual({ ops: [], num_ops: 0 })
})
