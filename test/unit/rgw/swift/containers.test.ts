// Swift's accounts and containers: listings, metadata, deletion, and what is refused.
import { beforeAll, expect, test } from 'vitest'
import { tester, testIf } from '../owners/tester.ts'
import { bobId, md5, status, swiftGateway, text } from './harness.ts'

const { fixture, owner, bob, nobody, s3, fill } = swiftGateway()

beforeAll(async () => {
  await fill('list', { 'a.txt': 'A', 'b/': '', 'b/1': 'B', 'b/c/2': 'C', 'd/3': 'D', é: 'E' })
  await fill('list-a', { '<"&/x': '' })
  await fill('list-b')
})

test.each([
  ['list', 'a.txt b/ b/1 b/c/2 d/3 é'],
  ['list?limit=2&marker=a.txt', 'b/ b/1'],
  ['list?end_marker=b/1', 'a.txt b/'],
  ['list?delimiter=/&marker=b/', 'd/ é'],
  ['list?prefix=b/&delimiter=/', 'b/ b/1 b/c/'],
  ['list?path=b', 'b/1'],
  ['list?path=&limit=3', 'a.txt b/ é'],
  ['list?reverse=true&limit=2', 'é d/3'],
  ['list?reverse=on&marker=d/3&end_marker=b/', 'b/c/2 b/1'],
  ['list?versions=true&limit=1', 'a.txt'],
  ['list?limit=0', ''],
  // An account lists only the containers that it owns.
  ['?prefix=list&delimiter=-', tester.isGuest ? '' : 'list list-'],
  ['?prefix=list&marker=list&reverse=no&limit=1', tester.isGuest ? '' : 'list-a'],
])('GET %s lists %s', async (path, names) => {
  expect((await text(owner(`GET ${path}`))).trim().replaceAll('\n', ' ')).toBe(names)
})

test('listings come as JSON and XML, with counts', async () => {
  const { body, headers } = await owner('GET list?delimiter=/&limit=2', { accept: 'text/plain;q=0.5, application/json' })
  const last_modified = expect.stringMatching(/T[\d:]+\.\d{6}$/)
  expect(JSON.parse(body)).toEqual([
    { name: 'a.txt', hash: md5('A'), bytes: 1, content_type: 'text/plain', last_modified },
    { subdir: 'b/' },
  ])
  expect(headers).toMatchObject({ 'x-container-object-count': '6', 'x-container-bytes-used': '5' })
  expect(await text(owner('GET list-a?format=xml&delimiter=/'))).toContain('<subdir name="&lt;&quot;&amp;/"><name>&lt;&quot;&amp;/</name>')
  expect([await status(owner('GET list-b')), await text(owner('GET list-b?format=json'))]).toEqual([204, '[]'])
  expect([await status(owner('GET list?limit=10001')), await status(owner('GET list', { accept: 'image/png' }))]).toEqual([412, 406])
})

testIf(!tester.isGuest)("an account's listing has counts", async () => {
  expect(await text(owner('GET ?format=xml'))).toContain('<container><name>list</name><count>6</count><bytes>5</bytes>')
  expect((await owner('HEAD')).headers).toMatchObject({ 'x-account-container-count': '3', 'x-account-object-count': '7' })
})

test.each([
  ['account', ''],
  ['container', 'list'],
])('POST merges the metadata of the %s, within its limit', async (level, path) => {
  const meta = `${level}-meta`
  await owner(`POST ${path}`, { [`x-${meta}-a`]: '1', [`x-${meta}-b`]: '2', [`x-${meta}-c`]: '3' })
  await owner(`POST ${path}`, { [`x-remove-${meta}-a`]: 'x', [`x-${meta}-b`]: ' ' })
  expect(await status(owner(`POST ${path}`, { [`x-${meta}-d`]: 'x'.repeat(2047) }))).toBe(400)
  expect(Object.entries((await owner(`HEAD ${path}`)).headers).filter(([name]) => name.includes(meta))).toEqual([[`x-${meta}-c`, '3']])
})

test('a container is a bucket, even with a name that S3 would not give', async () => {
  await fill('My_Box', { a: 'A' })
  expect(await text(s3('GET My_Box/a'))).toBe('A')
  expect(await status(bob('PUT /swift/v1/My_Box'))).toBe(409)
  const answers = []
  for (const line of ['PUT My_Box', 'DELETE My_Box', 'DELETE My_Box/a', 'DELETE My_Box/a', 'DELETE My_Box', 'POST My_Box', 'PATCH list'])
    answers.push(await status(owner(line)))
  expect(answers).toEqual([tester.isGuest ? 409 : 202, 409, 204, 404, 204, 404, 405])
  for (const name of ['a%00', 'x'.repeat(256), '..', `list/${'x'.repeat(1025)}`]) expect(await status(owner(`PUT ${name}`))).toBe(400)
})

