// A request is authorized before its document is read. The body here fails its Content-MD5 and is no document, so reading it would give another error.
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Fixture, startFixture } from '../../harness.ts'
import { implemented, serialize } from '../../service-model.ts'
import { type SignedRequestArgs, sendSigned } from '../../wire.ts'
import { exampleOf, newUser } from './examples.ts'
import { setPolicy } from './policies.ts'

let fixture: Fixture
beforeAll(async () => {
  fixture = await startFixture()
  await newUser(fixture, 'guest')
})
afterAll(() => fixture.stop())

const withBodies = implemented.filter(
  ({ name, method }) =>
    (method === 'PUT' || method === 'POST') && !['CopyObject', 'UploadPartCopy', 'CreateMultipartUpload'].includes(name),
)
const guest = { accessKey: 'guest', secret: 'guest' }

test.each(withBodies)('$name', async ({ name }) => {
  const { bucket, input } = await exampleOf(fixture, name)
  const { method, target } = await serialize(fixture.s3, name, input)
  const send = async (by: SignedRequestArgs[2], path = target): Promise<string | undefined> =>
    (await sendSigned(fixture, method, path, { ...by, body: '<', headers: { 'content-md5': `${'A'.repeat(22)}==` } })).code
  expect(await send({}), 'the owner').toBe('BadDigest')
  expect.soft(await send({ anonymous: true }), 'unsigned').toBe('AccessDenied')
  if (name === 'CreateBucket') return
  expect.soft(await send({}, target.replace(bucket, 'missing')), 'a missing bucket').toBe('NoSuchBucket')
  expect.soft(await send(guest), 'another user').toBe('AccessDenied')
  const onDocument = { StringEquals: { 's3:RequestObjectTag/team': 'blue' } }
  await setPolicy(fixture, bucket, { Action: 's3:*', Effect: 'Deny', Principal: '*', Condition: onDocument })
  expect.soft(await send(guest), 'another user, where a Deny depends on the document').toBe('AccessDenied')
  const outside = { NotIpAddress: { 'aws:SourceIp': '192.0.2.0/24' } }
  await setPolicy(
    fixture,
    bucket,
    { Action: 's3:*', Principal: '*' },
    { Action: 's3:*', Effect: 'Deny', Principal: '*', Condition: outside },
  )
  expect.soft(await send({ anonymous: true }), 'unsigned, from a denied address').toBe('AccessDenied')
})
