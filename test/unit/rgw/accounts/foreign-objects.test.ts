// An object that one owner writes to another owner's bucket: whom the policies of the bucket's owner open it to, for every way to read it.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Fixture, startFixture } from '../harness.ts'
import { allow, must, outcome, type Params, policy, type Signer, send } from '../iam/harness.ts'
import { ruleTo, setRules } from '../replication/harness.ts'
import { addAccount, addUser, setPolicy, signerOf } from './harness.ts'

const [A, B, C] = ['111111111111', 'RGW22222222222222222', '333333333333']
let fixture: Fixture
const signers = new Map<string, Signer>([['anonymous', { anonymous: true }]])
const as = (name: string): Signer => signers.get(name) as Signer

beforeAll(async () => {
  fixture = await startFixture()
  for (const id of [A, B, C]) signers.set(id, await addAccount(fixture, id))
  for (const uid of ['sam', 'sue', 't$tom', 't$tia']) signers.set(uid, signerOf(await fixture.rgw.users.create({ uid, displayName: 'x' })))
  for (const accountId of [A, B]) {
    signers.set(`user of ${accountId}`, await addUser(fixture, 'ann', { accountId }))
    await setPolicy(fixture, `${accountId}-ann`, allow('s3:*'))
  }
})
afterAll(() => fixture.stop())

let count = 0
/** Returns the path of a new bucket whose policy allows everybody everything, with the writer's object `a`. */
async function upload(owner: string, writer: string, headers: Params = {}, ownership = 'ObjectWriter'): Promise<string> {
  const name = `bucket-${++count}`
  await must(send(fixture, as(owner), 'PUT', `/${name}`, { headers: { 'x-amz-object-ownership': ownership } }))
  const open = { ...allow('s3:*', [`arn:aws:s3:::${name}`, `arn:aws:s3:::${name}/*`]), Principal: '*' }
  await must(send(fixture, as(owner), 'PUT', `/${name}?policy`, { body: policy(open) }))
  const path = `/${owner.startsWith('t$') ? 't' : ''}%3A${name}`
  await must(send(fixture, as(writer), 'PUT', `${path}/a`, { body: 'private\n', headers: { 'x-amz-meta-note': 'hidden', ...headers } }))
  return path
}

const SELECT =
  '<SelectObjectContentRequest><Expression>select * from s3object</Expression><ExpressionType>SQL</ExpressionType>' +
  '<InputSerialization><CSV/></InputSerialization><OutputSerialization><CSV/></OutputSerialization></SelectObjectContentRequest>'

/** Returns the ways in which the reader reaches the object `a`. */
async function waysIn(reader: string, path: string): Promise<string[]> {
  const ask = (method: string, rest: string, more = {}) => send(fixture, as(reader), method, path + rest, more)
  const replies = {
    get: await ask('GET', '/a'),
    head: await ask('HEAD', '/a'),
    version: await ask('GET', '/a?versionId=null'),
    attributes: await ask('GET', '/a?attributes', { headers: { 'x-amz-object-attributes': 'ETag' } }),
    copy: await ask('PUT', '/copy', { headers: { 'x-amz-copy-source': `${path}/a` } }),
    select: await ask('POST', '/a?select&select-type=2', { body: SELECT }),
    acl: await ask('GET', '/a?acl'),
  }
  const listing = await must(ask('GET', '?list-type=2&metadata=true&prefix=a'))
  for (const { status } of Object.values(replies)) expect([200, 403]).toContain(status)
  const ways = Object.entries(replies).flatMap(([way, { status }]) => (status === 200 ? way : []))
  return listing.body.includes('hidden') ? [...ways, 'listing'] : ways
}
const ALL = ['get', 'head', 'version', 'attributes', 'copy', 'select', 'acl', 'listing']

