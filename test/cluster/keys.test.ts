// Keys of real daemons, replaced while they run and while they do not; and a client that is removed.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Rados } from '../../src/librados/mod.ts'
import { commandsInside } from '../support/commands-inside.ts'
import { UpCluster } from '../support/program.ts'

let cluster: UpCluster
beforeAll(async () => {
  cluster = await UpCluster.start(['--mons', '1', '--mds', '1', '--rgw', '1', '--store', 'memory'], commandsInside)
})
afterAll(() => cluster?.stop())
const keyOf = async (entity: string): Promise<string> => (await cluster.ok('auth', 'get-key', entity)).trim()

test('osd, mds and rgw get new keys while they run, and serve on; a daemon that is down gets one for its next start', async () => {
  await using rados = await Rados.connect({ dir: cluster.dir })
  await rados.createPool('p', { pgNum: 4 })
  const io = await rados.openPool('p')
  await io.writeFull('a', new Uint8Array(1000).fill(1))
  for (const [daemon, entity] of [
    ['osd.1', 'osd.1'],
    ['mds.a', 'mds.a'],
    ['rgw.a', 'client.rgw.a'],
  ] as const) {
    const file = join(cluster.dir, daemon, 'keyring')
    const [before, old] = [await keyOf(entity), readFileSync(file, 'utf8')]
    const { code, stderr } = await cluster.run('cluster', 'rotate-key', daemon)
    expect([code, stderr]).toEqual([0, `${daemon} now uses its new key\n`])
    const after = await keyOf(entity)
    expect(after).not.toBe(before)
    expect(readFileSync(file, 'utf8')).toContain(`key = ${after}`)
    if (daemon !== 'osd.1') continue
    // The old one opens nothing any more.
    writeFileSync(`${file}.old`, old)
    const refused = await cluster.run('status', '--mon', cluster.monHosts.join(), '--keyring', `${file}.old`, '--name', entity)
    expect([refused.code, refused.stderr]).toEqual([13, expect.stringMatching(/not authenticated/)])
  }
  expect((await cluster.daemons()).every(({ state }) => state === 'running')).toBe(true)
  await cluster.waitForHealthOk()
  expect(await io.read('a')).toHaveLength(1000)
  expect((await cluster.run('cluster', 'rotate-key', 'mon.a')).stderr).toMatch(/monitors share one key/)
  await cluster.ok('cluster', 'kill', 'rgw.a')
  expect((await cluster.run('cluster', 'rotate-key', 'rgw.a')).stderr).toBe('rgw.a will use its new key when it starts\n')
  const pending = JSON.parse(await cluster.ok('auth', 'get', 'client.rgw.a', '--format', 'json'))[0].pending_key as string
  await cluster.ok('cluster', 'start', 'rgw.a')
  expect(await keyOf('client.rgw.a')).toBe(pending)
})

test('a key for one directory has it as its root, and is told so', async () => {
  await cluster.ok('fs', 'mkdir', '/part')
  const file = join(cluster.dir, 'part.keyring')
  writeFileSync(file, await cluster.ok('fs', 'authorize', 'cephfs', 'client.part', '/part', 'rw'))
  const own = ['--mon', cluster.monHosts.join(), '--keyring', file, '--name', 'client.part']
  expect(await cluster.run('fs', 'mkdir', '/part/a', ...own)).toMatchObject({ code: 13, stderr: expect.stringContaining('--root DIR') })
  expect(await cluster.run('fs', 'mkdir', '/a', '--root', '/part', ...own)).toMatchObject({ code: 0 })
  expect(await cluster.ok('fs', 'ls', '/part')).toBe('a/\n')
})

test('the administrator gets a new key, and keeps working', async () => {
  const before = readFileSync(join(cluster.dir, 'keyring'), 'utf8')
  await cluster.ok('cluster', 'rotate-key', 'client.admin')
  const key = await keyOf('client.admin')
  expect(before).not.toContain(key)
  expect(readFileSync(join(cluster.dir, 'keyring'), 'utf8')).toContain(key)
  // In one's own name, too, the new key is told before the old one ends.
  const file = join(cluster.dir, 'keyring')
  writeFileSync(file, await cluster.ok('auth', 'rotate', 'client.admin'))
  expect(await keyOf('client.admin')).not.toBe(key)
})

test('caps are enforced by name on the command line, and a removed client is out', async () => {
  const file = join(cluster.dir, 'limited.keyring')
  writeFileSync(file, await cluster.ok('auth', 'get-or-create', 'client.limited', 'mon', 'allow r', 'osd', 'allow r pool=p'))
  const as = (...args: string[]) => cluster.run(...args, '--keyring', file, '--name', 'client.limited')
  expect((await as('rados', '-p', 'p', 'get', 'a', '-')).code).toBe(0)
  expect((await as('rados', '-p', 'p', 'rm', 'a')).stderr).toMatch(
    /not permitted\nnote: the capabilities of client.limited may not allow this/,
  )
  expect((await as('osd', 'out', '0')).stderr).toMatch(/access denied/)
  const wrong = await cluster.run('auth', 'caps', 'client.limited', 'osd', 'allow everything')
  expect([wrong.code, wrong.stderr]).toEqual([22, expect.stringMatching(/osd capability parse failed, stopped at 'everything'/)])
  await cluster.ok('auth', 'rm', 'client.limited')
  expect((await as('rados', '-p', 'p', 'get', 'a', '-')).code).toBe(1)
})
