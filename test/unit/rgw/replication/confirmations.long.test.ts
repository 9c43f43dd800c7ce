// A version becomes COMPLETED only if the destination has its data, whatever the response to the upload says.
import { hash } from 'node:crypto'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { httpTransport } from '../../../../src/s3/client/http-transport.ts'
import type { HeaderValues, OpenResponse, S3Endpoint, SignedRequest, Transport } from '../../../../src/s3/client/mod.ts'
import { answer, errorDocument } from '../../../support/wrong-answers.ts'
import { bucketPair, ruleTo, type Site, setRules, startSites, untilStatus } from './harness.ts'

type Intercept = (request: SignedRequest, send: () => Promise<OpenResponse>) => Promise<OpenResponse>

const Key = 'key'
const OTHER_MD5 = `"${hash('md5', 'atad')}"`
const SSE = 'x-amz-server-side-encryption'

let sites: [Site, Site]
let intercept: Intercept
/** The methods of the requests about the key. */
let methods: string[] = []
beforeAll(async () => {
  sites = await startSites()
  const openTransport = (endpoint: S3Endpoint): Transport => {
    const inner = httpTransport(endpoint)
    const exchange: Transport['exchange'] = (request) => {
      if (!request.target.includes(`/${Key}`)) return inner.exchange(request)
      methods.push(request.method)
      return intercept(request, () => inner.exchange(request))
    }
    return { exchange, close: () => inner.close() }
  }
  Object.assign(sites[0].rgw.store.context, { openTransport })
})
beforeEach(() => {
  intercept = (_request, send) => send()
  methods = []
})
afterAll(() => Promise.all(sites.map((site) => site.stop())))

async function pairFor(target: string) {
  const pair = await bucketPair(sites, target)
  await setRules(sites[0].s3, pair.Bucket, [ruleTo(pair.destination)])
  return pair
}
async function statusAfter(Bucket: string, writing: Promise<unknown> = sites[0].s3.putObject({ Bucket, Key, Body: 'data' })) {
  await writing
  await untilStatus(sites[0], Bucket)
  return (await sites[0].s3.headObject({ Bucket, Key })).ReplicationStatus
}
const withHeaders = (response: OpenResponse, headers: HeaderValues): OpenResponse => ({
  ...response,
  headers: { ...response.headers, ...headers },
})
const confirmation = (versionId = '', etag = OTHER_MD5): OpenResponse =>
  answer(200, '', { etag, 'x-amz-request-id': '1', 'x-amz-version-id': versionId, 'x-amz-replication-status': 'REPLICA' })

describe.each(['other', 'plain'])('to the target %s', (target) => {
  test('a right response costs no further request', async () => {
    expect([await statusAfter((await pairFor(target)).Bucket), methods]).toEqual(['COMPLETED', ['PUT']])
  })

  test('a version that was confirmed but not stored is sent again', async () => {
    const { Bucket, copy, far } = await pairFor(target)
    const { VersionId } = await far.putObject({ Bucket: copy, Key: 'another', Body: '' })
    intercept = async (_request, send) => (methods.length === 1 ? confirmation(VersionId) : send())
    expect(await statusAfter(Bucket)).toBe('COMPLETED')
    expect(await (await far.getObject({ Bucket: copy, Key })).Body?.transformToString()).toBe('data')
  })

  test('a right replica is looked up, and not sent again, if the response has a wrong ETag', async () => {
    intercept = async ({ method }, send) => withHeaders(await send(), method === 'PUT' ? { etag: OTHER_MD5 } : {})
    expect([await statusAfter((await pairFor(target)).Bucket), methods]).toEqual(['COMPLETED', ['PUT', 'HEAD']])
  })

  test.each([
    ['FAILED', { etag: OTHER_MD5 }],
    ['COMPLETED', { etag: OTHER_MD5, [SSE]: 'aws:kms' }],
    ['COMPLETED', { etag: '"opaque"' }],
  ])('with a key that cannot read, a version is %s after the response %j', async (status, headers) => {
    intercept = async ({ method }, send) =>
      method === 'PUT' ? withHeaders(await send(), headers) : answer(403, errorDocument('AccessDenied'))
    expect(await statusAfter((await pairFor(target)).Bucket)).toBe(status)
  })
})

test('a version fails if another Sepiola reports another ETag for it', async () => {
  intercept = async (_request, send) => withHeaders(await send(), { etag: OTHER_MD5 })
  expect(await statusAfter((await pairFor('other')).Bucket)).toBe('FAILED')
})

test.each(['atad', 'longer data'])('a version fails if the server has stored %j instead, and nothing is deleted', async (Body) => {
  const { Bucket, copy, far } = await pairFor('plain')
  intercept = async ({ method }, send) => {
    if (method !== 'PUT') return send()
    const { VersionId, ETag } = await far.putObject({ Bucket: copy, Key, Body })
    return confirmation(VersionId, ETag)
  }
  expect(await statusAfter(Bucket)).toBe('FAILED')
  expect(methods.filter((method) => method !== 'HEAD' && method !== 'GET')).toEqual(['PUT'])
})

test.each<{ headers: HeaderValues; requests: string[] }>([
  { headers: { etag: OTHER_MD5, [SSE]: 'aws:kms' }, requests: ['PUT', 'HEAD'] },
  { headers: { etag: OTHER_MD5 }, requests: ['PUT', 'HEAD', 'GET'] },
])('a server whose ETags are no MD5s gets its replica once ($headers)', async ({ headers, requests }) => {
  intercept = async (_request, send) => withHeaders(await send(), headers)
  expect([await statusAfter((await pairFor('plain')).Bucket), methods]).toEqual(['COMPLETED', requests])
})

test.each([
  { status: 'COMPLETED', isAltered: false },
  { status: 'FAILED', isAltered: true },
])('a multipart replica with an unexpected ETag is read back, and is $status', async ({ status, isAltered }) => {
  const { s3 } = sites[0]
  const { Bucket } = await pairFor('plain')
  const bodies = [Buffer.alloc(5 << 20, 'a'), Buffer.from('end')]
  const { UploadId } = await s3.createMultipartUpload({ Bucket, Key })
  const Parts = await Promise.all(
    bodies.map(async (Body, n) => ({
      PartNumber: n + 1,
      ETag: (await s3.uploadPart({ Bucket, Key, UploadId, PartNumber: n + 1, Body })).ETag,
    })),
  )
  intercept = async ({ method, target }, send) => {
    if (method === 'GET' && isAltered) return answer(200, `${bodies[0]}END`, { etag: '"other-2"', 'x-amz-request-id': '1' })
    const response = await send()
    if (method === 'HEAD') return withHeaders(response, { etag: '"other-2"' })
    if (method !== 'POST' || !target.includes('uploadId')) return response
    response.discard()
    return answer(200, '<CompleteMultipartUploadResult><ETag>"other-2"</ETag></CompleteMultipartUploadResult>', response.headers)
  }
  expect(await statusAfter(Bucket, s3.completeMultipartUpload({ Bucket, Key, UploadId, MultipartUpload: { Parts } }))).toBe(status)
  expect(methods.join()).toContain('POST,HEAD,GET')
})
