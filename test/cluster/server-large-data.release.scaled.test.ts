// Staged uploads and leased downloads of a real server. Every object has its own pattern, so a byte of another request never passes.
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { Agent, type ClientRequest, type IncomingMessage, request } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { crc64nvme, type OsdPerfDump } from '../../src/base/mod.ts'
import { SERVER_FOLDER } from '../../src/datadir/server-folder.ts'
import { SimRandom } from '../../src/env/sim/mod.ts'
import { Rados } from '../../src/librados/mod.ts'
import { sha256 } from '../bench/s3-sign.ts'
import { stamped } from '../support/bytes.ts'
import { loansOf } from '../support/local-osds.ts'
import { sepiolaOk } from '../support/program.ts'
import { ROOT_KEY, runServer } from '../support/server.ts'
import { sized } from '../support/size.ts'
import { headersOf } from '../unit/rgw/wire.ts'

const MIB = 1 << 20
/** More than the sockets hold, and whole in its head. */
const STALLING_BYTES = 16 * MIB - 3
/** The limits of staging, of a slot, of a stripe and of a head. */
const EDGES = [MIB / 2, MIB + 1, 4 * MIB - 1, 16 * MIB + 1]
const ROUNDS = sized({ release: 2, campaign: 6 })
const VARIABLES = {
  MINIO_BROWSER: 'off',
  MINIO_DEFAULT_BUCKETS: 'data',
  MINIO_KMS_SECRET_KEY: `main:${Buffer.alloc(32, 1).toString('base64')}`,
}

interface Style {
  readonly isSigned?: boolean
  readonly isChunked?: boolean
  readonly isEncrypted?: boolean
  readonly isTrickled?: boolean
}
const STYLES: readonly Style[] = [
  {},
  { isSigned: true },
  { isChunked: true },
  { isEncrypted: true },
  { isTrickled: true },
  { isChunked: true, isEncrypted: true, isTrickled: true },
]

const crcOf = (data: Buffer): string => Buffer.from(crc64nvme(data).toString(16).padStart(16, '0'), 'hex').toString('base64')
const write = (sent: ClientRequest, bytes: Buffer): Promise<unknown> => new Promise((resolve) => sent.write(bytes, resolve))
const responseTo = async (sent: ClientRequest): Promise<IncomingMessage> => (await once(sent, 'response'))[0]

class Client {
  readonly random = new SimRandom(1, 'client')
  readonly #endpoint: string
  readonly #agent = new Agent({ keepAlive: true })

