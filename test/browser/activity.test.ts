// The activity view of a real server in a real browser: who has deleted a folder, and the way back.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import { expect, onTestFinished, test } from 'vitest'
import { barriers, hasChromium, launchBrowser, MARKUP, visit } from '../support/dashboard.ts'
import { ROOT_KEY, runServer } from '../support/server.ts'

const Bucket = 'work'

test.skipIf(!hasChromium)('the deletion of a folder is one row, which leads to its restore', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-activity-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  await using server = await runServer(join(folder, 'data'), {})
  await using browser = await launchBrowser()
  const s3 = new S3({ endpoint: server.API, credentials: ROOT_KEY, region: 'us-east-1', forcePathStyle: true })
  await s3.createBucket({ Bucket })
  await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
  const keys = ['reports/2026/april', 'reports/2026/may', `reports/${MARKUP}`]
  for (const Key of [...keys, 'kept']) await s3.putObject({ Bucket, Key, Body: 'figures' })
  const { page, problems } = await visit(browser, { url: server.WebUI, key: ROOT_KEY }, { viewport: { width: 360, height: 740 } })
  await s3.deleteObjects({ Bucket, Delete: { Objects: keys.map((Key) => ({ Key })) } })
  await fetch(`${server.API}/${Bucket}/kept`, { method: 'DELETE' })

  await page.getByRole('link', { name: Bucket }).click()
  await page.getByRole('main').getByRole('link', { name: 'Activity' }).click()
  const row = page.getByRole('listitem').filter({ hasText: 'Deleted 3 objects in work/reports/' })
  const refused = page.getByRole('listitem').filter({ hasText: /Refused.*work\/kept.*anonymous/ })
  await expect
    .poll(async () => {
      await page.getByRole('button', { name: 'Refresh' }).click()
      await page.getByText('The history keeps 90 days').waitFor()
      return [await row.count(), await refused.count()]
    })
    .toEqual([1, 1])
  await row.getByText('Details').click()
  expect(await row.innerText()).toSatisfy((text: string) =>
    ['Root user', '127.0.0.1', ROOT_KEY.accessKeyId, ...keys].every((part) => text.includes(part)),
  )
  await page.getByText('Changed the versioning of work (status: Enabled)').waitFor()
  expect(await barriers(page)).toEqual([])

  await page.getByLabel('File, user or address').fill('reports/')
  await refused.waitFor({ state: 'detached' })
  await s3.putObject({ Bucket, Key: 'reports/later', Body: 'figures' })
  await row.getByRole('link', { name: 'Restore to before this' }).click()
  await page.getByRole('button', { name: 'Restore this state…' }).click()
  await page.getByLabel('Only bring back deleted files').check()
  await page.getByText('Will disappear').waitFor({ state: 'detached' })
  await page.getByRole('dialog').getByRole('button', { name: 'Restore', exact: true }).click()
  await expect
    .poll(async () => (await s3.listObjectsV2({ Bucket })).Contents?.map(({ Key }) => Key))
    .toEqual(['kept', ...keys, 'reports/later'])
  await page.getByRole('button', { name: 'Done' }).click()
  await page.getByRole('main').getByRole('link', { name: 'Activity' }).click()
  await expect
    .poll(async () => {
      await page.getByRole('button', { name: 'Refresh' }).click()
      await page.getByText('The history keeps 90 days').waitFor()
      return page.getByText('Restored 3 objects in work/reports/').count()
    })
    .toBe(1)
  expect(problems).toEqual([])
})
