// Ceph's own programs at the monitors: commands, statistics, the log and maps, also while daemons are lost.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { pgIdString } from '../../src/base/mod.ts'
import { cephOsdMap } from '../../src/ceph/mod.ts'
import { CephPrograms, lacks, PYTHON } from '../support/ceph-programs.ts'
import { spawn, UpCluster } from '../support/program.ts'
import { randomOsdMap } from '../support/random-osdmap.ts'
import { underFaults } from '../support/under-faults.ts'

const PATIENCE = { timeout: 60_000, interval: 200 }

describe.skipIf(await lacks('ceph', 'rados', 'osdmaptool', 'monmaptool', 'crushtool'))("Ceph's programs at three monitors", () => {
  let cluster: UpCluster
  let programs: CephPrograms
  beforeAll(async () => {
    cluster = await UpCluster.start(['--mons', '3', '--osds', '3', '--rgw', '0', '--mds', '0'])
    programs = new CephPrograms(cluster.dir)
    await ceph('osd pool create data 12')
    await programs.run('rados', ['-p', 'data', 'put', 'one', '-'], { input: 'x'.repeat(4096) })
  })
  afterAll(() => cluster?.stop())

  const ceph = (line: string, ...more: string[]) => programs.ok('ceph', ...line.split(' '), ...more)
  const python = (check: string) => programs.ok(PYTHON, join(import.meta.dirname, 'programs/ceph-monitors.py'), check)
  async function fetched(command: string): Promise<string> {
    const file = join(cluster.dir, command)
    await ceph(command, '-o', file)
    return file
  }
  const placedByCeph = async (file: string) =>
    (await programs.ok('osdmaptool', file, '--test-map-pgs-dump')).match(/^\d+\.\w+\t.*/gm)?.sort()

  test('type every command as with Ceph', () => python('typed'))
  test('are held to their capabilities and keys', () => python('capabilities'))
  test('get their options, and register services', () => python('services'))

  test('tell and ping one monitor, and hear what the manager does not support', async () => {
    expect(JSON.parse(await ceph('tell mon.b mon_status'))).toMatchObject({ name: 'b', rank: 1 })
    expect(JSON.parse(await ceph('ping mon.c'))).toMatchObject({ mon_status: { name: 'c' } })
    expect(JSON.parse(await ceph('balancer status'))).toMatchObject({ active: true, mode: 'upmap' })
    expect(await programs.run('ceph', ['orch', 'ls'])).toMatchObject({
      code: 95,
      stderr: expect.stringContaining('the manager does not support this'),
    })
  })

  test("show Sepiola's statistics", async () => {
    const pools = [{ name: 'data', num_objects: 1, num_object_copies: 3, size_bytes: 3 * 4096, write_ops: 1, write_bytes: 4096 }]
    await expect.poll(() => programs.json('rados', 'df', '-p', 'data'), PATIENCE).toMatchObject({ pools, total_objects: 1 })
    expect(await ceph('df')).toMatch(/data +\d+ +12 +4 KiB +1 +12 KiB/)
  })

  test('follow the OSDMap', () => python('maps'))

  test('fetch maps that their tools read, and place every PG where sepiola does', async () => {
    await cluster.ok('osd', 'primary-affinity', '0', '0.5')
    type Pg = { pgid: string; acting: number[]; acting_primary: number }
    const { pg_stats } = await cluster.json<{ pg_stats: Pg[] }>('pg', 'ls')
    expect(await placedByCeph(await fetched('osd getmap'))).toEqual(
      pg_stats.map((pg) => `${pg.pgid}\t[${pg.acting}]\t${pg.acting_primary}`).sort(),
    )
    expect(await programs.ok('monmaptool', '--print', await fetched('mon getmap'))).toMatch(/2: v2:127.0.0.1:\d+\/0 mon.c/)
    expect(await programs.ok('crushtool', '-d', await fetched('osd getcrushmap'))).toContain('device 2 osd.2')
  })

  test('place the PGs of random maps as Sepiola does', async () => {
    const file = join(cluster.dir, 'random map')
    for (let seed = 0; seed < 20; seed++) {
      const map = randomOsdMap(seed)
      writeFileSync(file, cephOsdMap(map))
      const pgs = [...map.pools.keys()].flatMap((pool) => [...map.pgsOfPool(pool)])
      const placed = pgs.map((pg) => `${pgIdString(pg)}\t[${map.pgToUpActing(pg).acting}]\t${map.pgToUpActing(pg).actingPrimary}`)
      expect(await placedByCeph(file), `seed ${seed}`).toEqual(placed.sort())
    }
  })

  test('keep working while an OSD and the leader are killed and restarted', async () => {
    const watcher = spawn('ceph', ['-w'], { env: { ...process.env, ...programs.env, PYTHONUNBUFFERED: '1' } })
    onTestFinished(() => void watcher.kill('SIGKILL'))
    let watched = ''
    watcher.stdout.on('data', (chunk) => (watched += chunk))
    await expect.poll(() => ceph('log begun').then(() => watched), PATIENCE).toMatch(/health: .*begun/s)
    const faults = underFaults(
      cluster,
      async () => {
        expect(await ceph('-s')).toContain('osd: 3 osds')
        expect(await ceph('osd tree')).toMatch(/osd\.0 +up/)
        expect(await ceph('health detail')).toMatch(/^HEALTH_/)
        expect(await ceph('osd df')).toContain('TOTAL')
      },
      async (round) => {
        expect(await programs.run('ceph', ['osd', 'pool', 'create', `p${round}`, '1'])).toMatchObject({
          code: 0,
          stderr: expect.stringContaining('created'),
        })
        expect(await ceph(`auth get-or-create client.c${round} mon`, 'allow r')).toContain('key = AQ')
        expect(await programs.ok('rados', 'df')).toContain(`p${round} `)
      },
    )
    await Promise.all([python('snapshots'), faults.finally(() => ceph('config-key set enough'))])
    await ceph('log all are back')
    await expect.poll(() => watched, PATIENCE).toMatch(/is new leader.*osd\.1 .*boot.*client\.admin \[INF\] all are back/s)
  })

  test('remove monitors, and follow to a monitor that they were not started with', async () => {
    const watcher = spawn('ceph', ['-w'], { env: { ...process.env, ...programs.env, PYTHONUNBUFFERED: '1' } })
    onTestFinished(() => void watcher.kill('SIGKILL'))
    let watched = ''
    watcher.stdout.on('data', (chunk) => (watched += chunk))
    await expect.poll(() => watched, PATIENCE).toContain('health: ')
    await cluster.ok('cluster', 'add-mon')
    await expect.poll(() => watched, PATIENCE).toContain('a,b,c,d in quorum')
    await ceph('mon remove a')
    for (const name of ['b', 'c']) await cluster.ok('mon', 'rm', name)
    await expect.poll(() => ceph('log followed').then(() => watched), PATIENCE).toContain('followed')
  })
})
