// Connecting with Ceph's own programs: configuration files, keys, connection modes, addresses, and clusters of the first format.
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { networkInterfaces, tmpdir } from 'node:os'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { portsAfter } from '../../cluster/config/ports.ts'
import type { ClusterOptions } from '../../cluster/mod.ts'
import { silentLogger } from '../../src/base/mod.ts'
import { CephPrograms, lacks, PYTHON } from '../support/ceph-programs.ts'
import { root, run, sepiola, sepiolaOk } from '../support/program.ts'
import { Cluster } from '../support/shipped.ts'

const scratch = mkdtempSync(join(tmpdir(), 'sepiola-ceph-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

const TEXT = Array.from({ length: 40_000 }, (_, n) => n).join()
const hasIpv6 = Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === '::1'))

async function start(options: ClusterOptions = {}): Promise<Cluster> {
  const cluster = await Cluster.start({ osds: 1, rgw: 0, ...options })
  await using rados = await cluster.connect()
  await rados.monCommand({ prefix: 'osd pool create', pool: 'data', pg_num: 1 })
  return cluster
}
async function putAndGet(dir: string, ...flags: string[]): Promise<void> {
  const ceph = new CephPrograms(dir)
  expect(await ceph.run('rados', [...flags, '-p', 'data', 'put', 'text', '-'], { input: TEXT })).toMatchObject({ code: 0, stderr: '' })
  expect(await ceph.ok('rados', ...flags, '-p', 'data', 'get', 'text', '-')).toBe(TEXT)
}
/** @returns what `rados` says of it. */
async function refusal(dir: string, ...flags: string[]): Promise<string> {
  const { code, stderr } = await new CephPrograms(dir).run('rados', [...flags, 'lspools'])
  expect(code).toBe(1)
  return stderr
}
const inMode = (mode: string): string[] => ['--ms-mon-client-mode', mode, '--ms-client-mode', mode]

