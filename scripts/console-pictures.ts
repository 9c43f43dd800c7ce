// `npm run tool -- console-pictures`: takes the manual's screenshots of the console, on a real server.
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Locator } from 'playwright-core'
import { launchBrowser, visit } from '../test/support/dashboard.ts'
import { root } from '../test/support/program.ts'
import { ROOT_KEY, runServer } from '../test/support/server.ts'

using folder = mkdtempDisposableSync(join(tmpdir(), 'sepiola-pictures-'))
await using server = await runServer(join(folder.path, 'data'), { MINIO_DEFAULT_BUCKETS: 'inbox:upload,payroll,website:download' })
await using browser = await launchBrowser()
const { page, show } = await visit(browser, { url: server.WebUI }, { viewport: { width: 1280, height: 800 } })
const click = (name: string) => page.getByRole('button', { name, exact: true }).click()

/** Playwright cannot write WebP, which keeps the package small, so this uses the DevTools protocol. */
async function save(name: string, part: Locator): Promise<void> {
  const clip = { ...(await part.boundingBox())!, scale: 1 }
  const devtools = await page.context().newCDPSession(page)
  const { data } = await devtools.send('Page.captureScreenshot', { format: 'webp', quality: 80, clip })
  writeFileSync(join(root, 'docs', 'pictures', `${name}.webp`), data, 'base64')
}

await page.getByLabel('Access key').fill(ROOT_KEY.accessKeyId)
await page.getByLabel('Secret key').fill(ROOT_KEY.secretAccessKey)
await click('Sign in')
await page.getByText('Public: write').waitFor()
await page.getByText('No backup is scheduled').waitFor()
await page.getByText('…', { exact: true }).first().waitFor({ state: 'detached' })
await page.setViewportSize({ width: 1280, height: 620 })
await save('console', page.locator('main'))
await page.setViewportSize({ width: 1280, height: 800 })

await show('buckets', { bucket: 'payroll' })
await click('Edit lifecycle rules')
await click('Add a rule')
await page.getByLabel('Only names').fill('logs/')
await page.getByLabel('Delete objects after').fill('30')
await save('console-rule', page.getByRole('dialog'))
