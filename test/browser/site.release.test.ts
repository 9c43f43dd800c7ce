// The manual as a website, in Chromium. `npm run docs` installs the site's generator, so this test needs the npm registry.
import { type ChildProcess, spawn } from 'node:child_process'
import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { hasChromium, launchBrowser, type Visit, visit } from '../support/dashboard.ts'
import { anchorsOf, pages, readPage, root } from '../support/pages.ts'
import { unusedPort } from '../support/ports.ts'

const output = join(root, 'site/dist')
const fileOf = (page: string): string => page.replace(/\.md$/, '.html')
const htmlOf = (file: string): string => readFileSync(join(output, file), 'utf8')

/** Resolves when the process has printed the port, and rejects with its output if it exits first. */
function listening(server: ChildProcess, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    let printed = ''
    for (const stream of [server.stdout, server.stderr])
      stream?.on('data', (data) => (printed += data).includes(`127.0.0.1:${port}`) && resolve())
    server.once('exit', () => reject(new Error(printed)))
  })
}

describe.skipIf(!hasChromium)('the site', () => {
  let server: ChildProcess
  let browser: Browser
  let visited: Visit

  beforeAll(async () => {
    const port = await unusedPort()
    const env = { ...process.env, NO_COLOR: '1', NODE_ENV: undefined }
    server = spawn('npm', ['run', 'docs', '--', '--port', String(port)], { cwd: root, env, detached: true })
    await listening(server, port)
    browser = await launchBrowser()
    visited = await visit(browser, { url: `http://127.0.0.1:${port}/` })
  })
  // The problems include requests to other hosts.
  afterEach(() => expect(visited.problems).toEqual([]))
  afterAll(async () => {
    if (server.pid && server.exitCode === null) process.kill(-server.pid)
    await browser?.close()
  })

  test("every page has GitHub's anchors, and shows no comments", () => {
    for (const page of pages) {
      const html = htmlOf(fileOf(page))
      const anchors = [...html.matchAll(/<h\d id="([^"]+)"/g)].map(([, id]) => id)
      expect(anchors, page).toEqual([...anchorsOf(readPage(page))])
      expect(html, page).not.toContain('<p>&lt;!--')
    }
  })

  test('every link leads to a file of the site', () => {
    const targets = globSync('**/*.html', { cwd: output }).flatMap((file) =>
      [...htmlOf(file).matchAll(/ (?:href|src)="([^"]+)"/g)].map(([, link = '']) => new URL(link, `file:///${file}`)),
    )
    const paths = new Set(targets.filter(({ protocol }) => protocol === 'file:').map(({ pathname }) => pathname))
    expect(paths.size).toBeGreaterThan(pages.length)
    expect([...paths].filter((path) => !existsSync(join(output, path)))).toEqual([])
  })

  test('the navigation reaches every page of the manual', () => {
    const [navigation = ''] = htmlOf('README.html').split('<main')
    expect(pages.filter((page) => page.startsWith('docs/') && !navigation.includes(`href="/${fileOf(page)}"`))).toEqual([])
  })

  test('a search leads to the section that has the words', async () => {
    const { page } = visited
    await page.waitForURL('**/README.html', { waitUntil: 'networkidle' })
    await page.getByRole('button', { name: 'Search' }).click()
    await page.getByRole('searchbox').fill('keys in Vault')
    await page.getByRole('option').first().click()
    await expect.poll(() => page.url()).toContain('/docs/s3/encryption.html#keep-sse-kms-keys-in-vault')
  })
})
