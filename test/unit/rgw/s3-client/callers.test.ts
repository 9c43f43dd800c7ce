// What the dashboard, `mc` and `thrash` need from the shared client: which requests are repeated, and that no proxy receives those to the cluster's own gateways.
import { createServer, type RequestListener } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { s3Access } from '../../../../cluster/s3.ts'
import { RunStats } from '../../../../cluster/thrash/run-stats.ts'
import { S3Work } from '../../../../cluster/thrash/s3.ts'
import type { Call } from '../../../../dashboard/server/http/route.ts'
import { Gateways, type S3Request, type SendS3 } from '../../../../dashboard/server/s3/gateways.ts'
import type { ClusterLayout } from '../../../../src/datadir/layout.ts'
import { makeCertificates } from '../../../support/certificates.ts'
import { ownMc } from '../../../support/mc.ts'
import { listen } from './harness.ts'

/** No file is read or written here. */
const DIR = join(tmpdir(), 'sepiola-absent')

/** Starts a server that records the method of each request. */
async function serve(respond: RequestListener) {
  const methods: string[] = []
  const server = await listen(
    createServer((request, response) => {
      methods.push(request.method ?? '')
      respond(request.resume(), response)
    }),
  )
  onTestFinished(async () => server[Symbol.asyncDispose]())
  return { ...server, methods }
}
const answering = (status: number, body = '') => serve((_request, response) => response.writeHead(status).end(body))
const errorDocument = (code: string): string => `<Error><Code>${code}</Code><Message>refused</Message></Error>`

const layoutOf = (gateways: { port: number }[], tls?: 'given') =>
  ({
    rgws: gateways.map(({ port }, n) => ({ id: `${n}`, host: '127.0.0.1', port })),
    s3: { region: 'us-east-1', accessKeyId: 'KEY', secretAccessKey: 'secret', tls },
  }) as unknown as ClusterLayout

/** @param cert the cluster's certificate, if its gateways use TLS. */
function dashboardOf(gateways: { port: number }[], cert?: string): SendS3 {
  const host = {
    dir: DIR,
    layout: () => layoutOf(gateways, cert ? 'given' : undefined),
    certificate: cert ? () => ({ cert }) : undefined,
    onStop: (stop: () => void) => onTestFinished(stop),
  }
  const caller = { client: { address: '127.0.0.1', secure: false } } as Call
  return new Gateways(host as unknown as ConstructorParameters<typeof Gateways>[0]).until(new AbortController().signal, caller)
}
const thrashOf = (gateway: { port: number }, stats = new RunStats()) => new S3Work(stats, s3Access(DIR, layoutOf([gateway])), 'b')
const mcOf = ({ host }: { host: string }) => ownMc(['cat', 's/b/k'], { MC_CONFIG_DIR: DIR, MC_HOST_s: `http://KEY:secret@${host}` })

test.each(['PUT', 'POST', 'DELETE'] as const)(
  'the dashboard does not repeat a %s that a silent gateway may still apply',
  async (method) => {
    const silent = await serve(() => {})
    const other = await answering(200)
    await expect(dashboardOf([silent, other])({ method, bucket: 'b', key: 'k', waitMs: 20 })).rejects.toMatchObject({ status: 504 })
    expect(other.methods).toEqual([])
  },
)

test.each<Pick<S3Request, 'method' | 'query'>>([{ method: 'GET' }, { method: 'PUT', query: { uploadId: '1', partNumber: '1' } }])(
  'the dashboard sends a read or a part to the next gateway: %j',
  async (request) => {
    const broken = await serve(({ socket }) => socket.destroy())
    const other = await answering(200)
    expect((await dashboardOf([broken, other])({ ...request, bucket: 'b', key: 'k' })).status).toBe(200)
    expect([broken.methods, other.methods]).toEqual([[request.method], [request.method]])
  },
)

test("the dashboard reports a gateway's error without another request", async () => {
  const busy = await answering(503, errorDocument('SlowDown'))
  const other = await answering(200)
  await expect(dashboardOf([busy, other])({ method: 'PUT', bucket: 'b', key: 'k' })).rejects.toMatchObject({ status: 503 })
  expect([busy.methods, other.methods]).toEqual([['PUT'], []])
})

test("the dashboard accepts only the cluster's certificate, whichever names it has", async () => {
  const own = makeCertificates('own', ['s3.example.com'])
  const foreign = makeCertificates('foreign', ['127.0.0.1'])
  await using gateway = await listen(createTlsServer(own, (_request, response) => response.end()))
  await using stranger = await listen(createTlsServer(foreign, (_request, response) => response.end()))
  const request = { method: 'HEAD', bucket: 'b' } as const
  expect((await dashboardOf([gateway], own.cert)(request)).status).toBe(200)
  await expect(dashboardOf([stranger], own.cert)(request)).rejects.toMatchObject({ status: 503 })
})

test.each([
  [404, ''],
  [301, errorDocument('PermanentRedirect')],
  [400, errorDocument('RequestTimeout')],
])('thrash reports the status %i instead of repeating the request', async (status, body) => {
  const gateway = await answering(status, body)
  const stats = new RunStats()
  await thrashOf(gateway, stats).check()
  expect([gateway.methods, stats.violations]).toEqual([['GET'], [expect.stringContaining(`could not list the bucket: ${status}`)]])
})

test('mc repeats a request while the server is busy, but not after a refusal without an error document', async () => {
  const statuses = [503, 404, 200]
  const server = await serve((_request, response) => response.writeHead(statuses.shift() ?? 200).end())
  expect(await mcOf(server)).toMatchObject({ code: 1, stderr: expect.stringContaining('404') })
  expect(server.methods).toEqual(['GET', 'GET'])
})

test('the dashboard and thrash do not use the proxy that the environment names', async () => {
  const proxy = await answering(200)
  const gateway = await answering(200)
  for (const name of ['http_proxy', 'https_proxy']) vi.stubEnv(name, `http://${proxy.host}`)
  for (const name of ['no_proxy', 'NO_PROXY']) vi.stubEnv(name, '')
  await dashboardOf([gateway])({ method: 'HEAD', bucket: 'b' })
  await thrashOf(gateway).begin()
  expect([gateway.methods, proxy.methods]).toEqual([['HEAD', 'PUT'], []])
})
