// Single sign-on with real Keycloak, set up by the commands of the manual's recipe.
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { lacks } from '../support/ceph-programs.ts'
import { hasChromium, launchBrowser, visit } from '../support/dashboard.ts'
import { writeDeep } from '../support/directory-fixtures.ts'
import { unusedPort } from '../support/ports.ts'
import { exited, root, run, spawn } from '../support/program.ts'
import { type RunningServer, runServer } from '../support/server.ts'

const ARCHIVE = join(root, '.tmp/clients/keycloak/keycloak-quarkus-dist-26.4.7.tar.gz')
const PASSWORD = 'test-password'
const START_MS = 600_000
const [loginPort, consolePort] = [await unusedPort(), await unusedPort()]
// Another host name than the console's, as in production.
const login = `http://localhost:${loginPort}`
const consoleUrl = `http://127.0.0.1:${consolePort}`

const groupsOf = { ada: ['/acme/backend', '/Büro: Süd'], boss: ['/consoleAdmin'], eve: ['/acme/consoleAdmin'], nobody: [] }
const realm = {
  realm: 'example',
  enabled: true,
  groups: [{ name: 'acme', subGroups: [{ name: 'backend' }, { name: 'consoleAdmin' }] }, { name: 'consoleAdmin' }, { name: 'Büro: Süd' }],
  users: Object.entries(groupsOf).map(([username, groups]) => ({
    ...{ username, groups, enabled: true, email: `${username}@example.com`, firstName: username, lastName: 'Example' },
    credentials: [{ type: 'password', value: PASSWORD }],
  })),
}
const policyFor = (name: string, bucket: string) => ({
  name,
  document: { Statement: [{ Effect: 'Allow', Action: 's3:*', Resource: [`arn:aws:s3:::${bucket}`, `arn:aws:s3:::${bucket}/*`] }] },
})
const setup = {
  buckets: ['builds', 'office', 'payroll'].map((name) => ({ name })),
  policies: [policyFor('acme/backend', 'builds'), policyFor('Büro: Süd', 'office')],
}

/** Returns the recipe's commands and its variables, with this test's addresses. */
function recipe(): { commands: string; variables: Record<string, string> } {
  const page = readFileSync(join(root, 'docs/operations/identity-providers.md'), 'utf8')
  const local = page.replaceAll('https://dashboard.example.com', consoleUrl).replaceAll('https://login.example.com', login)
  const [commands = '', exports = ''] = (local.split('\n## Keycloak\n')[1] ?? '')
    .split('```sh\n')
    .slice(1)
    .map((rest) => rest.split('```')[0])
  const assignments = exports.trim().split('\n')
  return { commands, variables: Object.fromEntries(assignments.map((line) => line.slice('export '.length).split('='))) }
}

