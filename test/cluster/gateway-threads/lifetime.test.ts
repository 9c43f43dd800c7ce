// The threads of a gateway start, share their port, fail and stop as one daemon.
import { rmSync, writeFileSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { sepiolaOk } from '../../support/program.ts'
import { runServer } from '../../support/server.ts'
import { Connection, canSeeThreads, PATIENTLY, ThreadedServer } from './harness.ts'

describe.runIf(canSeeThreads)('gateway threads', () => {
  test('the death of one thread restarts the gateway, which fences all of its predecessor and keeps every acknowledged write', async () => {
    await using gateway = new ThreadedServer()
    const { trigger, NODE_OPTIONS } = gateway.killer()
    await gateway.start({ SEPIOLA_GATEWAY_THREADS: '2', MINIO_DEFAULT_BUCKETS: 'photos', NODE_OPTIONS })
    await expect.poll(gateway.spread, PATIENTLY).toEqual([6, 6])
    const written: string[] = []
    await gateway.onAll(async (one, n) => {
      for (let i = 0; (await one.send(`PUT /photos/${n}-${i}`).catch(String)) === '200 '; i++)
        if (written.push(`${n}-${i}`) === 50) writeFileSync(trigger, '')
    })
    rmSync(trigger)
    await expect.poll(gateway.spread, PATIENTLY).toEqual([6, 6])
    expect(gateway.server.errors()).toContain('restarted a daemon that had failed')
    await Promise.all(
      written.map(async (key, n) => expect(await gateway.at(n).ok(`GET /photos?prefix=${key}&max-keys=1`)).toContain(`<Key>${key}<`)),
    )
    expect((await sepiolaOk(['--dir', gateway.dir, 'osd', 'blocklist', 'ls'])).match(/\/\d+ /g)).toHaveLength(2)

    // A stop lets the requests of every thread finish.
    await gateway.cluster('inject rgw.a s3 PutObject --after --delay 2000')
    const late = gateway.onAll((one, n) => one.send(`PUT /photos/late${n}`))
    const observer = new Connection(gateway.server.API)
    await expect.poll(() => observer.ok('GET /photos?list-type=2&prefix=late'), PATIENTLY).toContain('<KeyCount>12<')
    expect(await gateway.server.stop()).toBe(0)
    expect(await late).toEqual(Array(12).fill('200 '))
  })

  test('idle connections do not keep the busy connections from spreading', async () => {
    await using gateway = new ThreadedServer()
    await gateway.start({ SEPIOLA_GATEWAY_THREADS: '2', MINIO_BROWSER: 'off', MINIO_DEFAULT_BUCKETS: 'photos' })
    await expect.poll(gateway.spread, PATIENTLY).toEqual([6, 6])
    const afterPuts = (count: number, body: string) => async (): Promise<number[]> => {
      await Promise.all(gateway.connections.slice(0, count).map((one, n) => one.ok(`PUT /photos/${n}`, { body })))
      return gateway.loops().sort((a, b) => a - b)
    }
    await expect.poll(afterPuts(12, 'small'), { ...PATIENTLY, interval: 1 }).toEqual([12])
    const afterLargePuts = afterPuts(4, 'large'.repeat(10_000))
    // The other eight connections still count as active during these requests.
    for (let n = 0; n < 5; n++) await afterLargePuts()
    await expect.poll(afterLargePuts, PATIENTLY).toEqual([2, 10])
  })

  test('load adds a thread, which serves HTTPS with the current certificate on a port that no other server can take', async () => {
    await using gateway = new ThreadedServer()
    // On two cores, the first worker is the last.
    const NODE_OPTIONS = gateway.preload(
      "require('node:os').availableParallelism = () => 3; require('node:module').syncBuiltinESMExports()",
    )
    await gateway.start(
      { MINIO_BROWSER: 'off', MINIO_DEFAULT_BUCKETS: 'photos', SEPIOLA_GATEWAY_THREADS: '', NODE_OPTIONS },
      gateway.installCertificate('old'),
    )
    const busyWorkers = async (): Promise<number> => (await gateway.underLoad()) - (gateway.onFirstThread() ? 1 : 0)
    await expect.poll(busyWorkers, { ...PATIENTLY, interval: 1 }).toBe(2)

    const { API } = gateway.server
    const hasIpv6 = Object.values(networkInterfaces())
      .flat()
      .some((one) => one?.address === '::1')
    const ca = gateway.installCertificate('renewed')
    for (let n = 0; n < 8; n++) await new Connection(hasIpv6 && n >= 4 ? API.replace('127.0.0.1', '[::1]') : API, ca).ok('GET /')
    await expect(runServer(join(gateway.folder, 'second'), {}, '--address', new URL(API).host)).rejects.toThrow('in use')
  })
})
