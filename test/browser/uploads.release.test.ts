// Uploads from a real browser, through a proxy that limits the size of a request, and that can hold or break any request.
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createServer, type IncomingMessage, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { FileSystem } from '../../src/cephfs/mod.ts'
import { apiCaller, hasChromium, launchBrowser, type Visit, visit } from '../support/dashboard.ts'
import { Cluster } from '../support/shipped.ts'

const Bucket = 'inbox'
const LIMIT = 9 << 20
const large = randomBytes((16 << 20) + 5)

type Fault = 'cut the request' | 'lose the response' | 'hold' | 'refuse' | 'sign out' | undefined

describe.skipIf(!hasChromium)('an upload through a proxy', () => {
  let cluster: Cluster
  let browser: Browser
  let s3: S3
  let fs: FileSystem
  let folder: string
  let url: string
  let tab: Visit
  let page: Page
  /** The steps of uploads that have reached the proxy, such as 'PUT part 1'. */
  let steps: string[] = []
  /** What happens to the next request for a step. */
  let faults: Record<string, () => Fault | Promise<Fault>> = {}

  async function faultFor({ method, url = '', headers }: IncomingMessage): Promise<Fault> {
    const { pathname, searchParams } = new URL(url, 'http://proxy')
    if (method === 'GET' || !/\/(upload|part|content)$/.test(pathname)) return undefined
    const step = `${method} ${pathname.split('/').at(-1)} ${searchParams.get('index') ?? ''}`.trim()
    const fault = faults[step]
    delete faults[step]
    steps.push(step)
    return Number(headers['content-length']) > LIMIT ? 'refuse' : fault?.()
  }
  const proxy = createServer(async (incoming, response) => {
    const fault = await faultFor(incoming)
    if (fault === 'hold') return
    if (fault === 'refuse') return void incoming.resume().on('end', () => response.writeHead(413).end('<html>Too large</html>'))
    if (fault === 'sign out') return void incoming.resume().on('end', () => response.writeHead(401).end('{}'))
    const { method, headers } = incoming
    const outgoing = request(new URL(incoming.url ?? '', cluster.dashboard.url), { method, headers, agent: false }, (answer) => {
      if (fault) return void answer.resume().on('end', () => response.writeHead(502).end())
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers))
    })
    outgoing.on('error', () => response.destroy())
    response.on('close', () => outgoing.destroy())
    if (fault === 'cut the request') incoming.once('data', (chunk) => outgoing.write(chunk, () => response.destroy()))
    else incoming.pipe(outgoing)
  })

  beforeAll(async () => {
    const starting = Cluster.start({ osds: 1, mds: 1, store: 'memory', buckets: [Bucket], dashboard: { rootUser: 'admin' } })
    ;[cluster, browser, folder] = await Promise.all([starting, launchBrowser(), mkdtemp(join(tmpdir(), 'sepiola-uploads-'))])
    await writeFile(join(folder, 'large'), large)
    s3 = new S3(cluster.s3)
    const rados = await cluster.connect()
    fs = await FileSystem.mount(rados)
    await once(proxy.listen(0, '127.0.0.1'), 'listening')
    url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}/`
    tab = await visit(browser, { url, key: cluster.s3 })
    page = tab.page
  })
  afterEach(async () => {
    expect([tab.problems, faults]).toEqual([[], {}])
    steps = []
    faults = {}
  })
  afterAll(async () => {
    await browser?.close()
    proxy.close().closeAllConnections()
    s3?.destroy()
    await fs?.unmount()
    await cluster?.stop()
    await rm(folder, { recursive: true, force: true })
  })

  const eventually = <T>(look: () => T | Promise<T>) => expect.poll(look, { timeout: 60_000, interval: 20 })
  const press = (name: string, where = page) => where.getByRole('button', { name, exact: true }).press('Enter')
  const reaches = (state: string, where = page) => where.locator('.browse-uploads .badge').getByText(state, { exact: true }).waitFor()
  async function pick(files: Parameters<Page['setInputFiles']>[1] = join(folder, 'large'), where = page): Promise<void> {
    await where.locator('[type=file]').last().setInputFiles(files)
  }
  async function open(view: string, params: Record<string, string>): Promise<void> {
    await tab.show(view, params)
    await page.reload()
  }
  const stored = async (Key: string) => Buffer.from(await (await s3.getObject({ Bucket, Key })).Body!.transformToByteArray())
  const unfinished = async () => (await s3.listMultipartUploads({ Bucket })).Uploads?.length ?? 0

  describe.for([
    {
      view: 'buckets',
      place: (name: string) => Promise.resolve({ bucket: Bucket, prefix: `${name}/` }),
      read: (name: string) => stored(`${name}/large`),
      write: (name: string) => s3.putObject({ Bucket, Key: `${name}/large`, Body: 'theirs' }),
      leftovers: (_name: string) => unfinished(),
    },
    {
      view: 'files',
      place: (name: string) => fs.mkdir(`/${name}`).then(() => ({ path: `/${name}` })),
      read: async (name: string) => Buffer.from(await fs.readFile(`/${name}/large`)),
      write: (name: string) => fs.writeFile(`/${name}/large`, 'theirs'),
      leftovers: async (name: string) => (await fs.readdir(`/${name}`)).filter((entry) => entry !== 'large').length,
    },
  ])('to $view', ({ view, place, read, write, leftovers }) => {
    test('repeats only the failed parts, and asks before it replaces what was written meanwhile', async () => {
      await open(view, await place('raced'))
      faults = {
        'PUT part 0': () => 'cut the request',
        'PUT part 1': () => 'lose the response',
        'PUT part 2': () => write('raced').then(() => undefined),
      }
      await pick()
      await reaches('Already exists')
      expect(String(await read('raced'))).toBe('theirs')
      await press('Replace')
      await reaches('Uploaded')
      expect(large.equals(await read('raced'))).toBe(true)
      expect(steps).toEqual(['POST upload', ...[0, 0, 1, 1, 2].map((index) => `PUT part ${index}`), 'PUT upload', 'PUT upload'])
      expect(await leftovers('raced')).toBe(0)
    })

    test.for(['cancelled', 'refused', 'closed'])('leaves no parts if it is %s', async (end) => {
      await open(view, await place(end))
      faults = { 'PUT part 1': () => (end === 'refused' ? 'refuse' : 'hold') }
      await pick()
      await eventually(() => steps).toContain('PUT part 1')
      if (end === 'refused') await page.getByRole('alert').getByText('A proxy in front of the server refused a request of 8 MiB').waitFor()
      else expect(await leftovers(end)).toBe(1)
      if (end === 'cancelled') await press('Cancel')
      if (end === 'closed') await page.once('dialog', (dialog) => dialog.accept()).reload()
      await eventually(() => leftovers(end)).toBe(0)
      await expect(read(end)).rejects.toThrow(/exist|ENOENT/)
    })
  })

  test('outlasts the only gateway being killed, and a lost response to its completion', async () => {
    await open('buckets', { bucket: Bucket, prefix: 'killed/' })
    faults = { 'PUT part 1': () => cluster.kill('rgw.a').then(() => undefined), 'PUT upload': () => 'lose the response' }
    await pick()
    await reaches('Retrying')
    await cluster.start('rgw.a')
    await reaches('Uploaded')
    expect([large.equals(await stored('killed/large')), await unfinished()]).toEqual([true, 0])
  })

  test('keeps its parts if its session ends, and continues after them', async () => {
    await open('buckets', { bucket: Bucket, prefix: 'signed-out/' })
    faults = { 'PUT part 1': () => 'sign out' }
    await pick()
    await page.getByText('You were signed out during the upload').waitFor()
    await press('Retry')
    await reaches('Uploaded')
    expect(steps).toEqual(['POST upload', ...[0, 1, 1, 2].map((index) => `PUT part ${index}`), 'PUT upload'])
    expect(large.equals(await stored('signed-out/large'))).toBe(true)
  })

  test('by a user who may only write replaces nothing unasked, and says that the parts remain', async () => {
    const admin = await apiCaller(cluster.dashboard)
    const call = (operation: string, query: object, body: object) =>
      admin('identities/call', { method: 'POST', body: JSON.stringify({ operation, query, body: JSON.stringify(body) }) })
    await call('PUT add-user', { accessKey: 'guest' }, { secretKey: 'guest-secret', status: 'enabled' })
    await call('POST idp/builtin/policy/attach', {}, { user: 'guest', policies: ['writeonly'] })
    await s3.putObject({ Bucket, Key: 'large', Body: 'kept' })
    const key = { accessKeyId: 'guest', secretAccessKey: 'guest-secret' }
    const guest = (await visit(browser, { url: `${url}#/buckets?bucket=${Bucket}`, key })).page
    onTestFinished(() => guest.close())
    for (const file of [{ name: 'large', mimeType: 'text/plain', buffer: Buffer.from('small') }, undefined]) {
      await pick(file, guest)
      await reaches('Already exists', guest)
      await press('Skip', guest)
    }
    await guest.getByText('you do not have permission to remove them').waitFor()
    expect(String(await stored('large'))).toBe('kept')
  })

  test('of UTF-8 text is readable behind its link', async () => {
    await open('buckets', { bucket: Bucket, prefix: 'text/' })
    const texts = { short: 'Grüße, 北京', long: `${'a'.repeat(8 << 20)}ü` }
    await pick(Object.entries(texts).map(([name, text]) => ({ name, mimeType: 'text/plain', buffer: Buffer.from(text) })))
    await page.getByText('2 of 2 uploaded').waitFor()
    expect((await s3.headObject({ Bucket, Key: 'text/long' })).ContentType).toBe('text/plain; charset=utf-8')
    await page.getByRole('link', { name: 'short' }).click()
    await press('Share a link')
    const reader = await browser.newPage()
    onTestFinished(() => reader.close())
    await reader.goto(await page.getByRole('textbox', { name: 'Presigned URL' }).inputValue())
    expect(await reader.locator('pre').textContent()).toBe(texts.short)
  })
})
