// The paths, parameters and headers of S3's operations, correctly signed.
import { hash } from 'node:crypto'
import type { Target } from '../engine/target.ts'
import { CONTENT, ETAG, startGateway } from './gateway.ts'
import { requestMutator } from './mutate-request.ts'
import { type Request, request } from './request.ts'

const amz = (headers: Record<string, string>): Record<string, string> =>
  Object.fromEntries(Object.entries(headers).map(([name, value]) => [`x-amz-${name}`, value]))
const KEY = Buffer.alloc(32, 7)
const customerKey = amz({
  'server-side-encryption-customer-algorithm': 'AES256',
  'server-side-encryption-customer-key': KEY.toString('base64'),
  'server-side-encryption-customer-key-md5': hash('md5', KEY, 'base64'),
})
const kms = amz({
  'server-side-encryption': 'aws:kms',
  'server-side-encryption-aws-kms-key-id': 'alias/mine',
  'server-side-encryption-context': btoa('{"a":"b"}'),
})
const [PAST, FUTURE] = ['Thu, 01 Jan 2015 00:00:00 GMT', 'Thu, 01 Jan 2099 00:00:00 GMT']
const grants = amz({ 'grant-read': 'id="guest", uri="http://acs.amazonaws.com/groups/global/AllUsers"', 'grant-full-control': 'id=admin' })
const content = {
  'content-type': 'text/csv; charset=utf-8',
  'content-encoding': 'gzip',
  'content-disposition': 'inline',
  'cache-control': 'max-age=1',
  expires: FUTURE,
}
const source = amz({ 'copy-source': '/BUCKET/key?versionId=VERSIONID' })
const put = (headers: Record<string, string>): Request => request('PUT /BUCKET/new', headers, CONTENT)

const samples = [
  request('GET /?max-buckets=5&prefix=b&bucket-region=us-east-1'),
  request('GET /?max-buckets=5&continuation-token=YnVja2V0'),
  request('PUT /BUCKET-new', amz({ acl: 'public-read', 'object-ownership': 'ObjectWriter', 'bucket-object-lock-enabled': 'true' })),
  request('PUT /BUCKET?acl', grants),
  request('HEAD /BUCKET', amz({ 'expected-bucket-owner': 'admin' })),
  request('GET /BUCKET?prefix=k&delimiter=/&marker=a&max-keys=10&encoding-type=url'),
  request(
    'GET /BUCKET?list-type=2&prefix=k&start-after=a&fetch-owner=true&max-keys=1',
    amz({ 'optional-object-attributes': 'RestoreStatus' }),
  ),
  request('GET /BUCKET?list-type=2&continuation-token=a2V5&encoding-type=url'),
  request('GET /BUCKET?versions&key-marker=key&version-id-marker=VERSIONID&max-keys=10&delimiter=e'),
  request('GET /BUCKET?uploads&key-marker=a&upload-id-marker=UPLOADID&max-uploads=10&prefix=p&encoding-type=url'),
  request('GET /BUCKET?metrics&continuation-token=a'),
  request('GET /BUCKET', {
    host: 'localhost:80',
    'x-forwarded-proto': 'https',
    forwarded: 'for=a;proto=https',
    traceparent: `00-${'1'.repeat(32)}-${'1'.repeat(16)}-01`,
  }),
  request('GET /key', { host: 'BUCKET.localhost', origin: 'http://page.example' }),
  request('OPTIONS /BUCKET/key', {
    origin: 'http://page.example',
    'access-control-request-method': 'PUT',
    'access-control-request-headers': 'authorization, x-a',
  }),
  request('GET /BUCKET/key', { range: 'bytes=1-3', 'if-range': ETAG, 'if-match': `${ETAG}, "b"`, 'if-unmodified-since': FUTURE }),
  request('HEAD /BUCKET/key?versionId=VERSIONID&partNumber=1', {
    'if-none-match': 'W/"a"',
    'if-modified-since': PAST,
    'x-amz-checksum-mode': 'ENABLED',
  }),
  request('GET /BUCKET/key?response-content-type=a/b&response-content-disposition=inline&response-expires=0&response-cache-control=a'),
  request(
    'GET /BUCKET/key?attributes',
    amz({ 'object-attributes': 'ETag,Checksum,ObjectParts', 'max-parts': '5', 'part-number-marker': '1' }),
  ),
  put({
    ...content,
    ...amz({ 'meta-a': '=?UTF-8?B?w6k=?=', tagging: 'a=b&c=%C3%A9', 'storage-class': 'STANDARD_IA', 'website-redirect-location': '/key' }),
  }),
  put({ 'if-none-match': '*', 'content-md5': hash('md5', CONTENT, 'base64'), ...grants }),
  put(amz({ 'sdk-checksum-algorithm': 'SHA256', 'checksum-sha256': hash('sha256', CONTENT, 'base64') })),
  put(amz({ 'object-lock-mode': 'GOVERNANCE', 'object-lock-retain-until-date': '2099-01-01T00:00:00Z', 'object-lock-legal-hold': 'ON' })),
  put(customerKey),
  put(kms),
  request('PUT /BUCKET/key', { 'if-match': ETAG }, CONTENT),
  request('PUT /BUCKET/new', {
    ...source,
    ...amz({
      'metadata-directive': 'REPLACE',
      'tagging-directive': 'COPY',
      'copy-source-if-match': ETAG,
      'copy-source-if-modified-since': PAST,
    }),
  }),
  request('DELETE /BUCKET/key?versionId=VERSIONID', { 'if-match': ETAG, ...amz({ 'bypass-governance-retention': 'true' }) }),
  request('POST /BUCKET/new?uploads', { ...content, ...amz({ 'checksum-algorithm': 'CRC32', 'checksum-type': 'FULL_OBJECT' }) }),
  request('PUT /BUCKET/parts?uploadId=UPLOADID&partNumber=2', {}, CONTENT),
  request('PUT /BUCKET/parts?uploadId=UPLOADID&partNumber=2', { ...source, 'x-amz-copy-source-range': 'bytes=0-3' }),
  request('GET /BUCKET/parts?uploadId=UPLOADID&max-parts=5&part-number-marker=0'),
  request('DELETE /BUCKET/parts?uploadId=UPLOADID'),
  request(
    'POST /BUCKET/parts?uploadId=UPLOADID',
    amz({ 'mp-object-size': '8' }),
    `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${ETAG}</ETag></Part></CompleteMultipartUpload>`,
  ),
]
const mutate = requestMutator(samples)

export const target: Target<Request> = async (harness) => {
  const gateway = await startGateway(harness)
  const { s3 } = gateway
  return {
    ...gateway,
    generate: (draw) => mutate(draw, draw.pick(samples)),
    async send(input) {
      const names = JSON.stringify([input.query, input.headers])
      await gateway.newBucket({ isLocked: /VERSIONID|object-lock/.test(names), hasUpload: names.includes('UPLOADID') })
      if (!(await s3(input)).ok) return false
      if (input.method !== 'PUT' && input.method !== 'POST') return true
      for (const query of ['', '?acl', '?tagging']) await s3({ ...request(`GET /${query}`), path: input.path })
      await s3(request(input.method === 'PUT' ? 'GET /BUCKET?versions' : 'GET /BUCKET?uploads'))
      return true
    },
  }
}
