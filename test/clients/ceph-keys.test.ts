// Keys of the type aes256k with the programs of a Ceph that knows them: 19.2.6, 20.2.4 or later.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { cephRelease } from '../support/ceph-peer/releases.ts'
import { CephPrograms, lacks } from '../support/ceph-programs.ts'
import { run, sepiolaOk } from '../support/program.ts'
import { Cluster } from '../support/shipped.ts'

const release = cephRelease(20)
if (!release.isMissing) vi.stubEnv('PATH', dirname(release.program('ceph')) + delimiter + process.env['PATH'])

async function lacksAes256k(): Promise<boolean> {
  if (await lacks('ceph', 'rados', 'ceph-authtool')) return true
  const isTooOld = (await run('ceph-authtool', ['--gen-print-key', '--key-type', 'aes256k'])).code !== 0
  if (isTooOld) process.stderr.write('tests with aes256k keys are skipped: the Ceph on PATH is too old\n')
  return isTooOld
}

const CAPS = ['mon', 'allow r', 'osd', 'allow rw pool=data', 'mgr', 'allow r']

describe.skipIf(await lacksAes256k())("Ceph 20's programs", () => {
  let scratch: string
  let cluster: Cluster
  let ceph: CephPrograms
  beforeAll(async () => {
    scratch = mkdtempSync(join(tmpdir(), 'sepiola-keys-'))
    cluster = await Cluster.start({ osds: 1, mds: 1, rgw: 0 })
    ceph = new CephPrograms(cluster.dir)
    await ceph.ok('ceph', 'osd', 'pool', 'create', 'data', '1')
  })
  afterAll(async () => {
    await cluster?.stop()
    rmSync(scratch, { recursive: true, force: true })
  })

  const keyring = (id: string): string => join(scratch, id)
  const as = (id: string): string[] => ['--name', `client.${id}`, '--keyring', keyring(id)]
  async function expectAccess(id: string): Promise<void> {
    for (const mode of ['crc', 'secure']) {
      const flags = [...as(id), '--ms-mon-client-mode', mode, '--ms-client-mode', mode]
      expect(await ceph.run('rados', [...flags, '-p', 'data', 'put', id, '-'], { input: mode })).toMatchObject({ code: 0, stderr: '' })
      expect(await sepiolaOk(['--dir', cluster.dir, ...as(id), 'rados', '-p', 'data', 'get', id, '-'])).toBe(mode)
    }
    expect(await ceph.ok('ceph', ...as(id), 'pg', 'stat')).toContain('pgs')
  }

  test.each([
    ['aes', 'AQ'],
    ['aes256k', 'Ag'],
  ])('request a key of the type %s and work with it', async (type, start) => {
    await ceph.ok('ceph', 'auth', 'get-or-create', `client.${type}`, ...CAPS, '--key-type', type, '-o', keyring(type))
    expect(readFileSync(keyring(type), 'utf8')).toContain(`key = ${start}`)
    await expectAccess(type)
  })

  test('mount a file system with an aes256k key from fs authorize', async ({ skip }) => {
    skip((await run('python3', ['-c', 'import cephfs'])).code !== 0, "it needs that Ceph's python3 with the module cephfs")
    await ceph.ok('ceph', 'fs', 'authorize', 'cephfs', 'client.files', '/', 'rw', '--key-type', 'aes256k', '-o', keyring('files'))
    expect(readFileSync(keyring('files'), 'utf8')).toContain('key = Ag')
    const script = `import cephfs, sys
with cephfs.LibCephFS(conffile='', auth_id='files', conf={'keyring': sys.argv[1], 'ms_client_mode': 'secure'}) as fs:
    file = fs.open('/note', 'w', 0o644)
    fs.write(file, b'hello', 0)
    fs.close(file)`
    await ceph.ok('python3', '-c', script, keyring('files'))
    expect(await sepiolaOk(['--dir', cluster.dir, ...as('files'), 'fs', 'cat', '/note'])).toBe('hello')
  })

  test('work with an imported key of their own, until a pending key replaces it', async () => {
    const caps = CAPS.flatMap((word, i) => (i % 2 === 0 ? ['--cap', word] : [word]))
    await ceph.ok('ceph-authtool', '--create-keyring', keyring('own'), '--gen-key', '--name', 'client.own', ...caps)
    const connects = async (): Promise<boolean> => (await ceph.run('rados', [...as('own'), 'lspools'])).code === 0
    expect(await connects()).toBe(false)
    await ceph.ok('ceph', 'auth', 'import', '-i', keyring('own'))
    await expectAccess('own')

    const earlier = readFileSync(keyring('own'))
    await ceph.ok('ceph', 'auth', 'get-or-create-pending', 'client.own', '-o', keyring('own'))
    expect(readFileSync(keyring('own'), 'utf8')).toContain('key = Ag')
    expect(await connects()).toBe(true)
    writeFileSync(keyring('own'), earlier)
    await expect.poll(connects).toBe(false)
  })
})
