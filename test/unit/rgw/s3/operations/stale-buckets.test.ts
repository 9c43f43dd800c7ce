// A change of a bucket is decided on the record that it replaces. The record that a request saw first may be outdated: it was cached, or the request's
// document arrived late. Here a second gateway makes the changes that the first has not seen.
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import type { Store } from '../../../../../src/rgw/service/store.ts'
import type { Bucket } from '../../../../../src/rgw/storage/buckets/layout.ts'
import { withSetting } from '../../../../../src/rgw/storage/buckets/settings.ts'
import { type Fixture, openTestStore, startFixture } from '../../harness.ts'
import { callsBy, implemented } from '../../service-model.ts'
import { exampleOf, newUser, outcomeOf } from './examples.ts'
import { arnOf } from './policies.ts'

let fixture: Fixture
let other: Store
beforeAll(async () => {
  fixture = await startFixture()
  await fixture.rgw.users.modify('tester', { admin: false })
  await newUser(fixture, 'guest')
  other = await openTestStore(fixture.rados)
})
afterAll(() => fixture.stop())

/** The first gateway's next request still sees the record from before the change. */
async function changeUnseen(name: string, change: (bucket: Bucket) => Bucket): Promise<Bucket> {
  const { buckets } = fixture.rgw.store
  const seen = await buckets.get(name)
  await other.buckets.update(name, change)
  vi.spyOn(buckets, 'find').mockResolvedValueOnce(seen)
  return other.buckets.get(name)
}

const changes = implemented.filter(({ name }) => /^(?:Put|Delete)(?:Bucket.|PublicAccessBlock|ObjectLockConfiguration)/.test(name))

test.each(changes)('$name does not change a bucket that now belongs to another user', async ({ name }) => {
  const { bucket, input, owner } = await exampleOf(fixture, name)
  const before = await changeUnseen(bucket, (current) => ({ ...current, owner: 'guest' }))
  expect(await outcomeOf(owner(name, input))).toBe('AccessDenied')
  other.buckets.forget(bucket)
  expect(await other.buckets.get(bucket)).toEqual(before)
})

const blocking =
  '<PublicAccessBlockConfiguration><BlockPublicAcls>true</BlockPublicAcls><BlockPublicPolicy>true</BlockPublicPolicy></PublicAccessBlockConfiguration>'
const locking = '<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>'
const Policy = JSON.stringify({ Statement: { Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource: arnOf('policy', '*') } })

test.each([
  ['PutBucketPolicy', 'publicAccessBlock', blocking, { Bucket: 'policy', Policy }, 'AccessDenied'],
  ['PutBucketAcl', 'publicAccessBlock', blocking, { Bucket: 'acl', ACL: 'public-read' }, 'AccessDenied'],
  [
    'PutBucketVersioning',
    'object-lock',
    locking,
    { Bucket: 'locks', VersioningConfiguration: { Status: 'Suspended' } },
    'InvalidBucketState',
  ],
])('%s respects a new %s setting', async (name, setting, document, input, code) => {
  await fixture.s3.createBucket({ Bucket: input.Bucket })
  await changeUnseen(input.Bucket, (current) => withSetting(current, setting, Buffer.from(document)))
  expect(await outcomeOf(callsBy(fixture.s3)(name, input))).toBe(code)
})

test.each(['guest', 'tester'])('a late removal keeps the bucket that %s has since created under that name', async (uid) => {
  const name = `reused-by-${uid}`
  const first = await other.buckets.create(name, 'tester', 0)
  await other.buckets.remove(first, async () => {})
  const second = await other.buckets.create(name, uid, 0)
  await other.buckets.remove(first, async () => {})
  expect((await other.buckets.find(name))?.id).toBe(second.id)
  expect(await fixture.rgw.users.bucketNames(uid)).toContain(name)
})
