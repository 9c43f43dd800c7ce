// SelectObjectContent as an operation: permissions, versions and keys, the event stream, and the cost of a query to the gateway.
import { randomBytes } from 'node:crypto'
import { gzipSync } from 'node:zlib'
import { CreateBucketCommand, PutBucketVersioningCommand, type SelectObjectContentEventStream } from '@aws-sdk/client-s3'
import { describe, expect, test } from 'vitest'
import { silentLogger } from '../../../../src/base/mod.ts'
import { createNodeEnv } from '../../../../src/env/node/mod.ts'
import { select } from '../../../../src/rgw/api/s3/select/mod.ts'
import { tester } from '../owners/tester.ts'
import { sendSigned } from '../wire.ts'
import { ALL, rowsOf, Tables } from './harness.ts'

const tables = new Tables({ options: { rgw_obj_stripe_size_bytes: 64 << 10 } })
const numbers = Array.from({ length: 40_000 }, (_, n) => `${n}\n`).join('')

const documentOf = (sql: string, { input = '', output = '', more = '' } = {}): string =>
  `<SelectRequest><Expression>${sql}</Expression><ExpressionType>SQL</ExpressionType>${more}
    <InputSerialization><CSV/>${input}</InputSerialization><OutputSerialization><CSV>${output}</CSV></OutputSerialization>
  </SelectRequest>`

test('only those may ask who may read the object', async () => {
  const { keys } = await tables.fixture.rgw.users.create({ uid: tester.neighbour('guest'), displayName: 'Guest' })
  const guest = tables.fixture.client({ credentials: { accessKeyId: keys[0]?.accessKey ?? '', secretAccessKey: keys[0]?.secretKey ?? '' } })
  await tables.put('private')
  expect(await tables.ask(ALL, {}, guest)).toBe('403 AccessDenied')
  expect(await tables.ask(ALL, { Key: 'absent' }, guest)).toBe('403 AccessDenied')
  expect(await tables.ask(ALL, { Key: 'absent' })).toBe('404 NoSuchKey')
  expect(await tables.ask(ALL, { ExpectedBucketOwner: 'guest' })).toBe('403 AccessDenied')
  await tables.put('shared', { GrantRead: `id=${tester.neighbour('guest')}` })
  expect(await tables.ask(ALL, {}, guest)).toBe('shared\n')
})

test('the newest version is read unless another is named', async () => {
  const Bucket = 'versions'
  await tables.fixture.s3.send(new CreateBucketCommand({ Bucket }))
  await tables.fixture.s3.send(new PutBucketVersioningCommand({ Bucket, VersioningConfiguration: { Status: 'Enabled' } }))
  const first = await tables.put('older', { Bucket })
  await tables.put('newer', { Bucket })
  expect(await tables.ask(ALL, { Bucket })).toBe('newer\n')
  await sendSigned(tables.fixture, 'DELETE', '/versions/data')
  expect(await tables.ask(ALL, { Bucket })).toBe('404 NoSuchKey')
  const reply = await sendSigned(tables.fixture, 'POST', `/versions/data?select&select-type=2&versionId=${first}`, {
    body: documentOf(ALL),
  })
  expect(reply).toMatchObject({ headers: { 'x-amz-version-id': first }, body: expect.stringContaining('older\n') })
})

test("an encrypted object is read, with the client's key where it has one", async () => {
  const key = { SSECustomerAlgorithm: 'AES256', SSECustomerKey: randomBytes(32).toString('base64') }
  await tables.put(numbers, key)
  expect(await tables.ask(ALL, key)).toBe(numbers)
  expect(await tables.ask(ALL, { ...key, ScanRange: { Start: 1, End: 4 } })).toBe('1\n2\n')
  expect(await tables.ask(ALL)).toBe('400 InvalidRequest')
  await tables.put(numbers, { ServerSideEncryption: 'aws:kms' })
  expect(await tables.ask(ALL, { ScanRange: { End: 7 } })).toBe('39999\n')
})

test('a bare CR in a delimiter is kept', async () => {
  await tables.put('one\ntwo')
  const body = documentOf(ALL, { output: '<RecordDelimiter>\r\n</RecordDelimiter>' })
  expect((await sendSigned(tables.fixture, 'POST', '/tables/data?select&select-type=2', { body })).body).toContain('one\r\ntwo\r\n')
})

