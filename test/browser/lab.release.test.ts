// The laboratory in chromium, served by `sepiola lab`: no cluster, no session.
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { laboratoryLine, runJob } from '../sim/workloads.ts'
import { barriers, hasChromium, launchBrowser, MARKUP, type Visit, visit } from '../support/dashboard.ts'

const command = [join(import.meta.dirname, '..', '..', 'src', 'entry', 'program.ts'), 'lab']

describe.skipIf(!hasChromium)('the laboratory', () => {
  let server: ChildProcess
  let browser: Browser
  let visited: Visit
  let page: Page
  let url: string

  const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true })
  const node = (name: string) => page.locator(`[data-node="${name}"]`)
  const status = (hasText: string | RegExp) => page.getByRole('status').filter({ hasText }).waitFor()
  const step = async (): Promise<number> => Number(await page.getByRole('slider').inputValue())

  beforeAll(async () => {
    const started = spawn(process.execPath, [...command, '--port', '0'])
    server = started
    url = /http\S+/.exec(String(await once(started.stdout, 'data')))?.[0] ?? ''
    browser = await launchBrowser()
    visited = await visit(browser, { url })
    page = visited.page
  })
  afterEach(() => expect(visited.problems).toEqual([]))
  afterAll(async () => {
    server.kill()
    await browser?.close()
  })

  test('a lesson runs to its end, and its messages can be read', async () => {
    await page.getByRole('link', { name: 'A write' }).click()
    await page.getByLabel('Speed').selectOption('tenfold')
    const chapters = await page.locator('.lab-chapters button').count()
    for (let done = 1; done < chapters; done++) {
      await button('Continue').click()
      await page.locator('.lab-chapters [data-done=true]').nth(done).waitFor()
    }
    await page.getByText('End of the lesson.').waitFor()
    await button(/ RepOp osd/)
      .last()
      .click()
    expect(await page.getByRole('region', { name: 'RepOp' }).innerText()).toContain('greeting')
    expect(await barriers(page)).toEqual([])
  })

  test('one steps back, takes over, and hands the run on by its link', async () => {
    const end = await step()
    await page.keyboard.press('ArrowLeft')
    await expect.poll(step, { timeout: 60_000 }).toBeLessThan(end)
    await button('Take control').click()
    await page.getByLabel('Object', { exact: true }).fill(MARKUP)
    await button('Write').click()
    await status(/onerror.*done/)
    await page.goto(new URL((await page.getByRole('link', { name: 'Link to this step' }).getAttribute('href')) ?? '', url).href)
    await page.reload()
    await page.getByText('You are in control').waitFor()
    await status(MARKUP)
  })

  test('a loop around the leader cuts it off, and the others elect another', async () => {
    await visited.show('lab', { seed: '7' })
    await page.getByRole('heading', { name: 'Custom cluster' }).waitFor()
    await page.getByLabel('Speed').selectOption('tenfold')
    const { x = 0, y = 0, width = 0, height = 0 } = (await node('mon.a').boundingBox()) ?? {}
    await page.mouse.move(x - 9, y - 9)
    await page.mouse.down()
    await page.mouse.move(x + width + 9, y - 9)
    await page.mouse.move(x + width + 9, y + height + 9)
    await page.mouse.move(x - 9, y + height + 9)
    await page.mouse.up()
    await status('Partition: mon.a | mon.b')
    await node('mon.b').getByText('leader').waitFor()
    await button('Restore network').click()
    await node('mon.b').getByText('peon').waitFor()
  })

  test('the keyboard alone makes a partition and kills a daemon', async () => {
    for (const target of [button('Partition'), node('osd.0'), node('osd.2'), button('Isolate')]) await target.press('Enter')
    await status('Partition: osd.0, osd.2 | mon.a')
    for (const target of [node('osd.1'), button('Kill osd.1')]) await target.press('Enter')
    await node('osd.1').getByText('dead').waitFor()
  })

  test('a link that names no run says what is wrong', async () => {
    await visited.show('lab', { seed: 'x' })
    expect(await page.getByRole('alert').innerText()).toContain('invalid "seed" parameter')
  })

  test("a seed's link runs it event for event as Node does", async () => {
    const job = { workload: 'ceph-garbage', seed: 1 } as const
    const outcome = await runJob(job)
    await page.goto(new URL(/#\S+$/.exec(laboratoryLine(job, outcome))?.[0] ?? '', url).href)
    expect(await page.locator('.lab-guide dd').innerText()).toBe(outcome.traceHash)
    await page.getByText('The trace hash matches').waitFor()
    await page.getByLabel('Simulated time').fill('1500')
    await button('Go to time').click()
    await page
      .locator('.lab-clock')
      .getByText(/^1\.[345]/)
      .waitFor()
  })

  test('the command refuses an unknown workload and a port in use', () => {
    const ran = (...words: string[]) => spawnSync(process.execPath, [...command, ...words], { encoding: 'utf8' })
    expect(ran('--workload', 'x')).toMatchObject({ status: 2, stderr: expect.stringContaining('for --workload: expected one of objects') })
    expect(ran('--port', new URL(url).port)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('choose another port with --port'),
    })
  })

  test.for([
    ['s3-key', 'A large object has stripes'],
    ['file', 'reads "far away"'],
    ['image-block', 'replies ENOENT'],
  ] as const)('the lesson %s runs its client library in the browser', async ([lesson, ending]) => {
    await visited.show('lab', { lesson })
    await page.locator('.lab-chapters [aria-current=step]', { hasText: '1' }).waitFor()
    await page.locator('.lab-chapters button').last().click()
    await page.getByText(ending).waitFor()
    expect(await barriers(page)).toEqual([])
  })
})
