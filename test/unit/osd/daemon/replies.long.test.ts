// Batched replies to writes. They save messages, and never acknowledge a write that is not durable.
import { expect, test } from 'vitest'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { cleanCluster, type TestCluster } from '../harness.ts'

const names = Array.from({ length: 64 }, (_, i) => `o${i}`)

test('writes of several PGs that one commit has made durable are told in one message', async () => {
  const cluster = await cleanCluster({ pgNum: 8 })
  const client = cluster.client()
  cluster.network.sent.clear()
  expect(new Set(await cluster.world.run(Promise.all(names.map((name) => client.write(name, name)))))).toEqual(new Set([0]))
  expect(cluster.network.sent.get('RepOp')).toBe(128)
  expect(cluster.network.sent.get('RepOpReply')).toBeLessThan(64)
})

const faults: Record<string, (cluster: TestCluster, osd: number) => Promise<void>> = {
  async 'an OSD restarts'(cluster, osd) {
    cluster.kill(osd)
    await cluster.start(osd)
  },
  async 'an OSD hears nothing until its PGs are in new intervals'(cluster, osd) {
    cluster.pause(osd)
    await cluster.world.run(30_000)
    cluster.resume(osd)
  },
  async 'the sessions of an OSD are lost'(cluster, osd) {
    cluster.isolate(osd)
    await cluster.world.run(30_000)
    cluster.heal()
  },
}

test.each(Object.keys(faults))('%s while replies are in flight: all acknowledged writes survive a crash of all OSDs', async (fault) => {
  for (let seed = 1; seed <= 6; seed++) {
    const random = new SimRandom(seed, fault)
    const cluster = await cleanCluster({ seed, pgNum: 4 })
    const client = cluster.client()
    const acknowledged: string[] = []
    cluster.network.sent.clear()
    for (const name of names) void client.write(name, name).then((result) => result === 0 && acknowledged.push(name))
    const replies = 1 + random.below(4)
    await cluster.world.run(() => (cluster.network.sent.get('RepOpReply') ?? 0) >= replies)
    await faults[fault]?.(cluster, random.below(3))
    const enough = 1 + random.below(names.length)
    await cluster.world.run(() => acknowledged.length >= enough)
    const promised = [...acknowledged]
    for (const osd of [0, 1, 2]) cluster.kill(osd)
    // No client makes good by sending again what was lost.
    client.endpoint.alive = false
    client.frozen = true
    await cluster.startAll()
    await cluster.waitClean()
    const reader = cluster.client()
    expect(await cluster.world.run(Promise.all(promised.map((name) => reader.read(name))))).toEqual(promised)
    expect([await cluster.differences(), cluster.fatal]).toEqual([[], []])
  }
})