describe.each([
  [A, B, false],
  [A, 'sam', false],
  ['sam', A, false],
  ['sam', 't$tom', false],
  ['t$tom', 'sam', false],
  ['sam', 'sue', true],
  ['t$tom', 't$tia', true],
  [A, `user of ${A}`, true],
  [A, 'anonymous', true],
])('in a bucket of %s, an object of %s', (owner, writer, isShared) => {
  test(isShared ? 'follows the bucket policy' : 'stays with its writer', async () => {
    const path = await upload(owner, writer)
    for (const reader of [owner, C, 'anonymous']) expect(await waysIn(reader, path), reader).toEqual(isShared ? ALL : [])
    expect(await waysIn(writer, path)).toEqual(ALL)
    const opening = await send(fixture, as(owner), 'PUT', `${path}/a?acl`, { headers: { 'x-amz-acl': 'public-read' } })
    expect(outcome(opening)).toBe(isShared ? 'ok' : 'AccessDenied')
    for (const [method, rest] of [
      ['GET', '/a?tagging'],
      ['DELETE', '/a?tagging'],
      ['DELETE', '/a'],
    ] as const)
      await must(send(fixture, as(owner), method, path + rest))
  })
})

const FULL = { 'x-amz-acl': 'bucket-owner-full-control' }
test.each([
  ['no grant', {}, 'ObjectWriter', []],
  ['bucket-owner-full-control', FULL, 'ObjectWriter', [A, `user of ${A}`]],
  ['a grant to a third account', { 'x-amz-grant-full-control': `id=${C},id=${B}` }, 'ObjectWriter', [C]],
  ['no grant', {}, 'BucketOwnerPreferred', []],
  ['bucket-owner-full-control', FULL, 'BucketOwnerPreferred', [A, `user of ${A}`, C, 'anonymous']],
  ['no grant', {}, 'BucketOwnerEnforced', [A, `user of ${A}`, C, 'anonymous']],
])('an upload with %s under the ownership of case %#', async (_name, headers, ownership, readers: string[]) => {
  const path = await upload(A, B, headers, ownership)
  for (const reader of [A, `user of ${A}`, C, 'anonymous'])
    expect(await waysIn(reader, path), reader).toEqual(readers.includes(reader) ? ALL : [])
  expect(await waysIn(`user of ${B}`, path)).toEqual(ALL)
})

test('BucketOwnerEnforced gives earlier uploads to the owner of the bucket', async () => {
  const path = await upload(A, B)
  const body = '<OwnershipControls><Rule><ObjectOwnership>BucketOwnerEnforced</ObjectOwnership></Rule></OwnershipControls>'
  await must(send(fixture, as(A), 'PUT', `${path}?ownershipControls`, { body }))
  expect(await waysIn(C, path)).toEqual(ALL)
})

test('a website does not serve the object', async () => {
  const path = await upload(A, B)
  await must(send(fixture, as(B), 'PUT', `${path}/open`, { body: 'x', headers: { 'x-amz-acl': 'public-read' } }))
  const body = '<WebsiteConfiguration><IndexDocument><Suffix>a</Suffix></IndexDocument></WebsiteConfiguration>'
  await must(send(fixture, as(A), 'PUT', `${path}?website`, { body }))
  const headers = { host: `bucket-${count}.s3-website.localhost` }
  const visit = async (page: string) => (await send(fixture, as('anonymous'), 'GET', page, { headers })).status
  expect([await visit('/'), await visit('/a'), await visit('/open')]).toEqual([403, 403, 200])
})

test('replication does not copy the object', async () => {
  const [path, copy] = [await upload(A, A), await upload(A, A)]
  const [source = '', destination = ''] = [path, copy].map((one) => one.slice('/%3A'.length))
  const s3 = fixture.client({ credentials: { accessKeyId: as(A).accessKey ?? '', secretAccessKey: as(A).secret ?? '' } })
  for (const Bucket of [source, destination]) await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
  await setRules(s3, source, [ruleTo(destination)])
  await must(send(fixture, as(B), 'PUT', `${path}/closed`, { body: 'x' }))
  await must(send(fixture, as(B), 'PUT', `${path}/given`, { body: 'x', headers: FULL }))
  const state = async (key: string) => (await send(fixture, as(B), 'HEAD', `${path}/${key}`)).headers['x-amz-replication-status']
  await expect.poll(async () => [await state('closed'), await state('given')], { timeout: 20_000 }).toEqual(['FAILED', 'COMPLETED'])
})
