// Browser-based POST uploads: signatures, POST policies and responses.
import { createHmac } from 'node:crypto'
import { CreateBucketCommand, GetObjectCommand } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Condition, type Fields, signedForm } from '../../../support/signed-form.ts'
import { credentials, type Fixture, region, startFixture } from '../harness.ts'
import { tester } from '../owners/tester.ts'

const Bucket = 'uploads'
let fixture: Fixture
beforeAll(async () => {
  fixture = await startFixture({ options: { rgw_obj_stripe_size_bytes: 64 << 10 } })
  await fixture.s3.send(new CreateBucketCommand({ Bucket }))
})
afterAll(() => fixture.stop())

const signed = (conditions: Condition[], fields: Fields, expiration?: string): Fields =>
  signedForm({ ...credentials, bucket: Bucket }, conditions, fields, expiration)

async function send(fields: Fields, file: Uint8Array<ArrayBuffer> | string | null = 'hello', name = 'a.txt', after: Fields = {}) {
  const form = new FormData()
  for (const [field, value] of Object.entries(fields)) form.append(field, value)
  if (file !== null) form.append('file', new Blob([file]), name)
  for (const [field, value] of Object.entries(after)) form.append(field, value)
  const bucket = 'policy' in fields || 'Policy' in fields ? Bucket : tester.addressed(Bucket)
  const response = await fetch(`${fixture.rgw.endpoint}/${bucket}`, { method: 'POST', body: form, redirect: 'manual' })
  const text = await response.text()
  return {
    status: response.status,
    text,
    code: /<Code>(\w+)/.exec(text)?.[1],
    message: /<Message>([^<]*)/.exec(text)?.[1],
    headers: response.headers,
  }
}
const stored = async (Key: string) => {
  const { Body, ContentType, Metadata, ETag } = await fixture.s3.send(new GetObjectCommand({ Bucket, Key }))
  return { bytes: await Body?.transformToByteArray(), ContentType, Metadata, ETag }
}

describe('a form that its policy allows', () => {
  test('becomes an object with its fields, whatever comes after the file', async () => {
    const fields = { key: `in/$\{filename}`, 'Content-Type': 'text/plain', 'x-amz-meta-size': 'grün' }
    const allowed = signed(
      [['starts-with', '$key', 'in/'], ['starts-with', '$Content-Type', 'text/'], { 'x-amz-meta-size': 'grün' }],
      fields,
    )
    const { status, text, headers } = await send(allowed, 'hello', 'C:\\pictures\\käse & co.txt', { submit: 'Upload' })
    expect([status, text, headers.get('etag')]).toEqual([204, '', '"5d41402abc4b2a76b9719d911017c592"'])
    const { bytes, ContentType, Metadata } = await stored('in/käse & co.txt')
    expect([Buffer.from(bytes ?? []).toString(), ContentType, Metadata]).toEqual(['hello', 'text/plain', { size: '=?UTF-8?B?Z3LDvG4=?=' }])
  })

  test.each([0, 1, (64 << 10) - 1, 64 << 10, (64 << 10) + 1, 300_000])('keeps a file of %i bytes as it is', async (size) => {
    const data = Buffer.from(Array.from({ length: size }, (_, n) => (n * 7 + (n >> 8)) & 255))
    expect((await send(signed([{ key: 'data' }], { key: 'data' }), data, 'x', { more: 'x'.repeat(1000) })).status).toBe(204)
    expect(Buffer.from((await stored('data')).bytes ?? []).equals(data)).toBe(true)
  })

  test('tells the browser what the form asks for', async () => {
    const post = (field: string, value: string) => send(signed([{ key: 'k' }, ['eq', `$${field}`, value]], { key: 'k', [field]: value }))
    const made = await post('success_action_status', '201')
    expect([made.status, made.text]).toEqual([201, expect.stringContaining('<PostResponse><Location>http://127.0.0.1:')])
    expect((await post('success_action_status', '200')).status).toBe(200)
    expect((await post('success_action_status', '404')).status).toBe(204)
    const sent = await post('success_action_redirect', 'http://127.0.0.1/done?a=1')
    expect([sent.status, sent.headers.get('location')]).toEqual([
      303,
      `http://127.0.0.1/done?a=1&bucket=${Bucket}&key=k&etag=%225d41402abc4b2a76b9719d911017c592%22`,
    ])
    expect((await post('redirect', 'not a url')).status).toBe(204)
  })

  test('may be signed by version 2', async () => {
    const document = { expiration: new Date(Date.now() + 60_000).toISOString(), conditions: [{ bucket: Bucket }, { key: 'old' }] }
    const policy = Buffer.from(JSON.stringify(document)).toString('base64')
    const signature = createHmac('sha1', credentials.secretAccessKey).update(policy).digest('base64')
    const fields = { key: 'old', AWSAccessKeyId: credentials.accessKeyId, policy, signature }
    expect((await send(fields)).status).toBe(204)
    expect(await send({ ...fields, signature: 'AAAA' })).toMatchObject({ status: 403, code: 'SignatureDoesNotMatch' })
  })
})

