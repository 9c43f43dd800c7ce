// A folder as it was, and its restore, on a real `sepiola server`: in a real browser, and with the command.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import type { Browser } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import type { Entry, Page } from '../../dashboard/contract/browse.ts'
import { forEachLimit } from '../../src/base/mod.ts'
import { apiCaller, barriers, hasChromium, launchBrowser, MARKUP, type Visit, visit } from '../support/dashboard.ts'
import { program, run, sepiola } from '../support/program.ts'
import { ROOT_KEY, type RunningServer, runServer } from '../support/server.ts'

let folder: string
let server: RunningServer
let s3: S3

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'sepiola-restore-'))
  server = await runServer(join(folder, 'data'), {})
  s3 = new S3({ endpoint: server.API, region: 'us-east-1', forcePathStyle: true, credentials: ROOT_KEY })
})
afterAll(async () => {
  s3?.destroy()
  await server?.[Symbol.asyncDispose]()
  rmSync(folder, { recursive: true, force: true })
})

const put = (Bucket: string, keys: readonly string[], Body = 'old') => forEachLimit(keys, 8, (Key) => s3.putObject({ Bucket, Key, Body }))
const remove = (Bucket: string, keys: readonly string[]) => s3.deleteObjects({ Bucket, Delete: { Objects: keys.map((Key) => ({ Key })) } })

/** @returns a time after the uploads, and before any later write. */
async function versionedBucket(Bucket: string, keys: readonly string[]): Promise<number> {
  await s3.createBucket({ Bucket })
  await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
  await put(Bucket, keys)
  const atMs = Date.now()
  await expect.poll(Date.now).toBeGreaterThan(atMs)
  return atMs
}

async function contentsOf(Bucket: string): Promise<Record<string, string>> {
  const { Contents = [] } = await s3.listObjectsV2({ Bucket })
  const read = async (Key = '') => [Key, await (await s3.getObject({ Bucket, Key })).Body?.transformToString()]
  return Object.fromEntries(await Promise.all(Contents.map(({ Key }) => read(Key))))
}

describe('the command', () => {
  const restore = (...words: string[]) => sepiola(['--dir', join(folder, 'data'), 'bucket', 'restore', ...words])
  /** Runs the last line of the output in a shell. */
  const paste = (output: string) =>
    run('sh', ['-c', `sepiola() { "$0" ${program} "$@"; }; ${output.trim().split('\n').at(-1)}`, process.execPath])

  test('prints commands that restore and undo when they are pasted, and exits with 3 if it skips a key', async () => {
    const prefix = `-it's $HOME/`
    const atMs = await versionedBucket('pasted', [`${prefix}a`, `${prefix}b`, 'outside'])
    await remove('pasted', [`${prefix}a`, `${prefix}b`, 'outside'])
    const preview = await restore('--bucket', 'pasted', `--prefix=${prefix}`, '--at', new Date(atMs).toISOString().slice(0, -1))
    expect([preview.code, await contentsOf('pasted')]).toEqual([0, {}])
    await put('pasted', [`${prefix}b`], 'late')
    const restored = await paste(preview.stdout)
    expect(restored).toMatchObject({ code: 3, stdout: expect.stringContaining(`skipped    ${prefix}b`) })
    expect(await contentsOf('pasted')).toEqual({ [`${prefix}a`]: 'old', [`${prefix}b`]: 'late' })
    await paste((await paste(restored.stdout)).stdout)
    expect(await contentsOf('pasted')).toEqual({ [`${prefix}b`]: 'late' })
  })

  test('prints a command that works in any folder, and says what a restore cannot know', async () => {
    const at = new Date(await versionedBucket('elsewhere', ['a'])).toISOString()
    await remove('elsewhere', ['a'])
    const preview = await sepiola(['--dir', 'data', 'bucket', 'restore', '--bucket', 'elsewhere', '--at', at], { cwd: folder })
    const restored = await paste(preview.stdout)
    expect(await contentsOf('elsewhere')).toEqual({ a: 'old' })
    for (const { stdout } of [preview, restored]) expect(stdout).toContain('cannot see versions that were removed for good')
  })

  test("lists and previews as JSON, also with the caller's own key", async () => {
    const at = new Date(await versionedBucket('json', ['a', 'ab'])).toISOString()
    await put('json', ['a', 'ab', 'c'], 'newer')
    const listed = JSON.parse((await restore('--bucket', 'json', '--at', at, '--list', '--format', 'json')).stdout)
    expect(listed).toMatchObject({ at, keys: [{ key: 'a', size: 3 }, { key: 'ab' }] })
    expect(JSON.parse((await restore('--bucket', 'json', '--at', '1d ago', '--list', '--format', 'json')).stdout).keys).toEqual([])
    const env = { AWS_ACCESS_KEY_ID: ROOT_KEY.accessKeyId, AWS_SECRET_ACCESS_KEY: ROOT_KEY.secretAccessKey, NO_PROXY: '*' }
    const words = ['bucket', 'restore', '--endpoint', server.API, '--bucket', 'json', '--object', 'a', '--at', at, '--format', 'json']
    const preview = JSON.parse((await sepiola(words, { env })).stdout)
    expect(preview).toMatchObject({ keys: [{ key: 'a', outcome: 'changed' }], counts: { changed: 1, removed: 0 }, bytes: 3 })
  })
})

