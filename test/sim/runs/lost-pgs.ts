// The `lostpgs` workload, in which OSDs lose the metadata records of PGs. The loss affects one replica, two of three, the replicas that
// took the last writes while the third was down, or the only replica. A PG must become active if a running OSD has all acknowledged writes.
// Otherwise it must serve no request and report that in health, and its objects must stay on the disks.
import { type LogSink, SimRandom } from '../../../src/env/sim/mod.ts'
import type { Pg } from '../../../src/osd/pg/pg.ts'
import { scrubAll } from '../checks/end-checks.ts'
import { Owners } from '../clients/owners.ts'
import type { Counts } from '../job.ts'
import { boot, CONVERGE_MS_MAX, clusterOf, heal, makePool, planOf, runScenario, step, type Verdict } from '../scenario.ts'
import { putRecords, type Records, recordsOf } from './lost-records.ts'

const POOL = 'lost'
const kinds = ['one', 'two', 'latest', 'only'] as const

type Loss = (records: Map<string, Uint8Array>, omap: string, random: SimRandom) => void
const RECORD = 'record'
const removed = (records: Map<string, Uint8Array>, isGone: (key: string) => boolean): void => {
  for (const key of [...records.keys()]) if (isGone(key)) records.delete(key)
}
/**
 * The kinds of loss. The keys of a block store's records (FORMATS.md) start with P for an omap key, O for an object and C for a collection.
 */
const losses: Readonly<Record<string, Loss>> = {
  record: (records, omap) => records.delete(`P${omap}${RECORD}`),
  damagedRecord: (records, omap) => {
    const key = `P${omap}${RECORD}`
    const bad = Uint8Array.from(records.get(key) as Uint8Array)
    bad[bad.length >> 1] = (bad[bad.length >> 1] as number) ^ 0xff
    records.set(key, bad)
  },
  all: (records, omap) => removed(records, (key) => key.startsWith(`P${omap}`)),
  /** Loses some of the OSD's maps, or the superblock that lists them. */
  maps: (records, _omap, random) => {
    const maps = mapKeysOf(records)
    const from = random.below(maps.length)
    const gone = new Set(maps.slice(from, from + 1 + random.below(maps.length)))
    removed(records, (key) => gone.has(key))
  },
  /** Loses the metadata object of a random PG. Its name is empty, so its key is 25 bytes long. */
  object: (records, _omap, random) => {
    const metas = [...records.keys()].filter((key) => key.startsWith('O') && key.length === 25 && key.endsWith('\xff'.repeat(8)))
    if (metas.length > 0) records.delete(random.pick(metas))
  },
  collection: (records, _omap, random) => {
    const collections = [...records.keys()].filter((key) => key.startsWith('C') && key !== 'Cmeta')
    if (collections.length > 0) records.delete(random.pick(collections))
  },
}
/** Returns the keys of the OSD's maps from the oldest to the newest, and then the key of the superblock. */
const mapKeysOf = (records: Records): string[] =>
  [...records.keys()].filter((key) => key.startsWith('P') && /^(full\.|superblock$)/.test(key.slice(9))).sort()
const omapsOf = (records: Records): string[] =>
  [...records.keys()].flatMap((key) => (key.startsWith('P') && key.slice(9) === RECORD ? [key.slice(1, 9)] : []))

