// Every page of the console for every built-in policy, and for users with one folder, in a real browser.
//
// The gateway is the reference: a page must offer an operation exactly if the user's own key can perform it through S3.
import { S3 } from '@aws-sdk/client-s3'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { builtInPolicies, MINIO_POLICY } from '../../src/rgw/access/policies/built-in.ts'
import { type ApiCaller, apiCaller, barriers, hasChromium, launchBrowser, visit } from '../support/dashboard.ts'
import { sepiolaOk } from '../support/program.ts'
import { Cluster } from '../support/shipped.ts'

const Bucket = 'shared'
const FOLDER = 'homes/ann/'
const Key = `${FOLDER}note.txt`
const secretKey = 'the same secret'

const arn = (path: string): string => `arn:aws:s3:::${Bucket}${path}`
const allow = (Action: string[], path: string, Condition?: object) => ({ Effect: 'Allow', Action, Resource: [arn(path)], Condition })
const listing = (...prefixes: string[]) => allow(['s3:ListBucket'], '', { StringLike: { 's3:prefix': prefixes } })
/** The user of the first policy is called ann. */
const ownPolicies: Record<string, object[]> = {
  ann: [allow(['s3:*'], `/homes/\${aws:username}/*`), listing(`homes/\${aws:username}/*`)],
  'folder-with-path': [allow(['s3:GetObject', 's3:PutObject'], `/${FOLDER}*`), listing('', 'homes/', `${FOLDER}*`)],
  'drop-box-for-texts': [allow(['s3:PutObject'], `/${FOLDER}*.txt`)],
}
const users = [
  ...[...builtInPolicies.keys()].map((policy) => ({ name: policy.slice(policy.lastIndexOf('/') + 1), policy })),
  ...Object.keys(ownPolicies).map((name) => ({ name, policy: undefined })),
]

type Probe = (s3: S3, VersionId: string) => Promise<unknown>
const list =
  (Prefix: string): Probe =>
  (s3) =>
    s3.listObjectsV2({ Bucket, Prefix, Delimiter: '/' })
const upload =
  (prefix: string): Probe =>
  (s3) =>
    s3.putObject({ Bucket, Key: `${prefix}probe.txt`, Body: '' })
const read: Probe = (s3) => s3.headObject({ Bucket, Key })
const remove: Probe = (s3) => s3.deleteObject({ Bucket, Key: `${FOLDER}probe.txt` })
const listVersions: Probe = (s3) => s3.listObjectVersions({ Bucket, Prefix: FOLDER, Delimiter: '/' })
const setVersioning: Probe = (s3) => s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
const seeVersioning: Probe = (s3) => s3.getBucketVersioning({ Bucket })
const setPolicy: Probe = (s3) => s3.deleteBucketPolicy({ Bucket })
/** For each page of the bucket browser: its controls, and the requests that each stands for. */
const pages: [params: Record<string, string>, controls: Record<string, Probe[]>][] = [
  [{}, { 'Create bucket': [(s3) => s3.createBucket({ Bucket: 'created' })] }],
  [
    { bucket: Bucket },
    {
      Upload: [upload('')],
      Refresh: [list('')],
      'Suspend versioning': [setVersioning],
      Activity: [list(''), (s3) => s3.getBucketLogging({ Bucket })],
      'Public access': [setPolicy],
      'Edit policy': [setPolicy],
      'Edit lifecycle rules': [(s3) => s3.deleteBucketLifecycle({ Bucket })],
      'Edit CORS rules': [(s3) => s3.deleteBucketCors({ Bucket })],
      'Delete bucket': [(s3) => s3.deleteBucket({ Bucket })],
    },
  ],
  [
    { bucket: Bucket, prefix: FOLDER },
    {
      Upload: [upload(FOLDER)],
      'Create an upload link': [upload(FOLDER)],
      Measure: [list(FOLDER)],
      'Download all': [list(FOLDER), read],
      'Delete folder': [list(FOLDER), remove],
      'Show deleted': [listVersions],
      'Go back in time': [listVersions, seeVersioning],
    },
  ],
  [{ bucket: Bucket, prefix: FOLDER, at: '0' }, { 'Restore this state…': [listVersions, seeVersioning, read, upload(FOLDER)] }],
  [
    { bucket: Bucket, key: Key },
    {
      'Share a link': [read],
      Delete: [remove],
      'Set a tag': [(s3) => s3.putObjectTagging({ Bucket, Key, Tagging: { TagSet: [] } })],
      'Delete version': [listVersions, (s3, VersionId) => s3.deleteObject({ Bucket, Key: `${FOLDER}spare`, VersionId })],
    },
  ],
]

