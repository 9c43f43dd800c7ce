// Request bodies: declared lengths, every encoding that clients send, and declared hashes.
import { createReadStream, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  type CompletedPart,
  CompleteMultipartUploadCommand,
  CreateBucketCommand,
  CreateMultipartUploadCommand,
  GetObjectCommand,
  PutObjectCommand,
  type S3Client,
  UploadPartCommand,
} from '@aws-sdk/client-s3'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type ChecksumAlgorithm, checksumAlgorithms, startChecksum } from '../../../../src/rgw/common/checksum/mod.ts'
import { type Fixture, refusal, startFixture } from '../harness.ts'
import { type SignedRequestArgs, sendSigned } from '../wire.ts'

let fixture: Fixture
const Bucket = 'bodies'
beforeAll(async () => {
  fixture = await startFixture()
  await fixture.s3.send(new CreateBucketCommand({ Bucket }))
})
afterAll(() => fixture.stop())

const answer = async (...args: SignedRequestArgs): Promise<[number, string | undefined]> => {
  const { status, code } = await sendSigned(fixture, ...args)
  return [status, code]
}
const read = async (Key: string): Promise<string> =>
  (await (await fixture.s3.send(new GetObjectCommand({ Bucket, Key }))).Body?.transformToString()) ?? ''

test('Transfer-Encoding: chunked, with the length of the content beside it', async () => {
  const sum = startChecksum('CRC32')
  sum.update(Buffer.from('hello'))
  const chunked = { 'content-length': '', 'transfer-encoding': 'chunked', 'content-encoding': 'aws-chunked' }
  const trailer = { ...chunked, 'x-amz-trailer': 'x-amz-checksum-crc32' }
  const sha256 = 'STREAMING-UNSIGNED-PAYLOAD-TRAILER'
  const body = `5\r\nhello\r\n0\r\nx-amz-checksum-crc32:${sum.digest()}\r\n\r\n`
  const put = (headers: Record<string, string>, sent = body, as = sha256) =>
    answer('PUT', `/${Bucket}/chunked`, { headers, body: sent, sha256: as })
  expect(await put({ ...trailer, 'x-amz-decoded-content-length': '5' })).toEqual([200, undefined])
  expect(await read('chunked')).toBe('hello')
  for (const length of ['4', '6'])
    expect(await put({ ...trailer, 'x-amz-decoded-content-length': length })).toEqual([400, 'IncompleteBody'])
  expect(await put({ ...trailer, 'x-amz-decoded-content-length': '5' }, body.slice(0, -4))).toEqual([400, 'IncompleteBody'])
  expect(await put({ ...trailer, 'x-amz-decoded-content-length': '5' }, body.replace('hello', 'hallo'))).toEqual([400, 'BadDigest'])
  expect(await put({ ...trailer, 'x-amz-decoded-content-length': '-5' })).toEqual([400, 'InvalidArgument'])
  expect(await put(trailer)).toEqual([411, 'MissingContentLength'])
  const plain = { 'content-length': '', 'transfer-encoding': 'chunked' }
  expect(await put(plain, 'hello', 'UNSIGNED-PAYLOAD')).toEqual([200, undefined])
  expect(await put({ ...plain, 'x-amz-decoded-content-length': '3' }, 'bye', 'UNSIGNED-PAYLOAD')).toEqual([200, undefined])
  expect(await read('chunked')).toBe('bye')
})

test('streams through the SDK', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-bodies-'))
  try {
    const file = join(dir, 'file')
    const text = 'all of it'.repeat(100_000)
    writeFileSync(file, text)
    await fixture.s3.send(new PutObjectCommand({ Bucket, Key: 'stream', Body: createReadStream(file) }))
    expect(await read('stream')).toBe(text)
    const upload = { Bucket, Key: 'parts' }
    const { UploadId } = await fixture.s3.send(new CreateMultipartUploadCommand(upload))
    const { ETag } = await fixture.s3.send(new UploadPartCommand({ ...upload, UploadId, PartNumber: 1, Body: createReadStream(file) }))
    const MultipartUpload = { Parts: [{ PartNumber: 1, ETag }] }
    await fixture.s3.send(new CompleteMultipartUploadCommand({ ...upload, UploadId, MultipartUpload }))
    expect(await read('parts')).toBe(text)
  } finally {
    rmSync(dir, { recursive: true, force: true })
  }
})

