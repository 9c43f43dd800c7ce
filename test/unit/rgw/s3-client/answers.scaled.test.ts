// The client for remote S3 servers takes only S3's own answers for facts.

import { createServer } from 'node:http'
import { afterAll, beforeAll, expect, test } from 'vitest'
import {
  ignoring,
  isUnanswered,
  listObjects,
  listPages,
  readSetting,
  S3Client,
  S3CredentialsError,
  S3Outage,
} from '../../../../src/s3/client/mod.ts'
import { sized } from '../../../support/size.ts'
import { answer, errorDocument, sweep, WrongAnswers } from '../../../support/wrong-answers.ts'
import { Site } from '../../migrate/harness.ts'
import { clientOver, ENDPOINT, env, listen, OBJECT, scripted } from './harness.ts'

const bucket = 'facts'
let site: Site
beforeAll(async () => {
  site = await Site.start()
  await site.s3(`PUT ${bucket}`)
  await site.s3(`PUT ${bucket}?tagging`, '<Tagging><TagSet><Tag><Key>k</Key><Value>v</Value></Tag></TagSet></Tagging>')
  await site.s3(
    `PUT ${bucket}?cors`,
    '<CORSConfiguration><CORSRule><AllowedOrigin>*</AllowedOrigin><AllowedMethod>GET</AllowedMethod></CORSRule></CORSConfiguration>',
  )
  await site.setVersioning(bucket, 'Enabled')
  for (const key of ['in/a', 'in/b', 'in/b', 'in/c d+']) await site.s3(`PUT ${bucket}/${key}`, '0123456789')
  await site.s3(`PUT ${bucket}/in/page`, '<html></html>', { 'content-type': 'text/html' })
  await site.s3(`PUT ${bucket}/in/empty`)
})
afterAll(() => site.rgw.stop())

/** Uses each kind of request, and returns all that it has learned. */
async function learn(client: S3Client): Promise<unknown[]> {
  const read = (method: 'GET' | 'HEAD', key: string, more = {}) =>
    client.send({ method, bucket, key, ...more }).then(({ headers, body }) => `${headers['etag']} ${body}`, ignoring('NoSuchKey'))
  const versions = await Array.fromAsync(listPages(client, { bucket, prefix: 'in/', withVersions: true, pageSize: 4 }))
  const facts: unknown[] = [versions.flat().map(({ key }) => key)]
  facts.push((await Array.fromAsync(listObjects(client, bucket, 'in/'))).map(({ key }) => key))
  for (const key of ['in/page', 'in/empty', 'none'])
    facts.push(await read('GET', key), await read('HEAD', key), await read('HEAD', key, { expectsAbsence: true }))
  facts.push(await read('GET', 'in/a', { headers: { range: 'bytes=2-5' } }))
  for (const name of ['tagging', 'cors', 'lifecycle', 'policy']) facts.push(String(await readSetting(client, { bucket, name })))
  await client.send({ method: 'PUT', bucket, key: 'new', body: 'new' })
  facts.push(await read('GET', 'new'))
  await client.send({ method: 'DELETE', bucket, key: 'new' })
  return [...facts, await read('GET', 'new')]
}

async function expectRightOrStopped(wrong: WrongAnswers, client: S3Client, every: number): Promise<void> {
  const truth = await learn(site.client)
  let faults = 0
  const { runs, failures } = await sweep(wrong, {
    prepare() {},
    act: () => learn(client),
    only: ({ kind }) => kind !== 'lost entries' && faults++ % every === 0,
    check(_state, { value, error }, fault) {
      const mayStop = fault?.kind === 'expired token' || (fault?.lasts && fault.kind !== 'short page')
      if (!(mayStop && isUnanswered(error))) expect(error ?? value).toEqual(truth)
    },
  })
  expect(failures).toEqual([])
  expect(runs).toBeGreaterThan(400 / every)
}

test('whichever request is answered wrongly, the client learns the truth or stops', async () => {
  const wrong = new WrongAnswers()
  await expectRightOrStopped(wrong, clientOver(wrong.transport(site.transport((_request, send) => send()))), sized({ short: 17, long: 1 }))
})

test('the same holds over HTTP', async () => {
  const server = createServer(async (incoming, response) => {
    const request = { method: incoming.method ?? '', url: incoming.url ?? '', headers: incoming.headers as Record<string, string> }
    const body = Buffer.concat(await Array.fromAsync(incoming))
    const reply = await site.rgw.answer({ ...request, body, signal: new AbortController().signal })
    response.writeHead(reply.status, reply.headers).end(reply.body)
  })
  await using upstream = await listen(server)
  const wrong = new WrongAnswers()
  const proxy = await wrong.proxy(`http://${upstream.host}`)
  const client = new S3Client(env, { ...ENDPOINT, url: proxy.url }, { attempts: 3 })
  try {
    await expectRightOrStopped(wrong, client, sized({ short: 101, long: 17 }))
  } finally {
    client.close()
    await proxy.close()
  }
})

