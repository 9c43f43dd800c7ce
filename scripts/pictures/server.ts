// The pictures of a real server. As in the tutorial, an application has its own key for the bucket `photos`, and has deleted a folder.
import { randomBytes } from 'node:crypto'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { S3 } from '@aws-sdk/client-s3'
import type { Browser, Page } from 'playwright-core'
import type { NewKey } from '../../dashboard/contract/access-keys.ts'
import { apiCaller, type Visit, visit } from '../../test/support/dashboard.ts'
import { sepiolaOk } from '../../test/support/program.ts'
import { ROOT_KEY, type RunningServer, runServer } from '../../test/support/server.ts'
import type { Scene } from './camera.ts'

const WIDTH = 1360
/** The time for a view to fetch its remaining data and render. */
const SETTLE_MS = 1500
/** Each bucket's files, with their sizes in KiB. */
const FILES = {
  photos: {
    'aquarium/seahorse.jpg': 1810,
    'harbour/boats.jpg': 2230,
    'reef/coral.jpg': 2950,
    'reef/squid.jpg': 3320,
    'reef/turtle.jpg': 2480,
    'thumbnails/cover.webp': 38,
    'bobtail-squid.jpg': 3480,
    'calendar-2027.pdf': 1260,
    'captions.csv': 14,
    'cover.png': 842,
    'cuttlefish.jpg': 4120,
    'kelp-forest.jpg': 2760,
    'night-dive.mp4': 18_900,
    'tide-pools.jpg': 3090,
  },
  invoices: { '2026/november.pdf': 212, '2026/december.pdf': 187, '2027/january.pdf': 96 },
  website: { 'index.html': 12, 'style.css': 31, 'logo.svg': 4, 'team.jpg': 640 },
}
const DELETED = Object.keys(FILES.photos).filter((key) => key.startsWith('reef/'))

export const serverScene: Scene<Visit> = {
  prepare,
  quality: 78,
  pictures: {
    server: (tab) => open(tab, 754, 'night-dive.mp4', 'buckets', { bucket: 'photos' }),
    'dashboard-buckets': (tab) => open(tab, 600, 'Public: read', 'buckets'),
    'dashboard-backups': (tab) => open(tab, 560, 'History', 'backups'),
    'dashboard-activity': (tab) => open(tab, 560, 'Deleted 3 objects', 'activity', { bucket: 'photos' }),
    'dashboard-restore': async (tab) => {
      const page = await open(tab, 754, 'night-dive.mp4', 'buckets', { bucket: 'photos' })
      await page.getByLabel('Show deleted').check()
      await page.getByLabel('Select reef/').check()
      await click(page, 'Restore…')
      await page.getByText('Will return').waitFor()
      return page
    },
    'dashboard-key': async (tab) => {
      const page = await open(tab, 800, 'night-dive.mp4', 'buckets', { bucket: 'photos' })
      await click(page, 'Create a key for this bucket')
      await click(page, 'Read-write')
      await page.locator('dialog pre').waitFor()
      return page.getByRole('dialog')
    },
    'dashboard-rule': async (tab) => {
      const page = await open(tab, 800, '2027/', 'buckets', { bucket: 'invoices' })
      await click(page, 'Edit lifecycle rules')
      await click(page, 'Add a rule')
      await page.getByLabel('Only names').fill('logs/')
      await page.getByLabel('Delete objects after').fill('30')
      return page.getByRole('dialog')
    },
  },
}

const click = (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click()

/** Loads a view afresh, without the previous picture's dialog, and waits until it shows the text. */
async function open({ page, show }: Visit, height: number, text: string, ...view: Parameters<Visit['show']>): Promise<Page> {
  await page.setViewportSize({ width: WIDTH, height })
  await show(...view)
  await page.reload()
  await page.getByRole('main').getByText(text).first().waitFor()
  await sleep(SETTLE_MS)
  return page
}

async function prepare(browser: Browser, running: AsyncDisposableStack): Promise<Visit> {
  const folder = running.use(mkdtempDisposableSync(join(tmpdir(), 'disk-'))).path
  const dir = join(folder, 'data')
  writeFileSync(join(folder, 'passphrase'), 'words that nobody guesses')
  const server = running.use(
    await runServer(dir, {
      // The pictures show the manual's endpoint, although the server listens on a free port.
      MINIO_SERVER_URL: 'http://127.0.0.1:9000',
      MINIO_DEFAULT_BUCKETS: 'invoices,photos,website:download',
      SEPIOLA_BACKUP_TARGET: join(folder, 'backups'),
      SEPIOLA_BACKUP_PASSPHRASE_FILE: join(folder, 'passphrase'),
      SEPIOLA_BACKUP_AT: '02:30',
      SEPIOLA_BACKUP_KEEP_DAILY: '7',
    }),
  )
  await fill(server)
  await sepiolaOk(['--dir', dir, 'backup', 'schedule', 'run', 'server'])
  await sepiolaOk(['--dir', dir, 'osd', 'deep-scrub', 'all'])
  const tab = await visit(browser, { url: server.WebUI, key: ROOT_KEY }, { deviceScaleFactor: 1.25 })
  running.use(tab.page)
  return tab
}

async function fill({ API, WebUI }: RunningServer): Promise<void> {
  const clientWith = (credentials: typeof ROOT_KEY) => new S3({ endpoint: API, credentials, region: 'us-east-1', forcePathStyle: true })
  const owner = clientWith(ROOT_KEY)
  await owner.putBucketVersioning({ Bucket: 'photos', VersioningConfiguration: { Status: 'Enabled' } })
  for (const [Bucket, files] of Object.entries(FILES)) {
    for (const [Key, kib] of Object.entries(files)) await owner.putObject({ Bucket, Key, Body: randomBytes(kib << 10) })
  }
  const call = await apiCaller({ url: WebUI, accessKey: ROOT_KEY.accessKeyId, secretKey: ROOT_KEY.secretAccessKey })
  const key = (await (await call('s3/keys?bucket=photos&access=read-write', { method: 'POST' })).json()) as NewKey
  const application = clientWith({ accessKeyId: key.accessKey, secretAccessKey: key.secretKey })
  await application.putObject({ Bucket: 'photos', Key: 'captions.csv', Body: randomBytes(15_000) })
  await application.deleteObjects({ Bucket: 'photos', Delete: { Objects: DELETED.map((Key) => ({ Key })) } })
}
