// Read leases across several failovers: a new primary must also wait for the lease that its predecessor was waiting for.
import { expect, test } from 'vitest'
import { cleanCluster, PG } from '../harness.ts'

test('a lease that a silent primary may hold outlives a clean interval in between', async () => {
  for (const seed of [1, 2, 3, 4]) {
    const cluster = await cleanCluster({ seed, osds: 5 })
    const { world, mon } = cluster
    const primary = (): number => mon.map.pgToUpActing(PG).actingPrimary
    const fresh = cluster.client('client.fresh')
    const stale = cluster.client('client.stale')
    await world.run(fresh.write('a', 'old'))
    expect(await world.run(stale.read('a'))).toBe('old')
    const first = primary()
    stale.frozen = true
    // The administrator marks it down, which it does not learn. It is not known to be dead, because it is still running.
    cluster.isolate(first)
    mon.markDown(first, false)
    mon.markOut(first)
    await world.run(() => primary() !== first, 5000)
    const second = primary()
    // Others have all its data before its lease has run out.
    await world.run(1000)
    expect(cluster.osd(first).pgs.get('1.0')?.core.isReadable()).toBe(true)
    cluster.kill(second)
    await world.run(() => primary() !== second && primary() >= 0, 10_000)
    let written = false
    fresh.write('a', 'new').then(() => {
      written = true
    })
    while (!written) {
      await world.run(20)
      if (written) break
      expect(world.nowMs).toBeLessThan(60_000)
    }
    let seen: unknown
    stale.read('a').then((value) => {
      seen = value
    })
    await world.run(500)
    expect(seen).not.toBe('old')
    cluster.heal()
    stale.frozen = false
    stale.objecter.useMap(mon.map)
    await world.run(() => seen !== undefined, 60_000)
    expect(seen).toBe('new')
  }
})