test("the console's pages of a folder, past and deleted, have each entry once", async () => {
  const names = Array.from({ length: 105 }, (_, n) => `${n}`.padStart(3, '0'))
  const at = await versionedBucket('paged', [...names.map((name) => `${name}/a`), '099/b', 'z'])
  await remove('paged', ['050/a', '099/a', '101/a'])
  await put('paged', ['young/a'])
  const call = await apiCaller({ url: server.WebUI, accessKey: ROOT_KEY.accessKeyId, secretKey: ROOT_KEY.secretAccessKey })
  async function entriesOf(route: string): Promise<Entry[]> {
    const entries: Entry[] = []
    for (let cursor: string | undefined = ''; cursor !== undefined; ) {
      const page = (await (await call(`browse/buckets/${route}&bucket=paged&cursor=${encodeURIComponent(cursor)}`)).json()) as Page<Entry>
      entries.push(...page.entries)
      cursor = page.next
    }
    return entries
  }
  expect((await entriesOf(`past?at=${at}`)).map(({ name }) => name)).toEqual([...names.map((name) => `${name}/`), 'z'])
  const deleted = (await entriesOf('list?deleted=true')).filter(({ kind }) => kind === 'deletedFolder')
  expect(deleted.map(({ name }) => name)).toEqual(['050/', '101/'])
  for (const query of ['', '&at=', '&at=soon']) expect((await call(`browse/buckets/past?bucket=paged${query}`)).status).toBe(400)
})

