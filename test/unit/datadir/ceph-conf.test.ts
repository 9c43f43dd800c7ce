// A client finds its monitors, key and settings in a ceph.conf as Ceph's clients do. Files and DNS are in memory.
import { resolve } from 'node:path'
import { describe, expect, test } from 'vitest'
import { hostPort, utf8 } from '../../../src/base/mod.ts'
import { type ConfOverrides, readCephConf } from '../../../src/datadir/ceph-conf/mod.ts'
import type { ConfSystem } from '../../../src/datadir/ceph-conf/system.ts'
import { formatKey } from '../../../src/msg/mod.ts'

const CONF = '/site/ceph.conf'
const keyOf = (n: number): Uint8Array => new Uint8Array(28).fill(n)
const keyring = (n: number, name = 'client.app'): string => `[${name}]\n\tkey = ${formatKey(keyOf(n))}\n`
const HOSTS: Record<string, string[]> = { mons: ['10.0.1.1', '10.0.1.2'], a: ['10.0.2.1'], b: ['fd00::2'] }
const SRV: Record<string, { name: string; port: number; priority: number }[]> = {
  '_ceph-mon._tcp.two.test': [
    { name: 'b', port: 3300, priority: 20 },
    { name: 'a', port: 3301, priority: 10 },
  ],
  '_other._tcp.far.test': [{ name: 'a', port: 6789, priority: 0 }],
}
const fail = (code: string): never => {
  throw Object.assign(new Error(code), { code })
}

function read(conf: string | Uint8Array, others: Record<string, string> = {}, given: ConfOverrides = {}) {
  const files = new Map(Object.entries({ [CONF]: conf, ...others }).map(([path, content]) => [resolve(path), content]))
  const system: ConfSystem = {
    readFile(path) {
      const content = files.get(resolve(path)) ?? fail('ENOENT')
      return content === 'forbidden' ? fail('EACCES') : typeof content === 'string' ? utf8(content) : content
    },
    hostname: () => 'node1.example.test',
    home: () => '/home/app',
    lookup: async (name) => HOSTS[name] ?? fail('ENOTFOUND'),
    resolveSrv: async (name) => SRV[name] ?? fail('ENOTFOUND'),
  }
  return readCephConf(CONF, 'client.app', given, system)
}
const withMonitor = (lines: string, files?: Record<string, string>, given?: ConfOverrides) =>
  read(`[global]\nmon host = 10.0.0.1\n${lines}\n`, files, given)
const monitorsOf = async (conf: string, files?: Record<string, string>): Promise<string> =>
  (await read(conf, files)).monitors.map(hostPort).join(' ')

