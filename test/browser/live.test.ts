// The live views in a real browser. The tests follow one cluster through its troubles, in order.
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Picture } from '../../dashboard/contract/live.ts'
import { FileSystem } from '../../src/cephfs/mod.ts'
import { Cluster } from '../../src/entry/library.ts'
import type { IoCtx, Rados } from '../../src/librados/mod.ts'
import { Image, RBD } from '../../src/rbd/mod.ts'
import { apiCaller, barriers, hasChromium, launchBrowser, MARKUP, type Visit, visit } from '../support/dashboard.ts'

describe.skipIf(!hasChromium)('the live views', () => {
  let cluster: Cluster
  let rados: Rados
  let pool: IoCtx
  let browser: Browser
  let tab: Visit

  beforeAll(async () => {
    ;[cluster, browser] = await Promise.all([Cluster.start({ mons: 1, osds: 3, mds: 1, dashboard: true }), launchBrowser()])
    rados = await cluster.connect()
    await rados.createPool('disks', { pgNum: 4 })
    pool = await rados.openPool('disks')
    tab = await visit(browser, cluster.dashboard)
  })
  afterAll(async () => {
    await browser?.close()
    await rados?.close()
    await cluster?.stop()
    expect(tab.problems).toEqual([])
  })

  const sees = (selector: string, hasText: string | RegExp) => tab.page.locator(selector, { hasText }).first().waitFor()
  const button = (name: string) => tab.page.getByRole('button', { name }).first()

  test('show a kill, say what to do, and show the healing with its flow of data', async () => {
    await sees('.overview-figure', 'Leader: mon.a since')
    await button('Kill osd.2').click()
    await tab.page.getByRole('dialog').getByRole('button', { name: 'Kill osd.2' }).click()
    await sees('.overview-check', 'PG_DEGRADED')
    await sees('.live-status', 'Warning')
    await pool.writeFull('missed', new Uint8Array(100_000))
    expect(await barriers(tab.page)).toEqual([])

    const api = await apiCaller(cluster.dashboard)
    let at = Date.now()
    await button('Start osd.2').click()
    async function receivers(): Promise<number[]> {
      at = Math.min(Date.now(), at + 100)
      return ((await (await api(`live/moment?at=${at}`)).json()) as Picture).flows.map(({ to }) => to)
    }
    await expect.poll(receivers, { timeout: 60_000 }).toContain(2)
    await sees('.live-status', 'Healthy')
  })

  test('go back to an epoch together, and even to before the first visit', async () => {
    await tab.show('timeline')
    await button('osd.2 marked down').click()
    await sees('.overview-chip', 'osd.2 down')
    expect(await barriers(tab.page)).toEqual([])
    await tab.show('overview')
    await sees('.live-time', 'Viewing the state at')
    expect(await button('Start osd.2').isDisabled()).toBe(true)
    await button('Back to live').click()
    await sees('.overview-figure', '3 / 3 up')
    await tab.show('timeline')
    await button('Pool created: disks').click()
    await sees('.live-time', 'only its OSD map is available')
    await button('Back to live').click()
  })

  test('note faults that no click has made', async () => {
    await rados.tellOsd(0, { prefix: 'injectdataerr', pool: 'disks', objname: 'missed' })
    await button('The replica of disks/missed on osd.0 was corrupted').waitFor()
  })

  test("chart a pool's writes", async () => {
    await tab.show('charts', { pool: 'disks' })
    await tab.page.getByRole('img', { name: /Write [\d.]+ KiB/ }).waitFor()
  })

  test('follow the log, in which markup stays text and watching leaves no trace', async () => {
    await tab.show('log')
    await cluster.log(MARKUP)
    await sees('.log-lines code', MARKUP)
    await tab.page.getByLabel('Filter').fill('DISPATCH format')
    await sees('.log-lines', 'No entries match')
  })

  test('list sessions, locks, watchers and the blocklist', async () => {
    await using fs = await FileSystem.mount(rados)
    await using file = await fs.open(`/${MARKUP}`, 'w')
    await file.lock('exclusive', { start: 10, length: 5 })
    await RBD.create(pool, 'vm', 1 << 20)
    await using image = await Image.open(pool, 'vm')
    await image.write(0, new Uint8Array(512).fill(1))
    await rados.blocklistAdd('127.0.0.1:0/77')
    await tab.show('clients')
    for (const row of [
      MARKUP,
      /10–14.*exclusive/,
      /disks\/vm.*exclusive/,
      /disks\/vm.*watcher/,
      /dashboard.*mon\.a/,
      'mds.aopen',
      /^rgw\.a/,
      ':0/77',
    ])
      await sees('tr', row)
  })

  test('list damaged data by its name, until it is deleted', async () => {
    await tab.show('overview')
    await pool.writeFull(MARKUP, new Uint8Array(5000).fill(1))
    for (const osd of rados.locate('disks', MARKUP).acting)
      await rados.tellOsd(osd, { prefix: 'injectdataerr', pool: 'disks', objname: MARKUP })
    await expect(pool.read(MARKUP)).rejects.toMatchObject({ code: 'EIO' })
    await sees('.overview-check', 'OBJECT_UNREADABLE')
    await sees('table[aria-label="Damaged data"] tr', `rados:disks/${MARKUP}Unreadable0–4999`)
    expect(await barriers(tab.page)).toEqual([])
    await pool.remove(MARKUP)
    await tab.page.getByRole('table', { name: 'Damaged data' }).waitFor({ state: 'detached' })
  })

  test('list the disks, and say what to do about an OSD that is down', async () => {
    await tab.show('disks')
    await sees('tr', /^osd\.2.*up.*% .*GiB/)
    await cluster.stopDaemon('osd.2')
    await sees('tr', /^osd\.2.*down/)
    await sees('code', "cluster.start('osd.2')")
    expect(await barriers(tab.page)).toEqual([])
    await cluster.start('osd.2')
    await cluster.waitForClean()
  })

  test('keep working without a quorum, and report what is stale', async () => {
    await tab.show('overview')
    await Promise.all([cluster.pause('mon.a'), cluster.pause('osd.1')])
    await sees('.notice', 'The monitors have not responded since')
    await sees('.overview-chip', 'osd.1 paused')
    await cluster.resume('osd.1')
    await button('Resume mon.a').click()
    await sees('.overview-figure', '1 / 1 in quorum')
  })

  test('announce that the server is gone', async () => {
    await rados.close()
    await cluster.stop()
    await sees('[role=alert]', 'was lost')
  })
})