  constructor(endpoint: string) {
    this.#endpoint = endpoint
    onTestFinished(() => this.#agent.destroy())
  }

  #open(method: string, key: string, more: Record<string, string> = {}, payloadHash?: string): ClientRequest {
    const signing = {
      headers: more,
      sha256: payloadHash ?? 'UNSIGNED-PAYLOAD',
      accessKey: ROOT_KEY.accessKeyId,
      secret: ROOT_KEY.secretAccessKey,
    }
    const headers = headersOf({ rgw: { endpoint: this.#endpoint } }, method, `/data/${key}`, signing)
    return request(`${this.#endpoint}/data/${key}`, { method, headers, agent: this.#agent })
  }
  async statusOf(method: string, key: string): Promise<number | undefined> {
    return (await responseTo(this.#open(method, key).end())).resume().statusCode
  }

  *#cut(data: Buffer): Generator<Buffer> {
    for (let at = 0; at < data.length; ) yield data.subarray(at, (at += 1 + this.random.below(this.random.pick([100, 40_000, 500_000]))))
  }
  #encoded(data: Buffer): Buffer {
    const chunks = [...this.#cut(data)].flatMap((chunk) => [Buffer.from(`${chunk.length.toString(16)}\r\n`), chunk, Buffer.from('\r\n')])
    return Buffer.concat([...chunks, Buffer.from(`0\r\nx-amz-checksum-crc64nvme:${crcOf(data)}\r\n\r\n`)])
  }

  /** Sends the first bytes of an upload. */
  async beginPut(key: string, data: Buffer, sentBytes: number, { isSigned, isChunked, isEncrypted, isTrickled }: Style = {}) {
    const body = isChunked ? this.#encoded(data) : data
    const headers = {
      'content-length': String(body.length),
      ...(isEncrypted && { 'x-amz-server-side-encryption': 'AES256' }),
      ...(isChunked && { 'x-amz-decoded-content-length': String(data.length), 'x-amz-trailer': 'x-amz-checksum-crc64nvme' }),
    }
    const sent = this.#open('PUT', key, headers, isChunked ? 'STREAMING-UNSIGNED-PAYLOAD-TRAILER' : isSigned ? sha256(data) : undefined)
    const response = responseTo(sent)
    if (sentBytes > 0) await write(sent, body.subarray(0, sentBytes))
    return {
      disconnect: async (): Promise<void> => {
        sent.destroy()
        await expect(response).rejects.toMatchObject({ code: 'ECONNRESET' })
      },
      finish: async (): Promise<void> => {
        const rest = body.subarray(sentBytes)
        if (isTrickled) for (const piece of this.#cut(rest)) await write(sent, piece).then(() => sleep(2))
        sent.end(isTrickled ? undefined : rest)
        const answer = await response
        expect([answer.statusCode, await text(answer), answer.headers['x-amz-checksum-crc64nvme']]).toEqual([200, '', crcOf(data)])
        if (!isEncrypted) expect(answer.headers.etag).toBe(`"${createHash('md5').update(data).digest('hex')}"`)
      },
    }
  }
  async put(key: string, data: Buffer, style?: Style): Promise<void> {
    await (await this.beginPut(key, data, 0, style)).finish()
  }

  /** Waits for the headers of a download. @returns a function that checks the body, and disconnects once it has reached `end`. */
  async beginGet(key: string, data: Buffer, from = 0) {
    const response = await responseTo(this.#open('GET', key, from > 0 ? { range: `bytes=${from}-` } : {}).end())
    expect(response.statusCode).toBe(from > 0 ? 206 : 200)
    return async ({ end = Number.POSITIVE_INFINITY, isSlow = false } = {}): Promise<void> => {
      let at = from
      for await (const chunk of response) {
        if (!chunk.equals(data.subarray(at, at + chunk.length))) expect.fail(`${key} has wrong bytes after offset ${at}`)
        at += chunk.length
        if (at >= end) return
        if (isSlow) await sleep(1)
      }
      expect(at).toBe(data.length)
    }
  }
}

async function start(...flags: string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-large-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const server = await runServer(join(folder, 'data'), VARIABLES, ...flags)
  onTestFinished(async () => void (await server.stop('SIGKILL')))
  const dir = join(folder, 'data', SERVER_FOLDER)
  const rados = await Rados.connect({ dir })
  onTestFinished(() => rados.close())
  return { client: new Client(server.API), rados, dir, fileBytes: () => statSync(join(dir, 'osd.0/block')).size }
}

const expectNoLoans = (rados: Rados): Promise<void> => expect.poll(() => loansOf(rados), { timeout: 120_000 }).toMatchObject({ active: 0 })

/** Every style uploads, disconnects and downloads, while other transfers stall. Those continue when the first style is done. */
async function runRound(client: Client, shared: readonly Buffer[], round: number): Promise<void> {
  const { random } = client
  const content = (bytes = MIB / 2 + random.below(3 * MIB)): Buffer => stamped(random.below(2 ** 31), bytes)
  const beginShared = (n: number) => client.beginGet(`shared-${n % 2}`, shared[n % 2]!, random.below(4 * MIB))
  const beginPut = (key: string, data: Buffer, style: Style) => client.beginPut(key, data, 1 + random.below(data.length - 1), style)
  const stalledReaders = Array.from({ length: 12 }, (_, n) => beginShared(n))
  const stalledWriters = STYLES.map(async (style, n) => {
    const [key, data] = [`stalled-${n}`, content()]
    const upload = await beginPut(key, data, style)
    return () => upload.finish().then(async () => (await client.beginGet(key, data))())
  })
  const stalled = await Promise.all([...stalledReaders, ...stalledWriters])
  const transfers = STYLES.map(async (style, n) => {
    for (const data of [content(), content(EDGES[(round + n) % STYLES.length])]) {
      await client.put(`key-${n}`, data, style)
      await (await beginPut(`key-${n}`, content(), style)).disconnect()
      await (await beginShared(n))({ end: random.below(5 * MIB) })
      await (await client.beginGet(`key-${n}`, data))({ isSlow: random.chance(0.5) })
    }
  })
  await Promise.all([...transfers, ...stalled.map((resume) => Promise.race(transfers).then(() => resume()))])
}

test.for(['220M', 'none'])(
  'with --memory %s, every transfer has only its own bytes, beside clients that are slow, stall or disconnect',
  async (memory) => {
    const { client, rados } = await start('--memory', memory)
    const shared = [stamped(1, STALLING_BYTES), stamped(2, STALLING_BYTES + MIB)]
    for (const [n, data] of shared.entries()) await client.put(`shared-${n}`, data, { isEncrypted: n === 1 })
    for (let round = 0; round < ROUNDS; round++) await runRound(client, shared, round)
    const { osd, loans } = (await rados.tellOsd(0, { prefix: 'perf dump' })).json as Required<OsdPerfDump>
    expect(loans.staged_bytes).toBeGreaterThan(0.9 * osd.op_in_bytes)
    expect(loans.leased_bytes).toBeGreaterThan(0.9 * osd.op_out_bytes)
    // If a client disconnects before the OSD's reply, that loan ends only when it expires.
    await expectNoLoans(rados)
  },
)

test('stalled downloads survive an overwrite, a deletion and a shrink, and space returns when clients finish or disconnect', async () => {
  const { client, rados, fileBytes } = await start()
  const downloads = []
  const keys = ['gap-1', 'gap-2', 'overwritten', 'deleted', 'moved', 'gap-3', 'gap-4', 'gap-5']
  for (const [n, key] of keys.entries()) await client.put(key, stamped(n, STALLING_BYTES))
  for (const [n, key] of keys.entries()) if (!key.startsWith('gap')) downloads.push(await client.beginGet(key, stamped(n, STALLING_BYTES)))
  const dropped = await client.beginGet('deleted', stamped(keys.indexOf('deleted'), STALLING_BYTES))
  const full = fileBytes()
  await client.put('overwritten', stamped(10, 100))
  for (const key of keys) if (key !== 'overwritten' && key !== 'moved') expect(await client.statusOf('DELETE', key)).toBe(204)
  await expect.poll(fileBytes).toBeLessThan(full - 32 * MIB)
  for (let n = 0; n < 4; n++) await client.put('reused', stamped(20 + n, STALLING_BYTES))
  for (const key of ['reused', 'moved']) expect(await client.statusOf('DELETE', key)).toBe(204)

  expect(await loansOf(rados)).toMatchObject({ active: 4 })
  const upload = await client.beginPut('dropped', stamped(30, STALLING_BYTES), 12 * MIB)
  await Promise.all([upload.disconnect(), dropped({ end: 1 })])
  await Promise.all(downloads.map((read) => read()))
  await expectNoLoans(rados)
  await expect.poll(fileBytes, { timeout: 300_000 }).toBeLessThan(64 * MIB)
})

test('stalled downloads survive an overwrite after the running server has gained an OSD', async () => {
  const { client, rados, dir } = await start()
  const data = stamped(1, STALLING_BYTES)
  await client.put('key', data)
  await sepiolaOk(['--dir', dir, 'cluster', 'add-osd'])
  await expect.poll(() => sepiolaOk(['--dir', dir, 'pg', 'stat'])).toMatch(/^(\d+) pgs: \1 active\+clean;/)
  const downloads = await Promise.all(Array.from({ length: 8 }, () => client.beginGet('key', data)))
  const loans = await Promise.all([0, 1].map((osd) => loansOf(rados, osd)))
  expect(loans.reduce((sum, { active }) => sum + active, 0)).toBe(8)
  await client.put('key', stamped(2, 100))
  await Promise.all(downloads.map((read) => read()))
})

test('uploads and downloads in progress survive the restart of the OSD by `cluster open`', async () => {
  const { client, rados, dir } = await start()
  const [old, fresh] = [stamped(1, STALLING_BYTES), stamped(2, 12 * MIB)]
  await client.put('replaced', old)
  const download = await client.beginGet('replaced', old)
  await client.put('replaced', stamped(3, 100))
  const upload = await client.beginPut('fresh', fresh, 8 * MIB)
  await expect.poll(async () => (await loansOf(rados)).staged_bytes).toBeGreaterThan(old.length + 4 * MIB)
  await rados.close()
  await sepiolaOk(['--dir', dir, 'cluster', 'open', '127.0.0.1', '--port-base', '0'])
  await client.put('filler', stamped(4, 40 * MIB))
  await Promise.all([upload.finish(), download()])
  await (await client.beginGet('fresh', fresh))()
})

test('stalled downloads from the OSD of another machine survive an overwrite while memory is short', async () => {
  const { client, dir } = await start('--memory', '220M')
  const objects = [stamped(1, STALLING_BYTES), stamped(2, STALLING_BYTES + MIB)]
  for (const [n, data] of objects.entries()) await client.put(`key-${n}`, data)
  const opened = JSON.parse(await sepiolaOk(['--dir', dir, 'cluster', 'open', '127.0.0.1', '--port-base', '0', '--format', 'json']))
  const other = join(dir, '../../other')
  onTestFinished(async () => void (await sepiolaOk(['--dir', other, 'down'])))
  await sepiolaOk([
    'join',
    '--dir',
    other,
    '--token',
    opened.join.token,
    '--machine',
    'other',
    '--osds',
    '1',
    '--port-base',
    '0',
    '--detach',
  ])
  await sepiolaOk(['--dir', dir, 'osd', 'primary-affinity', '0', '0'])
  const states = async (): Promise<Set<string>> => {
    const { pg_stats } = JSON.parse(await sepiolaOk(['--dir', dir, 'pg', 'ls', '--format', 'json']))
    return new Set(pg_stats.map(({ state, acting }: { state: string; acting: number[] }) => `${state} ${acting}`))
  }
  await expect.poll(states, { timeout: 120_000 }).toEqual(new Set(['active+clean 1,0']))
  const downloads = await Promise.all(Array.from({ length: 16 }, (_, n) => client.beginGet(`key-${n % 2}`, objects[n % 2]!)))
  for (const n of objects.keys()) await client.put(`key-${n}`, stamped(3, 8 * MIB))
  await Promise.all(downloads.map((read) => read()))
})
