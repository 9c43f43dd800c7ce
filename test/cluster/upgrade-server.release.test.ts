// A server of the previous release is upgraded, rolled back, upgraded again and finalized, under load. Its clients repeat a request while it restarts.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { NEWEST_FORMAT } from '../../src/base/mod.ts'
import { SimRandom } from '../../src/env/sim/random.ts'
import { contentOf } from '../endurance/content.ts'
import { S3Client } from '../endurance/soak/s3-load.ts'
import { commandsInside } from '../support/commands-inside.ts'
import { sendS3 } from '../support/plain-s3.ts'
import { previousRelease } from '../support/previous-release.ts'
import { program } from '../support/program.ts'
import { ROOT_KEY, runServerOf } from '../support/server.ts'

const previous = await previousRelease()
if (previous.whyNot) console.warn(`the test of a server's upgrade is skipped: ${previous.whyNot}`)
const programs = { old: join(previous.folder, 'dist/sepiola.js'), new: program }
const REQUESTS_IN_EACH_RELEASE = 60

test.skipIf(previous.whyNot)(
  'a server keeps every object through an upgrade, a rollback, a second upgrade and its finalization',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'sepiola-upgrade-server-'))
    const dir = join(folder, 'data')
    const start = (release: keyof typeof programs) => runServerOf(programs[release], dir, { MINIO_BROWSER: 'off' })
    const admin = (...words: string[]) => commandsInside([...words, '--dir', dir])
    const format = async (): Promise<number> => JSON.parse((await admin('upgrade', 'status', '--format', 'json')).stdout).format
    let server = await start('old')
    onTestFinished(async () => {
      await server.stop('SIGKILL')
      rmSync(folder, { recursive: true, force: true })
    })
    const target = () => ({ ...ROOT_KEY, endpoint: server.API, region: 'us-east-1' })
    const clients = [0, 1, 2].map((n) => new S3Client(target, `load${n}`, new SimRandom(1, `s3 ${n}`)))
    await Promise.all(clients.map((client) => client.begin()))
    const large = new Map<string, Buffer>()

    /** Runs a step under load. Then the server must return every large object of the earlier steps, and store another. */
    async function underLoad(step: () => Promise<unknown>): Promise<void> {
      let remaining = Number.POSITIVE_INFINITY
      const load = clients.map(async (client) => {
        while (remaining-- > 0) await client.step()
      })
      await Promise.all([...load, step().finally(() => (remaining = REQUESTS_IN_EACH_RELEASE))])
      const path = `/large/${large.size}`
      large.set(path, contentOf(path, 9 << 20))
      expect((await sendS3(target(), 'PUT', path, large.get(path))).status).toBe(200)
      for (const [path, content] of large) expect((await sendS3(target(), 'GET', path)).body.equals(content), path).toBe(true)
    }
    const restart = (release: keyof typeof programs, signal: NodeJS.Signals) =>
      underLoad(async () => {
        await server.stop(signal)
        server = await start(release)
      })

    await underLoad(() => sendS3(target(), 'PUT', '/large'))
    await restart('new', 'SIGTERM')
    expect(await format()).toBe(NEWEST_FORMAT - 1)
    expect(server.errors()).toContain('upgrade finalize')
    await restart('old', 'SIGTERM')
    // Each release must also replay the log that the other has left.
    await restart('new', 'SIGKILL')
    await restart('old', 'SIGKILL')
    await restart('new', 'SIGTERM')
    await underLoad(() => expect.poll(() => admin('upgrade', 'finalize'), { interval: 500 }).toMatchObject({ code: 0 }))
    expect(await format()).toBe(NEWEST_FORMAT)

    await server.stop()
    await expect(start('old')).rejects.toThrow(`format ${NEWEST_FORMAT}`)
    server = await start('new')
    for (const client of clients) expect(await client.readAll()).toBeGreaterThan(0)
    await expect.poll(async () => (await admin('health', 'detail')).stdout, { interval: 500 }).toMatch(/^HEALTH_OK/)
  },
)

test('a server of format 3 is upgraded directly, and keeps its objects', async ({ skip }) => {
  const { folder: release, whyNot } = await previousRelease('9d14cb47')
  if (whyNot) return skip(whyNot)
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-upgrade-server-'))
  const dir = join(folder, 'data')
  let server = await runServerOf(join(release, 'dist/sepiola.js'), dir, { MINIO_BROWSER: 'off' })
  onTestFinished(async () => {
    await server.stop('SIGKILL')
    rmSync(folder, { recursive: true, force: true })
  })
  const target = () => ({ ...ROOT_KEY, endpoint: server.API, region: 'us-east-1' })
  const objects = [100, 9 << 20].map((size) => [`/kept/${size}`, contentOf(`${size}`, size)] as const)
  await sendS3(target(), 'PUT', '/kept')
  for (const [path, content] of objects) expect((await sendS3(target(), 'PUT', path, content)).status).toBe(200)
  const restartAndRead = async (): Promise<void> => {
    await server.stop('SIGKILL')
    server = await runServerOf(program, dir, { MINIO_BROWSER: 'off' })
    for (const [path, content] of objects) expect((await sendS3(target(), 'GET', path)).body.equals(content), path).toBe(true)
  }
  await restartAndRead()
  expect(server.errors()).toContain('the upgrade is not finalized')
  await expect.poll(() => commandsInside(['upgrade', 'finalize', '--dir', dir]), { interval: 500 }).toMatchObject({ code: 0 })
  await restartAndRead()
  expect(server.errors()).not.toContain('finalize')
})
