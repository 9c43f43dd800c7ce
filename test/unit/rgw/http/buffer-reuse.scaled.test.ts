// Transfers leave no buffers to the garbage collector, and a reused buffer never carries one client's bytes to another.
import { Cipheriv, hash } from 'node:crypto'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { TLSSocket } from 'node:tls'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { limitSpares } from '../../../../src/base/mod.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { makeCertificates } from '../../../support/certificates.ts'
import { seedsFor } from '../../../support/seeds.ts'
import { isOnCluster } from '../cluster-rados.ts'
import { type Fixture, startFixture } from '../harness.ts'
import { BUCKET, csvOf, prepareTransfers, RawClient, SSE_C, type Transfer, transferOf, until, untilIdle } from '../transfers.ts'

const MIB = 1 << 20
const tls = makeCertificates('test', ['127.0.0.1'])
const data = csvOf(2 * MIB)
const plain = await startFixture()
const { uploads, downloads } = await prepareTransfers(plain, data)
let secure: Fixture
beforeAll(async () => {
  secure = await startFixture({ rados: plain.rados.another(), rgw: { tls } })
})
afterAll(async () => {
  await secure.stop()
  await plain.stop()
})

/**
 * Records the buffers that the gateway or Node allocates. The buffer pool is disabled, so releasing a buffer frees it.
 * @returns a function that sums up the buffers that have not been freed.
 */
function watchBuffers(): () => number {
  limitSpares(0)
  const allocations = vi.spyOn(Buffer, 'allocUnsafeSlow')
  const outputs = vi.spyOn(Cipheriv.prototype, 'update')
  const events = vi.spyOn(TLSSocket.prototype, 'emit')
  onTestFinished(() => {
    limitSpares(16 * MIB)
    for (const spy of [allocations, outputs, events]) spy.mockRestore()
  })
  return () => {
    const isAccepted = (n: number): boolean => Boolean((events.mock.contexts[n] as { server?: unknown }).server)
    const records = events.mock.calls.flatMap(([event, bytes], n) => (String(event) === 'data' && isAccepted(n) ? [bytes] : []))
    const buffers = [...allocations.mock.results, ...outputs.mock.results].map(({ value }) => value).concat(records) as Uint8Array[]
    return buffers.reduce((sum, { byteLength }) => sum + byteLength, 0)
  }
}

describe.each(['HTTP', 'HTTPS'])('over %s', (scheme) => {
  // In Ceph's protocol, a head's data arrives in one buffer with its attributes, so it is left to the garbage collector.
  const paths = Object.entries({ ...uploads, ...(!isOnCluster && downloads) }).filter(([name]) =>
    /^(Swift )?(PUT|GET|part$)(?! of several)/.test(name),
  )

  test.each(paths)('%s frees its buffers', async (_name, path) => {
    const fixture = scheme === 'HTTP' ? plain : secure
    const transfer = path(false)
    const garbageBytes = watchBuffers()
    const client = new RawClient(fixture, scheme === 'HTTP' ? undefined : tls.ca)
    await client.send(transfer)
    const { status, body } = await client.response()
    await untilIdle(fixture, 'the transfer')
    expect(status).toBe(transfer.status)
    expect(body.equals(transfer.expected ?? body)).toBe(true)
    expect(garbageBytes()).toBeLessThan(data.length / 8)
  })
})

/** Returns the bytes in the chunked encoding, which HTTP and aws-chunked share. */
function inChunks(bytes: Buffer, random: SimRandom): Buffer {
  const parts: (string | Buffer)[] = []
  for (let at = 0; at < bytes.length; ) {
    const chunk = bytes.subarray(at, at + random.pick([1, 700, 8192, 16_384, 65_536, 300_000]))
    parts.push(`${chunk.length.toString(16)}\r\n`, chunk, '\r\n')
    at += chunk.length
  }
  return Buffer.concat([...parts, '0\r\n\r\n'].map((part) => Buffer.from(part)))
}

/** No hash covers the body, so the gateway would store wrong bytes without noticing. */
function randomUpload(line: string, content: Buffer, encryption: object, random: SimRandom): Transfer {
  const isEncoded = random.chance(0.5)
  const isStreamed = random.chance(0.5)
  const encoded = isEncoded ? inChunks(content, random) : content
  return transferOf(secure, 200, line, {
    body: isStreamed ? inChunks(encoded, random) : encoded,
    sha256: isEncoded ? 'STREAMING-UNSIGNED-PAYLOAD-TRAILER' : 'UNSIGNED-PAYLOAD',
    headers: {
      ...encryption,
      ...(isStreamed && { 'content-length': '', 'transfer-encoding': 'chunked' }),
      'x-amz-decoded-content-length': String(content.length),
    },
  })
}

test.each(seedsFor({ short: 2, release: 20 }))('fast, slow and aborted TLS clients see only their own bytes, seed %i', async (seed) => {
  const limits = { memoryBytesMax: (seed % 2 === 0 ? 2 : 40) * MIB }
  const fixture = await startFixture({ rados: plain.rados.another(), limits, rgw: { tls } })
  onTestFinished(() => fixture.stop())

  async function upload(transfer: Transfer, bytes: number, random: SimRandom): Promise<RawClient> {
    const client = new RawClient(fixture, tls.ca)
    await client.send(transfer, 0)
    const steps = random.pick([[MIB], [16_384, 40_000], [1, 3000, 16_384, 100_000]])
    for (let at = 0; at < bytes; ) {
      const piece = transfer.body.subarray(at, Math.min(bytes, at + random.pick(steps)))
      await new Promise((resolve) => client.socket.write(piece, resolve))
      await nextTurn()
      at += piece.length
    }
    return client
  }

  async function lane(n: number): Promise<void> {
    const random = new SimRandom(100 * seed + n)
    for (let round = 0; round < 3; round++) {
      const path = `/${BUCKET}/${seed}-${n}-${round}`
      const content = Buffer.alloc(random.pick([5000, 16_384, 40_000, 262_144, 300_001, 1_100_000]), random.bytes(4099))
      const headers = random.chance(0.5) ? SSE_C : {}
      const put = randomUpload(`PUT ${path}`, content, headers, random)
      const aborted = await upload(put, Math.floor(content.length * random.pick([0.01, 0.5, 0.99])), random)
      aborted.socket.destroy()
      expect((await (await upload(put, put.body.length, random)).response()).status).toBe(200)

      const get = transferOf(secure, 200, `GET ${path}`, { headers })
      const [leaving, reading] = [new RawClient(fixture, tls.ca), new RawClient(fixture, tls.ca)]
      await Promise.all([leaving.send(get), reading.send(get)])
      await until(() => leaving.socket.read(1) !== null, 'the download has begun')
      leaving.socket.destroy()
      expect(hash('md5', (await reading.response()).body)).toBe(hash('md5', content))
    }
  }
  await Promise.all(Array.from({ length: 12 }, (_, n) => lane(n)))
  await untilIdle(fixture, 'all transfers')
})
