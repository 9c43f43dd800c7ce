// Everyday work with files in a bucket, in a real browser: sizes, selections, sorting, folders, archives and previews.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import type { Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { barriers, hasChromium, launchBrowser, MARKUP, type Visit, visit } from '../support/dashboard.ts'
import { Cluster } from '../support/shipped.ts'
import { hasZipReaders, unzipped } from '../support/zip.ts'
import { pdfWith, recordVideo, silence } from './media.ts'

describe.skipIf(!hasChromium)('the bucket browser', () => {
  let cluster: Cluster
  let s3: S3
  let seen: Visit
  let page: Page

  beforeAll(async () => {
    cluster = await Cluster.start({ osds: 1, store: 'memory', buckets: ['archive', 'files', 'sized'], dashboard: true })
    s3 = new S3(cluster.s3)
    const browser = await launchBrowser()
    seen = await visit(browser, cluster.dashboard)
    page = seen.page
    return () => browser.close()
  })
  afterEach(() => expect(seen.problems.splice(0)).toEqual([]))
  afterAll(async () => {
    s3?.destroy()
    await cluster?.stop()
  })

  const put = (Key: string, Body: string | Buffer, ContentType?: string) => s3.putObject({ Bucket: 'files', Key, Body, ContentType })
  const keysIn = async (Bucket: string, Prefix = '') => (await s3.listObjectsV2({ Bucket, Prefix })).Contents?.map(({ Key }) => Key)
  const show = (place: { prefix: string } | { key: string }) => seen.show('buckets', { bucket: 'files', ...place })
  const press = (name: string, within = '.browse-list') => page.locator(within).getByRole('button', { name, exact: true }).press('Enter')
  const checkbox = (name: string) => page.getByLabel(`Select ${name}`, { exact: true })
  const names = () => page.locator('td .browse-entry').allTextContents()
  const eventually = <T>(look: () => Promise<T>) => expect.poll(look, { timeout: 60_000, interval: 50 })

  test('the list shows the size of each bucket, and no number where the size is unknown', async () => {
    await s3.putObject({ Bucket: 'sized', Key: 'a', Body: Buffer.alloc(2048) })
    await page.route('**/usage?bucket=archive', (route) => route.fulfill({ status: 504, json: { error: 'inactive' } }), { times: 1 })
    await seen.show('buckets')
    await page.getByRole('row', { name: /^sized .* 1 2 KiB/ }).waitFor()
    await page.getByRole('row', { name: /^archive .* Unknown Unknown/ }).waitFor()
  })

  test.skipIf(!hasZipReaders)('a picked folder is uploaded with its paths, and comes back as an archive', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'sepiola-picked-'))
    onTestFinished(() => rm(folder, { recursive: true }))
    const files = { 'trip/notes.txt': 'notes', 'trip/day 1/名.txt': 'name' }
    await mkdir(join(folder, 'trip/day 1'), { recursive: true })
    for (const [name, content] of Object.entries(files)) await writeFile(join(folder, name), content)
    await show({ prefix: 'up/' })
    const [picker] = await Promise.all([page.waitForEvent('filechooser'), press('Upload folder')])
    await picker.setFiles(join(folder, 'trip'))
    await page.getByText('2 of 2 uploaded').waitFor()
    await press('Close', 'main')
    await checkbox('trip/').press('Space')
    const [download] = await Promise.all([page.waitForEvent('download'), press('Download')])
    expect([download.suggestedFilename(), await unzipped(await download.createReadStream())]).toEqual(['trip.zip', files])
  })

  test('on a phone, the keyboard moves a selection to another bucket, and the result names what was skipped', async () => {
    await Promise.all([put(`move/${MARKUP}`, 'a'), put('move/sub/a', 'a'), s3.putObject({ Bucket: 'archive', Key: MARKUP, Body: 'b' })])
    await page.setViewportSize({ width: 360, height: 740 })
    onTestFinished(() => page.setViewportSize({ width: 1440, height: 900 }))
    await show({ prefix: 'move/' })
    for (const name of ['sub/', MARKUP]) await checkbox(name).press('Space')
    await press('Move')
    await press('Move', 'dialog')
    await page.getByRole('alert').getByText('is itself part of the selection').waitFor()
    expect(await barriers(page)).toEqual([])
    for (const name of ['Up one level', 'Up one level', 'archive/', 'Move']) await press(name, 'dialog')
    await eventually(() => page.locator(':focus').textContent()).toBe('Incomplete 1 moved · 1 B · 1 skipped')
    await page.getByRole('listitem').getByText(`move/${MARKUP}`).waitFor()
    await eventually(names).toEqual([MARKUP])
    expect(await keysIn('archive')).toEqual([MARKUP, 'sub/a'])
    await checkbox('all on this page').press('Space')
    expect(await barriers(page)).toEqual([])
  })

  test('Shift selects a range of the sorted rows, and only those are deleted', async () => {
    await Promise.all(Object.entries({ a: 2, b: 1, c: 4, d: 3 }).map(([name, size]) => put(`range/${name}`, Buffer.alloc(size))))
    await show({ prefix: 'range/' })
    await checkbox('a').waitFor()
    await press('Size')
    await eventually(names).toEqual(['c', 'd', 'a', 'b'])
    expect(await page.locator('[aria-sort=descending] :focus').textContent()).toBe('Size')
    await checkbox('c').click()
    await checkbox('a').click({ modifiers: ['Shift'] })
    await press('Delete')
    await press('Delete', 'dialog')
    await page.getByText('3 deleted').waitFor()
    expect(await keysIn('files', 'range/')).toEqual(['range/b'])
  })

  test.for([
    { total: 100_000, largest: '99999', note: 'Page 1 of 1000' },
    { total: 300_000, largest: '199999', note: 'Only its first 200,000 entries' },
  ])('a folder of $total keys shows 100 rows, and says what its order covers', async ({ total, largest, note }) => {
    let requests = 0
    await page.route('**/buckets/list?*', (route) => {
      requests++
      const query = new URL(route.request().url()).searchParams
      const [from, length] = [Number(query.get('cursor')), query.has('long') ? 20_000 : 100]
      const entries = Array.from({ length }, (_, n) => ({ kind: 'file', name: String(from + n), size: from + n }))
      return route.fulfill({ json: { entries, next: from + length < total ? String(from + length) : undefined } })
    })
    onTestFinished(() => page.unrouteAll())
    await show({ prefix: `${total}/` })
    await checkbox('99').waitFor()
    expect(requests).toBe(1)
    await press('Size')
    await page.getByText(note).waitFor()
    expect([(await names())[0], (await names()).length]).toEqual([largest, 100])
    await checkbox('all on this page').press('Space')
    await page.getByText('100 selected').waitFor()
    await page.getByText('Select all pages').press('Enter')
    await page.getByText('All pages selected').waitFor()
    expect(await page.locator('*').count()).toBeLessThan(2000)
  })

  test.for([
    ['sound.wav', () => silence(3), 'duration', 3],
    ['film.webm', () => recordVideo(page), 'videoWidth', 300],
  ] as const)('%s opens in a player, which reads ranges', async ([key, make, property, value]) => {
    await put(key, await make())
    const [response] = await Promise.all([page.waitForResponse((one) => one.request().resourceType() === 'media'), show({ key })])
    expect(response.status()).toBe(206)
    await eventually(() => page.evaluate(`document.querySelector('.browse-preview').${property}`)).toBe(value)
  })

  test('the script of a PDF sees neither the token nor the storage that holds it', async () => {
    await put('curious.pdf', pdfWith('app.alert([this.URL, typeof localStorage, typeof fetch].join(" "))'))
    const [dialog] = await Promise.all([page.waitForEvent('dialog'), show({ key: 'curious.pdf' })])
    await dialog.dismiss()
    expect(dialog.message()).toMatch(/^blob:[^?]* undefined undefined$/)
  })

  test('on a phone, the sizes lead to the largest subfolder, and a cancelled measurement shows no size', async () => {
    await s3.putBucketVersioning({ Bucket: 'sized', VersioningConfiguration: { Status: 'Enabled' } })
    for (const [Key, size] of [
      [`${MARKUP}/deep/a`, 4096],
      [`${MARKUP}/deep/a`, 1024],
      ['small/a', 3072],
    ] as const)
      await s3.putObject({ Bucket: 'sized', Key, Body: Buffer.alloc(size) })
    await page.setViewportSize({ width: 360, height: 740 })
    onTestFinished(() => page.setViewportSize({ width: 1440, height: 900 }))
    await seen.show('buckets', { bucket: 'sized' })
    await press('Measure', 'main')
    await eventually(() => page.locator('dialog .browse-entry').allTextContents()).toEqual([`${MARKUP}/`, 'small/'])
    expect(await barriers(page)).toEqual([])
    await press(`${MARKUP}/`, 'dialog')
    await eventually(() => page.locator('dialog dd').allTextContents()).toEqual(['5 KiB', '1 KiB', '4 KiB', '0 B'])
    await page.route('**/space?*', () => {}, { times: 1 })
    await press('deep/', 'dialog')
    await press('Cancel', 'dialog')
    await page.getByText('The sizes are incomplete: you cancelled').waitFor()
    expect(await page.locator('dialog dd').count()).toBe(0)
    await page.getByRole('link', { name: 'Open folder' }).click()
    await eventually(names).toEqual(['a'])
  })

  test('a search finds any part of a name in subfolders, says how far it has looked, and continues', async () => {
    await Promise.all(Array.from({ length: 101 }, (_, n) => put(`find/sub/${100 + n} Report.txt`, 'found')))
    await show({ prefix: 'find/' })
    await eventually(names).toEqual(['sub/'])
    await page.getByRole('searchbox').fill('rePORT')
    await page.getByLabel('Match any part of a name').check()
    await page.getByText('Found 100 in the first 100 objects. The search has reached “sub/199 Report.txt”.').waitFor()
    await press('Continue')
    await page.getByText('Found 101. All objects were searched (101).').waitFor()
    await page.getByRole('link', { name: 'sub/200 Report.txt' }).click()
    await page.locator('pre').getByText('found').waitFor()
  })

  const script = "localStorage.setItem('ran', location.href); fetch('/x')"
  const html = `<!doctype html><script>${script}</script><img src="/x">`
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" width="7" height="7"><script>${script}</script><image href="/x"/></svg>`
  const playlist = `#EXTM3U\n#EXT-X-VERSION:8\n#EXT-X-TARGETDURATION:1\n#EXTINF:1,\n/x\n#EXT-X-ENDLIST\n`
  test.for([
    ['page.html', 'text/html', html, 'pre'],
    ['drawing.xml', 'application/xhtml+xml', svg, 'pre'],
    ['script.js', 'text/javascript', script, 'pre'],
    ['drawing.svg', 'image/svg+xml', svg, 'img'],
    ['page.png', 'image/png', html, 'pre'],
    ['playlist.mp4', 'video/mp4', playlist, 'pre'],
    ['page.pdf', 'text/html', html, 'iframe'],
    ['report', 'application/pdf', pdfWith(script), 'iframe'],
  ] as const)('%s, stored as %s, gets no rights in its preview, as a script or at its own URL', async ([key, type, body, element]) => {
    await put(key, body, type)
    await show({ key })
    await page.getByRole('heading', { name: key }).waitFor()
    await page.locator(`${element}.browse-preview`).waitFor()
    const url = new URL(`${await page.locator('a[download]').getAttribute('href')}&as=${encodeURIComponent(type)}`, page.url())
    if (element === 'iframe')
      await eventually(async () => page.frames().some((frame) => frame.url().startsWith('chrome-extension:'))).toBe(true)
    const asScript = `new Promise((end) => document.head.append(Object.assign(document.createElement('script'), { src: '${url}', onload: end, onerror: end })))`
    expect(await page.evaluate(`${asScript}.then(({ type }) => type)`)).toBe('error')
    if (body === playlist) url.searchParams.delete('as')
    await Promise.all([page.waitForEvent('download'), page.evaluate(`location.href = '${url}'`)])
    expect(await page.evaluate("localStorage.getItem('ran')")).toBeNull()
  })
})
