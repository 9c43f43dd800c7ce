// An in-process cluster with TLS: clients with the right CA, a wrong CA or none, garbage at its ports, and user-supplied certificates.
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { type AddressInfo, connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createServer } from 'node:tls'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { Cluster, readKey } from '../../../cluster/mod.ts'
import { entity, utf8 } from '../../../src/base/mod.ts'
import { checkCertificates } from '../../../src/datadir/certificates.ts'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { Rados } from '../../../src/librados/mod.ts'
import { createMonApiClient } from '../../../src/mon/grpc/mod.ts'
import { makeCertificates } from '../../support/certificates.ts'

const FSID = '11111111-2222-4333-8444-555555555555'

describe('certificates', () => {
  it('are what OpenSSL takes them for', () => {
    const files = makeCertificates(FSID, ['127.0.0.1', '::1', 'fd00:1::2:0:0:3', 'node-1.example', 'node-1.example'])
    checkCertificates(files)
    const [ca, leaf] = [new X509Certificate(files.ca), new X509Certificate(files.cert)]
    expect([ca.ca, leaf.ca]).toEqual([true, false])
    expect(leaf.verify(ca.publicKey)).toBe(true)
    expect(ca.verify(ca.publicKey)).toBe(true)
    expect(leaf.checkIssued(ca)).toBe(true)
    for (const host of ['127.0.0.1', '::1', 'fd00:1:0:0:2::3']) expect(leaf.checkIP(host)).toBeDefined()
    expect(leaf.checkIP('10.0.0.1')).toBeUndefined()
    expect([leaf.checkHost('node-1.example'), leaf.checkHost('node-2.example')]).toEqual(['node-1.example', undefined])
    expect(leaf.keyUsage).toEqual(['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'])
    expect(leaf.validToDate.getTime() - leaf.validFromDate.getTime()).toBeGreaterThan(9 * 365 * 86_400_000)
  })
  it('that do not fit together are refused', () => {
    const [a, b] = [makeCertificates(FSID, ['h']), makeCertificates(FSID, ['h'])]
    expect(() => checkCertificates({ ...a, key: b.key })).toThrow(/private key does not match the certificate/)
    expect(() => checkCertificates({ ...a, cert: 'nothing' })).toThrow(/cannot load the TLS certificate/)
    expect(() => checkCertificates({ ...a, key: 'nothing' })).toThrow(/cannot load the TLS private key/)
  })
})

