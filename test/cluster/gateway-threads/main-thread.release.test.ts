// By default, a gateway's first thread is the OSD's. It serves a lone client, and gives other work to the workers.
import { rmSync, writeFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { sepiolaOk } from '../../support/program.ts'
import { canSeeThreads, PATIENTLY, ThreadedServer } from './harness.ts'

const VARIABLES = { MINIO_DEFAULT_BUCKETS: 'photos', SEPIOLA_GATEWAY_THREADS: '' }
const BUSILY = { ...PATIENTLY, interval: 1 }
const LARGE = 'large'.repeat(400_000)

describe.runIf(canSeeThreads)("the gateway on the OSD's thread", () => {
  test.each(['HTTP', 'HTTPS'])('a lone %s client leaves the thread for large uploads, and returns for small requests', async (protocol) => {
    await using gateway = new ThreadedServer()
    await gateway.start({ ...VARIABLES, MINIO_BROWSER: 'off' }, protocol === 'HTTPS' ? gateway.installCertificate('lone') : undefined)
    await expect.poll(gateway.underLoad, BUSILY).toBeGreaterThan(1)
    for (const { agent } of gateway.connections) agent.destroy()
    const client = gateway.at(0)
    const afterSmallRequests = async (): Promise<unknown> => {
      // An encrypted connection stays on a worker until the client reconnects.
      if (protocol === 'HTTPS') await client.ok('GET /', { headers: { connection: 'close' } })
      for (let n = 0; n < 50; n++) await client.ok('GET /')
      return [gateway.loops(), gateway.onFirstThread()]
    }
    await expect.poll(afterSmallRequests, BUSILY).toEqual([[1], 1])
    await client.ok('PUT /photos/large', { body: LARGE })
    expect(await client.ok('GET /photos/large')).toBe(LARGE)
    await expect.poll(() => [gateway.loops(), gateway.onFirstThread()], PATIENTLY).toEqual([[1], 0])
    await expect.poll(afterSmallRequests, BUSILY).toEqual([[1], 1])
  })

  test("a worker's death and a kill end the gateway on all threads, but not the OSD, and lose no acknowledged write", async () => {
    await using gateway = new ThreadedServer()
    const { trigger, NODE_OPTIONS } = gateway.killer()
    await gateway.start({ ...VARIABLES, NODE_OPTIONS })
    const body = LARGE.slice(0, 300_000)
    const written: string[] = []
    const failures = [async () => writeFileSync(trigger, ''), () => gateway.cluster('kill rgw.a')]
    for (const [round, fail] of failures.entries()) {
      await expect.poll(gateway.underLoad, BUSILY).toBeGreaterThan(1)
      let failing: Promise<void> | undefined
      await gateway.onAll(async (one, n) => {
        for (let i = 0; (await one.send(`PUT /photos/${round}-${n}-${i}`, { body }).catch(String)) === '200 '; i++) {
          written.push(`${round}-${n}-${i}`)
          if (i === 3) failing ??= fail()
        }
      })
      await failing
      rmSync(trigger, { force: true })
    }
    await gateway.cluster('start rgw.a')
    await expect.poll(gateway.spread, PATIENTLY).toBeDefined()
    const listing = await gateway.at(0).ok('GET /photos?list-type=2')
    for (const key of written) expect(listing).toContain(`<Key>${key}<`)
    await Promise.all(written.map(async (key, n) => expect((await gateway.at(n).ok(`GET /photos/${key}`)) === body, key).toBe(true)))
    expect(gateway.server.errors()).not.toContain('osd.0')
    expect(await gateway.server.stop()).toBe(0)
  })

  test('the threads of a restarted server record one gap in the history', async () => {
    await using gateway = new ThreadedServer()
    await gateway.start(VARIABLES)
    await expect.poll(gateway.underLoad, BUSILY).toBeGreaterThan(1)
    await gateway.server.stop('SIGKILL')
    await gateway.start(VARIABLES)
    await expect.poll(gateway.underLoad, BUSILY).toBeGreaterThan(1)
    expect((await sepiolaOk(['--dir', gateway.dir, 'activity'])).match(/ gap: /g)).toHaveLength(1)
  })
})
