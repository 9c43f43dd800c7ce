// The console of a real `sepiola server` in a real browser: its first card, its menu, confirmations, and users with their rights.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser, Locator } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { apiCaller, barriers, hasChromium, launchBrowser, MARKUP, type Visit, visit } from '../support/dashboard.ts'
import { sepiolaOk } from '../support/program.ts'
import { type RunningServer, runServer } from '../support/server.ts'

/** A policy name that IAM would refuse, with the character that separates names in MinIO's lists. */
const VIEWING = 'Büro/viewing, all'
const secretKey = 'the same secret'
const PHONE = { width: 360, height: 740 }

describe.skipIf(!hasChromium)("a server's console", () => {
  let folder: string
  let server: RunningServer
  let url: string
  let browser: Browser
  let tab: Visit

  async function signIn(accessKey: string, options = {}): Promise<void> {
    await tab?.page.close()
    tab = await visit(browser, { url }, options)
    await tab.page.getByLabel('Access key').fill(accessKey)
    await tab.page.getByLabel('Secret key').fill(secretKey)
    await tab.page.keyboard.press('Enter')
    await tab.page.getByRole('heading', { level: 1, name: 'Buckets' }).waitFor()
  }
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'sepiola-console-'))
    const env = { MINIO_ROOT_USER: 'zoe', MINIO_ROOT_PASSWORD: secretKey, MINIO_DEFAULT_BUCKETS: 'photos' }
    server = await runServer(join(folder, 'data'), env)
    url = server.WebUI
    browser = await launchBrowser()
    await signIn('zoe')
  })
  afterEach(() => expect(tab.problems).toEqual([]))
  afterAll(async () => {
    await browser?.close()
    await server?.[Symbol.asyncDispose]()
    rmSync(folder, { recursive: true, force: true })
  })

  const cli = (...words: string[]) => sepiolaOk(['--dir', join(folder, 'data'), ...words])
  const card = (name: string) => tab.page.getByRole('region', { name, exact: true })
  const button = (name: string) => tab.page.getByRole('button', { name, exact: true }).last()
  const menu = () => tab.page.locator('.frame-side nav a').allTextContents()
  const finding = (text: RegExp) => tab.page.locator('.safety > div', { hasText: text }).waitFor()
  const isAccessible = async () => expect(await barriers(tab.page)).toEqual([])

  /** By the keyboard alone. @returns the form's error, or ''. */
  async function submit(where: Locator, title: string, typed: Record<string, string> = {}, chosen?: string): Promise<string> {
    await where.getByRole('button', { name: `${title}…` }).press('Enter')
    const dialog = tab.page.getByRole('dialog', { name: title, exact: true })
    for (const [label, value] of Object.entries(typed)) await dialog.getByLabel(label).fill(value)
    if (chosen) await dialog.getByRole('combobox').selectOption(chosen)
    await dialog.locator('[type=submit]').press('Enter')
    await dialog.filter({ hasNot: tab.page.getByRole('alert') }).waitFor({ state: 'detached' })
    const [error = ''] = await dialog.getByRole('alert').allTextContents()
    if (error) await tab.page.keyboard.press('Escape')
    return error
  }

  test('it opens on its buckets and a short menu, and admits one copy, no scrub and no backup', async () => {
    await tab.page.getByRole('link', { name: 'photos' }).waitFor()
    for (const text of [/1 copy on 1 disk, 1 machine.*data is lost/, /Last scrubNever/, /Last backupNever/]) await finding(text)
    expect(await menu()).toEqual([
      'Buckets',
      'Activity',
      'Users',
      'Groups',
      'Policies',
      'Access check',
      'Backups',
      'Replication',
      'Cluster',
    ])
    await isAccessible()
    await tab.page.getByText('Check the data').press('Enter')
    await button('Scrub now').press('Enter')
    await tab.page.getByText('Scrub now: Done').waitFor()
  })

  test('its cluster pages claim no redundancy, offer no faults, and ask before they stop the service', async () => {
    const { page } = tab
    await page.getByRole('link', { name: 'Cluster' }).click()
    await button('osd.0').click()
    await button('Mark out').press('Enter')
    await page.getByText('This can stop the service').waitFor()
    expect(await page.locator('body').innerText()).not.toMatch(/several OSDs|recover from|await cluster|Kill|Pause|Faults|inject/)
    await isAccessible()
    await button('Cancel').press('Enter')
    expect(await cli('osd', 'stat')).toContain('1 in')
    const api = await apiCaller({ url, accessKey: 'zoe', secretKey })
    expect((await api('commands/run', { method: 'POST', body: '{"words":["cluster","kill","osd.0"]}' })).status).toBe(403)
    expect((await api('faults/objects?pool=.rgw.root')).status).toBe(403)
  })

  test('a policy reaches a new user through a group, and the access check names its statement', async () => {
    const { page, show } = tab
    const document = (Action: string) =>
      JSON.stringify({ Version: '2012-10-17', Statement: [{ Effect: 'Allow', Action, Resource: ['arn:aws:s3:::photos/*'] }] })
    await show('policies')
    expect(await submit(card('All policies'), 'New policy', { Name: VIEWING, Document: document('s3:Fly') })).toContain('s3:Fly')
    expect(await submit(card('All policies'), 'New policy', { Name: VIEWING, Document: document('s3:PutObject') })).toBe('')
    expect(await submit(card(VIEWING), 'Edit policy', { Document: document('s3:GetObject') })).toBe('')
    await show('groups')
    expect(await submit(card('All groups'), 'New group', { Name: 'family' })).toBe('')
    expect(await submit(card('Policies'), 'Attach a policy', {}, VIEWING)).toBe('')
    await show('users')
    expect(await submit(card('Users of this account'), 'New user', { Name: 'ada', 'Secret key': secretKey }, 'writeonly')).toBe('')
    expect(await submit(card('Groups'), 'Add to a group', {}, 'family')).toBe('')
    await page.getByRole('row', { name: 'ada Enabled writeonly family' }).waitFor()
    await isAccessible()
    await page.getByRole('link', { name: 'Check what this user may do' }).press('Enter')
    await page.getByLabel('Bucket', { exact: true }).fill('photos')
    await page.getByLabel('Object key').fill(MARKUP)
    await page.keyboard.press('Enter')
    await card('Answer')
      .filter({ hasText: /Allowed.*policy Büro\/viewing, all of group family.*photos\/\*/s })
      .waitFor()
    await isAccessible()
  })

  test("a service account's secret is shown once, and works until the account is disabled", async () => {
    const { page, show } = tab
    await show('users', { name: 'ada' })
    expect(await submit(card('Service accounts'), 'New service account', { Name: '<img src=x>', Days: '7' })).toBe('')
    const [accessKey = '', secretKey = ''] = await page.getByRole('dialog', { name: 'The new key' }).locator('code').allTextContents()
    await apiCaller({ url, accessKey, secretKey })
    await page.keyboard.press('Escape')
    await button(accessKey).press('Enter')
    const limit = '{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"s3:GetObject","Resource":"arn:aws:s3:::*"}]}'
    expect(await submit(card('Service accounts'), 'Edit policy', { 'Limiting policy': limit })).toBe('')
    await page.getByText('The key may do only').waitFor()
    expect(await page.content()).not.toContain(secretKey)
    expect(await submit(card('Service accounts'), 'Disable')).toBe('')
    await expect(apiCaller({ url, accessKey, secretKey })).rejects.toThrow('disabled')
    expect(await submit(card('Service accounts'), 'Delete')).toBe('')
    await card('Service accounts').getByText('None yet').waitFor()
  })

  test('the card follows a scrub, a failing backup, and a second copy that shares the disk', async () => {
    mkdirSync(join(folder, 'second'))
    writeFileSync(join(folder, 'phrase'), 'a long sentence')
    await cli('backup', 'schedule', 'set', 'nightly', join(folder, 'backups'), '--passphrase-file', join(folder, 'phrase'), '--every', '1d')
    await cli('cluster', 'add-osd', '--disk', join(folder, 'second'))
    await cli('osd', 'pool', 'set-replicas', '2')
    await tab.page.setViewportSize(PHONE)
    await tab.show('buckets')
    for (const text of [/2 copies on 1 disk.*data is lost/, /Last scrub.* ago/, /Last backup.* ago.*is due/]) await finding(text)
    rmSync(join(folder, 'backups', 'packs'), { recursive: true })
    await expect(cli('backup', 'verify', join(folder, 'backups'), '--passphrase-file', join(folder, 'phrase'))).rejects.toThrow()
    await finding(/Last backup.*found damage/)
    const metrics = await (await fetch(new URL('/metrics', url))).text()
    expect(metrics).toMatch(/^sepiola_backup_schedule_problem\{.*problem="damaged"\} 1$/m)
    rmSync(join(folder, 'phrase'))
    await cli('backup', 'schedule', 'run', 'nightly')
    await finding(/Last backup.*failed/)
    await card('Data safety').getByText('failed').waitFor({ state: 'visible' })
    await isAccessible()
  })

  test('on a phone, a user with consoleAdmin manages users, until it gives that policy up', async () => {
    await tab.show('users')
    expect(await submit(card('Users of this account'), 'New user', { Name: 'deputy', 'Secret key': secretKey }, 'consoleAdmin')).toBe('')
    await signIn('deputy', { viewport: PHONE, colorScheme: 'dark' })
    await tab.show('users', { name: 'ada' })
    for (const title of ['Disable', 'Enable']) expect(await submit(card('ada'), title)).toBe('')
    expect(await menu()).toEqual(['Buckets', 'Activity', 'Access keys', 'Users', 'Groups', 'Policies', 'Access check'])
    await isAccessible()
    expect(await submit(card('ada'), 'Delete')).toBe('')
    await tab.show('policies', { name: VIEWING })
    expect(await submit(card(VIEWING), 'Delete')).toContain('is in use')
    await isAccessible()
    await card('Attached to').getByRole('link', { name: 'family' }).press('Enter')
    expect(await submit(card('family'), 'Delete')).toBe('')
    await tab.show('users', { name: 'deputy' })
    expect(await submit(card('Policies'), 'Detach')).toBe('')
    await tab.show('groups')
    await tab.page.getByText('This view does not exist').waitFor()
  })
})
