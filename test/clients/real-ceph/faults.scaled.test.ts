// On real Ceph, appends take effect once and in order, and a watch keeps working, through faults and for longer than the tickets last.
// The tests of a release share one cluster and one load, and run in order.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { fromUtf8, type PgId, parsePgId, pgIdString, utf8 } from '../../../src/base/mod.ts'
import { type IoCtx, Rados, type Watch } from '../../../src/librados/mod.ts'
import { describeEachCeph, useCeph } from '../../support/ceph-peer/describe.ts'
import type { CephPeer } from '../../support/ceph-peer/mod.ts'
import { Appender } from './appender.ts'

const TICKET_SECONDS = 12
const settings = {
  ...{ auth_service_ticket_ttl: TICKET_SECONDS, auth_mon_ticket_ttl: TICKET_SECONDS, mon_tick_interval: 1, mon_client_ping_interval: 1 },
  // Peers would otherwise take 20 seconds to report a frozen OSD, and a new primary would wait for most of that.
  ...{ osd_pool_default_read_lease_ratio: 0.1, osd_heartbeat_interval: 1, osd_pool_default_min_size: 1 },
  ...{ mon_election_timeout: 2, mon_lease: 2, mon_lease_renew_interval_factor: 0.3, target_max_misplaced_ratio: 1 },
}

/** Connects with one mode for monitors and OSDs. */
function connect(ceph: CephPeer, mode: 'crc' | 'secure'): Promise<Rados> {
  const conf = join(ceph.dir, `${mode}.conf`)
  writeFileSync(conf, `${readFileSync(ceph.conf, 'utf8')}ms_client_mode = ${mode}\nms_mon_client_mode = ${mode}\n`)
  return Rados.connect({ conf })
}

/** Compares the placement of every PG in the client's map, which it has built from increments, with that in the monitors' whole map. */
async function expectPlacementsOfOsdmaptool(ceph: CephPeer, rados: Rados): Promise<void> {
  await rados.waitForLatestOsdMap()
  const map = rados.osdMap
  writeFileSync(join(ceph.dir, 'osdmap'), (await rados.monCommand({ prefix: 'osd getmap', epoch: map.epoch })).out)
  const dump = await ceph.ok('osdmaptool', 'osdmap', '--test-map-pgs-dump-all')
  const theirs = dump.split('\n').flatMap((line) => (line.includes(' raw ') ? line.replace(/ raw \([^()]*\)/, '') : []))
  const set = (osds: readonly number[], primary: number): string => `([${osds}], p${primary})`
  const ours = theirs.map((line) => {
    const pg = parsePgId(line.split(' ')[0] ?? '') as PgId
    const { up, upPrimary, acting, actingPrimary } = map.pgToUpActing(pg)
    return `${pgIdString(pg)} up ${set(up, upPrimary)} acting ${set(acting, actingPrimary)}`
  })
  expect(ours).toEqual(theirs)
  expect(ours).toHaveLength([...map.pools.values()].reduce((sum, { pgNum }) => sum + pgNum, 0))
}

