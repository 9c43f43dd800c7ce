// The browsers of buckets, files and RADOS objects: in chromium, and their server alone. S3 speaks TLS, and its first gateway is dead.
import { randomBytes } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { text as textOf } from 'node:stream/consumers'
import { S3 } from '@aws-sdk/client-s3'
import type { Locator, Page as Tab } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import type { Entry, Page, PresignedLink } from '../../dashboard/contract/browse.ts'
import { FileSystem } from '../../src/cephfs/mod.ts'
import { Cluster, s3Access } from '../../src/entry/library.ts'
import type { Rados, RadosIoCtx } from '../../src/librados/mod.ts'
import { type ApiCaller, apiCaller, barriers, hasChromium, launchBrowser, MARKUP, type Visit, visit } from '../support/dashboard.ts'

const NAME = `-${MARKUP} +%41#?.html`
const bucket = 'of-zoe'
let cluster: Cluster
let rados: Rados
let io: RadosIoCtx
let fs: FileSystem
let s3: S3
let api: ApiCaller

beforeAll(async () => {
  const zoe = { uid: 'zoe', accessKey: 'zoe', secretKey: 'of-zoe-alone' }
  const credentials = { accessKeyId: zoe.accessKey, secretAccessKey: zoe.secretKey }
  cluster = await Cluster.start({ mons: 1, osds: 1, rgw: 2, mds: 1, s3Tls: true, users: [zoe], dashboard: true })
  await cluster.kill('rgw.a')
  s3 = new S3({ ...s3Access(cluster.dir, { ...cluster.layout, rgws: cluster.layout.rgws.slice(1) }), credentials })
  await s3.createBucket({ Bucket: bucket })
  rados = await cluster.connect()
  await rados.createPool('data', { pgNum: 4 })
  io = await rados.openPool('data')
  fs = await FileSystem.mount(rados)
  api = await apiCaller(cluster.dashboard)
})
afterAll(async () => {
  s3?.destroy()
  await fs?.unmount()
  await rados?.close()
  await cluster?.stop()
})

type Query = Record<string, string>
const call = (route: string, query: Query, init?: Parameters<ApiCaller>[1]) => api(`browse/${route}?${new URLSearchParams(query)}`, init)
const eventually = <T>(look: () => Promise<T>) => expect.poll(look, { timeout: 60_000, interval: 20 })

function useLink(url: string, body?: string): Promise<string> {
  const options = { ...cluster.s3.requestHandler?.httpsAgent, method: body ? 'PUT' : 'GET' }
  return new Promise<IncomingMessage>((resolve, reject) => request(url, options, resolve).on('error', reject).end(body)).then(textOf)
}