describe.skipIf(!hasChromium)('the console', () => {
  let browser: Browser
  let tab: Visit
  beforeAll(async () => {
    browser = await launchBrowser()
    tab = await visit(browser, { url: server.WebUI }, { viewport: { width: 1280, height: 800 }, timezoneId: 'Asia/Kolkata' })
    await tab.page.getByLabel('Access key').fill(ROOT_KEY.accessKeyId)
    await tab.page.getByLabel('Secret key').fill(ROOT_KEY.secretAccessKey)
    await tab.page.keyboard.press('Enter')
    await tab.page.getByRole('heading', { level: 1, name: 'Buckets' }).waitFor()
  })
  afterEach(() => expect(tab.problems).toEqual([]))
  afterAll(() => browser?.close())

  const dialog = () => tab.page.getByRole('dialog')
  const press = (name: string) => tab.page.getByRole('button', { name, exact: true }).last().click()
  const expectRows = (...names: string[]) => expect.poll(() => tab.page.locator('tbody .browse-entry').allTextContents()).toEqual(names)
  const expectListed = (name: string, ...keys: string[]) =>
    expect.poll(() => dialog().getByRole('list', { name }).locator('.name').allTextContents()).toEqual(keys)
  const isAccessible = async () => expect(await barriers(tab.page)).toEqual([])

  test('shows a folder as it was, restores it except for a key that was written since the preview, and undoes that', async () => {
    const at = await versionedBucket('work', ['d/changed', 'd/contested', `d/${MARKUP}`, 'd/sub/deep', 'outside'])
    await remove('work', [`d/${MARKUP}`, 'd/sub/deep', 'outside'])
    await put('work', ['d/changed', 'd/contested', 'd/young'], 'new')
    await tab.show('buckets', { bucket: 'work', prefix: 'd/', at: `${at}` })
    await expectRows('sub/', MARKUP, 'changed', 'contested')
    await isAccessible()
    await press('Restore this state…')
    await expectListed('Will return', MARKUP, 'sub/deep')
    await expectListed('Will change back', 'changed', 'contested')
    await expectListed('Will disappear', 'young')
    await isAccessible()
    await put('work', ['d/contested'], 'late')
    await press('Restore')
    await expectListed('Written since the preview', 'contested')
    await dialog().getByText('it left some files alone').waitFor()
    await isAccessible()
    expect(await contentsOf('work')).toEqual({ 'd/changed': 'old', 'd/contested': 'late', [`d/${MARKUP}`]: 'old', 'd/sub/deep': 'old' })
    await press('Undo…')
    await press('Restore')
    await press('Done')
    await expectRows('changed', 'contested', 'young')
    expect(await contentsOf('work')).toEqual({ 'd/changed': 'new', 'd/contested': 'late', 'd/young': 'new' })
  })

  test('restores one key, and continues after a lost connection', async () => {
    const at = await versionedBucket('single', ['key', 'key2'])
    await remove('single', ['key', 'key2'])
    await tab.show('buckets', { bucket: 'single', key: 'key', at: `${at}` })
    await expectRows('key')
    await press('Restore this state…')
    await tab.page.route(/confirm=/, (route) => route.fetch().then(() => route.abort()), { times: 1 })
    await press('Restore')
    await press('Continue the restore')
    await dialog().getByText('All listed files have been restored.').waitFor()
    await press('Done')
    expect((await s3.listObjectVersions({ Bucket: 'single' })).Versions?.map(({ Key }) => Key)).toEqual(['key', 'key', 'key2'])
  })

  test('on a phone, deleted files and folders are marked, selected and restored, and the banner of their deletion goes away', async () => {
    const { page } = tab
    await page.setViewportSize({ width: 390, height: 800 })
    await versionedBucket('photos', ['2026/', '2026/a.jpg', '2026/trip/b.jpg', 'cat.jpg', 'kept/c.jpg'])
    await tab.show('buckets', { bucket: 'photos' })
    for (const name of ['2026/', 'cat.jpg']) await page.getByLabel(`Select ${name}`).check()
    await press('Delete')
    await press('Delete')
    await page.getByText('4 deleted').waitFor()
    await page.getByLabel('Show deleted').check()
    await page.getByTitle('Deleted folder').waitFor()
    expect(await page.locator('tbody tr', { hasText: 'Deleted' }).locator('.name').allTextContents()).toEqual(['2026/', 'cat.jpg'])
    for (const name of ['2026/', 'cat.jpg']) await page.getByLabel(`Select ${name}`).check()
    await isAccessible()
    await press('Restore…')
    await expectListed('Will return', '2026/', '2026/a.jpg', '2026/trip/b.jpg', 'cat.jpg')
    await isAccessible()
    await press('Restore')
    await press('Done')
    await expect.poll(() => page.locator('tbody tr', { hasText: 'Deleted' }).count()).toBe(0)
    expect(Object.keys(await contentsOf('photos'))).toHaveLength(5)
    await remove('photos', ['2026/trip/b.jpg'])
    await page.getByLabel('Select 2026/').check()
    await press('Restore…')
    await expectListed('Will return', '2026/trip/b.jpg')
    await page.keyboard.press('Escape')
    await page.getByRole('link', { name: 'All buckets' }).click()
    await page.getByText('4 deleted').waitFor({ state: 'detached' })
  })

  test("without versioning it offers that and the backups, and then a time in the browser's zone", async () => {
    const { page } = tab
    await s3.createBucket({ Bucket: 'plain' })
    await put('plain', ['file'])
    await tab.show('buckets', { bucket: 'plain' })
    await press('Go back in time')
    await page.getByRole('link', { name: 'Show the backups' }).waitFor()
    await isAccessible()
    await press('Enable versioning')
    await expectRows('file')
    await page.getByLabel('As it was at').fill('2020-01-01T05:30:07')
    await expect.poll(() => page.url()).toContain(`at=${Date.UTC(2020, 0, 1, 0, 0, 7, 999)}`)
    await page.getByText('Uncertain', { exact: true }).waitFor()
    await isAccessible()
    await press('Restore this state…')
    await expectListed('Uncertain', 'file')
    await dialog().getByLabel('Also restore the uncertain files').check()
    await expectListed('Will disappear', 'file')
    await isAccessible()
  })
})