describe('refused is', () => {
  const cases: [
    string,
    () => Promise<{ status: number; code: string | undefined; message: string | undefined }>,
    number,
    string,
    RegExp,
  ][] = [
    [
      'a field that no condition names',
      () => send(signed([{ key: 'k' }], { key: 'k', acl: 'public-read' })),
      403,
      'AccessDenied',
      /Extra input fields: acl/,
    ],
    ['another key', () => send(signed([['starts-with', '$key', 'in/']], { key: 'out/k' })), 403, 'AccessDenied', /Policy Condition failed/],
    ['a policy that has expired', () => send(signed([{ key: 'k' }], { key: 'k' }, '2020-01-01T00:00:00Z')), 403, 'AccessDenied', /expired/],
    ['a date that is none', () => send(signed([{ key: 'k' }], { key: 'k' }, 'tomorrow')), 400, 'InvalidPolicyDocument', /expiration/],
    [
      'a condition with an object in it',
      () => send(signed([[{ toString: 1 } as never, '$key', 'k']], { key: 'k' })),
      400,
      'InvalidPolicyDocument',
      /Invalid Condition/,
    ],
    [
      'a condition that nobody knows',
      () => send(signed([['ends-with', '$key', 'k']], { key: 'k' })),
      400,
      'InvalidPolicyDocument',
      /ends-with/,
    ],
    [
      'a file that is too large',
      () => send(signed([{ key: 'big' }, ['content-length-range', 0, 4]], { key: 'big' })),
      400,
      'EntityTooLarge',
      /exceeds/,
    ],
    [
      'a file that is too small',
      () => send(signed([{ key: 'big' }, ['content-length-range', 6, 9]], { key: 'big' })),
      400,
      'EntityTooSmall',
      /smaller/,
    ],
    [
      'metadata that no header could carry',
      () => send(signed([{ 'x-amz-meta-ü': 'a' }, { key: 'k' }], { key: 'k', 'x-amz-meta-ü': 'a' })),
      400,
      'InvalidArgument',
      /HTTP header/,
    ],
    ['a form without a key', () => send(signed([], {})), 400, 'InvalidArgument', /'key'/],
    ['a form without a file', () => send(signed([{ key: 'k' }], { key: 'k' }), null), 400, 'InvalidArgument', /exactly one file/],
    ['a form that nobody signed', () => send({ key: 'k' }), 403, 'AccessDenied', /Denied/],
    ['a policy that nobody signed', () => send({ key: 'k', policy: 'e30=' }), 400, 'InvalidArgument', /X-Amz-Signature/],
    [
      'a key that nobody has',
      () => send({ ...signed([{ key: 'k' }], { key: 'k' }), 'x-amz-credential': `NOBODY/20260101/${region}/s3/aws4_request` }),
      403,
      'InvalidAccessKeyId',
      /does not exist/,
    ],
    ['a forged policy', () => send({ ...signed([{ key: 'k' }], { key: 'k' }), policy: 'e30=' }), 403, 'SignatureDoesNotMatch', /signature/],
    [
      'fields without end',
      () => send(signed([{ key: 'k' }], { key: 'k', 'x-ignore-me': 'x'.repeat(21 << 10) })),
      400,
      'MaxPostPreDataLengthExceeded',
      /too large/,
    ],
    [
      'fields that repeat a long file name',
      () => send({ key: `$\{filename}`.repeat(1000) }, 'data', 'n'.repeat(1000)),
      400,
      'MaxPostPreDataLengthExceeded',
      /is replaced/,
    ],
  ]
  test.each(cases)('%s', async (_what, post, status, code, message) => {
    expect(await post()).toMatchObject({ status, code, message: expect.stringMatching(message) as string })
  })

  test('a body that is cut short, and nothing comes of it', async () => {
    const headers = { 'content-type': 'multipart/form-data; boundary=B' }
    const fields = Object.entries(signed([{ key: 'cut' }], { key: 'cut' }))
    const begin = fields.map(([name, value]) => `--B\r\nContent-Disposition: form-data; name="${name}"\r\n\r\n${value}\r\n`).join('')
    const body = `${begin}--B\r\nContent-Disposition: form-data; name="file"\r\n\r\nhalf of i`
    const response = await fetch(`${fixture.rgw.endpoint}/${Bucket}`, { method: 'POST', headers, body })
    expect([response.status, await response.text()]).toEqual([400, expect.stringContaining('MalformedPOSTRequest')])
    await expect(stored('cut')).rejects.toMatchObject({ name: 'NoSuchKey' })
  })
})

test("a policy must name its bucket, may escape a dollar, and a file's name stays what it is", async () => {
  const post = (conditions: string) => {
    const policy = Buffer.from(`{"expiration":"2099-01-01T00:00:00Z","conditions":[${conditions}["starts-with","$key","\\$"]]}`).toString(
      'base64',
    )
    const signature = createHmac('sha1', credentials.secretAccessKey).update(policy).digest('base64')
    return send({ key: `$\{filename}`, AWSAccessKeyId: credentials.accessKeyId, policy, signature }, 'hello', '$&.txt')
  }
  expect((await post('')).message).toMatch(/Extra input fields: bucket/)
  expect((await post(`{"bucket":"${Bucket}"},`)).status).toBe(204)
  expect((await stored('$&.txt')).bytes).toHaveLength(5)
})
