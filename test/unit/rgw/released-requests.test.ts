// Requests that release 0.1.1 accepted, that AWS would refuse or limit, and whose meaning is clear.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { signedForm } from '../../support/signed-form.ts'
import { credentials, type Fixture, refusal, startFixture } from './harness.ts'
import { allow, assume, call, must, outcome, type Params, policy, sendForm, tagParams, textOf, trusting } from './iam/harness.ts'
import { sendSigned } from './wire.ts'

const Bucket = 'locked'
let fixture: Fixture
beforeAll(async () => {
  fixture = await startFixture()
  await fixture.s3.createBucket({ Bucket, ObjectLockEnabledForBucket: true })
  await fixture.s3.putObject({ Bucket, Key: 'source', Body: 'x' })
})
afterAll(() => fixture.stop())

const retained = (until: Date) => ({ ObjectLockMode: 'COMPLIANCE', ObjectLockRetainUntilDate: until }) as const
const retain = (Key: string, RetainUntilDate: Date) =>
  fixture.s3.putObjectRetention({ Bucket, Key, Retention: { Mode: 'COMPLIANCE', RetainUntilDate } })
const retentionHeaders = (until: string) => ({ 'x-amz-object-lock-mode': 'COMPLIANCE', 'x-amz-object-lock-retain-until-date': until })

const waysToRetain: Record<string, (Key: string, until: Date) => Promise<unknown>> = {
  PutObject: (Key, until) => fixture.s3.putObject({ Bucket, Key, Body: 'x', ...retained(until) }),
  CopyObject: (Key, until) => fixture.s3.copyObject({ Bucket, Key, CopySource: `${Bucket}/source`, ...retained(until) }),
  async CreateMultipartUpload(Key, until) {
    const upload = { Bucket, Key, UploadId: (await fixture.s3.createMultipartUpload({ Bucket, Key, ...retained(until) })).UploadId }
    const { ETag } = await fixture.s3.uploadPart({ ...upload, PartNumber: 1, Body: 'x' })
    await fixture.s3.completeMultipartUpload({ ...upload, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } })
  },
  async 'a form'(key, until) {
    const fields = { key, ...retentionHeaders(until.toISOString()) }
    const conditions = Object.entries(fields).map(([name, value]) => ({ [name]: value }))
    const body = new FormData()
    for (const [name, value] of Object.entries(signedForm({ ...credentials, bucket: Bucket }, conditions, fields))) body.append(name, value)
    body.append('file', new Blob(['x']))
    expect((await fetch(`${fixture.rgw.endpoint}/${Bucket}`, { method: 'POST', body })).status).toBe(204)
  },
  async PutObjectRetention(Key, until) {
    await fixture.s3.putObject({ Bucket, Key, Body: 'x' })
    await retain(Key, until)
  },
}

// These dates lie beyond 32 bits of seconds, beyond 64 bits of nanoseconds, and at the limit.
describe.each(['2200-01-01T00:00:00Z', '2600-02-28T12:34:56.789Z', '9999-12-31T23:59:59.999Z'])('a retention until %s', (text) => {
  test.each(Object.entries(waysToRetain))('is set by %s, returned and enforced', async (way, set) => {
    const [Key, until] = [`${way} ${text}`, new Date(text)]
    await set(Key, until)
    const { VersionId, ...head } = await fixture.s3.headObject({ Bucket, Key })
    expect(head).toMatchObject(retained(until))
    expect((await fixture.s3.getObjectRetention({ Bucket, Key })).Retention?.RetainUntilDate).toEqual(until)
    expect((await refusal(fixture.s3.deleteObject({ Bucket, Key, VersionId }))).name).toBe('AccessDenied')
    expect((await refusal(retain(Key, new Date(until.getTime() - 1)))).name).toBe('AccessDenied')
  })
})

test.each([
  ['9999-12-31T23:59:59.999999+00:00', undefined],
  ['9999-12-31T23:59:59-01:00', 'InvalidArgument'],
  ['+010000-01-01T00:00:00Z', 'InvalidArgument'],
])('the last retention date is in the year 9999: %s', async (until, code) => {
  expect((await sendSigned(fixture, 'PUT', `/${Bucket}/last`, { body: 'x', headers: retentionHeaders(until) })).code).toBe(code)
})

test('CompleteMultipartUpload takes the parts as ListParts returns them', async () => {
  const { UploadId } = await fixture.s3.createMultipartUpload({ Bucket, Key: 'parts' })
  await fixture.s3.uploadPart({ Bucket, Key: 'parts', UploadId, PartNumber: 1, Body: 'data' })
  const path = `/${Bucket}/parts?uploadId=${UploadId}`
  const [part] = /<Part>.*<\/Part>/s.exec((await sendSigned(fixture, 'GET', path)).body) ?? []
  expect(part).toMatch(/<LastModified>.*<Size>/)
  await must(sendSigned(fixture, 'POST', path, { body: `<CompleteMultipartUpload>${part}</CompleteMultipartUpload>` }))
  expect((await sendSigned(fixture, 'GET', `/${Bucket}/parts`)).body).toBe('data')
})

describe('IAM and STS', () => {
  const role = { RoleName: 'reader' }
  const trust = (more?: object) => ({ AssumeRolePolicyDocument: policy(trusting({ AWS: '*' }, more)) })
  const provider = { Url: 'https://login.example.test', 'ClientIDList.member.1': 'app', 'ThumbprintList.member.1': 'none' }
  const inline = { ...role, PolicyName: 'read only' }
  beforeAll(() => must(call(fixture, 'CreateRole', { ...role, ...trust() })).then(() => {}))

  test.each<[string, Params, string, Params, string]>([
    ['UpdateRole', { ...role, Description: '読み取り — all' }, 'GetRole', role, '読み取り — all'],
    ['TagRole', { ...role, ...tagParams('teams', 'red, blue!') }, 'ListRoleTags', role, 'red, blue!'],
    ['PutRolePolicy', { ...inline, PolicyDocument: policy(allow('s3:GetObject')) }, 'GetRolePolicy', inline, 'read only'],
    ['CreateOpenIDConnectProvider', provider, 'ListOpenIDConnectProviders', {}, 'login.example.test'],
    ['GetRole', role, 'ListRoles', { MaxItems: '5000' }, 'reader'],
  ])('%s with %j, then %s with %j', async (change, given, read, asked, shown) => {
    await must(call(fixture, change, given))
    expect((await must(call(fixture, read, asked))).body).toContain(shown)
  })

  test.each(['x', 'a secret!'])('the external ID %j is compared', async (id) => {
    const Condition = { StringEquals: { 'sts:ExternalId': id } }
    const arn = textOf(await must(call(fixture, 'CreateRole', { RoleName: `external-${id.length}`, ...trust({ Condition }) })), 'Arn')
    const outcomeWith = async (ExternalId: string) => outcome(await assume(fixture, {}, arn, { ExternalId }))
    expect([await outcomeWith(id), await outcomeWith(`${id}?`)]).toEqual(['ok', 'AccessDenied'])
  })

  test('a parameter may be repeated with the same value, and free text has no control characters', async () => {
    const twice = async (other: string) => outcome(await sendForm(fixture, {}, `Action=GetRole&RoleName=reader&RoleName=${other}`))
    expect([await twice('reader'), await twice('other')]).toEqual(['ok', 'ValidationError'])
    expect(outcome(await call(fixture, 'UpdateRole', { ...role, Description: 'a\u0001' }))).toBe('ValidationError')
  })
})
