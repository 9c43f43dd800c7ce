// Swift's object expiry, its three kinds of versioning, and headers that clients repeat.
import { expect, test } from 'vitest'
import { createNodeEnv } from '../../../../src/env/node/mod.ts'
import { openTestStore } from '../harness.ts'
import { tester } from '../owners/tester.ts'
import { bobId, status, swiftGateway, text } from './harness.ts'

const env = createNodeEnv()
/** The clock stands still unless a test moves it, so all versions have the same time. */
let nowMs = Date.now()
const { fixture, owner, bob, reader, s3, fill, setPolicy } = swiftGateway({
  env: { ...env, clock: { ...env.clock, now: () => nowMs, monotonic: () => env.clock.monotonic() } },
})
const names = async (container: string): Promise<string[]> => (await text(owner(`GET ${container}`))).split('\n').filter(Boolean)
const read = async (path: string): Promise<string | number> => {
  const reply = await owner(`GET ${path}`)
  return reply.status === 200 ? reply.body : reply.status
}
const contents = async (container: string) => Promise.all((await names(container)).map((name) => read(`${container}/${encodeURI(name)}`)))

test('a write may repeat every X- header of a HEAD', async () => {
  await fill('echo', { a: 'x' }, { 'x-versions-enabled': 'true', 'x-container-meta-a': 'b' })
  await owner('PUT echo/slo?multipart-manifest=put', { 'x-delete-after': '600' }, JSON.stringify([{ path: 'echo/a' }]))
  const echoed = async (path: string) =>
    Object.fromEntries(Object.entries((await owner(`HEAD ${path}`)).headers).filter(([name]) => name.startsWith('x-'))) as Record<
      string,
      string
    >
  for (const [from, line, more] of [
    ['echo/a', 'PUT echo/b', { 'x-object-manifest': 'echo/a' }],
    ['echo/slo', 'PUT echo/c', { 'x-object-manifest': 'echo/a' }],
    ['echo/slo', 'POST echo/slo'],
    ['echo/slo', 'COPY echo/slo', { destination: 'echo/d' }],
    ['echo', 'PUT echo-2'],
    ['echo', 'POST echo'],
    ['', 'POST '],
  ] as const) {
    const reply = await owner(line, { ...(await echoed(from)), ...more })
    expect(reply.status, `${line}: ${reply.body}`).toBeLessThan(300)
  }
})

test('an object disappears at its expiry time and is then deleted, unless the time was changed or the object replaced', async () => {
  const soon = { 'x-delete-after': '10' }
  await fill('brief', { posted: 'x' })
  for (const name of ['put', 'replaced', 'cleared', 'extended']) await owner(`PUT brief/${name}`, soon, 'x')
  const deleteAt = String(Math.floor(nowMs / 1000) + 10)
  await owner('POST brief/posted', { 'x-delete-at': deleteAt })
  await owner('COPY brief/put', { destination: 'brief/copied' })
  await owner('PUT brief/manifest?multipart-manifest=put', soon, JSON.stringify([{ path: 'brief/cleared' }]))
  await s3('PUT brief/copied-by-s3', { 'x-amz-copy-source': 'brief/put' })
  await owner('PUT brief/replaced', {}, 'x')
  await owner('POST brief/cleared', { 'x-remove-delete-at': 'x' })
  await owner('POST brief/extended', { 'x-delete-after': '600' })
  const { expirer } = fixture().rgw.store
  await expirer.process()
  expect([(await owner('HEAD brief/put')).headers['x-delete-at'], (await names('brief')).length]).toEqual([deleteAt, 8])
  nowMs += 10_000
  for (const line of ['GET brief/put', 'HEAD brief/posted', 'POST brief/copied', 'COPY brief/manifest'])
    expect(await status(owner(line, line.startsWith('COPY') ? { destination: 'brief/x' } : {})), line).toBe(404)
  await expirer.process()
  expect(await names('brief')).toEqual(['cleared', 'copied-by-s3', 'extended', 'replaced'])
})