test('only a missing key is ENOENT, and wrong credentials are a class of their own', async () => {
  const failure = (client: S3Client, name: string) => client.send({ method: 'HEAD', bucket: name, key: 'none' }).catch((error) => error)
  expect(await failure(site.client, bucket)).toMatchObject({ code: 'ENOENT', s3Code: 'NoSuchKey' })
  expect(await failure(site.client, 'none')).toMatchObject({ code: 'ENXIO', s3Code: 'NoSuchBucket' })
  await expect(readSetting(site.client, { bucket: 'none', name: 'cors' })).rejects.toMatchObject({ s3Code: 'NoSuchBucket' })
  for (const keys of [{ accessKey: 'other' }, { secretKey: 'other' }])
    expect(
      await failure(
        clientOver(
          site.transport((_request, send) => send()),
          keys,
        ),
        bucket,
      ),
    ).toBeInstanceOf(S3CredentialsError)
})

test("an object whose name resembles a call of MinIO's admin API is data", async () => {
  const { client } = scripted(() => answer(200, '<html></html>', OBJECT))
  const request = { method: 'GET', bucket: 'minio', key: 'admin/v3/info' } as const
  expect(String((await client.send(request)).body)).toBe('<html></html>')
  await expect(client.send({ ...request, isAdminCall: true })).rejects.toThrow('returned a web page')
})

test('an object that is expected to be absent costs one request', async () => {
  const { client, sent } = scripted(() => answer(404, errorDocument('NoSuchKey')))
  await client.send({ method: 'HEAD', bucket, key: 'k', expectsAbsence: true }).catch(ignoring('NoSuchKey'))
  expect(sent.map(({ method }) => method)).toEqual(['GET'])
})

test.each([
  ['bytes 2-5/10', '2345', true],
  ['bytes 2-3/4', '23', true],
  ['bytes 2-5/*', '2345', true],
  ['bytes 0-3/10', '0123', false],
  ['bytes 2-3/10', '23', false],
  ['bytes 2-5/10', '23', false],
  ['', '2345', false],
])("for bytes 2 to 5, the range '%s' with the body '%s' is accepted: %s", async (range, text, isRight) => {
  const { client } = scripted(() => answer(206, text, { ...OBJECT, 'content-range': range }))
  const result = await client.send({ method: 'GET', bucket, key: 'k', headers: { range: 'bytes=2-5' } }).catch((error) => error)
  expect(result instanceof S3Outage).toBe(!isRight)
})

const page = (keys: string, more: string): string =>
  `<ListBucketResult>${[...keys].map((key) => `<Contents><Key>${key}</Key><Size>1</Size></Contents>`).join('')}${more}</ListBucketResult>`
const [END, MORE] = ['<IsTruncated>false</IsTruncated>', '<IsTruncated>true</IsTruncated>']
const token = (text: string): string => `${MORE}<NextContinuationToken>${text}</NextContinuationToken>`

test.each<[string, Record<string, string>, string]>([
  ['markers', { '': page('ab', MORE), b: page('c', END) }, 'abc'],
  ['a NextMarker', { '': page('', `${MORE}<NextMarker>m</NextMarker>`), m: page('n', END) }, 'n'],
  ['empty pages', { '': page('', token('1')), 1: page('', token('2')), 2: page('a', END) }, 'a'],
  ['keys out of order', { '': page('ba', token('1')), 1: page('c', END) }, 'bac'],
  ['an ignored marker', { '': page('ab', MORE), b: page('ab', MORE) }, 'does not advance'],
  ['an empty page without a token', { '': page('', MORE) }, 'does not advance'],
  ['new tokens for the same page', { '': page('a', token('1')), 1: page('a', token('2')) }, 'does not advance'],
  ['a circle', { '': page('', token('1')), 1: page('', token('2')), 2: page('', token('3')), 3: page('', token('1')) }, 'does not advance'],
  ['fewer entries than its KeyCount', { '': page('a', `${END}<KeyCount>2</KeyCount>`) }, 'has 1 of 2 entries'],
  ['no IsTruncated', { '': page('a', '') }, 'does not say'],
])('a listing with %s is complete or fails', async (_name, pages, expected) => {
  const { client } = scripted(({ target }) => {
    const query = new URLSearchParams(target.split('?')[1])
    return answer(200, pages[query.get('continuation-token') ?? query.get('marker') ?? ''])
  })
  const listed = Array.fromAsync(listObjects(client, bucket, ''), ({ key }) => key)
  if (expected.includes(' ')) await expect(listed).rejects.toThrow(expected)
  else expect((await listed).join('')).toBe(expected)
})

test("Garage's empty 404 for a missing setting is told from a proxy's", async () => {
  const unimplemented =
    '<Error><Code>NotImplemented</Code><Message>Unimplemented action: GetBucketAccelerateConfiguration</Message></Error>'
  const { client } = scripted(({ target }) => (target.includes('accelerate') ? answer(501, unimplemented) : answer(404)))
  expect(await readSetting(client, { bucket, name: 'cors' })).toBeUndefined()
  await expect(readSetting(client, { bucket, name: 'policy' })).rejects.toBeInstanceOf(S3Outage)
  const other = scripted(({ target }) => (target.includes('accelerate') ? answer(501, errorDocument('NotImplemented')) : answer(404)))
  await expect(readSetting(other.client, { bucket, name: 'cors' })).rejects.toBeInstanceOf(S3Outage)
})

test('a request that times out is sent only twice', async () => {
  const { client, sent } = scripted(() => {
    throw new S3Outage('the connection failed', { cause: { code: 'ETIMEDOUT' } })
  })
  await expect(client.send({ method: 'GET', bucket, key: 'k' })).rejects.toThrow(S3Outage)
  expect(sent).toHaveLength(2)
})
