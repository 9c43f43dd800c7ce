// The console reads an object from one response, and continues with another only if that breaks and the object is unchanged.
import { expect, test, vi } from 'vitest'
import { ObjectReader } from '../../../dashboard/server/browse/buckets/object-reader.ts'
import { HttpError } from '../../../dashboard/server/http/route.ts'
import type { OpenS3 } from '../../../dashboard/server/s3/gateways.ts'

const TEXT = 'abcdefghijkl'

/** A gateway whose responses break after this many bytes. */
function gateway(breaksAfter: number, etag = () => 'first') {
  return vi.fn<OpenS3>(async ({ headers }) => {
    if (headers?.['if-match'] !== etag()) throw new HttpError(412, 'the object has changed')
    const start = Number(/\d+/.exec(String(headers['range'])))
    async function* body(): AsyncGenerator<Uint8Array> {
      for (const letter of TEXT.slice(start, start + breaksAfter)) yield Buffer.from(letter)
      if (start + breaksAfter < TEXT.length) throw new Error('aborted')
    }
    return { status: 206, headers: { 'content-range': `bytes ${start}-${TEXT.length - 1}/${TEXT.length}` }, body: body(), discard() {} }
  })
}

async function readAll(open: OpenS3): Promise<string> {
  const reader = new ObjectReader(open, { bucket: 'b', key: 'k' }, 'first')
  return String(Buffer.concat(await Promise.all([0, 3, 6, 9].map((offset) => reader.read(offset, 3)))))
}

test.for([
  [12, ['bytes=0-']],
  [7, ['bytes=0-', 'bytes=6-']],
] as const)('responses that break after %i bytes deliver the object', async ([breaksAfter, ranges]) => {
  const open = gateway(breaksAfter)
  expect(await readAll(open)).toBe(TEXT)
  expect(open.mock.calls.map(([{ headers }]) => headers?.['range'])).toEqual(ranges)
})

test('a download fails instead of continuing with another version', async () => {
  const etags = ['first']
  await expect(readAll(gateway(7, () => etags.pop() ?? 'second'))).rejects.toThrow('the object has changed')
})

test('a download fails if a new response makes no progress', async () => {
  await expect(readAll(gateway(2))).rejects.toThrow('the download from the gateway failed: aborted')
})
