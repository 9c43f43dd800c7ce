// Single sign-on to a server's console, with a real provider, behind Caddy with path prefixes.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { SignOnAttempt } from '../../dashboard/contract/session.ts'
import { apiCaller, barriers, hasChromium, launchBrowser, MARKUP, visit } from '../support/dashboard.ts'
import { writeDeep } from '../support/directory-fixtures.ts'
import { CLIENT_SECRET, RealProvider } from '../support/identity-provider.ts'
import { unusedPort } from '../support/ports.ts'
import { hasProgram, root } from '../support/program.ts'
import { askProxy, startProxy, urlsOf } from '../support/reverse-proxies.ts'
import { type RunningServer, runServer } from '../support/server.ts'

const site = { port: await unusedPort(), hasPrefixes: true }
const { MINIO_BROWSER_REDIRECT_URL: url, MINIO_SERVER_URL: s3Url } = urlsOf(site)

describe.skipIf(!hasChromium || !(await hasProgram('caddy')))('single sign-on', () => {
  const running = new AsyncDisposableStack()
  let provider: RealProvider
  let server: RunningServer
  let browser: Browser

  beforeAll(async () => {
    const folder = running.adopt(mkdtempSync(join(tmpdir(), 'sepiola-sign-on-')), (path) => rmSync(path, { recursive: true }))
    const manual = readFileSync(join(root, 'docs/operations/single-sign-on.md'), 'utf8')
    const policies = [{ name: 'home', document: JSON.parse(manual.split('```json')[1]?.split('```')[0] ?? '') }]
    const buckets = [
      { name: 'homes', seed: 'homes' },
      { name: 'pages', seed: 'pages', anonymous: 'download' },
    ]
    writeDeep(join(folder, 'setup.json'), JSON.stringify({ policies, buckets }))
    for (const name of ['ada', 'bob']) writeDeep(join(folder, 'homes', name, 'notes.txt'), name)
    writeDeep(join(folder, 'pages/page.html'), '<title>inert</title><script>document.title = JSON.stringify(localStorage)</script>')
    provider = running.use(await RealProvider.start(`${url}oauth_callback`))
    provider.accounts.set('ada', { preferred_username: 'ada', groups: ['staff', 'home'] }).set('eve', { groups: [MARKUP] })
    const openId = {
      ...{ CONFIG_URL: provider.configUrl, CLIENT_ID: 'sepiola', CLIENT_SECRET, CLAIM_NAME: 'groups', CLAIM_USERINFO: 'on' },
      ...{ CONFIG_URL_Guests: provider.configUrl, CLIENT_ID_Guests: 'public', ROLE_POLICY_Guests: 'readwrite' },
    }
    const variables = Object.fromEntries(Object.entries(openId).map(([name, value]) => [`MINIO_IDENTITY_OPENID_${name}`, value]))
    server = running.use(await runServer(join(folder, 'data'), { ...urlsOf(site), ...variables }, '--setup', join(folder, 'setup.json')))
    running.use(await startProxy('caddy', site, server))
    browser = running.use(await launchBrowser())
  })
  afterAll(() => running.disposeAsync())

  async function signIn(account: string, view = ''): Promise<Page> {
    const { page } = await visit(browser, { url: url + view }, { ignoreHTTPSErrors: true, viewport: { width: 390, height: 800 } })
    await page.getByRole('button', { name: 'Sign in with single sign-on' }).click()
    await page.getByLabel('Account').fill(account)
    await page.keyboard.press('Enter')
    return page
  }
  const begin = (id: string) => fetch(`${server.WebUI}api/sign-on`, { method: 'POST', body: JSON.stringify({ provider: id, page: url }) })
  async function attempt(account: string, id = 'sepiola') {
    const begun = (await (await begin(id)).json()) as SignOnAttempt
    return {
      url: server.WebUI,
      provider: id,
      page: url,
      secret: begun.secret,
      response: String(await provider.authorize(begun.url, account)),
    }
  }

  test('a user returns to the requested view, and creates a key that reaches only their own folder', async () => {
    const page = await signIn('ada', '#/buckets?bucket=homes')
    await page.getByRole('navigation', { name: 'Your folders' }).getByRole('link', { name: 'ada/' }).click()
    await page.getByText('notes.txt').waitFor()
    await page.getByText('Versioning', { exact: true }).waitFor({ state: 'detached' })
    await page.goto(`${url}#/keys`)
    await page.getByRole('button', { name: 'Create a key with all your permissions' }).click()
    await page.getByText('It is not shown again').waitFor()
    const [accessKeyId = '', secretAccessKey = ''] = await page.getByRole('dialog').locator('code').allInnerTexts()
    const s3 = new S3({ endpoint: server.API, region: 'us-east-1', credentials: { accessKeyId, secretAccessKey } })
    expect(await (await s3.getObject({ Bucket: 'homes', Key: 'ada/notes.txt' })).Body?.transformToString()).toBe('ada')
    await expect(s3.getObject({ Bucket: 'homes', Key: 'bob/notes.txt' })).rejects.toMatchObject({ name: 'AccessDenied' })
    await page.keyboard.press('Escape')
    await page.getByText('These keys work until').waitFor()
    expect(await barriers(page)).toEqual([])
    // This page has the console's host name.
    await page.goto(`${s3Url}/pages/page.html`)
    expect(await page.title()).toBe('inert')
  })

  test('a user with consoleAdmin creates a user, finds a person by name, and checks their access with their claims', async () => {
    provider.accounts.set('boss', { groups: ['consoleAdmin'] })
    const page = await signIn('boss', '#/users')
    await page.getByRole('button', { name: 'New user' }).click()
    for (const label of ['Name', 'Secret key']) await page.getByLabel(label).fill('newcomer')
    await page.keyboard.press('Enter')
    await page.getByRole('region', { name: 'newcomer' }).waitFor()
    await page.getByRole('link', { name: 'ada (sso-' }).click()
    await page.getByText('“ada” uses single sign-on').waitFor()
    await page.getByRole('link', { name: 'Check what this user may do' }).click()
    await page.getByLabel('Bucket', { exact: true }).fill('homes')
    for (const [folder, answer] of Object.entries({ ada: 'Allowed', bob: 'Denied' })) {
      await page.getByLabel('Object key').fill(`${folder}/notes.txt`)
      await page.keyboard.press('Enter')
      await page.getByText(answer, { exact: true }).waitFor()
    }
  })

  test('a user without a policy sees the cause as text', async () => {
    const page = await signIn('eve')
    expect(await page.getByText('This user has no policy').innerText()).toContain('<img src=x')
    expect(await barriers(page)).toEqual([])
  })

  test('a response works once, and only for the attempt that asked for it', async () => {
    const [first, second] = [await attempt('ada'), await attempt('ada')]
    await expect(apiCaller({ ...first, secret: second.secret })).rejects.toThrow(/state/)
    const stolen = new URLSearchParams(second.response)
    stolen.set('code', new URLSearchParams((await attempt('ada')).response).get('code') ?? '')
    await expect(apiCaller({ ...second, response: String(stolen) })).rejects.toThrow(/invalid_grant/)
    expect((await (await apiCaller(first))('commands/run', { method: 'POST', body: '{"words":["status"]}' })).status).toBe(403)
    await expect(apiCaller(first)).rejects.toThrow(/invalid_grant/)
    await expect(apiCaller(await attempt('stranger'))).rejects.toThrow(/access_denied/)
  })

  test("a role's user shares links that end with the session at the latest", async () => {
    const call = await apiCaller(await attempt('eve', 'public'))
    const link = (seconds: number) =>
      call(`browse/buckets/link?bucket=homes&key=bob/notes.txt&method=GET&seconds=${seconds}`, { method: 'POST' })
    expect((await askProxy(((await (await link(3600)).json()) as { url: string }).url)).text).toBe('bob')
    expect(await (await link(86_400)).text()).toContain('a link ends with this session')
  })

  test('sessions continue while the provider is down, and it can return with a new key and with claims only in UserInfo', async () => {
    const call = await apiCaller(await attempt('ada'))
    provider.isDown = true
    await expect.poll(async () => (await begin('sepiola')).text(), { timeout: 60_000 }).toContain('Access keys can still sign in')
    expect((await call('s3/keys')).status).toBe(200)
    provider.restart({ conformIdTokenClaims: true })
    provider.isDown = false
    await expect.poll(async () => (await begin('sepiola')).status, { timeout: 60_000 }).toBe(200)
    await apiCaller(await attempt('ada'))
    provider.accounts.set('ada', { groups: ['staff'] })
    await expect(apiCaller(await attempt('ada'))).rejects.toThrow(/no policy/)
    expect((await call('s3/keys')).status).toBe(401)
  })
})
