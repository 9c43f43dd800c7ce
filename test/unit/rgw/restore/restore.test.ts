// What a restore keeps of an object, what it refuses, and what it names. model.scaled.test.ts checks which versions it chooses.
import { hash } from 'node:crypto'
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { HeaderValues } from '../../../../src/s3/client/mod.ts'
import { IF_LATEST_HEADER } from '../../../../src/s3/extensions.ts'
import { restore } from '../../../../src/s3/restore/mod.ts'
import { xmlDocument } from '../../../../src/s3/xml/mod.ts'
import { bucket, DAY_MS, type Intercept, isWrite, keyOf, requestFor, World } from './harness.ts'

const PART = 'p'.repeat(5 << 20)

let world: World
beforeEach(async () => {
  world = await World.start()
  await world.setVersioning('Enabled')
})
afterEach(() => world[Symbol.asyncDispose]())

const headOf = async (key: string): Promise<HeaderValues> => (await world.send('HEAD', key)).headers
const openUploads = async (): Promise<number> => (await world.send('GET', '', { uploads: '' })).body.toString().split('<Upload>').length - 1
const setPolicy = (...Statement: object[]) => world.send('PUT', '', { policy: '' }, JSON.stringify({ Version: '2012-10-17', Statement }))
const statement = (Effect: string, Action: string, keys: string) => ({
  Effect,
  Principal: '*',
  Action,
  Resource: `arn:aws:s3:::${bucket}${keys}`,
})
/** A client without a key has exactly the rights of the bucket's policy. */
const visitor = () => world.clientWith(undefined, { accessKey: '', secretKey: '' })

test('a restored object has its ETag, metadata, tags, storage class and encryption, whether or not it has parts', async () => {
  const headers = {
    'content-type': 'text/markdown',
    'cache-control': 'no-cache',
    'content-disposition': 'attachment',
    'x-amz-meta-note': '=?UTF-8?B?5ZCN?=',
    'x-amz-storage-class': 'STANDARD_IA',
    'x-amz-server-side-encryption': 'AES256',
    'x-amz-website-redirect-location': '/elsewhere',
  }
  const tagged = { ...headers, 'x-amz-tagging': 'a%20b=c%2Bd' }
  await world.put('whole', 'text', tagged)
  await world.putParts('parts', [PART, `${PART}longer`, ''], tagged)
  const before = { whole: await headOf('whole'), parts: await headOf('parts') }
  const atMs = world.pass()
  await world.remove('whole')
  await world.put('parts', 'overwritten')
  expect((await world.previewAndRestore(requestFor({ atMs }))).outcomes).toEqual({ whole: 'returned', parts: 'changed' })
  for (const [key, { etag, 'content-length': length }] of Object.entries(before)) {
    expect(await headOf(key)).toMatchObject({ ...headers, etag, 'content-length': length })
    expect((await world.send('GET', key, { tagging: '' })).body.toString()).toContain('<Key>a b</Key><Value>c+d</Value>')
  }
  expect((await world.run(requestFor({ atMs }))).keys).toEqual([])
})

test('an object that is too large for one copy is copied in parts, and is then recognized by its data', async () => {
  await world.put('huge', 'data')
  const atMs = world.pass()
  await world.remove('huge')
  const ranges: (string | undefined)[] = []
  // The listing and the copies pretend that the object has 6 GiB.
  const client = world.clientWith(async (request, send) => {
    if (request.headers['x-amz-copy-source']) ranges.push(request.headers['x-amz-copy-source-range'])
    if (request.headers['x-amz-copy-source'] || (request.method === 'POST' && request.target.includes('uploadId'))) {
      const body = Buffer.from('<CopyPartResult><ETag>"1"</ETag></CopyPartResult>')
      return { status: 200, headers: { 'x-amz-version-id': 'new' }, body: ReadableStream.from([body]), discard() {} }
    }
    const { headers, ...response } = await send()
    const text = Buffer.concat(await Array.fromAsync(response.body))
      .toString()
      .replace('<Size>4<', `<Size>${6 * 2 ** 30}<`)
    const { 'content-length': _, ...others } = headers
    return { ...response, headers: others, body: ReadableStream.from([Buffer.from(text)]) }
  })
  await world.previewAndRestore(requestFor({ atMs }), client)
  expect(ranges).toEqual([0, 1, 2, 3, 4, 5].map((n) => `bytes=${n * 2 ** 30}-${(n + 1) * 2 ** 30 - 1}`))
  await world.putParts('huge', ['data'])
  expect((await world.run(requestFor({ atMs }))).keys).toEqual([])
  await world.putParts('huge', ['date'])
  expect((await world.run(requestFor({ atMs }))).outcomes).toEqual({ huge: 'changed' })
})

