// The dashboard as the console of an S3 service, in a real browser: sign-in with a key, keys for a bucket, documents and quotas.
import { CreateBucketCommand, GetObjectCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3'
import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { barriers, hasChromium, launchBrowser, MARKUP, type Visit, visit } from '../support/dashboard.ts'
import { sepiolaOk } from '../support/program.ts'
import { Cluster } from '../support/shipped.ts'

const Bucket = 'photos'

describe.skipIf(!hasChromium)('the console', () => {
  let cluster: Cluster
  let browser: Browser
  let root: Visit
  let owner: S3Client

  const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).last()
  async function signIn({ accessKeyId, secretAccessKey }: { accessKeyId: string; secretAccessKey: string }, options = {}): Promise<Visit> {
    const tab = await visit(browser, { url: cluster.dashboard.url }, options)
    await tab.page.getByLabel('Access key').fill(accessKeyId)
    await tab.page.getByLabel('Secret key').fill(secretAccessKey)
    expect(await barriers(tab.page)).toEqual([])
    await tab.page.keyboard.press('Enter')
    await tab.page.locator('.frame').waitFor()
    return tab
  }

  beforeAll(async () => {
    const starting = Cluster.start({ osds: 1, buckets: ['private'], users: [{ uid: 'alice' }], dashboard: { rootUser: 'admin' } })
    ;[cluster, browser] = await Promise.all([starting, launchBrowser()])
    owner = new S3Client(cluster.s3.users['alice']!)
    await owner.send(new CreateBucketCommand({ Bucket }))
    await owner.send(new PutObjectCommand({ Bucket, Key: 'cat.txt', Body: 'meow' }))
    root = await signIn(cluster.s3)
  })
  afterEach(() => expect(root.problems).toEqual([]))
  afterAll(async () => {
    owner?.destroy()
    await browser?.close()
    await cluster?.stop()
  })

  test('three clicks create a key for a bucket, whose settings work in the SDK and whose secret is shown once', async () => {
    const { page } = root
    await root.show('buckets')
    await page.getByRole('link', { name: Bucket }).click()
    await button(page, 'Create a key for this bucket').click()
    await button(page, 'Read-only').click()
    await button(page, 'JavaScript').click()
    const settings = JSON.parse((await page.locator('dialog pre').innerText()).trim().slice('new S3Client('.length, -1))
    expect(await barriers(page)).toEqual([])
    const client = new S3Client(settings)
    onTestFinished(() => client.destroy())
    expect(await (await client.send(new GetObjectCommand({ Bucket, Key: 'cat.txt' }))).Body?.transformToString()).toBe('meow')
    await expect(client.send(new PutObjectCommand({ Bucket, Key: 'dog.txt', Body: 'woof' }))).rejects.toMatchObject({
      name: 'AccessDenied',
    })
    await page.keyboard.press('Escape')
    await page.getByRole('table', { name: 'Access keys' }).getByText(settings.credentials.accessKeyId).waitFor()
    expect(await page.content()).not.toContain(settings.credentials.secretAccessKey)
    await root.show('users', { uid: 'alice' })
    await page.getByRole('row', { name: settings.credentials.accessKeyId }).getByText('Not shown').waitFor()
  })

  test("a policy is saved from a template, and a mistake shows the gateway's message", async () => {
    const { page } = root
    await root.show('buckets', { bucket: Bucket })
    await button(page, 'Edit policy').click()
    await button(page, '+ Public downloads').click()
    const editor = page.getByLabel('JSON document')
    const policy = await editor.inputValue()
    await editor.fill(policy.replace('s3:GetObject', 's3:GetObjekt'))
    await button(page, 'Save').click()
    await page.getByRole('alert').getByText('MalformedPolicy').waitFor()
    expect(await barriers(page)).toEqual([])
    await editor.fill(policy)
    await button(page, 'Save').click()
    await page.getByText('1 statement').waitFor()
    expect(await (await fetch(`${cluster.s3.endpoint}/${Bucket}/cat.txt`)).text()).toBe('meow')
  })

  test.for([
    ['buckets', { bucket: Bucket }],
    ['users', { uid: 'alice' }],
  ] as const)('a quota that is set under %s is validated, shown and removed', async ([view, params]) => {
    const { page } = root
    async function apply(size: string, objects: string): Promise<void> {
      await page.getByLabel('Maximum size').fill(size)
      await page.getByLabel('Maximum number of objects').fill(objects)
      await button(page, 'Apply').click()
    }
    await root.show(view, params)
    await page.getByRole('heading', { level: 1, name: view }).waitFor()
    await button(page, 'Show usage and quota').click()
    await button(page, 'Edit quota…').click()
    await apply('much', '')
    await page.getByRole('alert').getByText("'much'").waitFor()
    await apply('2M', '1')
    await page.getByText('1 / 1').waitFor()
    expect(await barriers(page)).toEqual([])
    await button(page, 'Edit quota…').click()
    expect(await page.getByLabel('Maximum size').inputValue()).toBe('2M')
    await apply('', '')
    await page.getByText('1, no limit').waitFor()
  })

  test('on a phone, an S3 user sees only their buckets and keys, asks for nothing else, and is signed out when suspended', async () => {
    const user = (...words: string[]) => sepiolaOk(['--dir', cluster.dir, 'user', ...words, '--uid=alice'])
    await user('modify', `--display-name=${MARKUP}`)
    const { page, show, problems } = await signIn(cluster.s3.users['alice']!.credentials, {
      viewport: { width: 360, height: 740 },
      colorScheme: 'dark',
    })
    page.on('response', (response) => response.status() === 403 && problems.push(`refused: ${response.url()}`))
    await page.getByText(MARKUP).waitFor()
    await page.getByRole('link', { name: Bucket }).waitFor()
    expect(await page.getByRole('link', { name: 'private' }).count()).toBe(0)
    expect(await page.locator('.frame-side nav a').allTextContents()).toEqual(['Buckets', 'Activity', 'Access keys'])
    await page.getByRole('link', { name: Bucket }).click()
    await button(page, 'Edit policy').waitFor()
    expect(await barriers(page)).toEqual([])
    await page.getByRole('link', { name: 'cat.txt' }).click()
    await page.getByText('meow').waitFor()
    await show('pools')
    await page.getByText('This view does not exist').waitFor()
    await show('keys')
    await button(page, 'Revoke').click()
    expect(await barriers(page)).toEqual([])
    await button(page, 'Revoke').click()
    await page.getByText('Read-only').waitFor({ state: 'detached' })
    await user('suspend')
    await show('buckets')
    await page.getByLabel('Secret key').waitFor()
    expect(problems).toEqual([])
  })
})
