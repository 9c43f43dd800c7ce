// OpenStack's `swift` program against a running cluster.
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { run, UpCluster } from '../support/program.ts'

// Apple's compiler has the same name.
const haveSwift = (await run('sh', ['-c', 'swift --version 2>&1'])).stdout.includes('swiftclient')

test.skipIf(!haveSwift)('swift uploads in segments, downloads, shares, keeps versions and deletes', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'sepiola-swift-'))
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }))
  const cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--mds', '0'])
  onTestFinished(() => cluster.stop())
  await cluster.ok('user', 'create', '--uid', 'alice', '--display-name', 'Alice')
  await cluster.ok('subuser', 'create', '--subuser', 'alice:swift', '--access', 'full', '--secret', 'secret')
  const { endpoint } = cluster.s3
  async function swift(line: string): Promise<string> {
    const args = `-V 1.0 -A ${endpoint}/auth/1.0 -U alice:swift -K secret ${line}`.split(' ')
    const { code, stdout, stderr } = await run('swift', args, { cwd })
    expect(code, `${line}: ${stderr}`).toBe(0)
    return stdout
  }
  const content = randomBytes(1_500_000).toString('hex')
  writeFileSync(join(cwd, 'big'), content)

  await swift('upload --use-slo --segment-size 1M box big')
  await swift('copy --destination /box/whole box big')
  expect((await swift('download --output - box big')) === content).toBe(true)
  await swift('post --meta Temp-URL-Key:key')
  const path = (await swift('tempurl GET 600 /v1/AUTH_alice/box/whole key')).trim()
  const parts = await (await fetch(`${endpoint}/swift${path}`, { headers: { range: 'bytes=0-1999999,-32' } })).text()
  expect([parts.includes(content.slice(0, 2_000_000)), parts.includes(content.slice(-32))]).toEqual([true, true])
  await swift('post --header X-Versions-Enabled:true box')
  await swift('upload --header X-Delete-After:3600 --object-name whole box big')
  expect(await swift('stat box whole')).toMatch(/X-Delete-At: \d+/)
  const versions = JSON.parse(await swift('list --versions --json --prefix whole box')) as { version_id: string }[]
  expect(versions.map((one) => one.version_id === 'null')).toEqual([false, true])
  expect(await swift('stat --version-id null box whole')).not.toContain('X-Delete-At')
  await swift('delete --all')
  expect(await swift('stat')).toMatch(/Containers: 0\s+Objects: 0\s/)
})