describe.skipIf(!hasChromium)('in a browser', () => {
  let seen: Visit
  let page: Tab
  beforeAll(async () => {
    const browser = await launchBrowser()
    seen = await visit(browser, cluster.dashboard)
    page = seen.page
    return () => browser.close()
  })
  afterEach(() => expect(seen.problems).toEqual([]))

  const link = (name: string): Locator => page.getByRole('link', { name, exact: true }).first()
  const button = (name: string): Locator => page.getByRole('button', { name, exact: true }).first()
  const open = (name: string) => link(name).press('Enter')
  const press = (name: string) => button(name).press('Enter')
  const previewed = (content: string) => eventually(() => page.locator('pre').textContent()).toBe(content)
  async function upload(name: string, content: string): Promise<void> {
    await button('Upload').waitFor()
    await page
      .locator('[type=file]')
      .last()
      .setInputFiles({ name, mimeType: 'text/html', buffer: Buffer.from(content) })
  }
  async function answer(label: string, ...values: string[]): Promise<void> {
    await press(label)
    for (const [at, value] of values.entries()) await page.locator('dialog input').nth(at).fill(value)
    await page.locator('dialog [type=submit]').press('Enter')
    await page.locator('dialog').waitFor({ state: 'detached' })
  }

  test("a file goes into another user's bucket, and is previewed, downloaded, shared, replaced, restored and undeleted", async () => {
    await seen.show('buckets')
    await open(bucket)
    await press('Enable versioning')
    await button('Suspend versioning').waitFor()
    await upload(NAME, MARKUP)
    await open(NAME)
    await previewed(MARKUP)
    const [download] = await Promise.all([page.waitForEvent('download'), open('Download')])
    expect(download.suggestedFilename()).toMatch(/名 \+%41#.\.html$/)
    expect(await textOf(await download.createReadStream())).toBe(MARKUP)
    await press('Share a link')
    expect(await useLink(await page.getByLabel('Presigned URL').inputValue())).toBe(MARKUP)
    await page.keyboard.press('Escape')

    await upload(NAME, 'second')
    await press('Replace')
    await previewed('second')
    await answer('Restore')
    await previewed(MARKUP)
    await answer('Delete')
    await answer('Remove marker')
    await answer('Set a tag', '色', 'red')
    expect((await s3.getObjectTagging({ Bucket: bucket, Key: NAME })).TagSet).toEqual([{ Key: '色', Value: 'red' }])
    expect((await s3.listObjectVersions({ Bucket: bucket, Prefix: NAME })).Versions).toHaveLength(3)
    expect(await barriers(page)).toEqual([])
  })

  test('a dropped SVG is drawn and does not run, and a snapshot keeps it under its old name', async () => {
    await seen.show('files')
    await answer('New folder', NAME)
    await open(NAME)
    await page.getByText('This folder is empty.').waitFor()
    await page.evaluate(`{
      const dataTransfer = new DataTransfer()
      dataTransfer.items.add(new File(['<svg xmlns="http://www.w3.org/2000/svg" width="7" height="7"><script>fetch("/x")</script></svg>'], 'a.svg'))
      dispatchEvent(new DragEvent('drop', { dataTransfer }))
    }`)
    await link('a.svg').waitFor()
    await answer('Take a snapshot', '-before')
    await open('a.svg')
    await link('Download').waitFor()
    await answer('Rename', '../b.svg')
    expect(await fs.readdir(`/${NAME}`)).toEqual([])
    await open(NAME)
    await open('-before')
    await open('a.svg')
    await eventually(() => page.evaluate("document.querySelector('img.browse-preview')?.naturalWidth")).toBe(7)
    expect(await button('Upload').count()).toBe(0)
  })

  test('an object whose name is not UTF-8 shows all that it has, and is rolled back and removed', async () => {
    const [inner, oid] = [io.withNamespace('-inner'), `${NAME}\udc80`]
    await inner.writeFull(oid, Buffer.from('old'))
    await inner.snapCreate('then')
    await inner.operate(oid, (op) =>
      op
        .writeFull(Buffer.from('new'))
        .setXattr('kind', MARKUP)
        .omapSet([['key\udcff', Uint8Array.of(0, 255)]]),
    )
    await inner.lockExclusive(oid, 'leader')
    const watch = await inner.watch(oid, { onNotify: () => {} })
    await seen.show('objects', { pool: 'data' })
    await open(`${NAME}\\x80`)
    await previewed('new')
    for (const part of [`kind${MARKUP}`, 'key\\xff00 ff', 'leader: exclusive', 'Watchersclient.'])
      await eventually(() => page.getByLabel('Details').textContent()).toContain(part)
    await watch.close()
    await open('then')
    await previewed('old')
    await answer('Roll back')
    expect(Buffer.from(await inner.read(oid)).toString()).toBe('old')
    await answer('Delete')
    await expect(inner.stat(oid)).rejects.toMatchObject({ code: 'ENOENT' })
  })
})

interface BrowserCase {
  readonly browser: string
  readonly folder: Query
  item(name: string): Query
  make(name: string): Promise<unknown>
  /** Counts the uploads that have begun, where the cluster knows of them. */
  unfinished?(): Promise<number>
}
const browsers: BrowserCase[] = [
  {
    browser: 'buckets',
    folder: { bucket, prefix: 'api/' },
    item: (name) => ({ bucket, key: `api/${name}` }),
    make: (name) => call('buckets/content', { bucket, key: `api/${name}` }, { method: 'PUT' }),
    unfinished: async () => (await s3.listMultipartUploads({ Bucket: bucket })).Uploads?.length ?? 0,
  },
  {
    browser: 'files',
    folder: { path: '/' },
    item: (name) => ({ path: `/${name}` }),
    make: (name) => fs.mkdir(`/${name}`),
    unfinished: async () => (await fs.readdir('/')).filter((name) => name.startsWith('.upload-')).length,
  },
  {
    browser: 'objects',
    folder: { pool: 'data' },
    item: (object) => ({ pool: 'data', object }),
    make: (name) => io.operate(name, (op) => op.create()),
  },
]

describe.for(browsers)('the server of $browser', ({ browser, folder, item, make, unfinished }) => {
  const content = `${browser}/content`
  const large = randomBytes((8 << 20) + 5)

  test('gives a large upload back whole and in ranges, as an attachment that cannot run', async () => {
    expect(await (await call(content, item('large'), { method: 'PUT', body: large })).json()).toBeNull()
    const whole = await call(content, { ...item('large'), as: 'text/html' })
    expect(large.equals(Buffer.from(await whole.arrayBuffer()))).toBe(true)
    expect(Object.fromEntries(whole.headers)).toMatchObject({
      'content-type': 'application/octet-stream',
      'content-disposition': expect.stringMatching(/^attachment;/),
      'content-security-policy': expect.stringMatching(/^sandbox;/),
      'x-content-type-options': 'nosniff',
    })
    const end = await call(content, item('large'), { headers: { range: 'bytes=-9' } })
    expect([end.status, Buffer.from(await end.arrayBuffer())]).toEqual([206, large.subarray(-9)])
  })

  test('keeps what was there when an upload may not replace it, or is broken off', async () => {
    await call(content, item('kept'), { method: 'PUT', body: 'kept' })
    expect(await (await call(`${browser}/exists`, item('kept'))).json()).toBe(true)
    expect((await call(content, item('kept'), { method: 'PUT', body: 'other' })).status).toBe(412)
    async function* half() {
      yield large
      if (unfinished) await eventually(unfinished).toBe(1)
      throw new Error('broken off')
    }
    const init = { method: 'PUT', body: half(), duplex: 'half', headers: { 'content-length': String(2 * large.length) } } as const
    await expect(call(content, { ...item('kept'), replace: 'true' }, init)).rejects.toMatchObject({ cause: { message: 'broken off' } })
    if (unfinished) await eventually(unfinished).toBe(0)
    expect(await (await call(content, item('kept'))).text()).toBe('kept')
  })

  test('lists each name of a search once, page by page', async () => {
    const names = ['n +', ...Array.from({ length: 102 }, (_, n) => `n +${n}\n`)]
    await Promise.all(names.map(make))
    const list = async (cursor = '') => (await (await call(`${browser}/list`, { ...folder, search: 'n +', cursor })).json()) as Page<Entry>
    const first = await list()
    const second = await list(first.next)
    expect([first.entries.length, second.next]).toEqual([100, undefined])
    expect([...first.entries, ...second.entries].map(({ name }) => name).sort()).toEqual(names.sort())
  })
})

describe.for(browsers.slice(0, 2))('an upload in parts to $browser', ({ browser, item, unfinished }) => {
  test('refuses a part of the wrong length, a foreign ID, and a completion without its parts', async () => {
    const step = (method: string, route: string, query: Query, body?: string) =>
      call(`${browser}/${route}`, { ...item('parts'), size: '4', ...query }, { method, body })
    const id = (await (await step('POST', 'upload', {})).json()) as string
    const refused = [
      await step('PUT', 'part', { id, index: '0' }, 'short or long'),
      await step('PUT', 'part', { id, index: '1' }, 'data'),
      await step('PUT', 'part', { id: '/../kept', index: '0' }, 'data'),
      await step('PUT', 'upload', { id }, '{"parts":[]}'),
    ]
    for (const { status } of refused) expect([400, 404, 409]).toContain(status)
    expect((await step('DELETE', 'upload', { id })).status).toBe(200)
    expect([await unfinished?.(), await (await call(`${browser}/exists`, item('parts'))).json()]).toEqual([0, false])
  })
})

test('a presigned link uploads to its very key, and a folder is removed without its neighbours', async () => {
  for (const key of ['up/../.././a/..', 'up/ \r\n', 'upper']) {
    const made = await call('buckets/link', { bucket, key, method: 'PUT', seconds: '60' }, { method: 'POST' })
    expect(await useLink(((await made.json()) as PresignedLink).url, key)).toBe('')
    expect(await (await call('buckets/content', { bucket, key })).text()).toBe(key)
  }
  await call('buckets/folder', { bucket, prefix: 'up/' }, { method: 'DELETE' })
  expect((await s3.listObjectsV2({ Bucket: bucket, Prefix: 'up' })).Contents?.map(({ Key }) => Key)).toEqual(['upper'])
})

test('a file that is replaced through a link keeps its mode', async () => {
  await fs.writeFile('/private', 'old', { mode: 0o640 })
  await fs.symlink('private', '/link')
  await call('files/content', { path: '/link', replace: 'true' }, { method: 'PUT', body: 'new' })
  expect([await fs.readFile('/private', 'utf8'), (await fs.stat('/private')).mode & 0o777]).toEqual(['new', 0o640])
})

test('a bucket is not taken for a key, nor a key or a folder for its bucket', async () => {
  expect((await call('buckets/bucket', { bucket: `${bucket}/key` }, { method: 'PUT' })).status).toBe(400)
  expect((await call('buckets/content', { bucket, key: '' }, { method: 'DELETE' })).status).toBe(400)
  expect((await call('buckets/folder', { bucket, prefix: '' }, { method: 'DELETE' })).status).toBe(400)
})

test('without a gateway the error names each one', async () => {
  await cluster.kill('rgw.b')
  expect(await (await call('buckets/list', { bucket })).text()).toMatch(/no S3 gateway is responding \(rgw.b: .*rgw.a: not running/)
})
