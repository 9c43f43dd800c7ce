// librados and the `rados` commands beyond reads and writes, on real processes: copies across pools, pool snapshots, locator keys, striped objects, and
// an object class of the program's own that reaches the OSDs as a module.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Cluster } from '../../cluster/mod.ts'
import type { CliIo } from '../../src/cli/common/io.ts'
import { radosTool } from '../../src/cli/rados/tool.ts'
import type { Rados } from '../../src/librados/mod.ts'
import { sessionOf } from '../support/cli-session.ts'

const GREETER = `export default {
  greeter: {
    greet: { write: false, run: async (object, input) => new TextEncoder().encode('hello ' + new TextDecoder().decode(input) + ', ' + object.size + ' bytes') },
    explode: { write: true, run: async () => { throw new TypeError('a bug') } },
  },
}`
const scratch = mkdtempSync(join(tmpdir(), 'sepiola-classes-'))
let cluster: Cluster
let rados: Rados
let written: Uint8Array | undefined
beforeAll(async () => {
  const module = join(scratch, 'greeter.mjs')
  writeFileSync(module, GREETER)
  cluster = await Cluster.start({ mons: 1, osds: 3, rgw: 0, mode: 'processes', store: 'memory', classes: [module] })
  rados = await cluster.connect()
  await rados.createPool('one', { pgNum: 4 })
  await rados.createPool('two', { pgNum: 4 })
})
afterAll(async () => {
  await rados?.close()
  await cluster?.stop()
  rmSync(scratch, { recursive: true, force: true })
})

/** What the command prints. */
async function run(line: string, input = ''): Promise<string> {
  let out = ''
  const cli = {
    out: (text: string | Uint8Array) => {
      out += typeof text === 'string' ? text : Buffer.from(text).toString()
    },
    err: () => {},
    readFile: async () => Buffer.from(input),
    writeFile: async (_path: string, data: Uint8Array) => {
      written = data
    },
    signal: new AbortController().signal,
    format: 'plain',
  } as unknown as CliIo
  expect(
    await radosTool.run(
      line.split(' '),
      sessionOf(cli, async () => rados),
    ),
  ).toBe(0)
  return out
}
const get = async (line: string): Promise<string> => {
  await run(line)
  return Buffer.from(written ?? []).toString()
}

