// The permissions of client keys at the monitors: every command against every client profile, and permissions that depend on arguments.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { entity, errno, fromUtf8 } from '../../../src/base/mod.ts'
import { mayRun, parseMonCaps } from '../../../src/mon/core/auth/caps.ts'
import { withoutStoredValue } from '../../../src/mon/core/cluster/audit.ts'
import { parseKey } from '../../../src/msg/mod.ts'
import { allCommands } from './all-commands.ts'
import { type Client, MonCluster, until } from './support.ts'

const cluster = new MonCluster(1)
const clients: Client[] = []
beforeAll(async () => {
  await cluster.mkfs()
  await cluster.startAll()
  await until('the first OSD map', async () => (await cluster.run({ prefix: 'osd dump' })).rc === 0)
  for (const pool of ['own', 'other']) expect(await cluster.run({ prefix: 'osd pool create', pool, pg_num: 1 })).toMatchObject({ rc: 0 })
  await cluster.run({ prefix: 'osd pool application enable', pool: 'own', app: 'rbd' })
})
afterAll(async () => {
  await Promise.all(clients.map(({ messenger }) => messenger.close()))
  await cluster.close()
})

async function clientWith(...caps: string[]): Promise<Client> {
  const name = entity(`client.guest${clients.length}`)
  const client = cluster.client(name, parseKey((await cluster.run({ prefix: 'auth get-or-create-key', entity: name, caps })).text))
  client.connect('a')
  clients.push(client)
  return client
}

const FENCE = ['osd blocklist add', 'osd blocklist range add']
test.each([
  ['rbd', FENCE],
  ['rbd-mirror', FENCE],
  ['rbd-mirror-peer', FENCE],
  ['simple-rados-client-with-blocklist', FENCE],
  ['rbd-read-only', []],
  ['fs-client', []],
  ['simple-rados-client', []],
  ['crash', []],
  ['read-only', []],
  ['cephfs-mirror', []],
  ['unknown', []],
])('profile %s reads no secrets, and changes nothing but %j', (profile, expected) => {
  const caps = parseMonCaps(`profile ${profile}`) ?? expect.fail()
  const args = { pool: 'own', addr: '10.0.0.1:0/77', entity: 'client.admin', key: 'rgw/keys/a' }
  const guarded = allCommands.filter(({ prefix, permission }) => permission === 'rw' || /^(auth|config-key) /.test(prefix))
  expect(guarded.filter((command) => mayRun(caps, command, { args, who: 'client.rgw.a' })).map(({ prefix }) => prefix)).toEqual(expected)
})

test.each([
  ['profile rbd pool=own', ['own']],
  ['profile rbd pool=own namespace=a', ['own']],
  ['allow rw pool=own object_prefix a', ['own']],
  ['allow r pool=other, allow w pool=own', ['own']],
  ['profile rbd', ['own', 'other']],
  ['allow *', ['own', 'other']],
  ['profile rbd-read-only pool=own', []],
  ['allow rx', []],
  ['allow rw namespace=a', []],
  ['allow rw tag rbd *=*', []],
  ['allow rw pool=own network 10.0.0.0/8', []],
])("OSD capabilities '%s' open the self-managed snapshots of %j", async (osd, pools) => {
  const client = await clientWith('mon', 'profile rbd', 'osd', osd)
  for (const pool of ['own', 'other']) {
    const snapid = Number((await cluster.run({ prefix: 'osd pool selfmanaged-snap create', pool })).text)
    for (const verb of ['create', 'rm']) {
      const { rc } = await client.command({ prefix: `osd pool selfmanaged-snap ${verb}`, pool, snapid })
      expect(rc, `${verb} in ${pool}`).toBe((pools as string[]).includes(pool) ? 0 : -errno.EACCES)
    }
  }
})

test('a key that may fence clients cannot fence an address without a nonce or lift an entry', async () => {
  const client = await clientWith('mon', 'profile rbd')
  const add = { prefix: 'osd blocklist add', addr: '10.0.0.1:0/77' }
  const listed = async () => (await cluster.run({ prefix: 'osd blocklist ls' })).text
  for (const addr of ['10.0.0.1:0/0', '10.0.0.1/00', '10.0.0.1']) expect((await client.command({ ...add, addr })).rc).toBe(-errno.EACCES)
  expect((await client.command(add)).rc).toBe(0)
  const before = await listed()
  await client.command({ ...add, expire: 0 })
  expect(await listed()).toBe(before)
  await cluster.run({ ...add, expire: 60 })
  expect(await listed()).not.toBe(before)
})

