// Three monitors in simulation under power loss, partitions and pauses, while clients at each monitor change and read one option. No
// acknowledged change is lost, and no monitor serves a stale value.
import { describe, expect, it } from 'vitest'
import { fromUtf8, SepiolaError } from '../../../src/base/mod.ts'
import type { MonClient } from '../../../src/msg/mod.ts'
import { hosts, names, SimMonitors } from './sim-monitors.ts'

const OPTION = 'osd_client_message_cap'

class SimCluster extends SimMonitors {
  acknowledged = 0
  reads = 0
  changes = 0
  #next = 0
  running = true

  async writer(client: MonClient): Promise<void> {
    while (this.running) {
      const n = ++this.#next
      const reply = await client.command({ prefix: 'config set', who: 'osd', name: OPTION, value: String(n) }, undefined, {
        timeoutMs: 600_000,
      })
      if (reply.rc !== 0) throw new Error(`config set: ${reply.rc} ${reply.outs}`)
      this.acknowledged = n
      this.changes++
      await this.world.sleep(50)
    }
  }
  async reader(client: MonClient, name: string): Promise<void> {
    while (this.running) {
      const least = this.acknowledged
      try {
        const reply = await client.command({ prefix: 'config get', who: 'osd', key: OPTION }, undefined, { timeoutMs: 3000 })
        const value = Number(fromUtf8(reply.out))
        if (least > 0 && value < least) throw new Error(`mon.${name} answered ${value} after ${least} was acknowledged`)
        this.reads++
      } catch (error) {
        if (!(error instanceof SepiolaError) || error.code !== 'ETIMEDOUT') throw error
      }
      await this.world.sleep(80)
    }
  }
}

async function run(seed: number): Promise<SimCluster> {
  const cluster = new SimCluster(seed)
  const { world } = cluster
  await cluster.mkfs()
  await world.run(Promise.all(names.map((name) => cluster.start(name))))
  const writer = cluster.client('writer', hosts)
  const readers = names.map((name, i) => ({ name, client: cluster.client(`reader.${name}`, [hosts[i] as { host: string; port: number }]) }))
  await world.run(Promise.all([writer.start(), ...readers.map(({ client }) => client.start())]), 60_000)
  // A failed expectation of a client ends the run.
  let broken: Error | undefined
  const clients = Promise.all([cluster.writer(writer), ...readers.map(({ client, name }) => cluster.reader(client, name))]).catch(
    (error) => {
      broken = error as Error
    },
  )
  const { random } = world
  const failed = (): boolean => broken !== undefined
  for (let step = 0; step < 25 && !failed(); step++) {
    cluster.injectFault()
    await world.run(200 + random.below(2500))
  }
  cluster.heal()
  const changes = cluster.changes
  if (!failed()) await world.run(() => failed() || cluster.changes > changes + 20, 60_000)
  cluster.running = false
  await world.run(clients, 700_000)
  if (broken) throw broken
  return cluster
}

describe('monitors in simulation', () => {
  it('keep what they acknowledged and never answer from the past', async () => {
    let changes = 0
    let reads = 0
    for (let seed = 1; seed <= 5; seed++) {
      try {
        const cluster = await run(seed)
        expect(cluster.fatal).toEqual([])
        changes += cluster.changes
        reads += cluster.reads
      } catch (error) {
        throw new Error(`seed ${seed}: ${(error as Error).message}`, { cause: error })
      }
    }
    expect(changes).toBeGreaterThan(200)
    expect(reads).toBeGreaterThan(200)
  })

  it('are the same run from the same seed', async () => {
    const hashes: string[] = []
    for (let i = 0; i < 2; i++) hashes.push((await run(3)).world.traceHash)
    expect(hashes[0]).toBe(hashes[1])
  })
})
