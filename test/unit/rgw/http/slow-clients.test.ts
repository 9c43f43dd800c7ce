// Many slow clients: they do not block other requests, hold little memory, and finish their transfers.
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { CreateBucketCommand, GetObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { createNodeEnv } from '../../../../src/env/node/mod.ts'
import { ByteBudget } from '../../../../src/rgw/common/byte-budget.ts'
import { pendingEntries } from '../../../../src/rgw/storage/buckets/index/index.ts'
import { listObjects } from '../../../../src/rgw/storage/buckets/index/list.ts'
import { SlowUploads } from '../../../../src/rgw/storage/buckets/stripes/slow-uploads.ts'
import { StripeWriter } from '../../../../src/rgw/storage/buckets/stripes/writer.ts'
import { MemoryRados } from '../../../support/memory-ioctx.ts'
import { type Fixture, openTestStore, refusal, startFixture } from '../harness.ts'

const IDLE_MS = 654_321
/** The timeouts of bodies run on a clock that the test moves. */
const idle = { nowMs: 0, timeouts: new Set<{ atMs: number; run: () => void }>() }
const real = createNodeEnv()
const timers: typeof real.timers = {
  ...real.timers,
  after(ms, run) {
    if (ms !== IDLE_MS) return real.timers.after(ms, run)
    const timeout = { atMs: idle.nowMs + ms, run }
    idle.timeouts.add(timeout)
    return { cancel: () => void idle.timeouts.delete(timeout) }
  },
}
function pass(ms: number): void {
  idle.nowMs += ms
  for (const { atMs, run } of idle.timeouts) if (atMs <= idle.nowMs) run()
}

let fixture: Fixture
const Bucket = 'slow'
beforeAll(async () => {
  fixture = await startFixture({ rgw: { env: { ...real, timers } }, limits: { maxRequests: 4, maxBodies: 12, idleMs: IDLE_MS } })
  await fixture.s3.send(new CreateBucketCommand({ Bucket }))
})
afterAll(() => fixture.stop())

interface Conversation {
  readonly socket: Socket
  readonly answer: Promise<string>
}
/** A request whose client does the rest by hand; a PUT is waiting for its body, and a GET has begun to answer. */
async function open(command: PutObjectCommand | GetObjectCommand, length: number, { s3 } = fixture): Promise<Conversation> {
  const url = new URL(await getSignedUrl(s3, command as GetObjectCommand, { expiresIn: 60 }))
  const socket = connect(Number(url.port), url.hostname)
  const method = command instanceof PutObjectCommand ? 'PUT' : 'GET'
  const body = method === 'PUT' ? `Expect: 100-continue\r\nContent-Length: ${length}\r\n` : ''
  socket.write(`${method} ${url.pathname}${url.search} HTTP/1.1\r\nHost: ${url.host}\r\nConnection: close\r\n${body}\r\n`)
  const chunks: Buffer[] = []
  const answer = new Promise<string>((resolve) => {
    socket.on('data', (chunk) => chunks.push(chunk as Buffer))
    socket.on('error', () => {})
    socket.on('close', () => resolve(Buffer.concat(chunks).toString('latin1')))
  })
  await once(socket, 'data')
  return { socket, answer }
}

test('slow uploads block no other client, and those above their limit get SlowDown', async () => {
  const slow: Conversation[] = []
  for (let n = 0; n < 12; n++) slow.push(await open(new PutObjectCommand({ Bucket, Key: `${n}` }), 5))
  for (const { socket } of slow) socket.write('sl')
  const another = refusal(fixture.s3.send(new PutObjectCommand({ Bucket, Key: 'k', Body: 'x' })))
  expect(await another).toEqual({ name: 'SlowDown', status: 503 })
  expect(await refusal(fixture.s3.send(new GetObjectCommand({ Bucket, Key: 'absent' })))).toEqual({ name: 'NoSuchKey', status: 404 })
  // Longer in all than a client may be silent.
  for (const letter of ['o', 'w']) {
    pass(0.6 * IDLE_MS)
    for (const { socket } of slow) socket.write(letter)
    await expect.poll(() => [...idle.timeouts].filter(({ atMs }) => atMs === idle.nowMs + IDLE_MS).length, { timeout: 20_000 }).toBe(12)
  }
  for (const { socket } of slow) socket.write('!')
  for (const { answer } of slow) expect(await answer).toContain('HTTP/1.1 200 ')
  const got = await fixture.s3.send(new GetObjectCommand({ Bucket, Key: '7' }))
  expect(await got.Body?.transformToString()).toBe('slow!')
})

test('a slow download completes, and blocks no other client', async () => {
  const patient = await startFixture({ limits: { maxRequests: 2, maxSlowDownloads: 2 } })
  onTestFinished(() => patient.stop())
  await patient.s3.send(new CreateBucketCommand({ Bucket }))
  const data = randomBytes(24 << 20)
  await patient.s3.send(new PutObjectCommand({ Bucket, Key: 'large', Body: data }))
  const command = new GetObjectCommand({ Bucket, Key: 'large' })
  const slow: Conversation[] = []
  for (let n = 0; n < 2; n++) {
    const download = await open(command, 0, patient)
    download.socket.pause()
    slow.push(download)
  }
  const url = await getSignedUrl(patient.s3, command, { expiresIn: 60 })
  const another = async (): Promise<number> => {
    const { status, body } = await fetch(url)
    await body?.cancel()
    return status
  }
  const upload = () => refusal(patient.s3.send(new PutObjectCommand({ Bucket, Key: 'k', Body: 'x' })))
  // Until their sockets are full, the downloads read from storage and count as active, so every further request is refused.
  await expect.poll(async () => [(await upload()).name, await another()]).toEqual(['accepted', 503])
  for (const { socket } of slow) socket.resume()
  for (const { answer } of slow) expect((await answer).endsWith(data.toString('latin1', data.byteLength - 1000))).toBe(true)
})

test('an upload has no pending entry while its body arrives', async () => {
  let now = 1e12
  const store = await openTestStore(new MemoryRados(), { now: () => now })
  const bucket = await store.buckets.create('b', 'o', 0)
  const pending = async (): Promise<string[]> => {
    // A pending entry leaves at the end of its turn.
    await new Promise(setImmediate)
    await store.index.flush(bucket)
    return Array.fromAsync(pendingEntries(store.context, bucket.id), ({ key }) => key)
  }
  const seen: string[][] = []
  let sent = 0
  const upload = {
    size: 3,
    async next() {
      seen.push(await pending())
      now += 50_000
      return ++sent > 3 ? undefined : Buffer.from('x')
    },
    digest: () => ({ md5: 'x', checksum: undefined }),
  }
  await store.objects.put(bucket, 'k', upload, { metadata: {}, owner: 'o' })
  expect(seen).toEqual([[], [], [], []])
  expect(await pending()).toEqual([])
  const query = { prefix: '', delimiter: '', after: '', max: 10 }
  expect((await listObjects(store.context, store.index, bucket, query)).entries.map(({ key }) => key)).toEqual(['k'])
})

test('what a slow upload holds is written out, in its first stripe as in the others', async () => {
  const STRIPE = 256 << 10
  const store = await openTestStore(new MemoryRados(), { options: { rgw_obj_stripe_size_bytes: STRIPE } })
  const bucket = await store.buckets.create('b', 'o', 0)
  const data = randomBytes(3 * STRIPE + 1000)
  for (const heldBytesMax of [0, Number.MAX_SAFE_INTEGER]) {
    const slow = new SlowUploads(real.timers, heldBytesMax, store.memory)
    for (const headSize of [0, STRIPE]) {
      const tag = `tag${heldBytesMax}${headSize}`
      let begun = 0
      using writer = new StripeWriter(store.context, {
        bucketId: bucket.id,
        tag,
        stripeSize: STRIPE,
        headSize,
        budget: new ByteBudget(1 << 20),
        slow,
        beforeStripes: async () => void begun++,
        signal: undefined,
      })
      for (let at = 0; at < data.byteLength; at += 70_000) {
        await writer.write(data.subarray(at, at + 70_000))
        // As the seconds pass: what was there at one tick goes at the next.
        writer.tick()
        writer.tick()
      }
      await writer.finish()
      expect([begun, writer.headSize, writer.head, writer.size]).toEqual([1, 0, [], data.byteLength])
      const stripes = [0, 1, 2, 3].map((n) => store.context.pools.data.read(`${bucket.id}__shadow_${tag}_${n}`))
      expect(Buffer.concat(await Promise.all(stripes)).equals(data)).toBe(true)
      expect(slow.isFull).toBe(false)
    }
  }
})
