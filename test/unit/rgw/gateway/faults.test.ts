// S3 fault injection: the response that the client receives, and whether the operation took effect.
import {
  CreateBucketCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  HeadObjectCommand,
  ListObjectsV2Command,
  PutObjectCommand,
} from '@aws-sdk/client-s3'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { checkFault, type S3Fault } from '../../../../src/rgw/mod.ts'
import { type Fixture, refusal, startFixture } from '../harness.ts'

const Bucket = 'photos'
let fixture: Fixture
beforeAll(async () => {
  fixture = await startFixture()
  await fixture.s3.send(new CreateBucketCommand({ Bucket }))
})
afterAll(() => fixture.stop())
afterEach(() => fixture.rgw.setFaults([], () => {}))

const inject = (...faults: S3Fault[]): S3Fault[] => {
  const used: S3Fault[] = []
  fixture.rgw.setFaults(faults.map(checkFault), (fault) => used.push(fault))
  return used
}
const put = (Key: string, Body = 'x', client = fixture.s3) => client.send(new PutObjectCommand({ Bucket, Key, Body }))
const read = async (Key: string): Promise<string | undefined> =>
  (await fixture.s3.send(new GetObjectCommand({ Bucket, Key }))).Body?.transformToString()

test('a client that tries again gets through once the fault has happened often enough', async () => {
  const used = inject({ on: 'PutObject photos/a*', status: 503, times: 2 })
  expect(await refusal(put('a'))).toEqual({ name: 'SlowDown', status: 503 })
  expect(await refusal(put('b'))).toMatchObject({ name: 'accepted' })
  const { $metadata } = await put('a', 'second', fixture.client({ maxAttempts: 3 }))
  expect([$metadata.attempts, used.length, await read('a')]).toEqual([2, 2, 'second'])
})

test('after the work it has happened, and before it has not', async () => {
  inject({ on: 'PutObject photos/after', status: 500, after: true }, { on: 'PutObject photos/before', status: 500 })
  expect(await refusal(put('after'))).toEqual({ name: 'InternalError', status: 500 })
  expect(await refusal(put('before'))).toEqual({ name: 'InternalError', status: 500 })
  expect(await read('after')).toBe('x')
  expect(await refusal(fixture.s3.send(new GetObjectCommand({ Bucket, Key: 'before' })))).toMatchObject({ name: 'NoSuchKey' })
})

test('connections end without an answer, or in the middle of one', async () => {
  await put('cut', 'c'.repeat(100_000))
  inject({ on: 'GetObject photos/cut', half: true, times: 1 }, { on: 'DeleteObject', cut: true, after: true })
  await expect(read('cut')).rejects.toThrow(/aborted|terminated|ECONNRESET/)
  expect(await read('cut')).toHaveLength(100_000)
  await expect(fixture.s3.send(new DeleteObjectCommand({ Bucket, Key: 'cut' }))).rejects.toMatchObject({ code: 'ECONNRESET' })
  expect(await refusal(fixture.s3.send(new HeadObjectCommand({ Bucket, Key: 'cut' })))).toMatchObject({ status: 404 })
})

test('codes, operations by pattern, and requests that are only late', async () => {
  inject({ on: 'List* photos', status: 403, code: 'ExpiredToken' }, { on: '* photos/late', delayMs: 1 }, { on: '*', status: 502 })
  expect(await refusal(fixture.s3.send(new ListObjectsV2Command({ Bucket })))).toEqual({ name: 'ExpiredToken', status: 403 })
  expect(await refusal(put('late'))).toMatchObject({ name: 'accepted' })
  expect(await refusal(fixture.s3.send(new HeadObjectCommand({ Bucket, Key: 'late2' })))).toMatchObject({ status: 502 })
})

test.each([
  [{ on: '' }, /requires an operation/],
  [{ on: 'PutObjekt photos/*', status: 503 }, /unknown S3 operation 'PutObjekt'/],
  [{ on: 'PutObject' }, /requires an effect/],
  [{ on: 'PutObject', status: 302 }, /expected 400 to 599/],
  [{ on: 'PutObject', code: 'SlowDown' }, /also requires a status/],
  [{ on: 'PutObject', status: 503, cut: true }, /can have only one of/],
  [{ on: 'PutObject', delayMs: 0.5 }, /invalid delay 0.5 ms.*expected 1 to/],
  [{ on: 'PutObject', cut: true, times: 0 }, /invalid count 0.*expected 1 to/],
] as const)('%j is refused', (fault, why) => {
  expect(() => checkFault(fault)).toThrow(why)
})

test('a fault on PutObject hits the upload of a form, and no other POST', async () => {
  const post = async (query: string, body?: FormData) =>
    (await fetch(`${fixture.rgw.endpoint}/${Bucket}${query}`, { method: 'POST', body })).status
  const form = new FormData()
  form.set('key', 'from-form')
  form.set('file', new Blob(['x']))
  inject({ on: 'PutObject photos/from-*', status: 503 })
  expect(await post('', form)).toBe(503)
  inject({ on: 'PutObject', status: 503 })
  expect(await post('?logging')).toBe(403)
  inject({ on: 'PostBucketLogging', status: 503 })
  expect(await post('?logging')).toBe(503)
})