test('every checksum of the S3 API is verified, in headers and in trailers', async () => {
  for (const algorithm of checksumAlgorithms) {
    const sum = startChecksum(algorithm)
    sum.update(Buffer.from('hello'))
    const value = sum.digest()
    const header = `x-amz-checksum-${algorithm.toLowerCase()}`
    const put = (body: string) => answer('PUT', `/${Bucket}/summed`, { body, headers: { [header]: value } })
    expect(await put('hello'), algorithm).toEqual([200, undefined])
    expect(await put('hallo'), algorithm).toEqual([400, 'BadDigest'])
    const trailed = (text: string) =>
      answer('PUT', `/${Bucket}/summed`, {
        body: `5\r\n${text}\r\n0\r\n${header}:${value}\r\n\r\n`,
        headers: { 'x-amz-trailer': header, 'x-amz-decoded-content-length': '5' },
        sha256: 'STREAMING-UNSIGNED-PAYLOAD-TRAILER',
      })
    expect(await trailed('hello'), algorithm).toEqual([200, undefined])
    expect(await trailed('hallo'), algorithm).toEqual([400, 'BadDigest'])
    const got = await sendSigned(fixture, 'HEAD', `/${Bucket}/summed`, { headers: { 'x-amz-checksum-mode': 'ENABLED' } })
    expect(got.headers[header]).toBe(value)
  }
  const refused = async (headers: Record<string, string>) => answer('PUT', `/${Bucket}/refused`, { body: 'hello', headers })
  expect(await refused({ 'x-amz-checksum-crc7': 'AA==' })).toEqual([400, 'InvalidRequest'])
  expect(await refused({ 'x-amz-trailer': 'x-amz-checksum-crc32' })).toEqual([400, 'InvalidRequest'])
  expect(await refused({ 'x-amz-checksum-crc32': 'NhCmhg==', 'x-amz-checksum-md5': 'XUFAKrxLKna5cZ2REBfFkg==' })).toEqual([
    400,
    'InvalidRequest',
  ])
  expect(await answer('GET', `/${Bucket}/refused`)).toEqual([404, 'NoSuchKey'])
})

test('the checksum of a whole upload is verified, whether or not the upload named an algorithm', async () => {
  const data = [Buffer.alloc(5 << 20, 'a'), Buffer.from('end')]
  const sumOf = (algorithm: ChecksumAlgorithm, ...all: Uint8Array[]): string => {
    const sum = startChecksum(algorithm)
    for (const one of all) sum.update(one)
    return sum.digest()
  }
  const plain = fixture.client({ requestChecksumCalculation: 'WHEN_REQUIRED' })
  const finish = async (client: S3Client, own: object, end: object) => {
    const upload = { Bucket, Key: 'whole' }
    const { UploadId } = await client.send(new CreateMultipartUploadCommand({ ...upload, ...own }))
    const Parts: CompletedPart[] = []
    for (const [n, Body] of data.entries()) {
      const { ETag } = await client.send(new UploadPartCommand({ ...upload, UploadId, PartNumber: n + 1, Body }))
      Parts.push({ PartNumber: n + 1, ETag })
    }
    return client.send(new CompleteMultipartUploadCommand({ ...upload, UploadId, MultipartUpload: { Parts }, ...end }))
  }
  const right = sumOf('CRC64NVME', ...data)
  // Parts without a checksum are read again; those with one of this kind need not be.
  expect((await finish(plain, {}, { ChecksumCRC64NVME: right })).ChecksumCRC64NVME).toBe(right)
  expect((await finish(fixture.s3, {}, { ChecksumCRC32: sumOf('CRC32', ...data) })).ChecksumCRC32).toBe(sumOf('CRC32', ...data))
  const refused = async (...args: Parameters<typeof finish>) => (await refusal(finish(...args))).name
  expect(await refused(plain, {}, { ChecksumCRC64NVME: sumOf('CRC64NVME', data[0] as Buffer) })).toBe('BadDigest')
  expect(await refused(fixture.s3, {}, { ChecksumCRC32: sumOf('CRC32', data[0] as Buffer) })).toBe('BadDigest')
  expect(await refused(plain, {}, { ChecksumSHA256: sumOf('SHA256', ...data) })).toBe('InvalidRequest')
  expect(await refused(fixture.s3, { ChecksumAlgorithm: 'CRC32' }, { ChecksumCRC64NVME: right })).toBe('InvalidRequest')
  expect(await refused(fixture.s3, { ChecksumAlgorithm: 'CRC32' }, { ChecksumType: 'FULL_OBJECT' })).toBe('BadDigest')
})
