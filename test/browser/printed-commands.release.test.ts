// Every command that a server's console prints works when it is pasted. The test opens each view and each of its dialogs, types awkward
// text into the fields, and gives the printed lines to a shell in another directory.
import { execFile } from 'node:child_process'
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { ruleOf } from '../../dashboard/contract/allowed-commands.ts'
import { shellLine } from '../../dashboard/contract/commands.ts'
import { MC_ALIAS } from '../../dashboard/contract/printed-commands.ts'
import { hasChromium, launchBrowser, type Visit, visit } from '../support/dashboard.ts'
import { ownMc } from '../support/mc.ts'
import { hasProgram, root } from '../support/program.ts'
import { runCommandInside } from '../support/run-command.ts'
import { ROOT_KEY, type RunningServer, runServer } from '../support/server.ts'

const AWKWARD = `-a b'"$(exit 9)\`c\`;*名`
const Bucket = 'photos'
const hasAws = await hasProgram('aws')
const FIELDS = 'dialog :is(input:not([type]), input[type=text], textarea):not([readonly])'

/** The places that a link in the menu does not show. */
const DETAILS: readonly (readonly [view: string, params: Record<string, string>])[] = [
  ['buckets', { bucket: Bucket }],
  ['buckets', { bucket: Bucket, prefix: `${AWKWARD}/` }],
  ['buckets', { bucket: Bucket, key: `${AWKWARD}/${AWKWARD}` }],
  ['users', { name: 'ada' }],
  ['groups', { name: 'family' }],
  ['users', { uid: 'ada' }],
  ['pools', { pool: '.rgw.root' }],
  ['objects', { pool: '.rgw.root' }],
]

