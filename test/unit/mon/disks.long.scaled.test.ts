// The monitors' part in replacing and moving disks, in simulation.
import { expect, test } from 'vitest'
import { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { type EntityName, entity, errorCodeOf, fromUtf8, machineEntity, Options, utf8 } from '../../../src/base/mod.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { shareCapacity } from '../../../src/mon/core/osdmap/weights.ts'
import type { DiskRow, JoinReply, JoinRequest, MachineRow, OsdChange } from '../../../src/mon/types.ts'
import { formatKey, type KeyringEntry, MonClient, parseKey, parseKeyring } from '../../../src/msg/mod.ts'
import { seedsFor } from '../../support/seeds.ts'

const uuidOf = (n: number): string => `00000000-0000-4000-8000-${String(n).padStart(12, '0')}`

async function boot(seed: number, mons: number, osds: number, options = {}) {
  const cluster = new SimCluster({ seed, mons, osds, store: 'memory', commitMs: 1, options })
  await cluster.mkfs()
  cluster.startAll()
  const { world } = cluster
  const run = <T>(work: Promise<T>): Promise<T> => world.run(work, 10_000_000)
  const as = (name: string, secret: Uint8Array) => {
    const env = world.process(name)
    const options = new Options({ rados_mon_op_timeout_ms: 0 })
    const client = new MonClient({ env, monHosts: cluster.monEndpoints, name: entity(name), secret, options, log: env.log, services: [] })
    return async (args: Record<string, unknown>, data?: object): Promise<string> => {
      await client.start()
      const { rc, outs, out } = await client.command({ ...args, format: 'json' }, data && utf8(JSON.stringify(data)))
      if (rc < 0) throw new Error(`${errorCodeOf(rc)}: ${outs}`)
      return fromUtf8(out)
    }
  }
  const admin = as('client.admin', cluster.adminSecret)
  const until = async (isDone: () => boolean): Promise<void> => {
    for (let n = 0; !isDone() && n < 1200; n++) await world.sleep(250)
  }
  await run(until(() => cluster.unconverged === undefined))
  const osdsNow = async (): Promise<{ id: number; uuid: string }[]> =>
    JSON.parse(await admin({ prefix: 'osd dump' })).osds.map(({ osd, uuid }: { osd: number; uuid: string }) => ({ id: osd, uuid }))
  const first = await run(osdsNow())
  const charter = { store: 'memory', size: 3, options: {} }
  const announce = () =>
    admin({ prefix: 'machine announce' }, { name: 'one', host: 'a', mons: cluster.monNames, osds: first, mdss: [], rgws: [], charter })
  await run(announce())
  return { cluster, world, run, as, admin, until, first, announce }
}

const POOLS = [
  { name: 'three replicas', osds: 3, create: [{ prefix: 'osd pool create', pool: 'p', pg_num: 4, size: 3 }] },
  { name: 'two replicas', osds: 3, create: [{ prefix: 'osd pool create', pool: 'p', pg_num: 4, size: 2 }] },
  { name: 'one replica', osds: 3, create: [{ prefix: 'osd pool create', pool: 'p', pg_num: 2, size: 1, yes_i_really_mean_it: true }] },
  {
    name: '2+1 shards',
    osds: 4,
    create: [
      { prefix: 'osd erasure-code-profile set', name: 'e', profile: ['k=2', 'm=1'] },
      { prefix: 'osd pool create', pool: 'p', pg_num: 4, pool_type: 'erasure', erasure_code_profile: 'e' },
    ],
  },
]
const seeds = seedsFor({ long: 8, campaign: 100 })

test.each(seeds)('a replacement that the monitors allow loses no acknowledged write, whatever else has failed (seed %i)', async (seed) => {
  const pool = POOLS[seed % POOLS.length] as (typeof POOLS)[number]
  const { cluster, world, run, admin, until, first } = await boot(seed, 3, pool.osds)
  const random = new SimRandom(seed, 'disks')
  const uuids = first.map(({ uuid }) => uuid)
  const acknowledged: string[] = []
  const replace = async (id: number, successor: string): Promise<void> => {
    const change: OsdChange = { kind: 'replace', id, uuid: uuids[id] as string, successor, force: false }
    const send = (): Promise<string> => admin({ prefix: 'machine update', name: 'one' }, { change }).catch((error: Error) => error.message)
    let reply = await send()
    for (let n = 0; n < 300 && reply.startsWith('EAGAIN'); n++) reply = await world.sleep(random.below(200)).then(send)
    if (/^E(BUSY|AGAIN)/.test(reply)) return
    // As after a command that was killed.
    expect(await send()).toBe(reply)
    const name = `osd.${id}` as EntityName
    cluster.keyring.set(name, parseKeyring(reply).get(name) as KeyringEntry)
    cluster.emptyDisk(id)
    await cluster.mkfsOsd(id, successor)
    uuids[id] = successor
  }
  const scenario = async (): Promise<void> => {
    for (const command of pool.create) await admin(command)
    const io = await (await cluster.connect('client.writer')).openPool('p')
    for (let round = 0; round < 5; round++) {
      const [victim, other] = [random.below(pool.osds), random.below(pool.osds + 1)]
      // The victim receives writes that another OSD misses.
      if (other < pool.osds) cluster.kill(`osd.${other}`)
      for (let n = 0; n < 12; n++) {
        const name = `${round}.${n}`
        void io.writeFull(name, utf8(name)).then(() => acknowledged.push(name))
      }
      await world.sleep(random.below(8000))
      if (random.below(2) === 0) cluster.startAll()
      await world.sleep(random.below(300))
      cluster.kill(`osd.${victim}`)
      if (other !== victim && other < pool.osds && random.below(3) > 0) cluster.start(`osd.${other}`)
      const crash = world.sleep(random.below(3000)).then(async () => {
        const name = `mon.${cluster.monNames[random.below(3)]}`
        cluster.kill(name, { powerLoss: true })
        await world.sleep(random.below(1000))
        cluster.start(name)
      })
      await Promise.all([replace(victim, uuidOf(round)), crash])
      cluster.startAll()
      await world.sleep(random.below(2000))
    }
    await until(() => cluster.unconverged === undefined && acknowledged.length === 60)
    expect(cluster.unconverged, pool.name).toBeUndefined()
    expect(acknowledged).toHaveLength(60)
    for (const name of acknowledged) expect(fromUtf8(await io.read(name))).toBe(name)
  }
  await run(scenario())
  expect(cluster.violations).toEqual([])
  if (pool.name === 'three replicas') expect(uuids).not.toEqual(first.map(({ uuid }) => uuid))
})

test('an OSD without PGs reports its space as soon as it is up', async () => {
  const { run, world, admin } = await boot(1, 1, 2, { osd_stats_interval_ms: 60_000 })
  await run(world.sleep(100))
  const rows: DiskRow[] = JSON.parse(await run(admin({ prefix: 'disk ls' })))
  expect(rows.map(({ used_bytes }) => typeof used_bytes)).toEqual(['number', 'number'])
})

test('maps are trimmed while all PGs stay clean, and an OSD that has missed the trimmed maps rejoins', async () => {
  const { cluster, world, run, admin, until } = await boot(1, 1, 2, { paxos_max_versions: 10 })
  const churn = async (): Promise<number> => {
    for (let n = 0; n < 64; n++) await admin({ prefix: n % 2 ? 'osd unset' : 'osd set', key: 'noscrub' }).then(() => world.sleep(500))
    return JSON.parse(await admin({ prefix: 'osd dump' })).epoch
  }
  const scenario = async (): Promise<void> => {
    await admin({ prefix: 'osd pool create', pool: 'p', pg_num: 1, size: 1, yes_i_really_mean_it: true })
    const io = await (await cluster.connect('client.writer')).openPool('p')
    await io.writeFull('a', utf8('a'))
    const epoch = await churn()
    await expect(admin({ prefix: 'osd dump', epoch: epoch - 56 })).rejects.toThrow(/ENOENT/)
    // The only replica could not learn of skipped maps from a peer.
    const { acting_primary: only } = JSON.parse(await admin({ prefix: 'osd map', pool: 'p', object: 'a' }))
    cluster.kill(`osd.${only}`, { powerLoss: true })
    await churn()
    cluster.startAll()
    await until(() => cluster.unconverged === undefined)
    expect(fromUtf8(await io.read('a'))).toBe('a')
  }
  await run(scenario())
})

test.each(seeds.slice(0, Math.ceil(seeds.length / 2)))(
  'PGs that have lost all replicas can be created again, and other PGs keep their data (seed %i)',
  async (seed) => {
    const pool = POOLS[(seed + 1) % POOLS.length] as (typeof POOLS)[number]
    const { cluster, world, run, admin, until, first } = await boot(seed, 1, pool.osds)
    const scenario = async (): Promise<void> => {
      for (const command of pool.create) await admin(command)
      await admin({ prefix: 'osd pool set', pool: 'p', var: 'pg_num', val: '6' })
      const rados = await cluster.connect('client.writer')
      const io = await rados.openPool('p')
      await world.sleep(20_000)
      const places = new Map<string, { pgid: string; acting: number[] }>()
      for (const name of 'abcdefghijkl') {
        await io.writeFull(name, utf8(name))
        places.set(name, JSON.parse(await admin({ prefix: 'osd map', pool: 'p', object: name })))
      }
      const failed = places.get('a')?.acting ?? []
      // Too few shards are of no use either.
      const victims = first.filter(({ id }) => pool.name === '2+1 shards' || failed.includes(id))
      for (const { id } of victims) cluster.kill(`osd.${id}`)
      await world.sleep(30_000)
      for (const { id, uuid } of victims) {
        const change: OsdChange = { kind: 'replace', id, uuid, successor: uuidOf(id), force: true }
        const send = (): Promise<string> => admin({ prefix: 'machine update', name: 'one' }, { change })
        await admin({ prefix: 'osd down', ids: [String(id)] })
        const name = `osd.${id}` as EntityName
        cluster.keyring.set(name, parseKeyring(await send()).get(name) as KeyringEntry)
        cluster.emptyDisk(id)
        await cluster.mkfsOsd(id, uuidOf(id))
      }
      cluster.startAll()
      await world.sleep(new SimRandom(seed, 'delay').below(300))
      for (let n = 0; n < 6; n++) await rados.tellPg(`${io.poolId}.${n}`, { prefix: 'force-create' })
      await until(() => cluster.unconverged === undefined)
      expect(cluster.unconverged, pool.name).toBeUndefined()
      for (const [name, { acting }] of places) {
        const isLost = acting.every((osd) => victims.some(({ id }) => id === osd))
        expect(await io.read(name).then(fromUtf8, ({ code }) => code), pool.name).toBe(isLost ? 'ENOENT' : name)
      }
    }
    await run(scenario())
  },
)

test('a PG is not created again while an OSD that may have it is down', async () => {
  const { cluster, world, run, admin } = await boot(1, 1, 2)
  const scenario = async (): Promise<void> => {
    await admin({ prefix: 'osd pool create', pool: 'p', pg_num: 1, size: 1, yes_i_really_mean_it: true })
    await admin({ prefix: 'osd pool set', pool: 'p', var: 'pg_num', val: '2' })
    const rados = await cluster.connect('client.writer')
    const io = await rados.openPool('p')
    await world.sleep(10_000)
    await io.writeFull('a', utf8('a'))
    const { pgid, acting_primary: only } = JSON.parse(await admin({ prefix: 'osd map', pool: 'p', object: 'a' }))
    await cluster.stop(`osd.${only}`)
    await admin({ prefix: 'osd out', ids: [String(only)] })
    await expect(rados.tellPg(pgid, { prefix: 'force-create' })).rejects.toThrow(`osd.${only} is down and may have its data`)
    await admin({ prefix: 'osd lost', id: only, yes_i_really_mean_it: true })
    await world.sleep(2000)
    await expect(rados.tellPg(pgid, { prefix: 'query' })).rejects.toThrow(`run 'sepiola pg force-create ${pgid}'`)
    await rados.tellPg(pgid, { prefix: 'force-create' })
    await expect(io.read('a')).rejects.toMatchObject({ code: 'ENOENT' })
  }
  await run(scenario())
})

test('an erasure-coded PG with too few shards is not created again, and the command says so', async () => {
  const { cluster, world, run, admin } = await boot(1, 1, 3)
  const scenario = async (): Promise<void> => {
    await admin({ prefix: 'osd erasure-code-profile set', name: 'small', profile: ['k=2', 'm=1'] })
    await admin({ prefix: 'osd pool create', pool: 'p', pg_num: 1, pool_type: 'erasure', erasure_code_profile: 'small' })
    const rados = await cluster.connect('client.writer')
    await (await rados.openPool('p')).writeFull('a', utf8('a'))
    const { pgid, acting } = JSON.parse(await admin({ prefix: 'osd map', pool: 'p', object: 'a' }))
    await Promise.all(acting.slice(1).map((id: number) => cluster.stop(`osd.${id}`)))
    for (const id of acting.slice(1)) {
      await admin({ prefix: 'osd out', ids: [String(id)] })
      await admin({ prefix: 'osd lost', id, yes_i_really_mean_it: true })
    }
    await world.sleep(10_000)
    await expect(rados.tellPg(pgid, { prefix: 'force-create' })).rejects.toThrow('it is incomplete')
  }
  await run(scenario())
})

test("a machine's key replaces only its own OSDs, and takes over only an OSD that is down and whose key it has", async () => {
  const { cluster, world, run, as, admin, first, announce } = await boot(1, 1, 2)
  const scenario = async (): Promise<void> => {
    const key = formatKey(new Uint8Array(32).fill(2))
    const request: JoinRequest = { uuid: uuidOf(1), key, name: 'two', host: 'b', mons: 0, osds: [], mds: 0, rgw: 0 }
    await admin({ prefix: 'machine join' }, request)
    const two = as(machineEntity('two'), parseKey(key))
    const update = (data: object, name = 'two') => two({ prefix: 'machine update', name }, data)
    await update(request)
    const osd = first[1] as (typeof first)[number]
    const adopt = { kind: 'adopt', ...osd, key: formatKey((cluster.keyring.get('osd.1' as EntityName) as KeyringEntry).key) }
    const replace = { kind: 'replace', ...osd, successor: uuidOf(2), force: true }
    const places = async () => ({
      disks: (JSON.parse(await two({ prefix: 'disk ls' })) as DiskRow[]).map(({ machine }) => machine),
      machines: (JSON.parse(await two({ prefix: 'machine ls' })) as MachineRow[]).map(({ daemons }) => daemons),
    })
    await expect(update({ change: adopt })).rejects.toThrow(/EBUSY.*running on one, so this disk is a copy/)
    await cluster.stop('osd.1')
    await world.sleep(1000)
    await expect(update({ change: replace })).rejects.toThrow(/EACCES.*belongs to the machine one/)
    await expect(update({ change: replace }, 'one')).rejects.toThrow(/EACCES/)
    for (const wrong of [key, undefined]) await expect(update({ change: { ...adopt, key: wrong } })).rejects.toThrow(/outdated copy/)
    await expect(update({ change: { ...adopt, uuid: uuidOf(9) } })).rejects.toThrow(/ENOENT/)
    for (const change of [null, 1, {}, { ...adopt, id: '1' }, { ...replace, force: 1 }, { ...replace, successor: '' }])
      await expect(update({ change })).rejects.toThrow(/EINVAL/)

    const keyring = await update({ change: adopt })
    expect(keyring).not.toContain(adopt.key)
    expect(await update({ change: adopt })).toBe(keyring)
    // The first machine restarts with the OSD still in its cluster.json.
    await announce()
    expect(await places()).toEqual({ disks: ['one', 'two'], machines: [['mon.a', 'osd.0'], ['osd.1']] })
    await expect(admin({ prefix: 'machine update', name: 'one' }, { change: adopt })).rejects.toThrow(/outdated copy/)

    await update({ change: replace })
    // A machine that restarts in the middle of a replacement still lists the old uuid, which must not create an OSD.
    const reply: JoinReply = JSON.parse(await update({ ...request, osds: [osd.uuid] }))
    expect(reply.osds).toEqual([{ id: 1, uuid: uuidOf(2) }])
    expect(JSON.parse(await admin({ prefix: 'osd ls' }))).toEqual([0, 1])
  }
  await run(scenario())
})

const space = (total: number, used: number, free: number) => ({ total, used, free })
test.each([
  ['an OSD on its own disk gets all of it', [space(90, 0, 90)], [90]],
  ['new OSDs in one file system divide it', [space(90, 0, 90), space(90, 0, 90), space(90, 0, 90)], [30, 30, 30]],
  ['OSDs of fixed sizes that fit keep their sizes', [space(10, 0, 90), space(20, 0, 90)], [10, 20]],
  ['a small OSD leaves the rest to the others', [space(90, 0, 90), space(10, 0, 90), space(90, 0, 90)], [40, 10, 40]],
  ['data that was written after the others booted counts', [space(90, 0, 90), space(60, 0, 60)], [45, 45]],
  ['data that was written before the others booted counts', [space(60, 30, 30), space(60, 30, 30), space(30, 0, 30)], [30, 30, 30]],
])('%s', (_, osds, shares) => {
  expect(shareCapacity(osds)).toEqual(shares)
})