test('an expiry time must be in the future, needs the permission to delete, and destroys no version', async () => {
  await fill('kept', {}, { 'x-versions-enabled': 'true' })
  for (const value of ['0', '-1', '1.5', 'soon', '9'.repeat(20)])
    for (const name of ['x-delete-at', 'x-delete-after']) expect(await status(owner('PUT kept/a', { [name]: value })), value).toBe(400)
  await owner('PUT kept/a', { 'x-delete-after': '1' }, 'x')
  nowMs += 1000
  await fixture().rgw.store.expirer.process()
  expect((await s3('GET kept?versions')).body.match(/<(Version|DeleteMarker)>/g)?.sort()).toEqual(['<DeleteMarker>', '<Version>'])
  await setPolicy('kept', { Effect: 'Deny', Principal: '*', Action: 's3:DeleteObject', Resource: 'arn:aws:s3:::kept/*' })
  expect([await status(owner('PUT kept/a', { 'x-delete-after': '9' })), await status(owner('PUT kept/a'))]).toEqual([403, 201])
})

test('with X-Versions-Location, a deletion restores the previous version', async () => {
  await fill('stack', {}, { 'x-versions-location': 'stack-old' })
  await owner('PUT stack/a', { 'x-object-meta-n': '1' }, 'one')
  expect(await status(owner('PUT stack/a', {}, 'two'))).toBe(412)
  await fill('stack-old', { source: 'three' })
  await owner('PUT stack/a', {}, 'two')
  await owner('COPY stack-old/source', { destination: 'stack/a' })
  await owner('DELETE stack-old/source')
  for (const [headers, refused] of [
    [{ 'if-none-match': '*' }, 412],
    [{ etag: '0'.repeat(32) }, 422],
  ] as const)
    expect(await status(owner('PUT stack/a', headers, 'four'))).toBe(refused)
  expect((await names('stack-old'))[0]).toMatch(/^001a\/\d{10}\.\d{5}$/)
  expect((await owner('HEAD stack')).headers['x-versions-location']).toBe('stack-old')
  for (const left of ['two', 'one', 404]) {
    expect([await status(owner('DELETE stack/a')), await read('stack/a')]).toEqual([204, left])
    if (left === 'one') expect((await owner('HEAD stack/a')).headers['x-object-meta-n']).toBe('1')
  }
  expect([await status(owner('DELETE stack/a')), await names('stack-old')]).toEqual([404, []])
})

test('with X-History-Location, a deletion is archived too', async () => {
  await fill('diary-old')
  await fill('diary', { a: 'one' }, { 'x-history-location': 'diary-old' })
  await owner('PUT diary/a', {}, 'two')
  await owner('DELETE diary/a')
  expect([await read('diary/a'), await contents('diary-old')]).toEqual([404, ['one', 'two', '']])
  await owner('POST diary', { 'x-versions-location': 'diary-old' })
  await owner('DELETE diary/a')
  expect([await read('diary/a'), await contents('diary-old')]).toEqual(['two', ['one']])
  await owner('POST diary', { 'x-remove-versions-location': 'x' })
  await owner('PUT diary/a', {}, 'three')
  expect(await contents('diary-old')).toEqual(['one'])
})

test('an archive gives no access that the caller lacks, and conflicting settings are refused', async () => {
  await fill('shared-old')
  await fill('shared', { a: 'one' }, { 'x-versions-location': 'shared-old', 'x-container-write': bobId(), 'x-container-read': bobId() })
  expect([await status(bob('PUT shared/a', {}, 'two')), await status(bob('DELETE shared/a')), await read('shared/a')]).toEqual([
    403,
    403,
    'one',
  ])
  for (const who of [bob, reader]) expect(await status(who('PUT shared', { 'x-remove-versions-location': 'x' }))).toBe(403)
  await bob('PUT /swift/v1/AUTH_bob/foreign')
  await owner('POST shared', { 'x-versions-location': 'foreign' })
  expect(await status(owner('PUT shared/a', {}, 'two'))).toBe(412)
  const conflicts: Record<string, string>[] = [
    { 'x-versions-location': 'shared' },
    { 'x-versions-location': 'a/b' },
    { 'x-versions-location': 'a', 'x-history-location': 'a' },
    { 'x-versions-enabled': 'true' },
  ]
  for (const headers of conflicts) expect(await status(owner('POST shared', headers))).toBe(400)
})