test('the stream ends with Progress, Stats and End', async () => {
  const packed = gzipSync('é,1\n')
  await tables.put(packed)
  const asked = { InputSerialization: { CSV: {}, CompressionType: 'GZIP' }, RequestProgress: { Enabled: true } } as const
  const events = await Array.fromAsync(tables.events('SELECT _1 FROM S3Object', asked))
  const Details = { BytesScanned: packed.length, BytesProcessed: 5, BytesReturned: 3 }
  expect(events.slice(-3)).toEqual([{ Progress: { Details } }, { Stats: { Details } }, { End: {} }])
})

test('a late error comes inside the stream, behind all rows before it', async () => {
  await tables.put(`${numbers}many\n`)
  const events: SelectObjectContentEventStream[] = []
  const reading = async (): Promise<void> => {
    for await (const event of tables.events('SELECT CAST(_1 AS INT) FROM S3Object')) events.push(event)
  }
  await expect(reading()).rejects.toMatchObject({ name: 'CastFailed', message: "'many' is not a number." })
  expect(rowsOf(events)).toBe(numbers)
})

describe('while memory is short', () => {
  const json = { InputSerialization: { JSON: { Type: 'LINES' } } } as const
  const COUNT = 'SELECT COUNT(*) FROM S3Object'
  function takeAllMemory(): Disposable {
    const { memory } = tables.fixture.rgw.store
    const account = memory.open()
    account.charge(memory.maxBytes - (2 << 20))
    return account
  }

  test.each([
    ['a CSV record of many fields', ','.repeat(200_000), COUNT, {}],
    ['a JSON record of many objects', `[${'{},'.repeat(20_000)}1]`, COUNT, json],
    ['a statement of many terms', 'a', `${COUNT} WHERE _1 IN (${'_1,'.repeat(10_000)}_1)`, {}],
  ])('%s is refused, and is served afterwards', async (_what, data, sql, asked) => {
    await tables.put(data)
    {
      using _taken = takeAllMemory()
      expect(await tables.ask(sql, asked)).toBe('503 SlowDown')
    }
    expect(await tables.ask(sql, asked)).toBe('1\n')
  })

  test('any number of ordinary records is served', async () => {
    await tables.put('{"a":1}\n'.repeat(20_000))
    using _taken = takeAllMemory()
    expect([await tables.ask(COUNT), await tables.ask(COUNT, json)]).toEqual(['20000\n', '20000\n'])
  })
})

describe('a query on an endless object', () => {
  const chunk = Buffer.from(`${'x'.repeat(1023)}\n`.repeat(64))
  const NOTHING = `${ALL} WHERE FALSE`

  /** Its clock goes by the chunks that are read: each takes 100 ms. */
  async function start(document: string, data = chunk) {
    const store = { reads: 0, isOpen: true, isBroken: false }
    async function* read(): AsyncGenerator<Uint8Array> {
      try {
        for (; !store.isBroken; store.reads++) yield data
        throw new Error('a stripe is missing')
      } finally {
        store.isOpen = false
      }
    }
    const client = new AbortController()
    const env = { timers: createNodeEnv().timers, clock: { now: () => 0, monotonic: () => store.reads * 100 } }
    const call = { id: 'query', env, log: silentLogger, signal: client.signal, newHold: () => () => {} }
    return { store, client, messages: await select(Buffer.from(document), { size: 2 ** 50, read }, call) }
  }

  test('reads only as far as its result is taken', async () => {
    const { store, messages } = await start(documentOf(ALL))
    let taken = 0
    for await (const _ of messages) if (++taken === 5) break
    expect(store).toMatchObject({ reads: 4, isOpen: false })
  })

  test.each([
    ['Cont', ''],
    ['Progress', '<RequestProgress><Enabled>true</Enabled></RequestProgress>'],
  ])('lets others work, sends %s while it finds nothing, and ends when the client has gone', async (type, more) => {
    const { store, client, messages } = await start(documentOf(NOTHING, { more }))
    setImmediate(() => client.abort())
    expect(String((await Array.fromAsync(messages))[0])).toContain(type)
    expect(store.isOpen).toBe(false)
  })

  test('ends with InternalError when the store fails, under GZIP too', async () => {
    const { store, messages } = await start(documentOf(NOTHING, { input: '<CompressionType>GZIP</CompressionType>' }), gzipSync(chunk))
    store.isBroken = true
    expect(String((await Array.fromAsync(messages)).at(-1))).toContain('InternalError')
  })
})
