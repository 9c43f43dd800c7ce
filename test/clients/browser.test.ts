// A page in a real browser: its script uploads to a presigned URL and reads the answer, and its form is sent to the gateway.
import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { CreateBucketCommand, GetObjectCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Cluster } from '../../cluster/mod.ts'
import { hasProgram } from '../support/program.ts'
import { signedForm } from '../support/signed-form.ts'

const Bucket = 'from-pages'
let cluster: Cluster
let s3: S3Client
let server: Server
let profile: string
let page = ''
/** Requests to the page's own server, as they come. */
const heard: { url: string; body: string }[] = []
let wake = (): void => {}

beforeAll(async () => {
  cluster = await Cluster.start({ mons: 1, osds: 1, options: { osd_pool_default_size: 1 } })
  s3 = new S3Client({ ...cluster.s3 })
  await s3.send(new CreateBucketCommand({ Bucket }))
  profile = mkdtempSync(join(tmpdir(), 'sepiola-browser-'))
  server = createServer(async (request, response) => {
    let body = ''
    for await (const chunk of request) body += String(chunk)
    if (request.url === '/') response.setHeader('content-type', 'text/html; charset=utf-8').end(page)
    else {
      heard.push({ url: request.url ?? '', body })
      wake()
      response.end('heard')
    }
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
})
afterAll(async () => {
  s3?.destroy()
  server?.closeAllConnections()
  server?.close()
  await cluster?.stop()
  rmSync(profile, { recursive: true, force: true, maxRetries: 5, retryDelay: 200 })
})

async function until(url: string): Promise<{ url: string; body: string }> {
  for (;;) {
    const found = heard.find((one) => one.url.startsWith(url))
    if (found) return found
    await new Promise<void>((resolve) => {
      wake = resolve
    })
  }
}
const end = (browser: ChildProcess): Promise<void> =>
  new Promise((resolve) => {
    browser.once('exit', () => resolve())
    browser.kill()
  })

test('a page uploads by a presigned URL and by a form', async (context) => {
  if (!(await hasProgram('chromium'))) return context.skip('chromium is not installed')
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const put = await getSignedUrl(s3, new PutObjectCommand({ Bucket, Key: 'by-url' }), { expiresIn: 300 })
  const get = await getSignedUrl(s3, new GetObjectCommand({ Bucket, Key: 'by-url' }), { expiresIn: 300 })
  const redirect = { success_action_redirect: `${origin}/done` }
  const signer = { ...cluster.s3, bucket: Bucket }
  const fields = signedForm(signer, [['starts-with', '$key', 'form/'], redirect], { key: `form/$\{filename}`, ...redirect })
  page = `<!doctype html><form method="post" enctype="multipart/form-data" action="${cluster.s3.endpoint}/${Bucket}">
    ${Object.entries(fields)
      .map(([name, value]) => `<input type="hidden" name="${name}" value="${value}">`)
      .join('')}
    <input type="file" name="file"><input type="submit" name="go" value="Upload"></form>
    <script type="module">
      const answer = await fetch(${JSON.stringify(put)}, { method: 'PUT', body: 'from a page', headers: { 'content-type': 'text/plain' } })
      const text = await (await fetch(${JSON.stringify(get)})).text()
      await fetch('/read', { method: 'POST', body: JSON.stringify([answer.status, answer.headers.get('etag'), text]) })
      const chosen = new DataTransfer()
      chosen.items.add(new File(['chosen by hand'], 'käse.txt', { type: 'text/plain' }))
      document.querySelector('input[type=file]').files = chosen.files
      document.querySelector('input[type=submit]').click()
    </script>`
  const flags = [
    '--headless=new',
    '--no-sandbox',
    '--disable-gpu',
    '--disable-dev-shm-usage',
    '--no-first-run',
    `--user-data-dir=${profile}`,
  ]
  // A terminated Chromium leaves its temporary files behind.
  const browser = spawn('chromium', [...flags, `${origin}/`], { stdio: 'ignore', env: { ...process.env, TMPDIR: profile } })
  try {
    expect(JSON.parse((await until('/read')).body)).toEqual([200, '"1219f418c4a7385836767feed2483369"', 'from a page'])
    const { url } = await until('/done')
    expect(new URL(url, origin).searchParams.get('key')).toBe('form/käse.txt')
  } finally {
    await end(browser)
  }
  const { Body } = await s3.send(new GetObjectCommand({ Bucket, Key: 'form/käse.txt' }))
  expect(await Body?.transformToString()).toBe('chosen by hand')
})
