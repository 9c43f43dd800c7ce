// The shipped program on Bun and Deno, briefly. `npm run tool -- platforms bun deno` takes the whole tour.
import { hash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { Agent, request } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { runtimes } from '../platforms/runtimes.ts'
import { program, run, sepiola } from '../support/program.ts'

/** Starts a small cluster with a public bucket, until the test has finished. */
async function startOn(name: 'bun' | 'deno', flags = '') {
  const [runtime, ...words] = runtimes[name]
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
  onTestFinished(() => sepiola(['down', '--dir', dir]).then(() => rmSync(dir, { recursive: true, force: true })))
  const ok = async (line: string): Promise<string> => {
    const { code, stdout, stderr } = await run(runtime, [...words, program, '--dir', dir, ...line.split(' ')])
    expect(code, stderr).toBe(0)
    return stdout
  }
  const small = '--mons 1 --osds 1 --mds 0 --no-dashboard --port-base 0 --s3-port 0'
  const { s3 } = JSON.parse(await ok(`up --detach ${small} --s3-anonymous open --format json ${flags}`.trim()))
  return { dir, ok, s3 }
}

for (const name of ['bun', 'deno'] as const) {
  const [runtime] = runtimes[name]
  test(`${name} runs \`up\` with daemons of its own kind, which serve S3 and are killed`, async ({ skip }) => {
    skip(!existsSync(runtime), `${name} is not installed: .ci/install-clients`)
    const { dir, ok, s3 } = await startOn(name)
    expect((await fetch(`${s3.endpoint}/open/a`, { method: 'PUT', body: name })).status).toBe(200)
    expect(await (await fetch(`${s3.endpoint}/open/a`)).text()).toBe(name)
    // Enough for a thread to hash it.
    const body = randomBytes(17 << 20)
    const large = await fetch(`${s3.endpoint}/open/b`, { method: 'PUT', body, headers: { 'x-amz-content-sha256': hash('sha256', body) } })
    expect(large.headers.get('etag')).toBe(`"${hash('md5', body)}"`)
    expect(body.equals(await (await fetch(`${s3.endpoint}/open/b`)).bytes())).toBe(true)
    const { pid } = JSON.parse(readFileSync(join(dir, 'run', 'rgw.a.json'), 'utf8'))
    expect((await run('ps', ['-o', 'args=', '-p', String(pid)])).stdout.split(' ')[0]).toContain(name)
    await ok('cluster kill rgw.a')
    await expect(fetch(`${s3.endpoint}/open/a`)).rejects.toThrow()
  })

  test(`${name} serves several requests on one HTTPS connection`, async ({ skip }) => {
    skip(!existsSync(runtime), `${name} is not installed: .ci/install-clients`)
    const { dir, s3 } = await startOn(name, '--s3-tls')
    const agent = new Agent({ keepAlive: true, maxSockets: 1, ca: readFileSync(join(dir, 'tls', 's3-ca.pem')) })
    onTestFinished(() => agent.destroy())
    const sockets = new Set<unknown>()
    const send = async (method: string, body?: Buffer): Promise<Buffer> => {
      const [response] = await once(request(`${s3.endpoint}/open/a`, { method, agent }).end(body), 'response')
      sockets.add(response.socket)
      return buffer(response)
    }
    for (const body of [randomBytes(100), randomBytes(3 << 20)]) {
      await send('PUT', body)
      expect(body.equals(await send('GET'))).toBe(true)
    }
    expect(sockets.size).toBe(1)
  })
}

test('Deno says which permissions it lacks', async ({ skip }) => {
  skip(!existsSync(runtimes.deno[0]), 'deno is not installed: .ci/install-clients')
  const { code, stderr } = await run(runtimes.deno[0], ['run', '--no-prompt', program, 'up', '--dir', join(tmpdir(), 'sepiola-never')])
  expect([code, stderr]).toEqual([1, "sepiola: cannot run daemons without all of Deno's permissions: use 'deno run -A'\n"])
})
