// The dashboard's API, for a client that has signed in, on a cluster inside this process.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { TOKEN_HEADER } from '../../../dashboard/contract/session.ts'
import { Cluster } from '../../../src/entry/library.ts'
import type { Target } from '../engine/target.ts'
import { mutateJson } from '../mutate/json.ts'
import { sendRequest } from '../s3/gateway.ts'
import { requestMutator } from '../s3/mutate-request.ts'
import { type Request, request, withHeaders } from '../s3/request.ts'

const password = 'fuzz password'
const api = (line: string, body: object | string = '', headers = {}): Request =>
  request(line.replace(' ', ' /api/'), headers, typeof body === 'string' ? body : JSON.stringify(body))
const run = (line: string): Request => api('POST commands/run', { words: line.split(' ') })
const [object, key] = ['pool=data&namespace=&object=a', 'bucket=bucket&key=a']
const range = { range: 'bytes=1-2' }
const rules = {
  Rules: [{ Status: 'Enabled', Filter: { And: { Prefix: 'b', Tags: [{ Key: 'a', Value: 'b' }] } }, Expiration: { Days: 9 } }],
}
const lifecycle = { document: JSON.stringify(rules) }

const setUp = [
  run('osd pool create data 1'),
  api('PUT browse/buckets/bucket?bucket=bucket'),
  api(`PUT browse/buckets/content?${key}`, 'data'),
  api(`PUT browse/objects/content?${object}`, 'data'),
  api('PUT browse/files/content?path=/a', 'data'),
]
const samples = [
  ...setUp.slice(1),
  request('GET /metrics'),
  request('GET /index.html', { 'accept-encoding': 'gzip', 'if-none-match': '"a"' }),
  api('GET session', '', { origin: 'http://localhost', cookie: 'a=b; c', 'sec-fetch-site': 'same-origin' }),
  api('GET browse/objects/list?pool=data&namespace=&search=a&cursor='),
  api(`GET browse/objects/details?${object}&snap=0&locator=`),
  api(`GET browse/objects/omap?${object}&cursor=a`),
  api(`GET browse/objects/content?${object}`, '', range),
  api('GET browse/buckets/list?bucket=bucket&prefix=&cursor=&deleted=1'),
  api(`GET browse/buckets/details?${key}&version=null`),
  api(`GET browse/buckets/content?${key}`, '', range),
  api(`GET browse/buckets/versions?${key}`),
  api(`PUT browse/buckets/tags?${key}`, { tags: [['a', 'b']] }),
  api('PUT browse/buckets/versioning?bucket=bucket&status=Suspended'),
  api(`POST browse/buckets/link?${key}&method=GET&seconds=60`),
  api('PUT browse/buckets/lifecycle?bucket=bucket', lifecycle),
  api('GET browse/buckets/lifecycle?bucket=bucket'),
  api('GET browse/buckets/policy?bucket=bucket'),
  api('GET s3/keys?bucket=bucket'),
  api('POST s3/keys?bucket=bucket&access=read-only'),
  api('POST session', { accessKey: 'a', secretKey: 'b' }),
  api('GET browse/files/list?path=/&search=a&cursor=0'),
  api('GET browse/files/details?path=/a'),
  api('GET browse/files/content?path=/a', '', range),
  api('GET faults/objects?pool=data'),
  api('GET follow/suggestions?typed=rados:data/a'),
  api('GET follow/way?name=s3://bucket/a&offset=1'),
  api('GET follow/placement?pool=data&namespace=&oid=a'),
  api('GET live/series?of=cluster&last=1000'),
  api('GET live/moment?at=1'),
  api('GET commands/ticket?ticket=a'),
  run('osd pool ls detail --format json'),
  run('fs mkdir -p /b/c'),
  run('user info --uid admin'),
  run('rbd create data/image --size 1M'),
]
const mutate = requestMutator(samples, 3)

export const target: Target<Request> = async ({ folder }) => {
  const cluster = await Cluster.start({
    dir: join(folder, 'cluster'),
    osds: 1,
    mds: 1,
    store: 'memory',
    dashboard: { password },
  })
  const port = Number(new URL(cluster.dashboard.url).port)
  const { text } = await sendRequest(port, api('POST session', { password }))
  const session = { cookie: /set-cookie: ([^;]*)/i.exec(text)?.[1] ?? '', [TOKEN_HEADER]: /"token":"([^"]*)/.exec(text)?.[1] ?? '' }
  const send = async (input: Request): Promise<boolean> => (await sendRequest(port, withHeaders(input, session))).ok
  for (const one of setUp) assert(await send(one), one.path)
  return {
    send,
    generate(draw) {
      const sample = draw.pick(samples)
      const body = String(sample.body)
      if (body === JSON.stringify(lifecycle)) return { ...sample, body: JSON.stringify({ document: mutateJson(draw, rules) }) }
      return body.startsWith('{') ? { ...sample, body: mutateJson(draw, JSON.parse(body)) } : mutate(draw, sample)
    },
    probe: async () => assert(await send(api('GET browse/objects/pools')), 'a valid request failed'),
    stop: () => cluster.stop(),
  }
}
