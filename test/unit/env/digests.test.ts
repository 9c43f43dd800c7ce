// MD5 and SHA-256 in worker threads: correct for every length and every split, with threads started and stopped on demand.
import { execFile } from 'node:child_process'
import { hash, randomBytes } from 'node:crypto'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { Hasher } from '../../../src/env/node/digests/hasher.ts'
import { DigestThreads } from '../../../src/env/node/digests/threads.ts'
import type { MessageDigests, RunningDigests } from '../../../src/env/types.ts'

const data = randomBytes(20 << 20)
const expected = (bytes: Uint8Array, withSha256: boolean): MessageDigests => ({
  md5: hash('md5', bytes),
  sha256: withSha256 ? hash('sha256', bytes) : undefined,
})
async function begin(threads: DigestThreads, length: number, withSha256 = true): Promise<RunningDigests> {
  const running = await threads.begin(length, withSha256)
  if (!running) throw new Error('no thread has taken it')
  return running
}

test('messages of any length, in any pieces, alone and side by side, have the digests that OpenSSL gives them', async () => {
  const threads = new DigestThreads({ lengthMin: 0, startBytes: 0, restMs: 50, threadsMax: 2 })
  const check = async (length: number, n: number): Promise<void> => {
    const [bytes, withSha256] = [data.subarray(n, n + length), n % 3 > 0]
    const running = await begin(threads, length, withSha256)
    const piece = Math.ceil(length / (1 + (n % 7))) + (n % 2)
    for (let at = 0; at < length; at += piece) await running.update(bytes.subarray(at, at + piece))
    expect(await running.end(), `${length} bytes`).toEqual(expected(bytes, withSha256))
  }
  const short = Array.from({ length: 200 }, (_, length) => length)
  // The first is longer than two batches.
  const long = [(19 << 20) + 1, 16_383, 16_384, 16_385, ...Array.from({ length: 20 }, (_, n) => 100_003 * n)]
  for (const [n, length] of [...short, ...long].entries()) await check(length, n)
  const all = Promise.all([...long, ...short].map(check))
  expect(threads.threads).toBe(2)
  await all
})

test('a thread starts when much has come, stays while a message is open, and ends after a rest', async () => {
  const threads = new DigestThreads({ lengthMin: 100, startBytes: 1000, restMs: 200 })
  expect([99, 99, 500, 499].map((length) => threads.begin(length, true))).toEqual([undefined, undefined, undefined, undefined])
  const [slow, dropped] = await Promise.all([begin(threads, 100), begin(threads, 100)])
  await slow.update(data.subarray(0, 70))
  await dropped.update(data.subarray(0, 70))
  dropped.drop()
  await new Promise((resolve) => setTimeout(resolve, 300))
  await slow.update(data.subarray(70, 100))
  expect(await slow.end()).toEqual(expected(data.subarray(0, 100), true))
  await expect.poll(() => threads.threads).toBe(0)
  expect(await (await begin(threads, 1000)).end()).toEqual(expected(data.subarray(0, 0), true))
})

test('a call that waits for a thread fails when the thread exits', async () => {
  const hasher = new Hasher(() => {})
  const [ended, fed] = [hasher.begin(true), hasher.begin(true)]
  hasher.stop()
  const outcomes = await Promise.allSettled([ended.end(), fed.update(data)])
  expect(outcomes).toMatchObject([{ reason: { code: 'EIO' } }, { reason: { code: 'EIO' } }])
})

test('a program gets its digest and then ends, and hashes by itself where it may have no threads', async () => {
  const module = new URL('../../../src/env/node/digests/threads.ts', import.meta.url)
  const program = `
    const { DigestThreads } = await import('${module}')
    const threads = new DigestThreads({ lengthMin: 0, startBytes: 0, restMs: 1e9 })
    await threads.begin(0, false)
    console.log((await (await threads.begin(0, false))?.end())?.md5)`
  const output = async (...flags: string[]): Promise<string> =>
    (await promisify(execFile)(process.execPath, [...flags, '--input-type=module', '-e', program])).stdout.trim()
  expect(await Promise.all([output(), output('--permission', '--allow-fs-read=*')])).toEqual([hash('md5', ''), 'undefined'])
})