describe('a cluster with TLS', () => {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-tls-'))
  let cluster: Cluster
  beforeAll(async () => {
    cluster = await Cluster.start({ mons: 1, osds: 2, rgw: 1, dir: join(dir, 'c'), store: 'memory', tls: true })
  })
  afterAll(async () => {
    await cluster?.stop()
    rmSync(dir, { recursive: true, force: true })
  })
  const admin = () => ({
    monHosts: [...cluster.monHosts],
    name: 'client.admin',
    key: readKey(join(cluster.dir, 'keyring'), 'client.admin'),
    timeoutMs: 10_000,
  })
  const ca = (): string => readFileSync(join(cluster.dir, 'tls', 'ca.pem'), 'utf8')

  it('serves who has its CA, by directory or by name', async () => {
    await using byDir = await Rados.connect({ dir: cluster.dir })
    await byDir.createPool('p', { pgNum: 4 })
    const io = await byDir.openPool('p')
    const large = new Uint8Array(3 << 20).fill(7)
    await io.writeFull('x', large)
    await using byName = await Rados.connect({ ...admin(), tls: { ca: ca() } })
    expect(Buffer.from(await (await byName.openPool('p')).read('x')).equals(large)).toBe(true)
    const response = await fetch(`${cluster.s3.endpoint}/`)
    expect(response.status).toBeGreaterThan(0)
    expect(statSync(join(cluster.dir, 'tls', 'key.pem')).mode & 0o77).toBe(0)
  })
  it('refuses others with a sentence', async () => {
    const wrong = makeCertificates(FSID, ['127.0.0.1'])
    await expect(Rados.connect({ ...admin(), tls: { ca: wrong.ca } })).rejects.toMatchObject({
      code: 'EACCES',
      message: expect.stringMatching(/not trusted: it is not signed by the given CA/),
    })
    await expect(Rados.connect(admin())).rejects.toMatchObject({
      code: 'EACCES',
      message: expect.stringMatching(/the server requires TLS/),
    })
    await expect(Rados.connect({ ...admin(), tls: { ca: 'nonsense' } })).rejects.toThrow()
  })
  it('answers gRPC calls over TLS alone', async () => {
    const to = { host: '127.0.0.1', port: cluster.layout.mons[0]?.grpcPort ?? 0 }
    const common = { env: createNodeEnv(), to, name: entity('client.admin'), secret: admin().key, timeoutMs: 5000 }
    const good = await createMonApiClient({ ...common, tls: { ca: ca() } })
    expect((await good.status()).health).toMatch(/^HEALTH_/)
    good.close()
    for (const tls of [undefined, { ca: makeCertificates(FSID, ['127.0.0.1']).ca }]) {
      const bad = await createMonApiClient({ ...common, tls, timeoutMs: 1500 })
      await expect(bad.status()).rejects.toThrow()
      bad.close()
    }
  })
  it("has a gRPC client that compares the certificate with the monitor's address", async () => {
    const { ca, cert, key } = makeCertificates(FSID, ['10.0.0.1', 'monitor.invalid'])
    const server = createServer({ cert, key }, (socket) => socket.destroy()).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const to = { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
    const client = await createMonApiClient({ env: createNodeEnv(), to, name: entity('client.admin'), secret: admin().key, tls: { ca } })
    try {
      await expect(client.status()).rejects.toThrow(/127\.0\.0\.1 is not in the cert's list/)
    } finally {
      client.close()
      server.close()
    }
  })
  it('lives through noise at its ports', async () => {
    const { layout } = cluster
    const ports = [...layout.mons.flatMap((m) => [m.port, m.grpcPort]), ...layout.osds.map((o) => o.port)]
    const hello = Buffer.from('16030100c8010000c40303', 'hex')
    for (const port of ports) {
      const attempts = Array.from({ length: 12 }, (_, i) => {
        const noise = Buffer.from(Array.from({ length: 700 }, (_, n) => (n * 31 + i * 17) & 0xff))
        const bytes = i % 3 === 0 ? noise : i % 3 === 1 ? Buffer.concat([hello, noise]) : utf8('GET / HTTP/1.1\r\n\r\n')
        return new Promise<void>((resolve) => {
          const socket = connect(port, '127.0.0.1', () => socket.end(bytes))
          socket.on('data', () => {})
          socket.on('error', () => {})
          socket.on('close', () => resolve())
        })
      })
      await Promise.all(attempts)
    }
    await using rados = await cluster.connect()
    await rados.createPool('after', { pgNum: 2 })
    await (await rados.openPool('after')).writeFull('y', utf8('fine'))
    expect(cluster.daemons().every(({ state }) => state === 'running')).toBe(true)
  })
})

it("takes certificates of a user's own, refuses wrong ones, and turns a cluster that there is to TLS", async () => {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-tls-'))
  const files = makeCertificates(FSID, ['127.0.0.1'])
  const path = (name: string, text: string): string => {
    writeFileSync(join(dir, name), text)
    return join(dir, name)
  }
  const tls = { ca: path('ca', files.ca), cert: path('cert', files.cert), key: path('key', files.key) }
  const options = { mons: 1, osds: 1, rgw: 0, dir: join(dir, 'c'), store: 'memory' } as const
  try {
    const plain = await Cluster.start(options)
    await plain.stop()
    await expect(
      Cluster.start({ ...options, tls: { ...tls, key: path('other', makeCertificates(FSID, ['h']).key) } }),
    ).rejects.toMatchObject({
      code: 'EINVAL',
    })
    await expect(Cluster.start({ ...options, tls: { ...tls, ca: join(dir, 'none') } })).rejects.toMatchObject({ code: 'ENOENT' })
    const secure = await Cluster.start({ ...options, tls })
    const common = { monHosts: [...secure.monHosts], name: 'client.admin', key: readKey(join(options.dir, 'keyring'), 'client.admin') }
    await (await Rados.connect({ ...common, tls: { ca: files.ca } })).close()
    await expect(Rados.connect({ ...common, timeoutMs: 10_000 })).rejects.toMatchObject({ code: 'EACCES' })
    await secure.stop()
  } finally {
    rmSync(dir, { recursive: true, force: true })
  }
})
