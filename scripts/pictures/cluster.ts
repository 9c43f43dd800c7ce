// The pictures of a real cluster that loses an OSD while it serves reads and writes.
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { S3 } from '@aws-sdk/client-s3'
import type { Browser, Page } from 'playwright-core'
import { barriers, type Visit, visit } from '../../test/support/dashboard.ts'
import { sepiolaOk } from '../../test/support/program.ts'
import { Cluster, FileSystem, type Rados } from '../../test/support/shipped.ts'
import type { Scene } from './camera.ts'

interface Stage extends Visit {
  readonly rados: Rados
}

/** The time for a view to fetch its data and render. */
const SETTLE_SECONDS = 1.5
const PARAMS: Readonly<Record<string, Record<string, string>>> = {
  follow: { name: 's3://photos/reef/squid.raw', byte: '5000000' },
  buckets: { bucket: 'photos', prefix: 'reef/' },
  objects: { pool: 'data' },
  pools: { pool: 'data' },
  images: { pool: 'rbd', image: 'disk' },
  users: { uid: 'admin' },
}

export const clusterScene: Scene<Stage> = {
  prepare: (browser, running) => prepare(browser, running, 50),
  quality: 66,
  pictures: {
    overview: (stage) => open(stage, 'overview', 'light'),
    follow: (stage) => open(stage, 'follow', 'light'),
    lab: (stage) => open(stage, 'lab', 'dark'),
  },
}

/** Writes a PNG of every view, in both themes and at three widths. @returns the page's problems and its barriers to access. */
export async function captureEveryView(browser: Browser, folder: string): Promise<string[]> {
  mkdirSync(folder, { recursive: true })
  await using running = new AsyncDisposableStack()
  const stage = await prepare(browser, running, 20)
  const { page, problems } = stage
  for (const link of await page.locator('.frame-side nav a').all()) {
    const view = (await link.getAttribute('href'))?.slice('#/'.length) ?? ''
    await open(stage, view, 'light')
    for (const width of [360, 820, 1440]) {
      await page.setViewportSize({ width, height: 900 })
      for (const colorScheme of ['light', 'dark'] as const) {
        await page.emulateMedia({ colorScheme })
        await sleep(400)
        const name = `${view}-${width}-${colorScheme}`
        await page.screenshot({ path: join(folder, `${name}.png`), fullPage: true })
        problems.push(...(await barriers(page)).map((barrier) => `${name}: ${barrier}`))
      }
    }
  }
  return problems
}

/** @param healthySeconds is the time for which the charts fill before the OSD is killed. */
async function prepare(browser: Browser, running: AsyncDisposableStack, healthySeconds: number): Promise<Stage> {
  const hosts = ['alder', 'birch', 'cedar'].map((name) => ({ name, osds: 2 }))
  const cluster = running.use(
    await Cluster.start({ mode: 'processes', mds: 1, topology: { failureDomain: 'host', hosts }, buckets: ['photos'], dashboard: true }),
  )
  const rados = running.use(await cluster.connect())
  const tab = await visit(browser, cluster.dashboard, { viewport: { width: 1440, height: 1040 } })
  running.use(tab.page)
  await fill(cluster, rados)
  await work(rados, healthySeconds)
  await cluster.kill('osd.3')
  await work(rados, 8)
  return { ...tab, rados }
}

async function fill(cluster: Cluster, rados: Rados): Promise<void> {
  for (const line of [
    'osd pool create data 64',
    'osd pool create rbd 16',
    'rbd pool init rbd',
    'rbd create disk --size 10G',
    'rbd snap create disk@monday',
  ])
    await sepiolaOk(['--dir', cluster.dir, ...line.split(' ')])
  await new S3(cluster.s3).putObject({ Bucket: 'photos', Key: 'reef/squid.raw', Body: Buffer.alloc(14 << 20, 'ink') })
  await using fs = await FileSystem.mount(rados)
  await fs.writeFile('/notes.txt', 'hello\n')
}

/** Generates reads and writes at a varying rate. */
async function work(rados: Rados, seconds: number): Promise<void> {
  const io = await rados.openPool('data')
  for (const until = performance.now() + seconds * 1000; performance.now() < until; ) {
    const name = `object-${Math.floor(Math.random() * 3000)}`
    await io.writeFull(name, Buffer.alloc(64 << 10, name))
    await Promise.all([io.read(name), io.read(name)])
    await sleep(12 + 8 * Math.sin(performance.now() / 2500))
  }
}

async function open({ page, show, rados }: Stage, view: string, colorScheme: 'light' | 'dark'): Promise<Page> {
  await page.emulateMedia({ colorScheme })
  await show(view, PARAMS[view])
  if (view === 'lab') await enterLesson(page)
  if (view === 'follow') await page.locator('#follow-hash').waitFor()
  await work(rados, SETTLE_SECONDS)
  return page
}

async function enterLesson(page: Page): Promise<void> {
  await page.getByRole('link', { name: 'A stale primary' }).click()
  await page.getByLabel('Speed').selectOption('tenfold')
  for (const chapter of [1, 2]) {
    await page.getByRole('button', { name: 'Continue' }).click()
    await page.locator('.lab-chapters [data-done=true]').nth(chapter).waitFor()
  }
}