test('with X-Versions-Enabled, versions can be listed, read, copied, restored and deleted', async () => {
  await fill('all', { a: 'zero', 'dir/b': '' })
  await owner('POST all', { 'x-versions-enabled': 'true' })
  expect([(await owner('HEAD all')).headers['x-versions-enabled'], (await s3('GET all?versioning')).body.includes('Enabled')]).toEqual([
    'True',
    true,
  ])
  const one = (await owner('PUT all/a', { 'content-type': 'text/one' }, 'one')).headers['x-object-version-id']
  const marker = (await owner('DELETE all/a')).headers['x-object-version-id']
  const list = async (query = '') => JSON.parse(await text(owner(`GET all?versions&format=json${query}`)))
  expect(await list('&delimiter=/')).toMatchObject([
    { name: 'a', version_id: marker, is_latest: true, content_type: 'application/x-deleted;swift_versions_deleted=1' },
    { name: 'a', version_id: one, is_latest: false, content_type: 'text/one', bytes: 3 },
    { name: 'a', version_id: 'null', bytes: 4 },
    { subdir: 'dir/' },
  ])
  expect(await list(`&limit=1&marker=a&version_marker=${one}`)).toMatchObject([{ name: 'a', version_id: 'null' }])
  expect(await Promise.all([one, 'null', marker, 'wrong'].map((id) => read(`all/a?version-id=${id}`)))).toEqual(['one', 'zero', 404, 400])
  await owner('PUT all/c?version-id=null', { 'x-copy-from': 'all/a' })
  await owner(`PUT all/a?version-id=${one}`)
  expect([await read('all/c'), await read('all/a')]).toEqual(['zero', 'one'])
  await setPolicy('all', {
    Effect: 'Deny',
    Principal: '*',
    Action: ['s3:*Version', 's3:ListBucketVersions'],
    Resource: 'arn:aws:s3:::all*',
  })
  for (const line of ['GET all/a?version-id=null', 'DELETE all/a?version-id=null', 'PUT all/a?version-id=null', 'GET all?versions'])
    expect(await status(owner(line)), line).toBe(403)
  await s3('DELETE all?policy')
  for (const { name, version_id } of await list()) await owner(`DELETE all/${name}?version-id=${version_id}`)
  expect(await status(owner('DELETE all'))).toBe(204)
})

test('segments, copies and bulk deletions have records in the access log', async () => {
  await fill('audit')
  await fill('watched', { 'part/1': 'x' }, { 'x-container-read': bobId() })
  await owner('PUT audit/large', { 'x-object-manifest': 'watched/part' })
  const enabled = '<LoggingEnabled><TargetBucket>audit</TargetBucket><TargetPrefix>log/</TargetPrefix></LoggingEnabled>'
  await s3('PUT watched?logging', {}, `<BucketLoggingStatus>${enabled}</BucketLoggingStatus>`)
  await bob('GET watched/part/1')
  await owner('COPY audit/large', { destination: 'watched/copy' })
  await owner('POST ?bulk-delete', {}, 'watched/copy')
  const key = /<FlushedLoggingObject>(.*?)</.exec((await s3('POST watched?logging')).body)?.[1]
  const records = String(await read(`audit/${key}`))
    .trimEnd()
    .split('\n')
    .map((line) => line.split(' '))
  expect(records.slice(1).map((fields) => [fields[5], fields[7], fields[8], fields.at(-1)].join(' '))).toEqual([
    `${bobId()} SWIFT.GET.OBJECT part/1 Yes`,
    `${tester.uid} SWIFT.GET.SEGMENT part/1 -`,
    `${tester.uid} SWIFT.COPY.OBJECT_PUT copy -`,
    `${tester.uid} BATCH.DELETE.OBJECT copy -`,
  ])
})

test('a listing of versions sees at once that another gateway has enabled versioning', async () => {
  await fill('elsewhere', { a: 'first' })
  const other = await openTestStore(fixture().rados)
  await other.objects.remove(await other.buckets.setVersioning(tester.stored('elsewhere'), 'Enabled'), 'a')
  await other.stop()
  expect(JSON.parse(await text(owner('GET elsewhere?versions&format=json')))).toHaveLength(2)
})