describe.skipIf(await lacks('ceph', 'rados'))("Ceph's programs", () => {
  describe('on a cluster as it comes', () => {
    const warnings: string[] = []
    const log = { ...silentLogger, warn: (_: object, text: string) => void warnings.push(text), child: () => log }
    let cluster: Cluster
    beforeAll(async () => {
      cluster = await start({ log })
    })
    afterAll(() => cluster?.stop())

    test.each(['crc', 'secure'])('work in %s mode', (mode) => putAndGet(cluster.dir, ...inMode(mode)))

    test('are refused with a wrong key, an unknown name, or no authentication, and the log says why', async () => {
      expect(await refusal(cluster.dir, '--keyring', '/dev/null', '--key', `AQAAAAAAAAAAABAA${'A'.repeat(22)}==`)).toContain(
        'handle_auth_bad_method',
      )
      expect(await refusal(cluster.dir, '--keyring', '/dev/null', '--id', 'nobody', '--key', cluster.ceph.key)).toContain(
        'handle_auth_bad_method',
      )
      expect(await refusal(cluster.dir, '--auth-client-required', 'none')).toContain('handle_auth_bad_method')
      expect(warnings).toContain('rejected a Ceph client: client.admin does not exist, or its key is wrong')
    })

    test('are refused immediately with a key that has no mon caps, as in Ceph', async () => {
      const key = await sepiolaOk(['-c', cluster.ceph.conf, 'auth', 'get-or-create-key', 'client.blind', 'osd', 'allow rw'])
      const blind = ['--keyring', '/dev/null', '--id', 'blind', '--key', key.trim()]
      expect(await refusal(cluster.dir, ...blind)).toContain('handle_auth_bad_method')
      // The log's rate is limited, so an earlier rejection can suppress this warning.
      await expect
        .poll(() => refusal(cluster.dir, ...blind).then(() => warnings), { timeout: 60_000, interval: 500 })
        .toContain("rejected a Ceph client: client.blind has no mon caps; give it at least mon 'allow r'")
    })

    test("share ceph.conf, keys and capabilities with Sepiola's own", async () => {
      const made = await sepiolaOk([
        '-c',
        cluster.ceph.conf,
        'auth',
        'get-or-create',
        'client.reader',
        'mon',
        'allow r',
        'osd',
        'allow r pool=data',
      ])
      const keyring = join(cluster.dir, 'ceph.client.reader.keyring')
      writeFileSync(keyring, made)
      // The cluster removes only its own files.
      onTestFinished(() => rmSync(keyring))
      await putAndGet(cluster.dir)
      const ceph = new CephPrograms(cluster.dir)
      expect(await ceph.ok('rados', '--id', 'reader', '-p', 'data', 'ls')).toBe('text\n')
      expect((await ceph.run('rados', ['--id', 'reader', '-p', 'data', 'rm', 'text'])).stderr).toContain('Operation not permitted')
      expect(await sepiolaOk(['-c', cluster.ceph.conf, '--id', 'reader', 'rados', '-p', 'data', 'ls'])).toBe('text\n')
    })

    test('need no files, and find the cluster by messenger v1, as at port 6789, and through a proxy', async () => {
      const { host, port } = cluster.layout.mons[0]!
      await using proxy = createServer((socket) => pipeline(socket, connect(port, host), socket, () => {}))
      await new Promise<void>((listening) => proxy.listen(0, host, listening))
      for (const monHost of [cluster.ceph.monHost, `v1:${host}:${port}`, `v2:${host}:${(proxy.address() as AddressInfo).port}`]) {
        await putAndGet(cluster.dir, '-c', '/dev/null', '--keyring', '/dev/null', '-m', monHost, '--key', cluster.ceph.key)
      }
    })
  })

  test('need no key where the cluster asks for none', async () => {
    await using cluster = await start({ options: { auth_service_required: 'none' } })
    expect(cluster.notes.join()).toContain('has full access')
    rmSync(cluster.ceph.keyring)
    await putAndGet(cluster.dir)
  })

  test('get into a cluster with TLS in secure mode alone', async () => {
    await using cluster = await start({ tls: true })
    await putAndGet(cluster.dir)
    expect(await refusal(cluster.dir, ...inMode('crc'))).toContain('handle_auth_bad_method')
  })

  test.skipIf(!hasIpv6)('work over IPv6', async () => {
    await using cluster = await start({ host: '::1' })
    await putAndGet(cluster.dir)
  })

  test('renew their tickets, and so come by new capabilities', async () => {
    await using cluster = await start({ options: { auth_service_ticket_ttl_ms: 1000 } })
    const program = join(root, 'test/clients/programs/renewed-tickets.py')
    expect(await new CephPrograms(cluster.dir).ok(PYTHON, program)).toBe('refused, then allowed, as the same client\n')
  })

  test('follow --no-ceph-protocol and --ceph-protocol, a new key, and own lines of ceph.conf, in a folder of any name', async () => {
    const dir = join(scratch, "it's a $name, #1")
    const up = (...flags: string[]): Promise<string> => sepiolaOk(['up', '--dir', dir, '--detach', ...flags])
    try {
      expect(await up('--mons', '1', '--osds', '1', '--mds', '0', '--rgw', '0', '--port-base', '0', '--no-ceph-protocol')).not.toContain(
        'ceph -c',
      )
      expect(existsSync(join(dir, 'ceph.conf'))).toBe(false)
      await sepiolaOk(['down', '--dir', dir])
      writeFileSync(join(dir, 'ceph.conf'), '[client]\r\nrbd cache = false\r\n')
      const line = /^ {2}(.*ceph -c .*)$/m.exec(await up('--ceph-protocol'))?.[1] as string
      appendFileSync(join(dir, 'ceph.conf'), '# mine\n')
      await sepiolaOk(['cluster', 'rotate-key', 'client.admin', '--dir', dir])
      expect(await run('sh', ['-c', line])).toMatchObject({ stdout: expect.stringContaining('HEALTH_OK'), stderr: '' })
      expect(await sepiolaOk(['-c', join(dir, 'ceph.conf'), 'health'])).toBe('HEALTH_OK\n')
      expect(readFileSync(join(dir, 'ceph.conf'), 'utf8').split('override the settings above.\n').slice(1)).toEqual([
        '[client]\nrbd cache = false\n# mine\n',
      ])
    } finally {
      await sepiola(['down', '--dir', dir])
    }
  })

  test('reach a cluster of format 1, whose keys and clones stay valid', async () => {
    const dir = mkdtempSync(join(scratch, 'old-'))
    await run('tar', ['-xzf', join(root, 'test/corpus/cluster-format-1.tar.gz'), '-C', dir])
    const layout = JSON.parse(readFileSync(join(dir, 'cluster.json'), 'utf8'))
    ;[layout.mons[0].port, layout.mons[0].grpcPort, layout.osds[0].port] = await portsAfter('127.0.0.1', 65_535, 3, [])
    writeFileSync(join(dir, 'cluster.json'), JSON.stringify(layout))
    await using cluster = await Cluster.start({ dir })
    const ceph = new CephPrograms(dir)
    expect(await ceph.ok('rados', '-p', 'data', 'get', 'greeting', '-')).toBe('hello\n')
    expect(await ceph.json('rbd', 'namespace', 'ls', 'data')).toEqual([{ name: 'team' }])
    expect(await ceph.ok('rbd', 'children', 'data/disk@base')).toBe('data/team/clone\n')
    for (const step of ['unprotect', 'rm']) await ceph.ok('rbd', 'snap', step, 'data/disk@base')
    expect(await ceph.ok('rbd', 'export', '--no-progress', 'data/team/clone', '-')).toMatch(/^hello\n/)
    const keyring = await ceph.ok('ceph', 'auth', 'get', 'client.admin')
    expect(keyring).toContain(cluster.ceph.key)
    expect(await ceph.run('ceph', ['auth', 'import', '-i', '-'], { input: keyring })).toMatchObject({ code: 0 })
    for (const way of [
      ['--dir', dir],
      ['-c', cluster.ceph.conf],
    ])
      expect(await sepiolaOk([...way, 'rados', '-p', 'data', 'get', 'greeting', '-'])).toBe('hello\n')
  })
})