describe('monitors', () => {
  test.each([
    ['10.0.0.1, 10.0.0.2', '10.0.0.1:3300 10.0.0.2:3300 10.0.0.1:6789 10.0.0.2:6789', '10.0.0.1:6789 10.0.0.2:6789'],
    ['10.0.0.1:6789', '10.0.0.1:3300 10.0.0.1:6789', '10.0.0.1:6789'],
    ['10.0.0.1:3300\\;10.0.0.2:4000 10.0.0.1:3300', '10.0.0.1:3300 10.0.0.2:4000', '10.0.0.1:3300 10.0.0.2:4000'],
    ['[v2:10.0.0.1:3300/0,v1:10.0.0.1:6789/0]', '10.0.0.1:3300', '10.0.0.1:3300 10.0.0.1:6789'],
    ['[v2:10.0.0.1:6789],[v2:10.0.0.2:6790/0]', '10.0.0.1:6789 10.0.0.2:6790', '10.0.0.1:6789 10.0.0.2:6790'],
    ['v1:10.0.0.1:4000 v2:10.0.0.2', '10.0.0.2:3300 10.0.0.1:4000', '10.0.0.1:4000 10.0.0.2:3300 10.0.0.2:6789'],
    ['[v2:[::1]:3300/0, v1:[::1]:6789/0]', '[::1]:3300', '[::1]:3300 [::1]:6789'],
    ['fd00::1 [fd00::2]:4000', '[fd00::1]:3300 [fd00::2]:4000 [fd00::1]:6789', '[fd00::1]:6789 [fd00::2]:4000'],
    ['mons:3300 gone:3300 v2:b:1', '10.0.1.1:3300 10.0.1.2:3300 [fd00::2]:1', 'mons:3300 gone:3300 b:1'],
  ])('mon host = %s', async (list, v2, written) => {
    const { monitors, monHosts } = await read(`[global]\nmon host = ${list}\n`)
    expect([monitors.map(hostPort).join(' '), monHosts.join(' ')]).toEqual([v2, written])
  })

  test('the sources apply in the order: override, mon host, sections of monitors, SRV records', async () => {
    const resolver = { '/etc/resolv.conf': 'domain old.test\nsearch one.test two.test\n' }
    const sections = '[mon.a]\nmon addr = 10.0.0.3:3\n[mon.b]\nmon_addr = v2:10.0.0.4:4\n[mon.c]\n'
    expect(await monitorsOf(`[global]\nmon host = a:2\nmon host override = a:1\n${sections}`, resolver)).toBe('10.0.2.1:1')
    expect(await monitorsOf(`[global]\nmon host = a:2\n[client]\nmon host =\n${sections}`, resolver)).toBe('10.0.2.1:2')
    expect(await monitorsOf(sections, resolver)).toBe('10.0.0.3:3 10.0.0.4:4')
    expect(await monitorsOf('', resolver)).toBe('10.0.2.1:3301 [fd00::2]:3300')
    expect(await monitorsOf('[global]\nmon dns srv name = other_far.test\n')).toBe('10.0.2.1:3300 10.0.2.1:6789')
  })

  test('the file need not list monitors if the caller has them', async () => {
    expect(await read('', {}, { hasMonitors: true })).toMatchObject({ monitors: [], monHosts: [] })
  })
})

describe('the key', () => {
  test("comes from the first of: the caller's keyring, key, keyfile, keyring, the default keyrings", async () => {
    const files = {
      '/mine': keyring(1),
      '/secret': `${formatKey(keyOf(3))}\n`,
      '/ring': keyring(4),
      '/etc/ceph/ceph.client.app.keyring': keyring(5),
      '/etc/ceph/keyring': keyring(6),
    }
    const lines = [`key = ${formatKey(keyOf(2))}`, 'keyfile = /secret', 'keyring = /absent, /ring, /mine']
    expect((await withMonitor(lines.join('\n'), files, { keyring: '/mine' })).key).toEqual(keyOf(1))
    for (const i of [0, 1, 2, 3]) expect((await withMonitor(lines.slice(i).join('\n'), files)).key).toEqual(keyOf(i + 2))
    expect((await withMonitor('', { ...files, '/etc/ceph/ceph.client.app.keyring': 'forbidden' })).key).toEqual(keyOf(6))
    expect(await withMonitor('keyfile = /absent', {}, { hasKey: true })).toMatchObject({ key: undefined, authMethods: ['cephx', 'none'] })
  })

  test.each([
    ['app.keyring', '/site/app.keyring'],
    ['app.keyring', './app.keyring'],
    ['/my keys/$cluster,$name', '/my keys/ceph,client.app'],
    ['keys\\app', '/site/keys\\app'],
    ['$home/$host/$type-$id', '/home/app/node1/client-app'],
  ])('keyring = %s finds %s', async (value, path) => {
    expect((await withMonitor(`keyring = ${value}`, { [path]: keyring(1) })).key).toEqual(keyOf(1))
  })

  test("a keyring may have entities and settings that Sepiola lacks, and Sepiola's certificate authority", async () => {
    const text = `[mgr.x]\nkey = ?\n${keyring(9)}${keyring(1)}caps_mgr = "profile rbd"\n# tls-ca = ${btoa('PEM')}\n`
    expect(await withMonitor('keyring = /ring', { '/ring': text })).toMatchObject({ key: keyOf(1), ca: 'PEM' })
  })

  test('without a keyring, only the method none remains, and the reason is reported', async () => {
    expect(await withMonitor('keyring = /a,/b', { '/b': 'forbidden' })).toMatchObject({
      authMethods: ['none'],
      missingKey: expect.stringContaining('/a, /b (EACCES)'),
    })
  })

  test('without cephx a key is optional', async () => {
    const lines = 'auth client required = none\nkeyring = /ring'
    expect(await withMonitor(lines, { '/ring': keyring(1) })).toMatchObject({ authMethods: ['none'], key: keyOf(1) })
    expect(await withMonitor(lines, { '/ring': keyring(1, 'client.b') })).toMatchObject({ key: undefined, missingKey: undefined })
  })
})

