// `sepiola join` and `leave` on loopback, with an in-process first machine: failures, repeated runs and shutdowns.
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { issue, makeAuthority, type TlsFiles } from '../../src/datadir/certificates.ts'
import type { Rados } from '../../src/librados/mod.ts'
import type { MachineRow } from '../../src/mon/types.ts'
import { makeCertificates } from '../support/certificates.ts'
import { disks, obstacles, type Site, treeOf, writeDeep } from '../support/directory-fixtures.ts'
import { exited, program, run, sepiola, sepiolaOk, spawn } from '../support/program.ts'
import { Cluster } from '../support/shipped.ts'
import { run as typed } from '../unit/cli/run-offline.ts'

const ANY_PORTS = ['--port-base', '0', '--s3-port', '0']
let folder: string
let first: Cluster
let rados: Rados
let token: string
const at = (name: string): string => join(folder, name)

async function ask<T>(prefix: string, args: object = {}): Promise<T> {
  const { rc, outs, out } = await rados.monCommand({ prefix, ...args, format: 'json' })
  if (rc < 0) throw new Error(outs)
  return JSON.parse(new TextDecoder().decode(out) || 'null')
}
const newToken = async (args: object = {}): Promise<string> => (await ask<{ token: string }>('machine token create', args)).token
const machines = async (): Promise<string[]> => (await ask<MachineRow[]>('machine ls')).map(({ name, daemons }) => `${name}: ${daemons}`)
const ALONE = ['one: mon.a,osd.0']

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'sepiola-join-'))
  first = await Cluster.start({ dir: at('first'), machine: 'one', tls: true, osds: 1, rgw: 0 })
  rados = await first.connect()
  token = await newToken()
})
afterAll(async () => {
  for (const name of readdirSync(folder))
    if (name !== 'first' && existsSync(at(`${name}/cluster.json`))) await sepiola(['down', '--dir', at(name)])
  await rados?.close()
  await first?.stop()
  rmSync(folder, { recursive: true, force: true })
})

test.each([
  ['join', /requires --token TOKEN, or --mon HOST:PORT with --keyring FILE/],
  ['join --token abc', /does not begin with 'sepiola1-'/],
  ['join --token sepiola1-abcdefgh', /mistyped or truncated/],
  ['join --token a --keyring b', /only one of --token, --token-file and --keyring/],
  ['join --mon a:b:c --keyring b', /invalid monitor address/],
  ['join --mon a --keyring b --osds 0', /at least one daemon/],
  ['join --mon a --keyring b --machine a.b', /invalid machine name/],
  ['join --host 0.0.0.0', /cannot use 0\.0\.0\.0 as the host/],
  ['up --host ::', /cannot use :: as the host/],
  ['up --host 10.0.0.1:6789', /without a port/],
  ['up --host 10.0.0.300', /invalid host/],
  ['up --tls --no-tls', /--tls cannot be used with --no-tls/],
  ['up --s3-host a:b', /invalid S3 host 'a:b'/],
  ['up --dashboard-password short', /8 characters/],
  ['dashboard --dashboard-origin ftp://a', /https:\/\/NAME/],
])('`%s` is wrong usage', async (line, sentence) => {
  expect(await typed(line)).toEqual({ code: 2, said: expect.stringMatching(sentence) })
})

test('a join that is refused says why, and leaves nothing here or at the monitors', async () => {
  const [revoked, expired, forOsds] = [await newToken(), await newToken({ ttl: '1s' }), await newToken({ kinds: 'osd' })]
  await ask('machine token rm', { id: revoked })
  await using other = await Cluster.start({ tls: true, osds: 1, rgw: 0 })
  const taken = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1')
  await once(taken, 'listening')
  const { port } = taken.address() as { port: number }
  await vi.waitFor(async () => expect(await ask('machine token ls')).toHaveLength(2), { timeout: 20_000, interval: 200 })
  const refusal = async (words: string): Promise<string> => {
    const { code, said } = await typed(`join --dir ${at('refused')} --port-base 0 --detach ${words}`)
    expect([code, existsSync(at('refused'))], said).toEqual([1, false])
    return said
  }
  expect(await refusal(`--token ${revoked}`)).toMatch(/has been revoked/)
  expect(await refusal(`--token ${expired}`)).toMatch(/expired at/)
  expect(await refusal(`--token ${forOsds} --mons 1`)).toMatch(/does not allow monitors/)
  expect(await refusal(`--token ${token} --machine one`)).toMatch(/a machine .* named one already exists/)
  expect(await refusal(`--token ${token} --no-tls`)).toMatch(/cannot join with TLS disabled: the cluster uses TLS/)
  expect(await refusal(`--token ${token} --rgw 1 --s3-port ${port}`)).toMatch(/is in use/)
  expect(await refusal(`--token ${token} --mon ${other.monHosts[0]}`)).toMatch(/certificate from a different CA/)
  expect(await refusal(`--mon ${first.monHosts[0]} --keyring ${other.dir}/keyring --tls-ca ${first.dir}/tls/ca.pem`)).toMatch(
    /rejected the key/,
  )
  expect(await refusal(`--mon ${first.monHosts[0]} --keyring ${at('none')}`)).toMatch(/cannot read keyring/)
  await new Promise((resolve) => taken.close(resolve))
  expect(await refusal(`--token ${token} --mon 127.0.0.1:${port}`)).toMatch(/connection refused/)
  expect((await typed(`join --dir ${first.dir} --token ${token}`)).said).toMatch(/holds its own cluster/)
  expect(await machines()).toEqual(ALONE)
})

