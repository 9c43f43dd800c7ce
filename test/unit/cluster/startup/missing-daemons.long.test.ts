// A cluster in which some daemons cannot start. The others serve and the caller is notified, or the start fails if too few daemons remain.
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { Cluster, type ClusterStatus } from '../../../../cluster/mod.ts'
import { type PgView, readinessOf } from '../../../../cluster/startup/readiness.ts'
import { allClean } from '../../../../cluster/startup/status.ts'
import { hasCluster, parseDaemonId, readLayout } from '../../../../src/datadir/layout.ts'

describe('inside a program', () => {
  let parent: string
  let dir: string
  /** As it was when it ended in order. */
  let whole: string
  const options = { mode: 'inline', store: 'block' } as const
  const text = new TextEncoder().encode('still here')
  beforeAll(async () => {
    parent = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
    dir = join(parent, 'cluster')
    whole = join(parent, 'whole')
    const cluster = await Cluster.start({ ...options, dir, mons: 3, osds: 3, rgw: 0 })
    const rados = await cluster.connect()
    await rados.createPool('data', { pgNum: 4 })
    await (await rados.openPool('data')).writeFull('a', text)
    await rados.close()
    await cluster.stop()
    cpSync(dir, whole, { recursive: true })
  })
  afterAll(() => rmSync(parent, { recursive: true, force: true }))

  const damage = (osd: string): void => writeFileSync(join(dir, osd, 'block'), 'garbage'.repeat(1000))
  const restore = (daemon: string): void => {
    rmSync(join(dir, daemon), { recursive: true })
    cpSync(join(whole, daemon), join(dir, daemon), { recursive: true })
  }

  test('without one OSD and one monitor: both are named, and come back once they have been put right', async () => {
    damage('osd.1')
    rmSync(join(dir, 'mon.b', 'store.db'), { recursive: true })
    const warnings: string[] = []
    const cluster = await Cluster.start({ ...options, dir, onWarning: (warning) => warnings.push(warning) })
    try {
      expect(cluster.startedHealth).toBe('HEALTH_WARN')
      expect(warnings).toEqual([
        expect.stringMatching(/^mon\.b could not start: .*mon\.b.*\n.*cluster\.start\('mon\.b'\)\n.*cluster\.rebuildMonitor\('mon\.b'\)/),
        expect.stringMatching(
          /^osd\.1 could not start: .*superblocks .* are missing or damaged; .*fsck .*osd\.1 --repair'.*\n.*\n.*osd purge 1 .*cluster\.addOsd\(\)/,
        ),
        expect.stringMatching(/^the cluster is up without mon\.b and osd\.1: HEALTH_WARN, 2\/3 OSDs up/),
      ])
      const down = cluster.daemons().filter(({ pid }) => pid === undefined)
      expect(down.map(({ name, state, ended }) => `${name} ${state} ${ended}`)).toEqual([
        expect.stringMatching(/^mon\.b dead could not start: /),
        expect.stringMatching(/^osd\.1 dead could not start: /),
      ])
      const rados = await cluster.connect()
      expect(await (await rados.openPool('data')).read('a')).toEqual(text)
      await rados.close()
      restore('osd.1')
      await cluster.start('osd.1')
      await cluster.rebuildMonitor('mon.b')
      await cluster.waitForClean()
      await expect.poll(async () => (await cluster.status()).quorum_names, { timeout: 30_000 }).toEqual(['a', 'b', 'c'])
      // The earlier state now depends on the re-created daemon.
      await cluster.kill('mon.a')
      await using later = await cluster.connect()
      expect(await later.getPool('data', 'pg_num')).toBe(4)
    } finally {
      await cluster.stop()
    }
  })

  test('without two of three OSDs no data is served: it does not start, and says of both why', async () => {
    damage('osd.0')
    damage('osd.2')
    const before = readLayout(dir)
    await expect(Cluster.start({ ...options, dir, options: { osd_max_scrubs: 3 } })).rejects.toMatchObject({
      code: 'EIO',
      message: expect.stringMatching(
        /^the cluster cannot serve any data without osd\.0 and osd\.2, so all daemons have been stopped\nosd\.0 could not start: .*\n.*\nosd\.2 could not start: /,
      ),
    })
    expect(readLayout(dir)).toEqual(before)
    restore('osd.0')
    restore('osd.2')
  })

  test('in a first start every daemon has to start, and what fails leaves no cluster', async () => {
    const module = join(parent, 'no-classes.mjs')
    writeFileSync(module, 'export default 5')
    const first = { ...options, dir: join(parent, 'first'), osds: 2, size: 1, rgw: 0 }
    await expect(Cluster.start({ ...first, classes: [module] })).rejects.toMatchObject({
      message: expect.stringMatching(/^osd\.\d: cannot load object classes from /),
    })
    expect(hasCluster(first.dir)).toBe(false)
    await using again = await Cluster.start(first)
    expect(again.startedHealth).toBe('HEALTH_OK')
  })

  test('a warning that stays is no reason to wait for ever', async () => {
    const first = await Cluster.start({ ...options, dir })
    const rados = await first.connect()
    expect((await rados.monCommand({ prefix: 'osd set', key: 'noout' })).rc).toBe(0)
    await rados.close()
    await first.stop()
    const warnings: string[] = []
    await using again = await Cluster.start({ ...options, dir, onWarning: (warning) => warnings.push(warning) })
    expect(again.startedHealth).toBe('HEALTH_WARN')
    expect(warnings).toEqual([expect.stringMatching(/^the cluster is up: HEALTH_WARN, 3\/3 OSDs up.*noout/)])
  })
})

