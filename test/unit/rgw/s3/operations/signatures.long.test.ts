// A signature covers everything that selects the operation, so a signed request cannot be turned into another request.
import { createHmac } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { Key } from '../../../../support/s3-operations/row.ts'
import { credentials, type Fixture, startFixture } from '../../harness.ts'
import { implemented, operations, type SerializedRequest, serialize } from '../../service-model.ts'
import { exampleOf } from './examples.ts'

let fixture: Fixture
beforeAll(async () => {
  fixture = await startFixture()
})
afterAll(() => fixture.stop())

type Pair = readonly [name: string, value: string]
interface Request extends Pick<SerializedRequest, 'method' | 'path' | 'body'> {
  readonly query: readonly Pair[]
  readonly headers: Readonly<Record<string, string>>
}

/** Every query parameter by which the service model tells operations, or their targets, apart. */
const selectors = [
  ...new Set(operations.flatMap(({ template }) => [...new URLSearchParams(template.split('?')[1]).keys()])),
  'uploadId',
  'partNumber',
  'versionId',
  // Both versions of ListObjects have one action and return the same keys, and clients of version 2 do not sign list-type.
].filter((name) => name !== 'x-id' && name !== 'list-type')
const addedHeaders: readonly Pair[] = [
  ['x-amz-copy-source', 'other/key'],
  ['X-Amz-Copy-Source', 'other/key'],
  ['x-amz-acl', 'public-read'],
  ['x-amz-tagging', 'a=b'],
  ['x-amz-object-lock-legal-hold', 'ON'],
  ['x-amz-bypass-governance-retention', 'true'],
  ['x-amz-of-a-later-model', 'x'],
]

/** S3 developer guide, "Signing and authenticating REST requests". */
function signatureV2({ method, path, query, headers }: Request, date: string): string {
  const sorted = (pairs: readonly Pair[]): Pair[] => pairs.toSorted(([a], [b]) => (a < b ? -1 : 1))
  const amz = sorted(Object.entries(headers).filter(([name]) => name.startsWith('x-amz-'))).map(([name, value]) => `${name}:${value}\n`)
  const sub = sorted(query.filter(([name]) => selectors.includes(name))).map(([name, value]) => (value === '' ? name : `${name}=${value}`))
  const resource = path + (sub.length > 0 ? `?${sub.join('&')}` : '')
  const text = [method, headers['content-md5'] ?? '', headers['content-type'] ?? '', date, amz.join('') + resource].join('\n')
  return createHmac('sha1', credentials.secretAccessKey).update(text).digest('base64')
}

/** With the SDK's own signer. */
async function signV4(request: Request, presigned: boolean): Promise<Request> {
  const signer = await fixture.s3.config.signer()
  const headers = { ...request.headers, 'x-amz-content-sha256': 'UNSIGNED-PAYLOAD' }
  const given = { ...request, protocol: 'http:', hostname: '127.0.0.1', headers, query: Object.fromEntries(request.query) }
  const signed = await (presigned ? (signer as unknown as { presign: typeof signer.sign }).presign(given) : signer.sign(given))
  return { ...request, headers: signed.headers, query: Object.entries(signed.query as Record<string, string>) }
}

const forms: Readonly<Record<string, (request: Request) => Request | Promise<Request>>> = {
  'version 2 in headers': (request) => {
    const date = new Date().toUTCString()
    return {
      ...request,
      headers: { ...request.headers, date, authorization: `AWS ${credentials.accessKeyId}:${signatureV2(request, date)}` },
    }
  },
  'version 2 in the URL': (request) => {
    const Expires = String(Math.floor(Date.now() / 1000) + 900)
    const own = { AWSAccessKeyId: credentials.accessKeyId, Expires, Signature: signatureV2(request, Expires) }
    return { ...request, query: [...request.query, ...Object.entries(own)] }
  },
  'version 4 in headers': (request) => signV4(request, false),
  'version 4 in the URL': (request) => signV4(request, true),
}

async function send({ method, path, query, headers, body }: Request): Promise<string> {
  const url = `${path}?${query.map((pair) => pair.map(encodeURIComponent).join('=')).join('&')}`
  const answer = await fixture.rgw.answer({ method, url, headers, body, signal: new AbortController().signal })
  const text = Buffer.from(answer.body).toString()
  if (answer.status < 300) return 'ok'
  // An operation that ran and failed is no refusal.
  const isRefusal =
    method === 'HEAD' ||
    /SignatureDoesNotMatch|were not signed|must be spelled|different values|specified more than once|another query parameter/.test(text)
  return isRefusal && (answer.status === 400 || answer.status === 403) ? 'refused' : `${answer.status} ${text}`
}