test('a restore that is cancelled, or loses a race, leaves no incomplete upload', async () => {
  await world.putParts('key', [PART, 'rest'])
  const request = requestFor({ atMs: world.pass() })
  await world.remove('key')
  const { previewId } = await world.run(request)
  const onPart =
    (act: () => unknown): Intercept =>
    async (sent, send) => {
      if (sent.method === 'PUT' && sent.target.includes('partNumber=1')) await act()
      return send()
    }
  const cancel = new AbortController()
  const run = { client: world.clientWith(onPart(() => cancel.abort())), clock: world.clock, signal: cancel.signal, onKey() {} }
  await expect(restore(run, request, previewId)).rejects.toMatchObject({ name: 'AbortError' })
  expect(await openUploads()).toBe(0)
  const raced = await world.run(request, previewId, world.clientWith(onPart(() => world.put('key', 'newer'))))
  expect([raced.outcomes, await world.read('key'), await openUploads()]).toEqual([{ key: 'skipped' }, 'newer|', 0])
})

test('the preview names the versions that cannot be read, and the restore leaves their keys alone', async () => {
  const secret = Buffer.alloc(32, 7)
  const prefix = 'x-amz-server-side-encryption-customer-'
  const ownKey = {
    [`${prefix}algorithm`]: 'AES256',
    [`${prefix}key`]: secret.toString('base64'),
    [`${prefix}key-md5`]: hash('md5', secret, 'base64'),
  }
  const archived = await world.put('archived', 'old', { 'x-amz-storage-class': 'GLACIER' })
  await world.put('own key', 'old', ownKey)
  await world.put('ransomed', 'old')
  const request = requestFor({ atMs: world.pass() })
  for (const key of ['archived', 'own key']) await world.put(key, 'new')
  await world.put('ransomed', 'old', ownKey)
  const { previewId, keys } = await world.run(request)
  expect(keys).toMatchObject([
    { key: 'archived', outcome: 'unreadable', error: expect.stringContaining('RestoreObject') },
    { key: 'own key', outcome: 'unreadable', error: expect.stringContaining('InvalidRequest') },
    { key: 'ransomed', outcome: 'changed' },
  ])
  expect((await world.run(request, previewId)).keys).toEqual(keys)
  expect(await Promise.all(keys.map(({ key }) => world.read(key)))).toEqual(['new|', 'new|', 'old|'])
  const thaw = { method: 'POST', bucket, key: 'archived', query: { restore: '', versionId: archived } } as const
  await world.client.sendUnchecked({ ...thaw, body: xmlDocument('RestoreRequest', { Days: 1 }) })
  await world.run(request, previewId)
  world.pass(3 * DAY_MS)
  expect(await world.read('archived')).toBe('old|')
})

test("a restore has only the caller's rights, and continues after a key that is refused", async () => {
  for (const key of ['allowed', 'read-only', 'secret']) await world.put(key, 'old')
  const request = requestFor({ atMs: world.pass() })
  for (const key of ['allowed', 'read-only', 'secret', 'young']) await world.put(key, 'new')
  await expect(world.run(request, undefined, visitor())).rejects.toMatchObject({ code: 'EACCES' })
  await setPolicy(
    statement('Allow', 's3:*', '*'),
    statement('Deny', 's3:GetLifecycleConfiguration', ''),
    statement('Deny', 's3:DeleteObjectVersion', '/*'),
    statement('Deny', 's3:PutObject', '/read-only'),
    statement('Deny', 's3:GetObject*', '/secret'),
  )
  const { outcomes, warnings } = await world.previewAndRestore(request, visitor())
  expect(outcomes).toEqual({ allowed: 'changed', 'read-only': 'failed', secret: 'unreadable', young: 'removed' })
  expect(warnings).toEqual(['unknownRules'])
  // Rules that cannot be read do not count as absent.
  world.pass(DAY_MS)
  await world.put('young', 'again')
  expect((await world.run(request, undefined, visitor())).keys.at(-1)).toMatchObject({
    key: 'young',
    outcome: 'uncertain',
    gap: 'lifecycle',
  })
})

test('locked versions do not prevent a restore, and stay', async () => {
  const Rule = { DefaultRetention: { Mode: 'COMPLIANCE', Days: 9 } }
  await world.send('PUT', '', { 'object-lock': '' }, xmlDocument('ObjectLockConfiguration', { ObjectLockEnabled: 'Enabled', Rule }))
  await world.put('old', 'one')
  const atMs = world.pass()
  for (const key of ['old', 'young']) await world.put(key, 'two')
  expect((await world.previewAndRestore(requestFor({ atMs }))).outcomes).toEqual({ old: 'changed', young: 'removed' })
  expect([(await world.versionsOf('old')).length, (await headOf('old'))['x-amz-object-lock-mode']]).toEqual([3, 'COMPLIANCE'])
})

test('nothing is restored if a version has gone since the preview, or if the preview was of something else', async () => {
  await world.put('key', 'older')
  const previewed = await world.put('key', 'previewed')
  const atMs = world.pass()
  await world.put('key', 'newer')
  const { previewId } = await world.run(requestFor({ atMs }))
  for (const other of [requestFor({ atMs: atMs - 1 }), requestFor({ atMs }, 'other'), requestFor({ atMs }, '', true)])
    await expect(world.run(other, previewId)).rejects.toMatchObject({ code: 'ESTALE' })
  await expect(world.run(requestFor({ atMs }), 'yes')).rejects.toMatchObject({ code: 'EINVAL' })
  await world.remove('key', previewed)
  await expect(world.run(requestFor({ atMs }), previewId)).rejects.toMatchObject({ code: 'ESTALE' })
  expect(await world.read('key')).toBe('newer|')
})