describe.skipIf(!hasChromium)('the console', () => {
  let cluster: Cluster
  let browser: Browser
  let root: S3
  let admin: ApiCaller

  async function administer(operation: string, query: object, body: object): Promise<void> {
    const response = await admin('identities/call', {
      method: 'POST',
      body: JSON.stringify({ operation, query, body: JSON.stringify(body) }),
    })
    expect(response.ok, await response.text()).toBe(true)
  }

  beforeAll(async () => {
    const starting = Cluster.start({ osds: 1, store: 'memory', buckets: [Bucket], dashboard: { rootUser: 'admin' } })
    ;[cluster, browser] = await Promise.all([starting, launchBrowser()])
    root = new S3(cluster.s3)
    admin = await apiCaller(cluster.dashboard)
    await setVersioning(root, '')
    for (const Body of ['old', 'new']) await root.putObject({ Bucket, Key, Body })
    for (const { name, policy } of users) {
      await administer('PUT add-user', { accessKey: name }, { secretKey, status: 'enabled' })
      if (!policy) await administer('PUT add-canned-policy', { name }, { Version: '2012-10-17', Statement: ownPolicies[name] })
      if (policy && !policy.startsWith(MINIO_POLICY))
        await sepiolaOk(['--dir', cluster.dir, 'user', 'policy', 'attach', `--uid=${name}`, `--policy-arn=${policy}`])
      else await administer('POST idp/builtin/policy/attach', {}, { user: name, policies: [name] })
    }
  })
  afterAll(async () => {
    root?.destroy()
    await browser?.close()
    await cluster?.stop()
  })

  /** Opens the console as a user. `settled` waits until the page has received and shown all its responses. */
  async function signIn(name: string) {
    const key = { accessKeyId: name, secretAccessKey: secretKey }
    const tab = await visit(browser, { url: cluster.dashboard.url, key })
    const { page } = tab
    onTestFinished(() => page.close())
    const pending = new Set<unknown>()
    let started = 0
    page.on('request', (request) => pending.add(request) && started++)
    page.on('requestfinished', (request) => pending.delete(request)).on('requestfailed', (request) => pending.delete(request))
    async function isIdle(): Promise<boolean> {
      const before = pending.size === 0 && started
      await page.evaluate('(async () => { for (let n = 0; n < 4; n++) await new Promise(requestAnimationFrame) })()')
      return before === started && (await page.locator('output.empty').count()) === 0
    }
    return { ...tab, key, settled: () => expect.poll(isIdle, { timeout: 60_000, interval: 10 }).toBe(true) }
  }
  const errorsOn = (page: Page) => page.getByRole('alert').allTextContents()

  test.for(users)('shows $name no error on any page, and offers exactly what the key can do', async ({ name }) => {
    const { page, show, settled, problems, key } = await signIn(name)
    const s3 = new S3({ ...cluster.s3, credentials: key })
    onTestFinished(() => s3.destroy())
    const { VersionId = '' } = await root.putObject({ Bucket, Key: `${FOLDER}spare`, Body: '' })
    const isAllowed = (probe: Probe) =>
      probe(s3, VersionId).then(
        () => true,
        (error) => error.$metadata.httpStatusCode !== 403,
      )
    for (const [params, controls] of pages) {
      await show('buckets', params)
      await settled()
      expect([params, await errorsOn(page)]).toEqual([params, []])
      const shown = await page.evaluate<string[]>(
        "[...document.querySelectorAll('main :is(button, label, a.button)')].map((one) => one.ariaLabel ?? one.innerText.trim())",
      )
      for (const [control, probes] of Object.entries(controls)) {
        const isPossible = (await Promise.all(probes.map(isAllowed))).every(Boolean)
        expect([params, control, shown.includes(control)]).toEqual([params, control, isPossible])
      }
    }
    await show('activity', { bucket: Bucket })
    await settled()
    expect(await errorsOn(page)).toEqual([])
    for (const link of await page.locator('.frame-side nav a').all()) {
      await link.click()
      await settled()
      expect([page.url(), await errorsOn(page)]).toEqual([page.url(), []])
    }
    expect(problems).toEqual([])
  })

  test.for(users.filter(({ policy }) => !policy))(
    'leads $name from the list of buckets to the folder, where an upload works',
    async ({ name }) => {
      const { page } = await signIn(name)
      await page.getByRole('link', { name: Bucket }).click()
      await page.getByRole('navigation', { name: 'Your folders' }).getByRole('link', { name: FOLDER }).click()
      await page
        .locator('[type=file]')
        .last()
        .setInputFiles({ name: `${name}.txt`, mimeType: 'text/plain', buffer: Buffer.from('a') })
      await page.getByText('1 of 1 uploaded').waitFor()
      expect(await root.headObject({ Bucket, Key: `${FOLDER}${name}.txt` })).toMatchObject({ ContentLength: 1 })
    },
  )

  test('lists the buckets for a user who may only upload, but not those that are open to everybody', async () => {
    await root.createBucket({ Bucket: 'open' })
    const Statement = [{ Effect: 'Allow', Principal: '*', Action: 's3:PutObject', Resource: 'arn:aws:s3:::open/*' }]
    await root.putBucketPolicy({ Bucket: 'open', Policy: JSON.stringify({ Version: '2012-10-17', Statement }) })
    async function namesFor(accessKey: string): Promise<string[]> {
      const api = await apiCaller({ url: cluster.dashboard.url, accessKey, secretKey })
      const { entries } = (await (await api('browse/buckets/all')).json()) as { entries: { name: string }[] }
      return entries.map(({ name }) => name)
    }
    expect(await namesFor('writeonly')).toEqual(expect.arrayContaining(['open', Bucket]))
    expect(await namesFor('ann')).toEqual([Bucket])
  })

  test('lets a user who may read but not list open an object by its name, on a phone', async () => {
    const { page } = await signIn('readonly')
    await page.setViewportSize({ width: 360, height: 740 })
    await page.getByRole('link', { name: Bucket }).click()
    await page.getByText('You do not have permission to list, upload or delete objects here.').waitFor()
    expect(await barriers(page)).toEqual([])
    await page.getByLabel('Open an object by its name').fill(Key)
    await page.keyboard.press('Enter')
    await page.locator('pre').getByText('new').waitFor()
  })
})
