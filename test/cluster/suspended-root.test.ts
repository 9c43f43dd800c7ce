// The operator of a server whose root user is suspended can still start it, back it up, and end the suspension.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { unusedPort } from '../support/ports.ts'
import { exited, program, run, spawn } from '../support/program.ts'

test("a server's buckets stay closed across a restart, until its root user is enabled", async () => {
  const home = mkdtempSync(join(tmpdir(), 'sepiola-suspended-'))
  onTestFinished(() => rmSync(home, { recursive: true, force: true }))
  const [dir, address] = [join(home, 'store'), `127.0.0.1:${await unusedPort()}`]
  const root = { MINIO_ROOT_USER: 'operator', MINIO_ROOT_PASSWORD: 'operator-secret' }
  const env = { PATH: process.env['PATH'], ...root, MINIO_DEFAULT_BUCKETS: 'site:public' }
  async function serve(): Promise<AsyncDisposable> {
    const child = spawn(process.execPath, [program, 'server', dir, '--address', address], { env, stdio: ['ignore', 'ignore', 'inherit'] })
    await vi.waitFor(async () => expect((await fetch(`http://${address}/minio/health/cluster`)).status).toBe(200), { timeout: 60_000 })
    return { [Symbol.asyncDispose]: async () => void (child.kill() && (await exited(child))) }
  }
  async function sepiola(...args: string[]): Promise<void> {
    const { code, stderr } = await run(process.execPath, [program, ...args, '--dir', dir], {
      env: { SEPIOLA_BACKUP_PASSPHRASE: 'a long passphrase' },
    })
    expect(code, stderr).toBe(0)
  }
  const read = async (): Promise<string> => (await fetch(`http://${address}/site/page`)).text()
  {
    await using _ = await serve()
    expect((await fetch(`http://${address}/site/page`, { method: 'PUT', body: 'published' })).status).toBe(200)
    await sepiola('user', 'suspend', '--uid', 'sepiola-root')
  }
  await using _ = await serve()
  expect(await read()).toContain('<Code>UserSuspended</Code>')
  await sepiola('backup', 'create', join(home, 'backup'))
  await sepiola('user', 'enable', '--uid', 'sepiola-root')
  await expect.poll(read).toBe('published')
})