test('a key whose deleted version is gone is named, and is changed only on request', async () => {
  const ids = { gone: await world.put('gone', 'old'), reused: await world.put('reused', 'old') }
  const atMs = world.pass()
  for (const [key, id] of Object.entries(ids)) for (const versionId of [undefined, id]) await world.remove(key, versionId)
  await world.put('reused', 'new')
  expect((await world.previewAndRestore(requestFor({ atMs }))).outcomes).toEqual({ gone: 'expired', reused: 'uncertain' })
  expect(await world.read('reused')).toBe('new|')
  expect((await world.previewAndRestore(requestFor({ atMs }, '', true))).outcomes).toEqual({ gone: 'expired', reused: 'removed' })
})

test('a restore needs enabled versioning, and stops when it is suspended', async () => {
  const keys = Array.from({ length: 40 }, (_, n) => `key ${n}`)
  const request = requestFor({ atMs: world.pass() })
  for (const key of keys) await world.put(key, 'new')
  await world.setVersioning('Suspended')
  const { previewId, warnings } = await world.run(request)
  expect(warnings).toEqual(['suspended'])
  await expect(world.run(request, previewId)).rejects.toThrow('is suspended')
  await world.setVersioning('Enabled')
  const written: string[] = []
  const client = world.clientWith(async (sent, send) => {
    if (isWrite(sent) && written.push(keyOf(sent)) === 1) await world.setVersioning('Suspended')
    return send()
  })
  await expect(world.run(request, previewId, client)).rejects.toThrow('was suspended during the restore')
  expect(written.length).toBeLessThan(keys.length)
  await using plain = await World.start()
  await expect(plain.run(request)).rejects.toThrow('has no versioning')
})

test('a deleted folder returns with the files of its latest deletion, however long that took, and with earlier ones on request', async () => {
  const slowly = ['f/1', 'f/2', 'f/sub/3']
  for (const key of ['f/early', 'f/kept', ...slowly]) await world.put(key, 'old')
  await world.remove('f/early')
  world.pass(12_000)
  for (const key of slowly) {
    await world.remove(key)
    world.pass(9000)
  }
  await world.put('f/kept', 'new')
  // A second delete marker does not make a deletion later.
  await world.remove('f/early')
  const latest = await world.previewAndRestore(requestFor({ deleted: 'latest' }, 'f/'))
  expect([latest.outcomes, latest.deletedEarlier]).toEqual([Object.fromEntries(slowly.map((key) => [key, 'returned'])), 1])
  expect((await world.run(requestFor({ deleted: 'latest' }, 'f/'), latest.previewId)).outcomes).toEqual(latest.outcomes)
  expect((await world.previewAndRestore(requestFor({ deleted: 'all' }, 'f/'))).outcomes).toEqual({ 'f/early': 'returned' })
  expect(await world.read('f/kept')).toBe('new|')
})

test('every kind of write honours the condition on the latest version, and a bucket without versioning refuses it', async () => {
  const ifLatest = (id: string) => ({ [IF_LATEST_HEADER]: id })
  const source = { 'x-amz-copy-source': `/${bucket}/source` }
  await world.put('source', 'data')
  const stale = await world.put('key', 'one')
  const writes = [
    (id: string) => world.send('PUT', 'key', {}, 'two', ifLatest(id)),
    (id: string) => world.send('DELETE', 'key', {}, '', ifLatest(id)),
    (id: string) => world.send('PUT', 'key', {}, '', { ...source, ...ifLatest(id) }),
    (id: string) => world.send('DELETE', 'key', { versionId: stale }, '', ifLatest(id)),
  ]
  await world.remove('key')
  for (const write of writes) {
    await expect(write(stale)).rejects.toMatchObject({ status: 412 })
    await write((await world.versionsOf('key'))[0]!)
  }
  await using plain = await World.start()
  await expect(plain.put('key', 'data', ifLatest('null'))).rejects.toMatchObject({ s3Code: 'InvalidRequest' })
})

test('with onlyDeleted, deleted keys return as they were at the time, and all other keys stay', async () => {
  for (const key of ['deleted', 'edited', 'edited, then deleted', 'deleted, then written']) await world.put(key, 'old')
  const atMs = world.pass()
  for (const key of ['edited', 'edited, then deleted', 'added', 'added, then deleted']) await world.put(key, 'new')
  for (const key of ['deleted', 'edited, then deleted', 'added, then deleted', 'deleted, then written']) await world.remove(key)
  await world.put('deleted, then written', 'new')
  const { outcomes } = await world.previewAndRestore(requestFor({ atMs, onlyDeleted: true }))
  expect(outcomes).toEqual({ deleted: 'returned', 'edited, then deleted': 'returned' })
  const keys = ['edited, then deleted', 'edited', 'added', 'deleted, then written', 'added, then deleted']
  expect(await Promise.all(keys.map((key) => world.read(key)))).toEqual(['old|', 'new|', 'new|', 'new|', undefined])
})
