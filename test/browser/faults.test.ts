// The map, the cells and the faults in a real browser: faults are injected and cleared with the buttons.
import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { Cluster } from '../../src/entry/library.ts'
import { barriers, hasChromium, launchBrowser, MARKUP, type Visit, visit } from '../support/dashboard.ts'

describe.skipIf(!hasChromium)('with chromium', () => {
  let cluster: Cluster
  let browser: Browser
  let seen: Visit
  let page: Page
  beforeAll(async () => {
    cluster = await Cluster.start({ mons: 1, osds: 3, mds: 0, rgw: 0, store: 'block', dashboard: true })
    browser = await launchBrowser()
    seen = await visit(browser, cluster.dashboard!)
    page = seen.page
  })
  afterEach(() => expect(seen.problems).toEqual([]))
  afterAll(async () => {
    await browser?.close()
    await cluster?.stop()
  })

  const button = (name: string) => page.getByRole('button', { name, exact: true })
  const link = (name: string | RegExp) => page.getByRole('link', { name }).first()
  const risky = ['1. Corrupt', 'Kill', 'Pause', 'Slow the disk', 'Delay packets', 'Partition']
  async function act(name: string): Promise<void> {
    await button(name).click()
    if (name === 'Kill')
      await page
        .getByRole('dialog')
        .getByText(/^Kill: (osd|mon)\./)
        .waitFor()
    if (risky.includes(name)) await page.getByRole('dialog').getByRole('button', { name }).click()
    await page.getByText(`${name}: Done`).last().waitFor()
  }

  test('a corrupted replica is found by a deep scrub and fixed by a repair, whatever its name', async () => {
    const name = `--dir=${MARKUP}`
    await using rados = await cluster.connect()
    await rados.monCommand({ prefix: 'osd pool create', pool: 'data', pg_num: 16 })
    await (await rados.openPool('data')).writeFull(name, Buffer.from('whole'))
    await seen.show('faults')
    await page.getByRole('combobox', { name: 'Pool' }).selectOption('data')
    await act('1. Corrupt')
    await act('2. Deep scrub')
    expect(await page.getByText('read_error').textContent()).toContain(name)
    expect(await barriers(page)).toEqual([])
    await act('3. Repair')
    await page.getByText('There are no faults').waitFor()
  })

  test('arrow keys walk the cells, Enter opens a PG, and Escape leads back', async () => {
    await seen.show('pgs', { pool: 'data' })
    await page.getByText('move with the arrow keys').waitFor()
    const cells = page.getByRole('listbox', { name: 'PGs of data' })
    for (const key of ['Home', 'ArrowRight', 'ArrowDown', 'Enter']) await cells.press(key)
    expect(await page.getByRole('region', { name: /^PG \d+\.9$/ }).textContent()).toContain('The PG serves reads and writes.')
    expect(await barriers(page)).toEqual([])
    for (const key of ['Escape', 'End']) await page.keyboard.press(key)
    await cells.getByRole('option', { name: /^\d+\.f active/ }).waitFor()
  })

  test('an OSD that is added by click is found by entering its rack and host, and can be killed there', async () => {
    await seen.show('faults')
    await page.getByLabel('Host').fill('h9')
    await page.getByLabel('Rack').fill('r9')
    await act('Add an OSD')
    await seen.show('map')
    for (const name of [/^rack r9/, /^host h9/, /^osd\.3 up/]) await link(name).click()
    expect(await page.locator('.map-crumbs a').allTextContents()).toEqual(['root default', 'rack r9', 'host h9'])
    await act('Kill')
    await link(/^osd\.3 × down/).waitFor()
    expect(await barriers(page)).toEqual([])
  })

  test('faults are injected without a quorum, and cleared individually or all together', async () => {
    await seen.show('faults', { daemon: 'osd.1' })
    await button('mon.a up').click()
    await act('Pause')
    await button('osd.1 up').click()
    await button('20 ms').click()
    for (const name of ['Slow the disk', 'Delay packets', 'Restore disk speed']) await act(name)
    await button('osd.2').click()
    await act('Partition')
    await expect
      .poll(() => page.getByRole('region', { name: 'Clear faults' }).locator('.action > button').allTextContents(), { timeout: 30_000 })
      .toEqual(['Restore network', 'Clear fault on osd.1', 'Resume mon.a', 'Start osd.3'])
    expect(cluster.faults('osd.1')).toEqual({ netDelayMs: 20 })
    await button('Clear all faults').click()
    await page.getByText('There are no faults').waitFor()
    await button('osd.3 up').waitFor()
    expect(await page.locator('section:focus h2').textContent()).toBe('Clear faults')
  })

  test('a click writes a bounded number of objects into a new pool', async () => {
    await act('Write objects')
    await using rados = await cluster.connect()
    const { length } = await Array.fromAsync((await rados.openPool('demo')).list())
    expect(length).toBeGreaterThan(1)
    // One more holds the record of the run.
    expect(length).toBeLessThanOrEqual(501)
  })

  test('more clicks that wait than a browser has connections do not block clearing faults, and their late failures are reported', async () => {
    await seen.show('images', { pool: 'data' })
    await page.getByText('This pool has no images').waitFor()
    for (const id of [0, 1, 2, 3]) await cluster.pause(`osd.${id}`)
    for (let count = 0; count < 6; count++) {
      await button('New image…').press('Enter')
      await page.getByLabel('Name').fill('same')
      for (const key of ['Enter', 'Escape']) await page.keyboard.press(key)
      await page.locator('dialog').waitFor({ state: 'detached' })
    }
    await seen.show('faults')
    await button('Resume osd.3').waitFor()
    await button('Clear all faults').click()
    await page
      .getByText(/^Create: .*exists/)
      .first()
      .waitFor()
    await page.getByText('There are no faults').waitFor()
  })

  test('the cluster stops although a click still waits for its OSDs', async () => {
    for (const id of [0, 1, 2, 3]) await cluster.kill(`osd.${id}`)
    await button('Write objects').click()
    await button('osd.3 down').waitFor()
    expect(await button('Write objects').getAttribute('aria-busy')).toBe('true')
    await cluster.stop()
  })
})