test('a bulk deletion tells what has become of its paths', async () => {
  await fill('bulk', { 'a b': '', c: '' })
  const remove = (paths: string, client = owner) =>
    client(`POST /swift/v1/AUTH_${tester.bucketOwner}?bulk-delete`, { accept: 'application/json' }, paths)
  expect(JSON.parse(await text(remove('bulk/c', bob))).Errors).toEqual([['bulk/c', '403 Forbidden']])
  expect(await status(remove('bulk/c\n'.repeat(1001)))).toBe(413)
  expect(JSON.parse(await text(remove('bulk\n/bulk/a%20b\r\n\nbulk/c\nbulk/none\nbulk/%ff\nlist')))).toMatchObject({
    'Number Deleted': 3,
    'Number Not Found': 1,
    Errors: [
      ['bulk/%ff', '400 Bad Request'],
      ['list', '409 Conflict'],
    ],
  })
  expect(await text(owner('DELETE ?bulk-delete', { accept: 'text/xml' }, 'bulk'))).toContain('<number_not_found>1<')
})

test.each([
  ['POST list', 'x-delete-after'],
  ['POST list/a.txt', 'if-none-match'],
  ['PUT list/new', 'x-symlink-target'],
  ['PUT list/new', 'x-amz-server-side-encryption'],
  ['PUT list/new', 'x-versions-location'],
  ['POST list', 'x-container-sync-to'],
  ['POST list', 'x-container-meta-quota-other'],
  ['POST', 'x-account-meta-quota-bytes'],
  ['POST', 'x-account-access-control'],
  ['PUT list?extract-archive=tar', 'extract-archive'],
  ['POST list/a.txt?version-id=null', 'version-id'],
])('%s refuses %s by name', async (line, name) => {
  expect(await owner(line, { [name]: '1' })).toMatchObject({ status: 501, body: expect.stringContaining(name) })
})

test("pages are let in by the bucket's CORS rules", async () => {
  const rule = '<CORSRule><AllowedOrigin>http://a.test</AllowedOrigin><AllowedMethod>PUT</AllowedMethod></CORSRule>'
  await s3('PUT list?cors', {}, `<CORSConfiguration>${rule}</CORSConfiguration>`)
  const ask = (origin: string): Promise<number> => status(nobody('OPTIONS list/a', { origin, 'access-control-request-method': 'PUT' }))
  expect([await ask('http://a.test'), await ask('http://b.test')]).toEqual([200, 403])
})

// Only a root user can configure replication without a role.
testIf(tester.isRoot)('a container that replicates keeps its versioning, and the refused request changes nothing else', async () => {
  await fill('replicating', {}, { 'x-versions-enabled': 'true' })
  const rule = '<Rule><Status>Enabled</Status><Prefix/><Destination><Bucket>arn:aws:s3:::replica</Bucket></Destination></Rule>'
  await fill('replica', {}, { 'x-versions-enabled': 'true' })
  await s3('PUT replicating?replication', {}, `<ReplicationConfiguration><Role/>${rule}</ReplicationConfiguration>`)
  expect(await status(owner('POST replicating', { 'x-versions-enabled': 'false', 'x-container-meta-a': '1' }))).toBe(409)
  const { headers } = await owner('HEAD replicating')
  expect([headers['x-versions-enabled'], headers['x-container-meta-a']]).toEqual(['True', undefined])
})

test("a new container has its user's default storage class, which a copy onto itself applies", async () => {
  const { store } = fixture().rgw
  await store.users.update(bobId(), (user) => ({ ...user, placement: 'default-placement/GLACIER_IR' }))
  expect(await status(bob('PUT /swift/v1/cool'))).toBe(201)
  const { settings } = await store.buckets.get(tester.stored('cool'))
  await fill('warm', { a: 'A' })
  await store.buckets.update(tester.stored('warm'), (bucket) => ({ ...bucket, settings }))
  await s3('PUT warm/a', { 'x-amz-copy-source': 'warm/a' })
  expect((await s3('HEAD warm/a')).headers['x-amz-storage-class']).toBe('GLACIER_IR')
})