describeEachCeph('appends and a watch', (release) => {
  const ceph = useCeph(release, { monitors: 3, osds: 3, store: 'bluestore', manager: true, settings })
  const command = (prefix: string, args: object = {}): Promise<unknown> => ceph().command({ prefix, ...args })
  const setPool = (pool: string, name: string, value: unknown) => command('osd pool set', { pool, var: name, val: String(value) })
  let [plain, secure] = [] as unknown as [Rados, Rados]
  let ids: number[]
  let appenders: Appender[] = []
  let notifier: IoCtx
  let watch: Watch
  let ticketsExpired: Promise<void>
  const watchErrors: unknown[] = []

  beforeAll(async () => {
    await command('osd set-require-min-compat-client', { version: release.major >= 20 ? 'reef' : 'luminous' })
    await command('osd erasure-code-profile set', { name: 'small', profile: ['k=2', 'm=1', 'crush-failure-domain=osd'] })
    await command('osd pool create', { pool: 'coded', pg_num: 1, pool_type: 'erasure', erasure_code_profile: 'small' })
    await setPool('coded', 'allow_ec_overwrites', true)
    await ceph().createPool('data', { pgNum: 2 })
    ;[plain, secure] = await Promise.all([connect(ceph(), 'crc'), connect(ceph(), 'secure')])
    ids = [plain.instanceId, secure.instanceId]
    ticketsExpired = pause(3 * TICKET_SECONDS * 1000, undefined, { ref: false })
    const pools = [plain.openPool('data'), secure.openPool('data', { namespace: 'secure' }), plain.openPool('coded')]
    appenders = (await Promise.all(pools)).map((io) => new Appender(io))
    notifier = await plain.openPool('data')
    await notifier.writeFull('watched', [])
    const handlers = { onNotify: (payload: Uint8Array) => payload, onError: (error: unknown) => watchErrors.push(error) }
    watch = await (await secure.openPool('data')).watch('watched', handlers, { timeoutMs: 120_000 })
  })
  afterAll(async () => {
    await Promise.allSettled([...appenders.map((appender) => appender.stop()), plain?.close(), secure?.close()])
  })

  let notifications = 0
  async function expectService(): Promise<void> {
    await ceph().unlessCrashed(Promise.all(appenders.map((appender) => appender.progress())))
    const text = `notification ${++notifications}`
    const { acks } = await notifier.notify('watched', utf8(text), { timeoutMs: 100_000 })
    expect([acks.map(({ payload }) => fromUtf8(payload)), watchErrors]).toEqual([[text], []])
    await expectPlacementsOfOsdmaptool(ceph(), plain)
  }
  const watchedPlace = () => plain.locate('data', 'watched')

  test('survive kill -9 and the restart of a primary', async () => {
    await expectService()
    const osd = `osd.${watchedPlace().actingPrimary}`
    await ceph().kill(osd)
    await expectService()
    await ceph().restart(osd)
    await ceph().waitUntilClean()
    await expectService()
  })

  test('survive a primary that is marked down, out and in', async () => {
    const osds = { ids: [String(watchedPlace().actingPrimary)] }
    for (const prefix of ['osd down', 'osd out', 'osd in']) {
      await command(prefix, osds)
      await plain.waitForLatestOsdMap()
      await expectService()
    }
    await ceph().waitUntilClean()
  })

  test('wait while the cluster is paused', async () => {
    await command('osd pause')
    await plain.waitForLatestOsdMap()
    await expect(notifier.writeFull('held', [], { timeoutMs: 500 })).rejects.toMatchObject({ code: 'ETIMEDOUT' })
    await command('osd unpause')
    await expectService()
    await expect(notifier.stat('held')).rejects.toMatchObject({ code: 'ENOENT' })
  })

  test('survive the split of their PGs', async () => {
    await Promise.all([setPool('data', 'pg_num', 5), setPool('coded', 'pg_num', 2)])
    await ceph().waitUntilClean()
    await expectService()
    expect(plain.osdMap.poolByName('data')?.pgNum).toBe(5)
  })

  test('follow upmap entries', async () => {
    const { pg, up } = watchedPlace()
    const [pgid, spare] = [pgIdString(pg), [0, 1, 2].find((osd) => !up.includes(osd))]
    await command('osd pg-upmap-items', { pgid, id: [up[0], spare] })
    await expectService()
    await ceph().waitUntilClean()
    await plain.waitForLatestOsdMap()
    expect(watchedPlace().actingPrimary).toBe(spare)
    if (release.major < 20) return
    await command('osd pg-upmap-primary', { pgid, id: up[1] })
    await expectService()
    expect(watchedPlace().upPrimary).toBe(up[1])
  })

  test('are rejected while the pool is full, and continue afterwards', async () => {
    await notifier.writeFull('spare', utf8('x'))
    await command('osd pool set-quota', { pool: 'data', field: 'max_bytes', val: '1' })
    await expect.poll(() => appenders.map(({ rejected }) => rejected > 0)).toEqual([true, true, false])
    await notifier.remove('spare')
    expect((await notifier.notify('watched')).acks).toHaveLength(1)
    await command('osd pool set-quota', { pool: 'data', field: 'max_bytes', val: '0' })
    await expectService()
  })

  test('keep their identity through the loss of their monitor, after their first tickets have expired', async () => {
    await ticketsExpired
    const { name } = await plain.pingMonitor()
    await ceph().kill(`mon.${name}`)
    // The OSD closes its sessions, so the clients need valid tickets for new ones.
    await ceph().waitFor('a quorum', () => command('osd down', { ids: [String(watchedPlace().actingPrimary)] }).then(() => true))
    await Promise.all([plain.waitForLatestOsdMap(), secure.waitForLatestOsdMap()])
    await expectService()
    expect((await plain.pingMonitor())['name']).not.toBe(name)
    expect([plain.instanceId, secure.instanceId]).toEqual(ids)
  })

  test('have stored each acknowledged append once and in order, and no other', async () => {
    for (const appender of appenders) {
      await appender.stop()
      await appender.verify()
    }
    expect(watch.check()).toBeGreaterThanOrEqual(0)
  })
})
