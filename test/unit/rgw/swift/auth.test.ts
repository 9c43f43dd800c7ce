// Swift authentication with keys, tokens and TempURLs. S3 buckets named swift, auth and info remain reachable.
import { createHmac } from 'node:crypto'
import { expect, test } from 'vitest'
import { callerOfToken } from '../../../../src/rgw/api/swift/tokens.ts'
import { removeSubuser } from '../../../../src/rgw/mod.ts'
import { commandLine } from '../command-line.ts'
import { openTestStore } from '../harness.ts'
import { tester, testIf } from '../owners/tester.ts'
import { account, status, swiftGateway, text } from './harness.ts'

const { fixture, nobody, owner, reader, writer, s3, signUp, fill, setPolicy } = swiftGateway()

test('commands make, replace and remove Swift keys', async () => {
  const { run } = commandLine()
  await run('user create --uid a --display-name A')
  const keysAfter = async (line: string): Promise<unknown> => (await run(`${line} --subuser a:s`)).swift_keys
  expect(await keysAfter('subuser create --access full')).toEqual([{ user: 'a:s', secret_key: expect.stringMatching(/^\w{40}$/) }])
  for (const line of [
    'key create --key-type swift --secret two',
    'subuser modify --access read',
    'subuser create',
    'key create --key-type s3',
  ])
    expect(await keysAfter(line)).toEqual([{ user: 'a:s', secret_key: 'two' }])
  expect(await keysAfter('key rm')).toEqual([])
  expect(await keysAfter('subuser modify --gen-secret')).toHaveLength(1)
  expect(await keysAfter('subuser rm')).toEqual([])
})

test.each(['/auth', '/auth/1.0', '/auth/v1.0'])('%s answers the right key alone', async (path) => {
  const signIn = (user: string, key: string) => nobody(`GET ${path}`, { 'x-storage-user': user, 'x-storage-pass': key })
  expect(await signIn(`${tester.uid}:owner`, 'secret')).toMatchObject({
    status: 204,
    headers: { 'x-storage-url': fixture().rgw.endpoint + account().replace('$', '%24') },
  })
  expect(await status(signIn(`${tester.uid}:owner`, 'other'))).toBe(401)
  for (const user of [tester.uid, `${tester.uid}:none`, `${tester.uid}/buckets:owner`, ':'])
    expect(await status(signIn(user, 'secret'))).toBe(401)
})

test('a token holds on every gateway, for a day, while its user is enabled and its key the same', async () => {
  const { rados, rgw } = fixture()
  await rgw.users.create({ uid: 'carol', displayName: 'Carol' })
  const header = await signUp('carol', 'c')
  const token = header['x-auth-token'] as string
  expect((await callerOfToken(await openTestStore(rados), token)).user.uid).toBe('carol')
  await expect(callerOfToken(await openTestStore(rados, { now: () => Date.now() + 25 * 3_600_000 }), token)).rejects.toThrow('expired')
  expect(await status(nobody('HEAD /swift/v1', header))).toBe(204)
  expect(await status(nobody('HEAD /swift/v1', { 'x-auth-token': token.replace('.', '.9') }))).toBe(401)
  await rgw.users.modify('carol', { suspended: true })
  expect(await status(nobody('HEAD /swift/v1', header))).toBe(403)
  await rgw.users.setSwiftKey('carol', 'c')
  expect(await status(nobody('HEAD /swift/v1', header))).toBe(401)
})

// Unsigned requests reach no tenant's bucket by these names, so they stay Swift requests.
testIf(tester.tenant === '')('buckets named swift, auth and info work for S3 clients, signed or not', async () => {
  expect(JSON.parse(await text(nobody('GET /info')))).toMatchObject({ slo: { max_manifest_segments: 1000 } })
  expect(await status(nobody('HEAD /info'))).toBe(404)
  await fill('open', { a: 'of Swift' }, { 'x-container-read': '.r:*' })
  const open = { 'x-amz-acl': 'public-read' }
  for (const bucket of ['swift', 'auth', 'info']) await s3(`PUT ${bucket}`, open)
  for (const path of ['swift/v1/open/a', 'swift/info', 'auth/v1.0']) {
    await s3(`PUT ${path}`, open, 'of S3')
    expect(await text(s3(`GET ${path}`))).toBe('of S3')
  }
  expect(await text(nobody('GET /swift/v1/open/a'))).toBe('of S3')
  expect(await text(nobody('GET /info?list-type=2'))).toContain('<ListBucketResult')
  expect([await text(owner('GET /swift/v1/open/a')), await text(nobody('GET open/a'))]).toEqual(['of Swift', 'of Swift'])
})

testIf(tester.tenant !== '')("a tenant's buckets named swift, auth and info leave Swift's paths alone", async () => {
  await fill('open', { a: 'of Swift' }, { 'x-container-read': '.r:*' })
  for (const bucket of ['swift', 'auth', 'info']) await s3(`PUT ${bucket}`, { 'x-amz-acl': 'public-read' })
  await s3('PUT swift/info', {}, 'of S3')
  expect([await text(s3('GET swift/info')), await text(nobody('GET open/a'))]).toEqual(['of S3', 'of Swift'])
  expect(await text(nobody('GET /info'))).toContain('max_manifest_segments')
})

