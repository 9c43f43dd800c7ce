// Clients of Ceph's protocol with keys of both types, in simulation. Their tickets expire within seconds while daemons fail.
import { expect, test } from 'vitest'
import { type CephKeyType, cephKey, fromUtf8, utf8 } from '../../../src/base/mod.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { formatKeyring } from '../../../src/msg/mod.ts'
import { seedsFor } from '../../support/seeds.ts'
import { CephClients } from '../clients/ceph-clients.ts'
import { boot, clusterOf, FaultLanes, heal, makePool, planOf, reportFailure, runScenario, step } from '../scenario.ts'

const SEEDS = seedsFor({ long: 3, campaign: 200 })
const APPENDS = 30
const FAULTS = ['kill -9', 'crashMons', 'restart', 'resets']
const TYPES: readonly CephKeyType[] = ['aes256k', 'aes']

async function runSeed(seed: number): Promise<Record<string, number>> {
  const random = new SimRandom(seed, 'plan')
  const drawn = planOf(seed, random, { snapshots: false, coordination: false, changePgNum: false, plain: true })
  const plan = { ...drawn, store: 'memory' as const, options: { ...drawn.options, auth_service_ticket_ttl_ms: 8000 } }
  const cluster = clusterOf(seed, plan, undefined)
  const { world } = cluster
  const clients = new CephClients(cluster)
  let [connected, finished] = [0, 0]

  const work = async (id: CephKeyType): Promise<void> => {
    const key = cephKey(id, random.bytes(32))
    const keyring = formatKeyring(new Map([[`client.${id}`, { key, caps: { mon: 'allow r', osd: 'allow rw' } }]]))
    await cluster.insist({ prefix: 'auth import' }, { input: utf8(keyring) })
    const io = await (await clients.connect(`client.${id}`, { id, key })).openPool('data')
    connected++
    for (let n = 0; n < APPENDS; n++) await Promise.all([io.append(id, utf8('x')), world.sleep(500)])
    if (fromUtf8(await io.read(id)) !== 'x'.repeat(APPENDS)) cluster.violation(`the object of client.${id} does not read back as written`)
    finished++
  }
  const scenario = async (): Promise<void> => {
    await cluster.mkfs()
    await boot(cluster, 'pool', (rados) => makePool(cluster, rados, 'data', plan))
    for (const type of TYPES) work(type).catch(reportFailure(cluster, `the client with an ${type} key`))
    await step(cluster, 'connections', () => connected === TYPES.length, 60_000)
    const faults = new FaultLanes(cluster, random)
    faults.startRandom(FAULTS, 2000)
    await world.run(world.sleep(12_000), 60_000)
    await faults.end()
    heal(cluster)
    await step(cluster, 'the last appends', () => finished === TYPES.length, 240_000)
  }
  const { ok, report } = await runScenario(seed, cluster, scenario, () => [...clients.waiting, cluster.describe()].join('\n'))
  expect(ok, `seed ${seed}: ${report}`).toBe(true)
  return clients.counts
}

test('clients with aes256k and aes keys renew their tickets and keep their identities through failures', {
  timeout: 3_600_000,
}, async () => {
  const counts: Record<string, number>[] = []
  for (const seed of SEEDS) counts.push(await runSeed(seed))
  for (const event of ['ticketsRenewed', 'idsReclaimed'])
    expect(
      counts.some((each) => each[event]),
      event,
    ).toBe(true)
})