test('copies, snapshots, locators, stripes and classes', async () => {
  await run('-p one put a -', 'first')
  await run('-p one setomapheader a head')
  expect(await run('-p one getomapheader a')).toContain('header (4 bytes) :')
  expect(await run('-p one mksnap before')).toBe('created pool one snap before\n')
  await run('-p one put a - --offset 2', 'XY')
  expect(await get('-p one get a -')).toBe('fiXYt')
  expect(await get('-p one -s before get a -')).toBe('first')
  expect(await run('-p one lssnap')).toMatch(/^1\tbefore\t\d{4}\.\d\d\.\d\d \d\d:\d\d:\d\d\n1 snaps\n$/)
  await run('-p one cp a b --target-pool two --target-nspace n')
  expect(await get('-p two -N n get b -')).toBe('fiXYt')
  expect(await run('-p one rollback a before')).toBe('rolled back pool one to snapshot before\n')
  expect(await get('-p one get a -')).toBe('first')
  await run('-p one rmsnap before')
  await expect(run('-p one -s before get a -')).rejects.toMatchObject({ code: 'ENOENT' })
  const io = await rados.openPool('one')
  await expect(io.createSelfManagedSnap()).rejects.toMatchObject({ code: 'EINVAL' })

  await run('-p one touch a 2026-01-31T12:00:00Z')
  expect(await run('-p one stat2 a')).toBe('one/a mtime 2026-01-31T12:00:00.000000+0000, size 5\n')
  await run('-p one --object-locator k put keyed -', 'by key')
  await expect(run('-p one get keyed -')).rejects.toMatchObject({ code: 'ENOENT' })
  expect(await get('-p one --object-locator k get keyed -')).toBe('by key')
  await run('cppool one two')
  expect(await get('-p two --object-locator k get keyed -')).toBe('by key')
  expect((await run('-p two ls --all')).split('\n').sort()).toEqual(['', '\ta', '\tkeyed\tk', 'n\tb'])
  const file = join(scratch, 'two.export')
  await run(`-p two export ${file}`)
  await expect(run(`-p two export ${file}`)).rejects.toMatchObject({ code: 'EEXIST' })
  await expect(run('purge two')).rejects.toThrow(/PERMANENTLY/)
  await run('purge two --yes-i-really-really-mean-it')
  expect(await run('-p two ls --all')).toBe('')
  expect(await run(`-p two import ${file} --dry-run`)).toContain('Would write n/b\n')
  expect(await run('-p two ls --all')).toBe('')
  expect((await run(`-p two import ${file}`)).split('\n').sort()).toEqual(['', 'Wrote a', 'Wrote keyed', 'Wrote n/b'])
  expect(await run(`-p two import ${file} --no-overwrite`)).toContain('Skipping existing keyed\n')
  expect(await get('-p two --object-locator k get keyed -')).toBe('by key')
  const { poolId } = await rados.openPool('two')
  const parts = await Promise.all([0, 1, 2, 3].map((seed) => run(`--pgid ${poolId}.${seed} ls --all`)))
  expect(parts.join('').split('\n').sort()).toEqual(['', '\ta', '\tkeyed\tk', 'n\tb'])
  await run('purge two --yes-i-really-really-mean-it')

  const big = 'x'.repeat(9 << 20)
  await run('-p two --striper put big -', big)
  expect(await run('-p two --striper stat big')).toMatch(/ size 9437184\n$/)
  expect((await get('-p two --striper get big -')) === big).toBe(true)
  expect((await run('-p two ls')).split('\n').filter((name) => /^big\.[0-9a-f]{16}$/.test(name))).toHaveLength(3)
  await run('-p two --striper rm big')

  const [said] = await io.operateRead('a', (op) => op.exec('greeter', 'greet', Buffer.from('you')))
  expect(Buffer.from(said).toString()).toBe('hello you, 5 bytes')
  await expect(io.exec('a', 'greeter', 'explode')).rejects.toMatchObject({ code: 'EIO' })
  expect(await get('-p one get a -')).toBe('first')
  expect(await io.poolStat()).toMatchObject({ name: 'one', degraded: 0, unfound: 0 })
  expect(await run('df')).toMatch(/^POOL_NAME +USED +OBJECTS .*\none +\d/)
  expect(await rados.inconsistentPgs('one')).toEqual([])
  expect(await rados.pingMonitor()).toMatchObject({ state: 'leader' })
  rados.serviceRegister('nfs', 'one', { hostname: 'here' })
  rados.serviceUpdateStatus({ exports: '3' })
  expect(() => rados.serviceRegister('nfs', 'two')).toThrow(/already/)
  const services = async (): Promise<unknown> =>
    JSON.parse(Buffer.from((await rados.monCommand({ prefix: 'service dump' })).out).toString()).services
  await expect
    .poll(services)
    .toMatchObject({ nfs: { daemons: { [rados.instanceId]: { metadata: { hostname: 'here' }, task_status: { exports: '3' } } } } })
  expect(rados.instanceId).toBeGreaterThan(0)
  let flushed = 0
  for (let i = 0; i < 50; i++) io.append('flushed', new Uint8Array(100)).then(() => flushed++)
  await io.flush()
  expect((await io.stat('flushed')).size).toBe(5000)
  expect(flushed).toBe(50)
  await io.omapSet('flushed', [
    ['a', 'x'],
    ['b', 'y'],
  ])
  expect(await io.omapGetKeys('flushed', { after: 'a' })).toEqual({ keys: ['b'], more: false })
  await expect(io.stat('nothing')).rejects.toThrow('one/nothing: (2) No such file or directory')
  await io.applicationEnable('mine')
  await io.applicationMetadataSet('mine', 'colour', 'blue')
  await io.applicationMetadataSet('mine', 'size', 'small')
  await io.applicationMetadataRemove('mine', 'size')
  expect(io.applicationList()).toContain('mine')
  expect([...io.applicationMetadata('mine')]).toEqual([['colour', 'blue']])
  expect(() => io.applicationMetadata('other')).toThrow(/not enabled/)
})

test('much more than a session holds can be asked for at a time, and an object as large as there may be in one piece', async () => {
  const io = await rados.openPool('one')
  const bytes = 64 << 20
  await io.writeFull('large', new Uint8Array(bytes).fill(1))
  await io.write('large', new Uint8Array(bytes).fill(2), bytes)
  const whole = await io.read('large')
  expect([whole.length, whole[bytes - 1], whole[bytes]]).toEqual([2 * bytes, 1, 2])
  // All from one OSD: 768 MiB, over ms_max_send_queue_bytes.
  const lengths = await Promise.all(Array.from({ length: 12 }, async () => (await io.read('large', { length: bytes })).length))
  expect(lengths).toEqual(Array.from({ length: 12 }, () => bytes))
  await io.remove('large')
})
