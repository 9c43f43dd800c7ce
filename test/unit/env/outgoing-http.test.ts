// Every kind of outgoing request against every way to its server. The name server.invalid is reachable only through the test's proxy.
import { X509Certificate } from 'node:crypto'
import dns from 'node:dns'
import { createServer, type IncomingMessage, type RequestListener } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { connect, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { getCACertificates, setDefaultCACertificates } from 'node:tls'
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { postJson } from '../../../cluster/daemons/post-json.ts'
import { sendSpans } from '../../../src/env/node/otlp.ts'
import { requestJson, requestText } from '../../../src/rgw/http/client/json.ts'
import { fetchProviderJson } from '../../../src/rgw/http/client/provider-json.ts'
import { push } from '../../../src/rgw/http/client/push.ts'
import { httpTransport } from '../../../src/s3/client/http-transport.ts'
import { makeCertificates } from '../../support/certificates.ts'
import { ownMc } from '../../support/mc.ts'
import { clientOver, listen, OBJECT } from '../rgw/s3-client/harness.ts'

/** Only the test's proxy can reach this name. The resolver is replaced, so that no question leaves the machine. */
const REMOTE = 'server.invalid'
const LINK_LOCAL = 'link-local.invalid'
const resolve = (name: string, _options: unknown, done: (error: Error | null, found?: unknown) => void): void =>
  name === LINK_LOCAL ? done(null, [{ address: '169.254.0.1', family: 4 }]) : done(new Error('unknown name'))

const trusted = makeCertificates('trusted', [REMOTE, '127.0.0.1'])
const defaults = getCACertificates()
setDefaultCACertificates([trusted.ca])
afterAll(() => setDefaultCACertificates(defaults))

const PASSWORD = `Basic ${btoa('user:p@ss')}`
const SPAN = { traceId: '1'.repeat(32), spanId: '1'.repeat(16), name: 'a', kind: 'client', startMs: 1, endMs: 2, attributes: {} } as const
const pushTo = (url: string) => push(url, '{}', { verifyTls: true, signal: new AbortController().signal })

/** Each requests the path /one/k. */
const callers: Record<string, (origin: string) => Promise<unknown>> = {
  'backups, migrations and replication': async (url) => {
    const client = clientOver(httpTransport({}), { url })
    await client.send({ method: 'GET', bucket: 'one', key: 'k' }).finally(() => client.close())
  },
  mc: async (origin) => {
    const variables = { MC_CONFIG_DIR: join(tmpdir(), 'sepiola-absent'), MC_HOST_s: origin.replace('//', '//KEY:secret@') }
    const { code, stderr } = await ownMc(['cat', 's/one/k'], variables)
    if (code !== 0) throw new Error(stderr)
  },
  Vault: (origin) => requestJson(`${origin}/one/k`, { method: 'POST', body: '{}' }),
  "a provider's keys": (origin) => fetchProviderJson(`${origin}/one/k`, []),
  "a provider's tokens and user information": (origin) => requestText(`${origin}/one/k`, { method: 'POST', body: 'a=b' }),
  webhooks: (origin) => pushTo(`${origin}/one/k`),
  'the health webhook': async (origin) => {
    const status = await postJson(`${origin}/one/k`, '', '{}', new AbortController().signal)
    if (status !== 200) throw new Error(`status ${status}`)
  },
  traces: (origin) => sendSpans(`${origin}/one/k`, 'client.a', [{ ...SPAN, parentId: undefined, error: undefined }]),
}

/** Starts a server and a proxy, and names the proxy in the environment. `seen` has what each has received. */
async function start(scheme: string, { password = 'user:p%40ss@', direct = '', identity = trusted } = {}) {
  const seen: string[] = []
  const serveAs =
    (name: string): RequestListener =>
    (request, response) => {
      const given = request.resume().headers['proxy-authorization']
      if (name === 'proxy' && given !== PASSWORD) return void response.writeHead(407).end()
      seen.push(`${name} ${request.url}${name === 'server' && given ? ' with the password of the proxy' : ''}`)
      response.writeHead(200, OBJECT).end('{}')
    }
  const secure = { key: identity.key, cert: identity.cert + identity.ca }
  const server = await listen(scheme === 'http' ? createServer(serveAs('server')) : createSecureServer(secure, serveAs('server')))
  const tunnel = ({ url, headers }: IncomingMessage, client: Socket): void => {
    client.on('error', () => {})
    if (headers['proxy-authorization'] !== PASSWORD) return void client.end('HTTP/1.1 407 Who are you\r\n\r\n')
    seen.push(`tunnel ${url}`)
    client.write('HTTP/1.1 200 OK\r\n\r\n')
    client.pipe(connect(server.port, '127.0.0.1').on('error', () => client.destroy())).pipe(client)
  }
  const proxy = await listen(createServer(serveAs('proxy')).on('connect', tunnel))
  onTestFinished(async () => void (await Promise.all([server, proxy].map((one) => one[Symbol.asyncDispose]()))))
  const resolver = vi.spyOn(dns, 'lookup').mockImplementation(resolve as never)
  onTestFinished(() => resolver.mockRestore())
  vi.stubEnv(`${scheme}_proxy`, `http://${password}${proxy.host}`)
  for (const name of ['no_proxy', 'NO_PROXY']) vi.stubEnv(name, direct)
  return { seen, local: `${scheme}://${server.host}`, remote: `${scheme}://${REMOTE}:${server.port}` }
}

describe.each(Object.entries(callers))('%s', (_name, call) => {
  test('a plain request goes to the proxy with its whole URL', async () => {
    const { seen, remote } = await start('http')
    await call(remote)
    expect(seen).toEqual([`proxy ${remote}/one/k`])
  })

  test('HTTPS goes through a tunnel', async () => {
    const { seen, remote } = await start('https')
    await call(remote)
    expect(seen).toEqual([`tunnel ${new URL(remote).host}`, 'server /one/k'])
  })

  describe.each(['http', 'https'])('%s', (scheme) => {
    test('a host in NO_PROXY is direct', async () => {
      const { seen, local } = await start(scheme, { direct: '127.0.0.0/8' })
      await call(local)
      expect(seen).toEqual(['server /one/k'])
    })

    test('a refusal by the proxy is an error, and no direct request follows', async () => {
      const { seen, local } = await start(scheme, { password: '' })
      await expect(call(local)).rejects.toThrow(/407|Proxy Authentication Required/)
      expect(seen).toEqual([])
    })
  })

  test('a certificate that is not trusted is refused behind a proxy', async () => {
    const { seen, remote } = await start('https', { identity: makeCertificates('other', [REMOTE]) })
    await expect(call(remote)).rejects.toThrow(/certificate/)
    expect(seen).not.toContain('server /one/k')
  })
})

test('a provider behind a proxy can be trusted by its thumbprint', async () => {
  const identity = makeCertificates('other', [REMOTE])
  const { remote } = await start('https', { identity })
  expect(await fetchProviderJson(remote, [new X509Certificate(identity.ca).fingerprint.replaceAll(':', '')])).toEqual({})
})

test('a webhook whose name is link-local is not handed to the proxy', async () => {
  const { seen } = await start('http')
  await expect(pushTo(`http://${LINK_LOCAL}/`)).rejects.toThrow('link-local')
  expect(seen).toEqual([])
})