describe.skipIf(!hasChromium)("the commands that a server's console prints", () => {
  let folder: string
  let dir: string
  let server: RunningServer
  let browser: Browser
  let tab: Visit
  let env: NodeJS.ProcessEnv
  const requests = { begun: 0, open: new Set<unknown>() }
  const lines = new Set<string>()
  /** For each line, the program and the arguments that a shell passes to it. */
  const calls: { line: string; argv: string[] }[] = []
  function callsOf(program: string): typeof calls {
    const found = calls.filter(({ argv }) => argv[0] === program)
    expect(found.length).toBeGreaterThan(10)
    return found
  }

  const shell = (script: string) =>
    new Promise<{ code: unknown; out: string; err: string }>((resolve) => {
      const child = execFile('sh', ['-c', script], { cwd: join(folder, 'elsewhere'), env }, (error, out, err) =>
        resolve({ code: error?.code ?? 0, out, err }),
      )
      child.stdin?.end()
    })

  /** Waits until the page has its answers, and has rendered them without asking for more. */
  async function settled(): Promise<void> {
    for (let seen = -1; seen !== requests.begun || requests.open.size > 0; ) {
      seen = requests.open.size > 0 ? -1 : requests.begun
      await tab.page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(done))))')
    }
  }

  async function collect(): Promise<void> {
    const { page } = tab
    await settled()
    for (const line of await page.locator('.command code').allTextContents()) lines.add(line)
    // A message can quote a command too.
    for (const [quoted] of ((await page.locator('main').textContent()) ?? '').matchAll(/(?<=['“])sepiola .{5}/g))
      expect(quoted).toBe('sepiola --dir')
  }

  async function explore(view: string, params: Record<string, string> = {}): Promise<void> {
    const { page } = tab
    await tab.show('nowhere')
    await page.getByText('This view does not exist').waitFor()
    await tab.show(view, params)
    await collect()
    for (const opener of await page.locator('main button:is([aria-haspopup=dialog], [role=switch]):visible:enabled').elementHandles()) {
      await opener.dispatchEvent('click')
      await page.getByRole('dialog').waitFor()
      await settled()
      for (const add of await page.getByRole('button', { name: 'Add a rule' }).all()) await add.click()
      for (const box of await page
        .getByRole('dialog')
        .getByLabel(/Lock objects|photos/)
        .all())
        await box.check()
      for (const field of await page.locator('dialog input[type=number]').all()) await field.fill('1')
      for (const field of await page.locator(FIELDS).all()) if ((await field.inputValue()) === '') await field.fill(AWKWARD)
      await collect()
      await page.keyboard.press('Escape')
      await page.getByRole('dialog').waitFor({ state: 'detached' })
    }
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'sepiola-commands-'))
    dir = join(folder, "Ann's data")
    mkdirSync(join(folder, 'elsewhere'))
    server = await runServer(dir, { MINIO_DEFAULT_BUCKETS: `${Bucket}:download` })
    const { accessKeyId, secretAccessKey } = ROOT_KEY
    env = {
      PATH: process.env['PATH'],
      HOME: process.env['HOME'],
      AWS_CONFIG_FILE: join(folder, 'absent'),
      AWS_DEFAULT_REGION: 'us-east-1',
      AWS_ACCESS_KEY_ID: accessKeyId,
      AWS_SECRET_ACCESS_KEY: secretAccessKey,
      MC_CONFIG_DIR: join(folder, 'mc'),
    }
    const s3 = new S3({ endpoint: server.API, region: 'us-east-1', forcePathStyle: true, credentials: ROOT_KEY })
    await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
    for (const Body of ['old', 'new']) await s3.putObject({ Bucket, Key: `${AWKWARD}/${AWKWARD}`, Body })
    s3.destroy()
    for (const words of [
      ['alias', 'set', MC_ALIAS, server.API, accessKeyId, secretAccessKey],
      ['admin', 'user', 'add', MC_ALIAS, 'ada', secretAccessKey],
      ['admin', 'group', 'add', MC_ALIAS, 'family', 'ada'],
    ])
      expect(await ownMc(words, env)).toMatchObject({ code: 0 })
    browser = await launchBrowser()
    tab = await visit(browser, { url: server.WebUI })
    tab.page.on('request', (request) => {
      if (request.resourceType() === 'eventsource') return
      requests.begun++
      requests.open.add(request)
    })
    tab.page.on('requestfinished', (request) => requests.open.delete(request))
    tab.page.on('requestfailed', (request) => requests.open.delete(request))
    await tab.page.getByLabel('Access key').fill(accessKeyId)
    await tab.page.getByLabel('Secret key').fill(secretAccessKey)
    await tab.page.keyboard.press('Enter')
    await tab.page.getByRole('button', { name: 'Show shell commands' }).click()
  })
  afterAll(async () => {
    await browser?.close()
    await server?.[Symbol.asyncDispose]()
    rmSync(folder, { recursive: true, force: true })
  })

  test('name the folder or the endpoint, and reach their program with the text intact', { timeout: 600_000 }, async () => {
    const { page } = tab
    const linked = async () =>
      (await Promise.all((await page.locator('.frame-side nav a').all()).map((a) => a.getAttribute('href')))).map(String)
    const first = await linked()
    await tab.show('overview')
    await page.getByRole('link', { name: 'Pools' }).waitFor()
    const links = [...first, ...(await linked())]
    for (const view of new Set(links.map((link) => link.slice('#/'.length)))) if (view !== 'lab') await explore(view)
    for (const [view, params] of DETAILS) await explore(view, params)

    const programs = ['sepiola', 'aws', 'mc', 'curl'].map((name) => `${name}() { printf '%s\\0' ${name} "$@"; }\n`).join('')
    for (const line of lines) {
      const { out, ...ended } = await shell(programs + line)
      expect(ended, line).toEqual({ code: 0, err: '' })
      const argv = out.split('\0').slice(0, -1)
      calls.push({ line, argv })
      const target = { sepiola: ['--dir', dir], aws: ['--endpoint-url', server.API], mc: [MC_ALIAS] }[argv[0] ?? ''] ?? []
      expect(argv, line).toEqual(expect.arrayContaining(target))
      const spellings = [AWKWARD, JSON.stringify(AWKWARD).slice(1, -1)]
      for (const word of argv.filter((one) => one.includes('名')))
        expect(
          spellings.some((text) => word.includes(text)),
          line,
        ).toBe(true)
    }
    expect(tab.problems).toEqual([])
  })

  test('include each operation of aws that the sources name', () => {
    const sources = globSync(join(root, 'dashboard/page/**/*.ts*')).map((file) => readFileSync(file, 'utf8'))
    const named = [...sources.join('').matchAll(/aws\('(\w+)', '([\w-]+)'/g)].map(([, service, operation]) => `${service} ${operation}`)
    expect(callsOf('aws').map(({ argv }) => argv.slice(3, 5).join(' '))).toEqual(expect.arrayContaining(named))
  })

  test.skipIf(!hasAws)('are accepted by aws', { timeout: 600_000 }, async () => {
    const byOperation = new Map(callsOf('aws').map((call) => [call.argv.filter((word) => /^[a-z0-9-]+$/.test(word)).join(' '), call]))
    for (const { line } of byOperation.values()) {
      const { code, err } = await shell(line)
      // A value may be refused, but only after the command has been understood.
      if (code !== 0) expect(err, line).toMatch(/An error occurred \(|Invalid bucket name/)
    }
  })

  test('are accepted by mc', async () => {
    const program = `mc() { ${shellLine([process.execPath, join(root, 'src/entry/mc.ts')])} "$@"; }\n`
    for (const { line, argv } of callsOf('mc')) {
      const answers = argv[1] === 'alias' ? Object.values(ROOT_KEY) : [ROOT_KEY.secretAccessKey]
      // Only a process of its own can read a pipe by its file name.
      const errors = line.startsWith('printf')
        ? (await shell(program + line)).err
        : (await ownMc(argv.slice(1), env, `${answers.join('\n')}\n`)).stderr
      expect(errors, line).not.toMatch(/usage|unknown|alias|ENOENT|ENXIO/i)
    }
  })

  test('are accepted by sepiola, unless they would stop the server or wait', async () => {
    const isHarmless = (words: string[]): boolean => !ruleOf(words)?.risk && !['cluster', '-w'].includes(words[0] ?? '')
    for (const { line, argv } of callsOf('sepiola').filter((call) => isHarmless(call.argv.slice(3)) && !/ [A-Z]{4,}\b/.test(call.line))) {
      const { stderr } = await runCommandInside(argv.slice(1))
      expect(stderr, line).not.toMatch(/no cluster|usage:|unknown (?:option|command)|invalid command|missing required/i)
    }
  })
})