function signed(method: string, path: string, key: string, { digest = 'sha256', expires = 4e9, root = account() } = {}): string {
  const mac = createHmac(digest, key).update(`${method}\n${expires}\n${root}/${path}`)
  return `temp_url_sig=${digest === 'sha512' ? `sha512:${mac.digest('base64url')}` : mac.digest('hex')}&temp_url_expires=${expires}`
}

testIf(!tester.isGuest)('a TempURL allows its method on its object or prefix, until its time', async () => {
  await fill('temp', { 'p/a': 'A', b: 'B' }, { 'x-container-meta-temp-url-key-2': 'two' })
  await owner('POST', { 'x-account-meta-temp-url-key': 'one' })
  for (const key of ['one', 'two'])
    for (const digest of ['sha1', 'sha256', 'sha512'])
      expect(await text(nobody(`GET temp/b?${signed('GET', 'temp/b', key, { digest })}`))).toBe('B')
  const get = signed('GET', 'temp/b', 'one')
  const below = `${signed('GET', 'temp/p/', 'one', { root: `prefix:/v1/AUTH_${tester.uid}` })}&temp_url_prefix=p/`
  for (const line of [`HEAD temp/b?${get}`, `GET temp/p/a?${below}`, `GET temp/b?${get.replace(/\d+$/, '2096-10-02T07:06:40Z')}`])
    expect(await status(nobody(line)), line).toBe(200)
  const wrong = [below, `${get}0`, signed('GET', 'temp/b', 'other'), signed('GET', 'temp/b', 'one', { expires: 1000 })]
  for (const line of [`DELETE temp/b?${get}`, `GET temp/p/a?${get}`, `GET temp?${get}`, ...wrong.map((query) => `GET temp/b?${query}`)])
    expect(await status(nobody(line)), line).toBe(401)
  const put = `PUT temp/b?${signed('PUT', 'temp/b', 'one')}`
  for (const name of ['x-copy-from', 'x-object-manifest']) expect(await status(nobody(put, { [name]: 'temp/p/a' }))).toBe(400)
  expect(await status(nobody(put, { 'x-object-meta-own': '1', 'x-object-meta-public-a': '2' }, 'new'))).toBe(201)
  const { headers } = await nobody(`GET temp/b?${get}&filename=a%22%0D%0Ab`)
  expect(Object.keys(headers).filter((name) => name.includes('meta'))).toEqual(['x-object-meta-public-a'])
  expect(headers['content-disposition']).toBe(`attachment; filename="a%22%0D%0Ab"; filename*=UTF-8''a%22%0D%0Ab`)
})

testIf(!tester.isGuest)('a TempURL gives no right that the setter of its key lacks, and none beyond its container', async () => {
  await fill('keyed', { a: 'A', b: 'B' })
  await fill('apart', { a: 'A' })
  await owner('PUT keyed/large', { 'x-object-manifest': 'apart/a' })
  const key = { 'x-container-meta-temp-url-key': 'k' }
  expect(await status(writer('POST keyed', key))).toBe(403)
  expect(await status(writer('POST', { 'x-account-meta-temp-url-key': 'k' }))).toBe(403)
  const setter = await signUp(tester.uid, 'setter')
  await nobody('POST keyed', { ...setter, ...key })
  expect((await nobody('HEAD keyed', setter)).headers).toMatchObject(key)
  expect((await reader('HEAD keyed')).headers).not.toMatchObject(key)
  const Principal = { AWS: `arn:aws:iam:::user/${tester.uid}:setter` }
  await setPolicy('keyed', { Effect: 'Deny', Principal, Action: 's3:GetObject', Resource: 'arn:aws:s3:::keyed/b' })
  const get = (path: string): Promise<number> => status(nobody(`GET ${path}?${signed('GET', path, 'k')}`))
  expect(await Promise.all(['keyed/a', 'keyed/b', 'keyed/large', 'apart/a'].map(get))).toEqual([200, 403, 403, 401])
  await removeSubuser(fixture().rgw.store, tester.uid, 'setter')
  expect(await get('keyed/a')).toBe(401)
})

testIf(tester.isGuest)("a guest has no TempURL key for its host's containers", async () => {
  await fill('hosted', { a: 'A' })
  expect(await status(owner('POST hosted', { 'x-container-meta-temp-url-key': 'k' }))).toBe(403)
  expect(await status(owner('POST', { 'x-account-meta-temp-url-key': 'k' }))).toBe(204)
  for (const root of [account(), `/swift/v1/AUTH_${tester.bucketOwner}`])
    expect(await status(nobody(`GET ${root}/hosted/a?${signed('GET', 'hosted/a', 'k', { root })}`))).toBe(401)
})
