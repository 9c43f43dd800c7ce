// `npm run tool -- pictures`: takes the README's screenshots of the dashboard, on a real cluster that loses an OSD.
//   --all DIR   captures every view instead, in both themes and at three widths
//
// The language selector needs a Chinese font.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { S3 } from '@aws-sdk/client-s3'
import { barriers, launchBrowser, visit } from '../test/support/dashboard.ts'
import { root, sepiolaOk } from '../test/support/program.ts'
import { Cluster, FileSystem } from '../test/support/shipped.ts'

const { all } = parseArgs({ options: { all: { type: 'string' } } }).values
const folder = all ?? join(root, 'docs', 'pictures')
/** The time for a view to fetch its data and render. */
const SETTLE_MS = 1500
const params: Readonly<Record<string, Record<string, string>>> = {
  follow: { name: 's3://photos/reef/squid.raw', byte: '5000000' },
  buckets: { bucket: 'photos', prefix: 'reef/' },
  objects: { pool: 'data' },
  pools: { pool: 'data' },
  images: { pool: 'rbd', image: 'disk' },
  users: { uid: 'admin' },
}

const hosts = ['alder', 'birch', 'cedar'].map((name) => ({ name, osds: 2 }))
await using cluster = await Cluster.start({
  mode: 'processes',
  mds: 1,
  topology: { failureDomain: 'host', hosts },
  buckets: ['photos'],
  dashboard: true,
})
await using rados = await cluster.connect()
await using browser = await launchBrowser()
const { page, show, problems } = await visit(browser, cluster.dashboard, { viewport: { width: 1440, height: 1040 } })
const sepiola = (line: string) => sepiolaOk(['--dir', cluster.dir, ...line.split(' ')])

async function fill(): Promise<void> {
  for (const line of [
    'osd pool create data 64',
    'osd pool create rbd 16',
    'rbd pool init rbd',
    'rbd create disk --size 10G',
    'rbd snap create disk@monday',
  ])
    await sepiola(line)
  await new S3(cluster.s3).putObject({ Bucket: 'photos', Key: 'reef/squid.raw', Body: Buffer.alloc(14 << 20, 'ink') })
  await using fs = await FileSystem.mount(rados)
  await fs.writeFile('/notes.txt', 'hello\n')
}

/** Generates reads and writes at a varying rate. */
async function work(seconds: number): Promise<void> {
  const io = await rados.openPool('data')
  for (const until = performance.now() + seconds * 1000; performance.now() < until; ) {
    const name = `object-${Math.floor(Math.random() * 3000)}`
    await io.writeFull(name, Buffer.alloc(64 << 10, name))
    await Promise.all([io.read(name), io.read(name)])
    await sleep(12 + 8 * Math.sin(performance.now() / 2500))
  }
}

async function enterLesson(): Promise<void> {
  await page.getByRole('link', { name: 'A stale primary' }).click()
  await page.getByLabel('Speed').selectOption('tenfold')
  for (const chapter of [1, 2]) {
    await page.getByRole('button', { name: 'Continue' }).click()
    await page.locator('.lab-chapters [data-done=true]').nth(chapter).waitFor()
  }
}

async function open(view: string): Promise<void> {
  await show(view, params[view])
  if (view === 'lab') await enterLesson()
  if (view === 'follow') await page.locator('#follow-hash').waitFor()
  await work(SETTLE_MS / 1000)
}

async function everyView(): Promise<void> {
  for (const link of await page.locator('.frame-side nav a').all()) {
    const view = (await link.getAttribute('href'))?.slice('#/'.length) ?? ''
    await open(view)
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
}

/** Uses WebP to keep the package small. Playwright cannot write that format, so this uses the DevTools protocol. */
async function forReadme(view: string, colorScheme: 'light' | 'dark'): Promise<void> {
  await page.emulateMedia({ colorScheme })
  await open(view)
  const devtools = await page.context().newCDPSession(page)
  const { data } = await devtools.send('Page.captureScreenshot', { format: 'webp', quality: 66 })
  writeFileSync(join(folder, `${view}.webp`), data, 'base64')
}

mkdirSync(folder, { recursive: true })
await fill()
await work(all ? 20 : 50)
await cluster.kill('osd.3')
await work(8)
if (all) await everyView()
else {
  await forReadme('overview', 'light')
  await forReadme('follow', 'light')
  await forReadme('lab', 'dark')
}
for (const problem of problems) console.error(problem)
if (problems.length > 0) process.exitCode = 1
