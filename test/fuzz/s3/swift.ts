// The Swift API: authentication, listings, metadata, ACLs, large objects, bulk deletion and temporary URLs.
import { setSubuser } from '../../../src/rgw/mod.ts'
import type { Target } from '../engine/target.ts'
import { mutateJson } from '../mutate/json.ts'
import { mutateText } from '../mutate/text.ts'
import { CONTENT, ETAG, startGateway } from './gateway.ts'
import { requestMutator } from './mutate-request.ts'
import { hmac, type Request, request } from './request.ts'

const ACCOUNT = '/swift/v1/AUTH_admin'
const swift = (line: string, headers = {}, body = ''): Request =>
  request(line.replace(' ', ` ${ACCOUNT}`), { 'x-auth-token': 'TOKEN', ...headers }, body)
const signIn = request('GET /auth/1.0', { 'x-auth-user': 'admin:swift', 'x-auth-key': 'secret' })
const manifest = [
  { path: '/second/segment', etag: ETAG.slice(1, -1), size_bytes: CONTENT.length },
  { path: 'BUCKET/key', range: '1-3' },
]
const EXPIRES = 4_000_000_000
const signature = hmac('secret', `GET\n${EXPIRES}\n${ACCOUNT}/second/segment`).toString('hex')

const samples = [
  signIn,
  request('GET /info'),
  swift('GET ?format=json&limit=5&marker=a&end_marker=z&prefix=b&reverse=true'),
  swift('POST ', { 'x-account-meta-a': 'b', 'x-remove-account-meta-c': 'x' }),
  swift('POST ?bulk-delete', { accept: 'application/json;q=0.9, text/*' }, '/BUCKET/key\nBUCKET/a%20b\n'),
  swift('PUT /BUCKET-new', { 'x-container-meta-a': 'b', 'x-storage-policy': 'default-placement' }),
  swift('POST /BUCKET', {
    'x-container-read': '.r:*,.rlistings,guest',
    'x-container-write': 'guest',
  }),
  swift('GET /BUCKET?format=xml&limit=5&delimiter=/&prefix=k&marker=a&end_marker=z', { origin: 'http://page.example' }),
  swift('PUT /BUCKET/new', { 'x-delete-after': '60', 'x-delete-at': String(EXPIRES) }, CONTENT),
  swift('POST /BUCKET', { 'x-versions-location': 'second', 'x-remove-history-location': 'x', 'x-versions-enabled': 'false' }),
  swift('GET /BUCKET?versions&marker=key&version_marker=null&format=json'),
  swift('GET /BUCKET/key?version-id=null'),
  swift('GET /BUCKET?path=a&format=json'),
  swift('GET /BUCKET/key', { range: 'bytes=1-3', 'if-match': ETAG, 'if-modified-since': 'Thu, 01 Jan 2015 00:00:00 GMT' }),
  swift('PUT /BUCKET/new', { 'x-object-meta-a': 'b', 'content-type': 'a/b', etag: ETAG, 'x-detect-content-type': 'true' }, CONTENT),
  swift('PUT /BUCKET/new', { 'x-object-manifest': 'second/seg' }),
  swift('PUT /BUCKET/new', { 'x-copy-from': '/BUCKET/key', 'x-copy-from-account': 'AUTH_admin', 'x-fresh-metadata': 'true' }),
  swift('PUT /BUCKET/new?multipart-manifest=put', {}, JSON.stringify(manifest)),
  swift('PUT /BUCKET/new?multipart-manifest=put', { 'content-type': 'a/b' }, JSON.stringify(manifest)),
  swift('COPY /BUCKET/key', { destination: 'BUCKET/a%20b' }),
  swift('POST /BUCKET/key', { 'x-object-meta-a': 'b', 'content-disposition': 'inline' }),
  swift('DELETE /BUCKET/key?multipart-manifest=delete'),
  request(`GET ${ACCOUNT}/second/segment?temp_url_sig=${signature}&temp_url_expires=${EXPIRES}&filename=a&inline`),
]
const mutate = requestMutator(samples, 4)

export const target: Target<Request> = async (harness) => {
  const gateway = await startGateway(harness)
  const send = (given: Request) => gateway.send(gateway.fill(given))
  await setSubuser(gateway.rgw.store, 'admin', 'swift', { access: 'full', swiftKey: { secretKey: 'secret' } })
  gateway.values['TOKEN'] = /X-Auth-Token: (\S+)/.exec((await gateway.must(send(signIn))).text)?.[1] ?? ''
  await gateway.must(send(swift('POST ', { 'x-account-meta-temp-url-key': 'secret' })))
  await gateway.must(send(swift('PUT /second/segment', {}, CONTENT)))
  return {
    ...gateway,
    generate(draw) {
      const sample = draw.pick(samples)
      const body = String(sample.body)
      if (body === '' || body === CONTENT || draw.chance(0.2)) return mutate(draw, sample)
      return { ...sample, body: body.startsWith('[') ? mutateJson(draw, manifest, { max: 100_000 }) : mutateText(draw, body) }
    },
    async send(input) {
      await gateway.newBucket()
      if (!(await send(input)).ok) return false
      if (input.method === 'GET') return true
      await send({ ...swift('GET ', { origin: 'http://page.example' }), path: input.path })
      await send(swift('GET /BUCKET?format=xml'))
      await gateway.s3({ ...request('GET /'), path: input.path.slice(ACCOUNT.length) || '/' })
      return true
    },
  }
}