test("a bootstrap key cannot fetch another entity's key by naming capabilities in arguments that the command ignores", async () => {
  const client = await clientWith('mon', 'profile bootstrap-rbd')
  const prefix = 'auth get-or-create'
  expect((await client.command({ prefix, entity: 'client.admin', caps_mon: 'profile rbd' })).rc).toBe(-errno.EACCES)
  expect((await client.command({ prefix, entity: 'client.admin', caps: ['mon', 'profile rbd'] })).rc).toBe(-errno.EINVAL)
  expect((await client.command({ prefix, entity: 'client.new', caps: ['mon', 'profile rbd'] })).rc).toBe(0)
})

test.each([
  ['profile rbd pool=a', 0],
  ['profile rbd pool=a namespace=n, profile rbd-read-only pool=b', 0],
  ['profile rbd pool=a; allow *', -errno.EACCES],
  ['allow *', -errno.EACCES],
])("a bootstrap key for images gets, for OSD capabilities '%s', the result %d", async (osd, rc) => {
  const client = await clientWith('mon', 'profile bootstrap-rbd')
  const caps = ['mon', 'profile rbd', 'osd', osd]
  expect((await client.command({ prefix: 'auth get-or-create', entity: `client.vm${clients.length}`, caps })).rc).toBe(rc)
})

test('a clause that grants nothing is accepted with a warning', async () => {
  const caps = ['mon', 'profile nobody, allow service nowhere r', 'osd', 'profile none']
  const { rc, outs } = await cluster.run({ prefix: 'auth get-or-create', entity: 'client.warned', caps })
  expect([rc, ...outs.split('\n')]).toEqual([
    0,
    "warning: mon capability: profile 'nobody' is unknown and grants nothing",
    "warning: mon capability: service 'nowhere' is unknown and grants nothing",
    "warning: osd capability: profile 'none' is unknown and grants nothing",
  ])
})

describe('a key that names a file system', () => {
  beforeAll(async () => {
    for (const name of ['mine', 'theirs']) expect(await cluster.run({ prefix: 'fs volume create', name })).toMatchObject({ rc: 0 })
  })
  const fsCommands = allCommands.filter(({ prefix }) => /^(fs|mds) /.test(prefix) && prefix !== 'fs authorize')

  test('finds the other file systems in no listing', async () => {
    const client = await clientWith('mon', 'allow r fsname=mine')
    const listings = fsCommands.filter(({ permission, args }) => permission === 'r' && args.every((name) => /[?*]$/.test(name)))
    for (const prefix of ['status', ...listings.map((command) => command.prefix)]) {
      for (const format of ['plain', 'json']) expect((await client.command({ prefix, format })).text, prefix).not.toContain('theirs')
    }
    expect((await client.command({ prefix: 'fs ls' })).text).toContain('mine')
    expect((await client.command({ prefix: 'fs get', fs_name: 'theirs' })).rc).toBe(-errno.ENOENT)
  })

  test('changes only that file system', async () => {
    const client = await clientWith('mon', 'allow r, allow rw fsname=mine')
    for (const { prefix, args } of fsCommands.filter(({ permission }) => permission === 'rw')) {
      const given = Object.fromEntries(
        args.filter((name) => !/[?*]$/.test(name)).map((name) => [name, name === 'role' ? 'theirs:0' : 'theirs']),
      )
      expect((await client.command({ prefix, ...given })).rc, prefix).toBe(prefix === 'mds fail' ? -errno.ENOENT : -errno.EPERM)
    }
    expect((await client.command({ prefix: 'fs set', fs_name: 'mine', var: 'session_timeout', val: '70' })).rc).toBe(0)
  })
})

test('the audit log does not show the values of config-key', async () => {
  const set = { prefix: 'config-key set', key: 'rgw/keys/a', val: 'secret' }
  await cluster.run(set)
  const log = fromUtf8((await cluster.any().command({ prefix: 'log last', channel: 'audit' })).out)
  expect(log).toContain('rgw/keys/a')
  expect(log).not.toContain('secret')
  expect(withoutStoredValue(`from='client.rgw.a' cmd=${JSON.stringify([set])}: dispatch`)).toBe(
    `from='client.rgw.a' cmd=[{"prefix":"config-key set"}]: dispatch`,
  )
})