test("methods, modes and timeouts have Ceph's defaults, and the most specific section applies", async () => {
  const { monitors: _, monHosts: __, ...defaults } = await withMonitor('', {}, { hasKey: true })
  expect(defaults).toEqual({ authMethods: ['cephx', 'none'], monModes: ['secure', 'crc'], osdModes: ['crc', 'secure'], timeouts: {} })
  const fsid = '0e0d27d7-2d98-46e7-ac21-413d4370f9cb'
  const lines = [
    `fsid = ${fsid.toUpperCase()}\nauth_client_required = gss, cephx\nms client mode = crc\nclient mount timeout = 1h 30s`,
    '[client.app]\nms client mode = secure\n[client.other]\nms mon client mode = secure',
    '[client]\nms client mode = crc\nms mon client mode = crc\nrados mon op timeout = 0\nrados osd op timeout = 1.5',
  ]
  expect(await withMonitor(lines.join('\n'), {}, { hasKey: true })).toMatchObject({
    fsid,
    authMethods: ['cephx'],
    monModes: ['crc'],
    osdModes: ['secure'],
    timeouts: { connectMs: 3_630_000, monOpMs: 0, osdOpMs: 1500 },
  })
})

test('files are read as editors save them', async () => {
  const text = '\uFEFF# ours\r\n  [ global ]\r\nnot an option\r\nmon-host = a:1,\\\r\n  a:2'
  for (const bytes of [Buffer.from(text), Buffer.from(text, 'utf16le'), Buffer.from(text, 'utf16le').swap16()])
    expect((await read(bytes)).monHosts).toEqual(['a:1', 'a:2'])
})

test.each([
  ['mon host =', 'ENOENT', "does not list any monitors; add 'mon host"],
  ['mon host = gone', 'ENOENT', 'cannot resolve the monitor names gone'],
  ['mon host = a:70000', 'EINVAL', "invalid monitor address 'a:70000'"],
  ['mon host = [v2:a:1', 'EINVAL', "invalid monitor address '[v2:a:1'"],
  ['monmap = /map', 'EOPNOTSUPP', "'monmap' is not supported"],
  ['auth client required = cephx', 'ENOENT', 'cannot read a keyring for client.app (tried /etc/ceph/ceph.client.app.keyring, '],
  ['auth supported = gss', 'EINVAL', "unsupported value 'gss' for auth_supported"],
  ['ms client mode = secur', 'EINVAL', "unsupported value 'secur' for ms_client_mode"],
  ['ms client mode secure', 'EINVAL', "line 3 has no '='"],
  ['rados osd op timeout = -1', 'EINVAL', "invalid value '-1' for rados_osd_op_timeout"],
  ['key = secret!', 'EINVAL', "option 'key': invalid key"],
  ['keyfile = /absent', 'ENOENT', 'cannot read the keyfile (tried /absent)'],
  ['keyring = /ring', 'ENOENT', 'keyring /ring has no key for client.app'],
  ['keyring = $run_dir\nrun dir = $keyring', 'EINVAL', "the variables in 'keyring' refer to each other in a loop"],
])('%s is refused', async (line, code, message) => {
  await expect(withMonitor(line, { '/ring': keyring(1, 'client.b') })).rejects.toMatchObject({
    code,
    message: expect.stringContaining(message),
  })
})