describe.skipIf(!hasChromium || !existsSync(ARCHIVE) || (await lacks('java')))('Keycloak', () => {
  const running = new AsyncDisposableStack()
  let server: RunningServer
  let browser: Browser

  beforeAll(async () => {
    const folder = running.adopt(mkdtempSync(join(tmpdir(), 'sepiola-keycloak-')), (path) => rmSync(path, { recursive: true }))
    const env = {
      PATH: [join(folder, 'bin'), process.env['PATH']].join(delimiter),
      ...{ KC_BOOTSTRAP_ADMIN_USERNAME: 'admin', KC_BOOTSTRAP_ADMIN_PASSWORD: PASSWORD },
      JAVA_TOOL_OPTIONS: `-Duser.home=${folder} -Djava.io.tmpdir=${folder} -XX:-UsePerfData -XX:TieredStopAtLevel=1`,
    }
    async function shell(script: string): Promise<void> {
      const { code, stderr } = await run('sh', ['-ec', script, 'sh', ARCHIVE], { env, cwd: folder, timeoutMs: START_MS })
      expect(code, stderr).toBe(0)
    }
    await shell('tar -xzf "$1" --strip-components=1')
    writeDeep(join(folder, 'data/import/example-realm.json'), JSON.stringify(realm))
    const flags = ['--import-realm', '--http-host=127.0.0.1', `--http-port=${loginPort}`, `--hostname=${login}`]
    const keycloak = spawn(join(folder, 'bin/kc.sh'), ['start-dev', ...flags], {
      env: { ...process.env, ...env },
      cwd: folder,
      detached: true,
    })
    running.defer(async () => {
      if (keycloak.exitCode === null && keycloak.pid) process.kill(-keycloak.pid, 'SIGKILL')
      await exited(keycloak)
    })
    let log = ''
    for (const stream of [keycloak.stdout, keycloak.stderr]) stream.on('data', (text) => (log += text))
    await vi.waitUntil(() => keycloak.exitCode !== null || log.includes('Listening on'), { timeout: START_MS, interval: 250 })
    expect(keycloak.exitCode, log).toBe(null)

    const { commands, variables } = recipe()
    // The last command lets this test get a program's tokens without a browser.
    await shell(`kcadm.sh config credentials --server ${login} --realm master --user admin --password ${PASSWORD}
${commands}
kcadm.sh update "clients/$CLIENT" -r example -s directAccessGrantsEnabled=true`)
    writeDeep(join(folder, 'setup.json'), JSON.stringify(setup))
    const words = ['--console-address', `127.0.0.1:${consolePort}`, '--setup', join(folder, 'setup.json')]
    server = running.use(await runServer(join(folder, 'store'), variables, ...words))
    browser = running.use(await launchBrowser())
  }, 2 * START_MS)
  afterAll(() => running.disposeAsync())

  const begin = (page: Page) => page.getByRole('button', { name: 'Sign in with single sign-on' }).click()
  async function signIn(user: string, view = ''): Promise<Page> {
    const { page } = await visit(browser, { url: `${consoleUrl}/${view}` })
    await begin(page)
    await page.locator('#username').fill(user)
    await page.locator('#password').fill(PASSWORD)
    await page.keyboard.press('Enter')
    return page
  }

  test('full group paths name policies, and signing out makes Keycloak ask for the password again', async () => {
    const page = await signIn('ada', '#/buckets')
    for (const name of ['builds', 'office']) await page.getByRole('link', { name }).first().waitFor()
    expect(await page.getByRole('link', { name: 'payroll' }).count()).toBe(0)
    await page.getByRole('button', { name: 'Sign out' }).click()
    await page.getByRole('heading', { name: 'You are logged out' }).waitFor()
    await page.goto(consoleUrl)
    await begin(page)
    await page.locator('#password').waitFor()
  })

  test("the top-level group consoleAdmin makes an administrator, who sees the provider's grants", async () => {
    const page = await signIn('boss', '#/users')
    await page.getByRole('link', { name: 'boss (sso-' }).click()
    await page
      .getByRole('region', { name: 'Granted by the identity provider' })
      .getByRole('link', { name: 'consoleAdmin' })
      .first()
      .waitFor()
  })

  test.each([
    ['eve', 'A full group path must match as a whole'],
    ['nobody', 'give the user a group or role at the provider'],
  ])('%s is refused with the remedy', async (user, remedy) => {
    expect(await (await signIn(user)).getByText('This user has no policy').innerText()).toContain(remedy)
  })

  test.each(['id_token', 'access_token'])("a program exchanges its %s for the groups' rights", async (kind) => {
    const post = (url: string, fields: Record<string, string>) => fetch(url, { method: 'POST', body: new URLSearchParams(fields) })
    const client = { client_id: 'sepiola', client_secret: 'client-secret', scope: 'openid' }
    const grant = { grant_type: 'password', username: 'ada', password: PASSWORD }
    const tokens = (await (await post(`${login}/realms/example/protocol/openid-connect/token`, { ...client, ...grant })).json()) as Record<
      string,
      string
    >
    const xml = await (await post(server.API, { Action: 'AssumeRoleWithWebIdentity', WebIdentityToken: tokens[kind] ?? '' })).text()
    const field = (name: string): string => xml.split(`<${name}>`)[1]?.split('<')[0] ?? expect.fail(xml)
    const credentials = {
      accessKeyId: field('AccessKeyId'),
      secretAccessKey: field('SecretAccessKey'),
      sessionToken: field('SessionToken'),
    }
    const s3 = new S3({ endpoint: server.API, region: 'us-east-1', credentials })
    for (const Bucket of ['builds', 'office']) await s3.listObjectsV2({ Bucket })
    await expect(s3.listObjectsV2({ Bucket: 'payroll' })).rejects.toMatchObject({ name: 'AccessDenied' })
  })
})
