// Every element that S3's service model names in a request's document is kept or refused, never dropped. An element that a newer SDK adds fails here
// until it has a row.
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Call, expectKept, type Fields } from '../../../support/s3-tour.ts'
import { kept, keptById, refused, StorageClass, Tag } from '../document-samples.ts'
import { type Fixture, refusal, startFixture } from '../harness.ts'
import { callsBy, operations } from '../service-model.ts'

const ofAcls = /^(Owner\.(ID|DisplayName)|Grants\.(Permission|Grantee\.(Type|DisplayName|EmailAddress|ID|URI)))$/
/** Elements that no Get operation returns as they were sent. The tests of their operations cover them. */
const obeyed: Record<string, RegExp> = {
  CompleteMultipartUpload: /^Parts\.(ETag|PartNumber|Checksum(CRC32C?|CRC64NVME|SHA(1|256|512)|MD5|XXHASH(3|64|128)))$/,
  CreateBucket: /^(LocationConstraint|Tags\.(Key|Value))$/,
  DeleteObjects: /^(Quiet|Objects\.(Key|VersionId|ETag|LastModifiedTime|Size))$/,
  PutBucketAcl: ofAcls,
  PutObjectAcl: ofAcls,
  RestoreObject: /^(Days|Description|(GlacierJobParameters\.)?Tier)$/,
}
/** Operations that are refused whole, or whose options have tests of their own. */
const apart = /Abac|DefaultStorageClass|Metadata|Replication|UpdateObjectEncryption|Select/

let fixture: Fixture
const call: Call = (operation, input) =>
  callsBy(fixture.s3)(operation, { Bucket: 'documents', ...(/Object(?!LockConf)/.test(operation) ? { Key: 'k' } : {}), ...input })
beforeAll(async () => {
  fixture = await startFixture({ rgw: { buckets: ['logs'] } })
  await fixture.rgw.store.events.topics.put('news', 'tester', new Map())
  await call('CreateBucket', { ObjectLockEnabledForBucket: true })
  await call('PutObject', { Body: 'x', StorageClass })
})
afterAll(() => fixture.stop())

const memberOf = (operation: string): string => operations.find(({ name }) => name === operation)?.elements[0]?.split('.')[0] ?? ''
const has = (value: unknown, [name, ...rest]: readonly string[]): boolean =>
  name === undefined ? value !== undefined : [value ?? []].flat().some((one) => has((one as Fields)[name], rest))

test('each element of the model has a row', () => {
  const hasRow = (operation: string, path: readonly string[]): boolean =>
    has({ ...kept, ...keptById }[operation.replace(/^Put/, '')], path) ||
    refused.some(([name, element]) => name === operation && path.includes(element)) ||
    obeyed[operation]?.test(path.join('.')) === true
  const all = operations
    .filter(({ name }) => !apart.test(name))
    .flatMap(({ name, elements }) => elements.map((element) => ({ name, element })))
  expect(all.length).toBeGreaterThan(150)
  expect(all.filter(({ name, element }) => !hasRow(name, element.split('.').slice(1)))).toEqual([])
})

test.each(Object.entries(kept))('%s comes back as it was set', async (name, documents) => {
  for (const document of documents) await expectKept(call, name, memberOf(`Put${name}`), document)
})

test.each(Object.entries(keptById))('%s comes back as it was set, alone and in a list', async (name, documents) => {
  const member = memberOf(`Put${name}`)
  for (const document of documents) {
    await call(`Put${name}`, { Id: 'a', [member]: document })
    expect((await call(`Get${name}`, { Id: 'a' }))[member]).toEqual(document)
    expect((await call(`List${name}s`, {}))[`${member}List`]).toEqual([document])
  }
})

test.each(refused)('%s refuses %s', async (operation, _element, document) => {
  expect((await refusal(call(operation, { [memberOf(operation)]: document }))).name).toBeOneOf(['NotImplemented', 'InvalidArgument'])
})

test('a bucket has the tags that it is made with', async () => {
  await call('CreateBucket', { Bucket: 'tagged', CreateBucketConfiguration: { Tags: [Tag] } })
  expect(await call('GetBucketTagging', { Bucket: 'tagged' })).toMatchObject({ TagSet: [Tag] })
})