test('a machine whose daemon cannot start is taken back', async () => {
  writeFileSync(at('broken.mjs'), 'throw new Error("not today")')
  const broken = ['--osds', '1', '--option', `osd_class_modules=${at('broken.mjs')}`]
  const { code, stderr } = await sepiola(['join', '--dir', at('broken'), '--token', token, ...broken, ...ANY_PORTS, '--detach'])
  expect([code, stderr]).toEqual([1, expect.stringMatching(/not today[\s\S]*this machine has not joined/)])
  expect([readdirSync(at('broken')), await machines(), await ask('osd ls')]).toEqual([[], ALONE, [0]])
})

test('a machine that joins in the foreground stops at Ctrl-C, restarts without its token, grows, and leaves without data loss', async () => {
  await rados.createPool('data', { pgNum: 8 })
  const io = await rados.openPool('data')
  const names = Array.from({ length: 20 }, (_, i) => `object${i}`)
  for (const name of names) await io.writeFull(name, Buffer.from(name))
  const dir = ['--dir', at('second')]
  const words = ['join', ...dir, '--machine', 'two', '--osds', '1', ...ANY_PORTS]
  const child = spawn(process.execPath, [program, ...words], { env: { ...process.env, SEPIOLA_TOKEN: token } })
  let said = ''
  child.stderr.on('data', (chunk) => {
    said += chunk
    if (said.includes('Ctrl-C') && !child.killed) child.kill('SIGINT')
  })
  expect(await exited(child), said).toBe(0)
  expect(await sepiolaOk(['cluster', 'ls', ...dir])).toMatch(/osd\.1 +- +stopped/)
  // No user had asked for a single replica.
  expect(await ask('osd pool get', { pool: 'data', var: 'size' })).toMatchObject({ size: 2 })

  await sepiolaOk([...words, '--token-file', at('gone'), '--detach'])
  expect(await sepiolaOk(['cluster', 'add-osd', ...dir])).toBe('osd.2\n')
  expect(await machines()).toEqual([...ALONE, 'two: osd.1,osd.2'])
  const denied = await sepiola(['rados', '-p', 'data', 'stat', 'object0', ...dir])
  expect([denied.code, denied.stderr]).toEqual([1, expect.stringMatching(/joined with a token/)])

  expect((await typed(`leave ${dir.join(' ')}`)).said).toMatch(/pool 'data' needs 2 OSDs, but only 1 would remain/)
  await first.addOsd()
  await sepiolaOk(['leave', ...dir])
  expect([readdirSync(at('second')), await machines(), await ask('osd ls')]).toEqual([[], ['one: mon.a,osd.0,osd.3'], [0, 3]])
  for (const name of names) expect(Buffer.from(await io.read(name)).toString()).toBe(name)
})

test('`join` without flags gives an interrupted join its disk and its monitor, and then forgets the token', async () => {
  await using cluster = await Cluster.start({ machine: 'one', osds: 1, rgw: 0, store: 'block' })
  const own = (await sepiolaOk(['machine', 'token', 'create', '--dir', cluster.dir])).trim()
  const dir = ['--dir', at('resumed')]
  mkdirSync(at('disk'))
  const words = ['join', ...dir, '--token', own, '--machine', 'two', '--mons', '1', '--disk', 'disk', ...ANY_PORTS]
  const child = spawn(process.execPath, [program, ...words], { cwd: folder })
  await expect.poll(() => existsSync(at('resumed/cluster.json')), { interval: 1 }).toBe(true)
  child.kill('SIGKILL')
  await exited(child)
  expect((await sepiola(['up', ...dir, '--detach'])).stderr).toContain("this machine's join is unfinished")
  await sepiolaOk(['down', ...dir])

  const request = readFileSync(at('resumed/joining.json'))
  writeFileSync(at('resumed/joining.json'), request.subarray(0, 20))
  expect((await typed(`join ${dir.join(' ')}`)).said).toContain("joining.json is damaged: delete it, then repeat 'sepiola join'")
  writeFileSync(at('resumed/joining.json'), request)

  await sepiolaOk(['join', ...dir, '--detach'])
  expect(await sepiolaOk(['cluster', 'ls', ...dir])).toMatch(/mon\.two-a +\d+ +running\nosd\.1 +\d+ +running/)
  expect(readdirSync(at('disk'))).toEqual(['sepiola-osd'])
  expect(readdirSync(at('resumed')).join()).not.toContain('joining')
})