describe('what waiting will still bring', () => {
  const running = (...names: string[]) => names.map(parseDaemonId)
  const all = running('mon.a', 'osd.0', 'osd.1', 'mds.a')
  const status = (change: Partial<ClusterStatus> & { health?: ClusterStatus['health'] } = {}): ClusterStatus => ({
    health: { status: 'HEALTH_OK', checks: {} },
    osdmap: { num_osds: 2, num_up_osds: 2, num_in_osds: 2, epoch: 9 },
    pgmap: { num_pgs: 2, pgs_by_state: [{ state_name: 'active+clean', count: 2 }] },
    quorum_names: ['a'],
    fsmap: { by_rank: [{ name: 'a', status: 'up:active' }], 'up:standby': 0 },
    ...change,
  })
  const warning = (...codes: string[]): ClusterStatus['health'] => ({
    status: 'HEALTH_WARN',
    checks: Object.fromEntries(codes.map((code) => [code, { summary: { message: code } }])),
  })
  const pgs = (...states: string[]): ClusterStatus['pgmap'] => ({
    num_pgs: states.length,
    pgs_by_state: states.map((state_name) => ({ state_name, count: 1 })),
  })
  const pg = (state: string, ...acting: number[]): PgView => ({ state, acting })
  const oneUp = { num_osds: 2, num_up_osds: 1, num_in_osds: 2, epoch: 9 }

  test.each([
    ['all is well', status(), all, undefined, 'healthy'],
    ['a flag is set', status({ health: warning('OSDMAP_FLAGS') }), all, undefined, 'serving'],
    ['data is being recovered', status({ pgmap: pgs('active+recovering') }), all, undefined, 'changing'],
    [
      'pools want more copies than there are OSDs',
      status({ health: warning('PG_DEGRADED'), pgmap: pgs('active+clean', 'active+undersized+degraded') }),
      all,
      undefined,
      'serving',
    ],
    ['a metadata server is late', status({ health: warning('FS_DEGRADED') }), all, undefined, 'changing'],
    ['an OSD has not booted', status({ osdmap: oneUp }), all, undefined, 'changing'],
    ['a monitor is not in the quorum', status({ quorum_names: [] }), all, undefined, 'changing'],
    [
      'a metadata server replays',
      status({ fsmap: { by_rank: [{ name: 'a', status: 'up:replay' }], 'up:standby': 0 } }),
      all,
      undefined,
      'changing',
    ],
    [
      'a standby is about to take a rank',
      status({ health: warning('MDS_ALL_DOWN'), fsmap: { by_rank: [], 'up:standby': 1 } }),
      all,
      undefined,
      'changing',
    ],
    [
      'a rank is damaged',
      status({ health: warning('MDS_ALL_DOWN', 'MDS_DAMAGE'), fsmap: { by_rank: [], 'up:standby': 1 } }),
      all,
      undefined,
      'serving',
    ],
  ] as const)('%s', (_what, given, daemons, views, expected) => {
    expect(readinessOf(given, daemons, allClean, views)).toBe(expected)
  })

  const without = running('mon.a', 'osd.0', 'mds.a')
  const replaying = { by_rank: [{ name: 'a', status: 'up:replay' }], 'up:standby': 0 }
  test.each([
    ['PGs have too few copies, and serve', ['active+undersized', 'active+undersized'], [pg('active+undersized', 0)], 'serving'],
    ['one still peers', ['active+undersized', 'peering'], [pg('active+undersized', 0), pg('peering', 0)], 'changing'],
    ['one was on the missing OSD alone', ['active+clean', 'unknown'], [pg('active+clean', 0), pg('unknown')], 'serving'],
    ['none has enough copies', ['undersized+peered'], [pg('undersized+peered', 0)], 'unavailable'],
  ] as const)('an OSD is missing: %s', (_what, states, views, expected) => {
    expect(readinessOf(status({ osdmap: oneUp, pgmap: pgs(...states) }), without, allClean, views)).toBe(expected)
  })
  test('a metadata server whose data is not served is not waited for', () => {
    const given = { osdmap: oneUp, pgmap: pgs('active+clean', 'undersized+peered'), fsmap: replaying }
    expect(readinessOf(status(given), without, allClean, [pg('active+clean', 0), pg('undersized+peered', 0)])).toBe('serving')
  })
})