export async function runLostPgsSeed(
  seed: number,
  { log }: { log?: LogSink; plain?: boolean } = {},
): Promise<Verdict & { readonly operations: Counts; readonly faultCounts: Counts }> {
  const kind = kinds[seed % kinds.length] as (typeof kinds)[number]
  const random = new SimRandom(seed, 'lost pgs')
  const drawn = planOf(seed, new SimRandom(seed, 'plan'), { snapshots: false, coordination: false, changePgNum: false, plain: true })
  const isSingle = kind === 'only'
  const plan = { ...drawn, store: 'block' as const, size: isSingle ? 2 : 3, minSize: isSingle ? 1 : 2 }
  const cluster = clusterOf(seed, plan, log)
  cluster.mayLoseRecords = true
  const { world } = cluster
  const owners = new Owners(cluster, { seed, pool: POOL, clients: 3, objects: 8 })
  const faultCounts: Record<string, number> = { [kind]: 1 }

  /** Damages the records of some or all PGs of a stopped OSD. @returns false if it has lost only earlier maps, which it may never read again. */
  const lose = (id: number, ofAll: boolean): boolean => {
    const before = [...recordsOf(cluster, `osd.${id}`)]
    const records = new Map(before)
    const earlierMaps = mapKeysOf(records).slice(0, -2)
    const omaps = random.shuffle(omapsOf(records))
    const count = ofAll ? omaps.length : 1 + random.below(omaps.length)
    for (const omap of omaps.slice(0, count)) {
      const name = random.pick(Object.keys(losses).filter((one) => !ofAll || !['object', 'collection', 'maps'].includes(one)))
      ;(losses[name] as Loss)(records, omap, random)
      cluster.countFault(faultCounts, name)
    }
    putRecords(cluster, `osd.${id}`, records)
    return before.some(([key, value]) => records.get(key) !== value && !earlierMaps.includes(key))
  }
  const startAll = async (ids: readonly number[]): Promise<void> => {
    for (const id of random.shuffle([...ids])) {
      cluster.start(`osd.${id}`)
      if (random.chance(0.5)) await world.run(random.float() * 3000)
    }
  }
  const stopAll = async (ids: readonly number[]): Promise<void> => {
    for (const id of ids) {
      // A clean shutdown leaves nothing in the store's own log that would restore the lost records.
      await world.run(cluster.stop(`osd.${id}`), 60_000)
      await world.run(random.float() * 1000)
    }
  }
  const whole = (): boolean =>
    cluster.unconverged === undefined && [...cluster.osds.values()].every(({ daemon }) => daemon.lostRecords.doubtfulPgs === 0)
  const quiet = async (): Promise<void> => {
    owners.stopped = true
    await step(cluster, 'exit of the clients', () => owners.running === 0, CONVERGE_MS_MAX)
  }
  const health = async (): Promise<string> => {
    await world.sleep(6000)
    const rados = await cluster.connect('client.health')
    const { out } = await rados.monCommand({ prefix: 'health', detail: 'detail', format: 'json' })
    await rados.close()
    cluster.kill('client.health')
    return new TextDecoder().decode(out)
  }

  /** Some OSDs lose records while another has everything. The clients continue, and an intact OSD may crash meanwhile. */
  const borne = async (lossy: readonly number[]): Promise<void> => {
    await world.run(random.float() * 1500)
    await stopAll(lossy)
    const mustReport = lossy.map((id) => lose(id, false)).includes(true)
    await startAll(lossy)
    if (random.chance(0.5)) {
      const other = random.pick(cluster.osdIds.filter((id) => !lossy.includes(id)))
      await world.run(random.float() * 2000)
      cluster.kill(`osd.${other}`)
      await world.run(random.float() * 2000)
      cluster.start(`osd.${other}`)
    }
    await world.run(500)
    const isReported = (await world.run(health(), 60_000)).includes('OSD_RECORDS_LOST')
    if (mustReport && !isReported) cluster.violation('health does not report the lost records')
    await step(cluster, 'recovery of all replicas', whole, CONVERGE_MS_MAX)
  }

  /** Checks the PGs that have lost every up-to-date replica. They must serve no request, and their objects must stay on the disks. */
  const silent = async (isLost: (pg: Pg) => boolean): Promise<void> => {
    const rados = await world.run(cluster.connect('client.hopeful'), 60_000)
    const io = await world.run(rados.openPool(POOL), 60_000)
    const answered = new Set<string>()
    for (const name of owners.names) {
      const answer = (): void => void answered.add(name)
      io.read(name).then(answer, answer)
    }
    await world.run(15_000)
    const serving = [...cluster.osds.values()].flatMap(({ daemon }) => [...daemon.pgs.values()]).filter(({ core }) => core.isPrimary)
    for (const pg of serving) {
      if (isLost(pg) === (pg.core.phase === 'active')) cluster.violation(`${pg.cid} is ${pg.core.phase}, lost: ${isLost(pg)}`)
    }
    if (serving.every(isLost) && answered.size > 0) cluster.violation(`${[...answered]} were served by PGs that have lost their records`)
    cluster.kill('client.hopeful')
    const keys = cluster.osdIds.flatMap((id) => [...recordsOf(cluster, `osd.${id}`).keys()]).filter((key) => key.startsWith('O'))
    for (const name of owners.model.keys()) {
      if (!keys.some((key) => key.includes(`\0\0${name}\0\0`))) cluster.violation(`${name} is no longer on any disk`)
    }
    const said = await world.run(health(), 60_000)
    for (const word of ['OSD_RECORDS_LOST', 'incomplete'])
      if (!said.includes(word)) cluster.violation(`health does not report ${word}: ${said}`)
  }
  const latest = async (): Promise<void> => {
    await world.run(1000 + random.float() * 1000)
    await quiet()
    const away = random.pick(cluster.osdIds)
    const others = cluster.osdIds.filter((id) => id !== away)
    await step(cluster, 'rest', whole, CONVERGE_MS_MAX)
    const before = new Map(owners.model)
    await stopAll([away])
    owners.start()
    await world.run(1000 + random.float() * 3000)
    await quiet()
    await stopAll(others)
    for (const id of others) lose(id, true)
    await startAll(cluster.osdIds)
    await silent(() => true)
    // After `osd lost`, the state of the third OSD is authoritative.
    await stopAll(others)
    for (const id of others) await world.run(cluster.insist({ prefix: 'osd lost', id: String(id), sure: '--yes-i-really-mean-it' }), 60_000)
    await startAll(others)
    owners.model.clear()
    for (const [name, text] of before) owners.model.set(name, text)
  }

  const scenario = async (): Promise<void> => {
    await cluster.mkfs()
    await boot(cluster, 'pool', async (rados) => {
      await makePool(cluster, rados, POOL, plan)
      if (!isSingle) return
      await cluster.insist({ prefix: 'osd pool set', pool: POOL, var: 'size', val: '1', yes_i_really_mean_it: true })
    })
    owners.start()
    const [first = 0, second = 1] = random.shuffle([...cluster.osdIds])
    if (kind === 'one') {
      await borne([first])
      await borne([second])
    } else if (kind === 'two') await borne([first, second])
    else if (kind === 'latest') await latest()
    else {
      await world.run(1000 + random.float() * 2000)
      await quiet()
      const holders = cluster.osdIds.filter((id) =>
        [...(cluster.osds.get(id)?.daemon.pgs.values() ?? [])].some(({ core }) => core.isPrimary),
      )
      const holder = random.pick(holders)
      await stopAll([holder])
      lose(holder, true)
      await startAll([holder])
      await silent(({ core }) => core.now.acting.includes(holder))
      return
    }
    if (owners.running > 0) await quiet()
    await step(cluster, 'recovery of all replicas', whole, CONVERGE_MS_MAX)
    // A loss must be detected only once.
    await stopAll([first])
    await startAll([first])
    await step(cluster, 'convergence after the restart', () => cluster.unconverged === undefined, CONVERGE_MS_MAX)
    if (cluster.osds.get(first)?.daemon.lostRecords.doubtfulPgs)
      cluster.violation(`osd.${first} reports lost records again after a restart`)
    heal(cluster)
    await world.run(scrubAll(cluster), 240_000)
    const rados = await world.run(cluster.connect('client.final'), 60_000)
    const io = await world.run(rados.openPool(POOL), 60_000)
    for (const name of owners.names) await world.run(owners.check(io, name), 60_000)
  }
  const verdict = await runScenario(
    seed,
    cluster,
    scenario,
    () => `${kind} ${JSON.stringify({ ...owners.counts, ...faultCounts })}\n${cluster.describe()}\n${world.logLines.slice(-40).join('\n')}`,
  )
  return { ...verdict, operations: { ...owners.counts }, faultCounts }
}