test("with a user's certificates a machine brings its own, at each start", async () => {
  const authority = makeAuthority('mine')
  const filesOf = (name: string, files: TlsFiles): TlsFiles => {
    for (const [file, text] of Object.entries(files)) writeFileSync(at(`${name}-${file}.pem`), text)
    return { ca: at(`${name}-ca.pem`), cert: at(`${name}-cert.pem`), key: at(`${name}-key.pem`) }
  }
  const flagsOf = ({ cert, key }: TlsFiles): string => `--tls-cert ${cert} --tls-key ${key}`
  await using cluster = await Cluster.start({ machine: 'one', tls: filesOf('one', issue(authority, ['127.0.0.1'])), osds: 1, rgw: 0 })
  const line = `join --dir ${at('own')} --mon ${cluster.monHosts[0]} --keyring ${cluster.dir}/keyring --machine two --osds 1 --port-base 0 --detach`
  expect((await typed(line)).said).toMatch(/pass a certificate .* with --tls-cert/)
  expect((await typed(`${line} ${flagsOf(filesOf('foreign', makeCertificates('theirs', ['127.0.0.1'])))}`)).said).toMatch(/not signed by/)
  const own = flagsOf(filesOf('own', issue(authority, ['127.0.0.1'])))
  for (const _start of [1, 2]) {
    await sepiolaOk(`${line} ${own}`.split(' '))
    expect((await cluster.status()).osdmap.num_up_osds).toBe(2)
    await sepiolaOk(['down', '--dir', at('own')])
  }
  await using admin = await cluster.connect()
  expect((await admin.monCommand({ prefix: 'machine rm', name: 'two', yes_i_really_mean_it: true })).rc).toBe(0)
  expect((await typed(`up --dir ${at('own')} --detach`)).said).toMatch(/has been removed from the cluster/)
})

test('join, add-osd and leave refuse foreign files by name, and keep a linked disk and other files', async () => {
  await using cluster = await Cluster.start({ machine: 'one', osds: 1, size: 1, rgw: 0 })
  const dir = at('planted')
  const siteOf = (daemon: string): Site => ({
    path: join(dir, daemon),
    outside: mkdtempSync(at('outside-')),
    ofAnotherCluster: join(cluster.dir, 'osd.0'),
  })
  const expectRefused = async (line: string, daemon: string): Promise<void> => {
    // The copy of a small file changes whenever the file is written, even with the same content.
    const look = async () => [treeOf(dir, /^(run|log|osd\.1)$|\.00000000-/), (await cluster.status()).osdmap.num_osds]
    for (const [obstacle, plant] of Object.entries(obstacles)) {
      const planted = plant(siteOf(daemon))
      try {
        const before = [planted.look(), await look()]
        expect((await typed(`${line} --dir ${dir}`)).said, `${line}: ${obstacle}`).toContain(join(dir, daemon))
        expect([planted.look(), await look()], `${line}: ${obstacle}`).toEqual(before)
      } finally {
        planted.uproot()
      }
    }
  }
  const line = `join --mon ${cluster.monHosts[0]} --keyring ${cluster.dir}/keyring --machine two --osds 1 --mds 1 --port-base 0 --detach`
  await expectRefused(line, 'osd.1')
  const disk = disks['a linked disk']?.(siteOf('osd.1'))
  const before = disk?.look()
  await sepiolaOk([...line.split(' '), '--dir', dir])
  await expectRefused('cluster add-osd', 'osd.2')
  await expectRefused('leave', readdirSync(dir).find((name) => name.startsWith('mds.')) as string)
  const copy = `${dir}-copy`
  await run('cp', ['-aL', dir, copy])
  onTestFinished(() => rmSync(copy, { recursive: true }))
  expect((await typed(`leave --dir ${copy}`)).said).toContain('seems to be a copy')
  for (const name of ['notes.txt', 'osd.9.log']) writeDeep(join(dir, 'log', name))
  await sepiolaOk(['leave', '--dir', dir])
  expect([disk?.look(), readdirSync(dir), readdirSync(join(dir, 'osd.1'))]).toEqual([before, ['log', 'osd.1'], ['lost+found']])
  expect(readdirSync(join(dir, 'log'))).toEqual(['notes.txt', 'osd.9.log'])
})