function* tampered(signed: Request, isPresigned: boolean): Generator<[what: string, request: Request]> {
  const withQuery = (...query: Pair[]): Request => ({ ...signed, query })
  for (const name of selectors) {
    yield [`?${name} appended`, withQuery(...signed.query, [name, signed.query.some(([one]) => one === name) ? 'other' : ''])]
    yield [`?${name} in front`, withQuery([name, 'other'], ...signed.query)]
    yield [`?${name} in upper case`, withQuery(...signed.query, [name.toUpperCase(), ''])]
  }
  const own = signed.query.filter(([name]) => selectors.includes(name)).toSorted(([a], [b]) => (a < b ? -1 : 1))
  for (const [n, [name, value]] of own.entries()) {
    const others = signed.query.filter(([one]) => one !== name)
    yield [`?${name} removed`, withQuery(...others)]
    yield [`?${name} changed`, withQuery(...others, [name, `${value}1`])]
    const next = own[n + 1]
    if (next && value !== '') {
      const joined = `${value}&${next[1] === '' ? next[0] : next.join('=')}`
      yield [`?${next[0]} hidden in ?${name}`, withQuery(...others.filter(([one]) => one !== next[0]), [name, joined])]
    }
  }
  for (const [name, value] of addedHeaders) {
    yield [`the header ${name}`, { ...signed, headers: { ...signed.headers, [name]: value } }]
    if (isPresigned) yield [`the header ${name} in the URL`, withQuery(...signed.query, [name, value])]
  }
  for (const name of Object.keys(signed.headers).filter((one) => one === 'x-amz-copy-source')) {
    const { [name]: _removed, ...headers } = signed.headers
    yield [`${name} removed`, { ...signed, headers }]
  }
  for (const method of ['GET', 'PUT', 'POST', 'DELETE']) if (method !== signed.method) yield [method, { ...signed, method }]
  yield ['another key', { ...signed, path: `${signed.path}x` }]
}

;/^(ListBuckets|ListObjectsV2|(Create|Delete|Head)Bucket|(Get|Head|Put|Copy|Delete)Object|DeleteObjects|UploadPart|CompleteMultipartUpload)$/

describe.each(Object.entries(forms))('%s', (form, sign) => {
  test.each(implemented)('$name', async ({ name }) => {
    const { input } = await exampleOf(fixture, name)
    const signed = await sign(await serialize(fixture.s3, name, input))
    const accepted: string[] = []
    for (const [what, request] of tampered(signed, form.endsWith('URL'))) {
      const outcome = await send(request)
      if (outcome !== 'refused') accepted.push(`${what}: ${outcome}`)
    }
    expect(accepted.join('\n')).toBe('')
    expect(await send(signed)).toBe('ok')
  })

  test('for the key "/" does not apply to the bucket', async () => {
    const { bucket } = await exampleOf(fixture, 'DeleteBucket')
    const signed = await sign(await serialize(fixture.s3, 'DeleteObject', { Bucket: bucket, Key: '/' }))
    expect(await send({ ...signed, path: `/${bucket}/` })).toBe('refused')
  })

  test('does not leave it to the order of the query which operation runs', async () => {
    const { input } = await exampleOf(fixture, 'GetObjectAcl')
    const request = await serialize(fixture.s3, 'GetObjectAcl', input)
    expect(await send(await sign({ ...request, query: [...request.query, ['tagging', '']] }))).toMatch(/^400 .*Conflicting query/s)
  })
})

test('a signed header of version 2 cannot be hidden in metadata', async () => {
  const { bucket } = await exampleOf(fixture, 'PutObject')
  const request = await serialize(fixture.s3, 'PutObject', { Bucket: bucket, Key, Body: 'x', Metadata: { a: '1' } })
  const headers = { host: '127.0.0.1', 'content-length': '1' }
  const demands = { 'x-amz-meta-a': '1', 'x-amz-server-side-encryption': 'AES256' }
  const signed = (await forms['version 2 in the URL']?.({ ...request, headers: { ...headers, ...demands } })) as Request
  const hidden: Pair = ['x-amz-meta-a', '1\nx-amz-server-side-encryption:AES256']
  expect(await send({ ...signed, headers, query: [...signed.query, hidden] })).toMatch(/^400 .*line breaks/s)
  expect(await send({ ...signed, headers, query: [...signed.query, ...Object.entries(demands)] })).toBe('ok')
})
