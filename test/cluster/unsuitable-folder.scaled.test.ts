// A wrong owner, a missing permission and an unsuitable file system are named with a remedy that works, and never as damage.
import { chmodSync, chownSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { Cluster } from '../../cluster/mod.ts'
import { copyPathOf } from '../../src/datadir/copies/names.ts'
import { hasProgram, program, type RunResult, run } from '../support/program.ts'
import { runCommandInside } from '../support/run-command.ts'
import { atLeast } from '../support/size.ts'
import { whyNoDisk } from '../support/small-disk.ts'

const USER = 65_534
const isRoot = process.getuid?.() === 0
const parent = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
chmodSync(parent, 0o755)
afterAll(() => rmSync(parent, { recursive: true, force: true }))

const BLAMES_DATA = /repair|damaged|delete|restore|not mounted/
const UP = 'up --mons 1 --osds 1 --mds 0 --rgw 0 --no-dashboard --port-base 0 --detach'.split(' ')

const asUser = (...args: string[]): Promise<RunResult> =>
  run('setpriv', [`--reuid=${USER}`, `--regid=${USER}`, '--clear-groups', process.execPath, program, ...args], { env: { HOME: '/' } })
const canBeUser = isRoot && (await hasProgram('setpriv')) && (await asUser('--version')).code === 0

describe.runIf(canBeUser)('for a user other than root', () => {
  const dir = join(parent, 'cluster')
  beforeAll(async () => {
    mkdirSync(dir)
    chownSync(dir, USER, USER)
    expect(await asUser(...UP, '--dir', dir)).toMatchObject({ code: 0 })
    await asUser('down', '--dir', dir)
  })
  afterAll(() => asUser('down', '--dir', dir))

  const OBSTACLES = {
    'owned by user 0': (path: string) => chownSync(path, 0, 0),
    'has the mode 0000': (path: string) => chmodSync(path, 0),
  }
  /** One path of each kind below a folder, including the folder. The tables in `recovery` are second names of other paths. */
  function pathsIn(folder: string): string[] {
    const all = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
      (name) => !name.endsWith(copyPathOf('')) && !/recovery.*ldb$/.test(name),
    )
    const kinds = new Map(all.map((name) => [name.replaceAll(/\d/g, ''), join(folder, name)]))
    return [
      folder,
      ...[...kinds.values()].filter((path) => atLeast('release') || statSync(path).isDirectory() || /\.ldb$|^block$/.test(basename(path))),
    ]
  }
  async function expectNamed(path: string, n: number, ...command: string[]): Promise<void> {
    const [cause, obstruct] = Object.entries(OBSTACLES)[n % 2] as [string, (path: string) => void]
    obstruct(path)
    const { code, stdout, stderr } = await asUser(...command)
    expect([code > 0, stderr], path).toEqual([true, expect.stringMatching(new RegExp(`${path} (is )?${cause}`))])
    expect(stdout + stderr).not.toMatch(BLAMES_DATA)
    const [remedy = ''] = /ch(own|mod) -R .*/.exec(stderr) ?? []
    expect(await run('sh', ['-c', remedy]), stderr).toMatchObject({ code: 0 })
  }

  test.each(['osd.0', 'mon.a'])('fsck names every closed file and folder of %s', async (daemon) => {
    const folder = join(dir, daemon)
    for (const [n, path] of pathsIn(folder).entries()) await expectNamed(path, n, 'objectstore', 'fsck', folder)
    expect(await asUser('objectstore', 'fsck', folder)).toMatchObject({ code: 0 })
  })

  test("root cannot start another user's cluster", async () => {
    for (const command of [UP, ['service', 'run']])
      expect((await runCommandInside([...command, '--dir', dir])).stderr).toContain(`sudo -u '#${USER}'`)
  })

  test('salvage names every closed file and folder of an OSD', async () => {
    for (const [n, path] of pathsIn(join(dir, 'osd.0')).entries()) await expectNamed(path, n, 'salvage', dir, join(parent, 'out'))
  })

  test('doctor names a closed folder, also if it hides the cluster', async () => {
    for (const [name, undo] of [
      ['osd.0', 0o700],
      ['.', statSync(dir).mode],
    ] as const) {
      const path = join(dir, name)
      chmodSync(path, 0)
      const { code, stdout } = await asUser('doctor', '--dir', dir)
      chmodSync(path, undo)
      expect([code, stdout]).toEqual([1, expect.stringMatching(new RegExp(`^error +permissions .*${path} has the mode 0000`, 'm'))])
      expect(stdout).not.toMatch(BLAMES_DATA)
    }
  })

  test('the start and other commands name them too, and the remedies work', async () => {
    const closed = ['.', 'cluster.json', 'run', 'mon.a/store.db/CURRENT', 'mon.a', 'keyring']
    for (const [n, name] of closed.entries()) await expectNamed(join(dir, name), n, ...UP, '--dir', dir)
    await expectNamed(join(dir, 'cluster.json'), 0, 'status', '--dir', dir)
    chownSync(join(dir, 'osd.0'), 0, 0)
    const { code, stderr } = await asUser(...UP, '--dir', dir)
    expect([code, stderr]).toEqual([0, expect.stringMatching(/osd\.0 could not start: .*osd\.0 is owned by user 0/)])
    expect(stderr).not.toMatch(BLAMES_DATA)
    await asUser('cluster', 'kill', 'osd.0', '--dir', dir)
    chmodSync(join(dir, 'osd.0'), 0o700)
    const replaced = await asUser('cluster', 'replace-osd', 'osd.0', '--dir', dir)
    expect([replaced.code > 0, replaced.stderr]).toEqual([true, expect.stringMatching(/osd\.0 is owned by user 0/)])
  })

  test('a server names a closed key of its gateway, and advises its own command', async () => {
    const folder = join(parent, 'server')
    mkdirSync(folder)
    await (await Cluster.start({ dir: join(folder, '.sepiola'), mons: 1, osds: 1, mds: 0, rgw: 1, store: 'block' })).stop()
    await run('chown', ['-R', `${USER}:${USER}`, folder])
    chownSync(join(folder, '.sepiola', 'rgw.a', 'keyring'), 0, 0)
    const { code, stdout, stderr } = await asUser('server', folder, '--address', '127.0.0.1:0')
    expect([code > 0, stdout + stderr]).toEqual([
      true,
      expect.stringMatching(/keyring is owned by user 0.*start it with 'sepiola server /s),
    ])
    expect(stderr).toContain('sepiola: the S3 gateway could not start')

    chownSync(join(folder, '.sepiola', 'rgw.a', 'keyring'), USER, USER)
    chmodSync(join(folder, '.sepiola', 'osd.0'), 0)
    const closed = await asUser('server', folder, '--address', '127.0.0.1:0')
    expect(closed.stderr).toContain('osd.0 has the mode 0000')
    expect(closed.stderr).not.toMatch(/^warning: .*EACCES/m)

    chmodSync(join(folder, '.sepiola', 'osd.0'), 0o700)
    chmodSync(folder, 0o300)
    expect((await asUser('doctor', '--dir', folder)).stdout).toMatch(new RegExp(`^error +permissions .*${folder} has the mode 0300`, 'm'))
  })

  test('one remedy repairs a whole tree that has become read-only', async () => {
    const home = join(parent, 'read-only')
    const [own, target, passphrase] = ['cluster', 'backups', 'passphrase'].map((name) => join(home, name)) as [string, string, string]
    mkdirSync(home)
    writeFileSync(passphrase, 'a long passphrase\n')
    await run('chown', ['-R', `${USER}:${USER}`, home])
    const backup = ['backup', 'create', target, '--passphrase-file', passphrase]
    async function expectOneRemedy(tree: string, command: string[], cause: string): Promise<void> {
      await run('chmod', ['-R', 'a-w', tree])
      const { stderr } = await asUser(...command, '--dir', own)
      expect(stderr).toContain(cause)
      expect(stderr).toContain('has the mode 0500')
      expect(await run('sh', ['-c', /chmod -R .*/.exec(stderr)?.[0] ?? 'false']), stderr).toMatchObject({ code: 0 })
      expect(await asUser(...command, '--dir', own)).toMatchObject({ code: 0 })
    }
    try {
      expect(await asUser(...UP, '--dir', own)).toMatchObject({ code: 0 })
      expect(await asUser(...backup, '--dir', own)).toMatchObject({ code: 0 })
      await expectOneRemedy(target, backup, `cannot use ${target}`)
      await expectOneRemedy(own, ['down'], 'has stopped, but its pid file cannot be removed')
    } finally {
      await run('chmod', ['-R', 'u+w', home])
      await asUser('down', '--dir', own)
    }
  })
})

describe.runIf(isRoot && (await whyNoDisk('tmpfs')) === undefined)('on a mounted file system', async () => {
  /** Runs a script in namespaces of its own, which end its mounts and processes. `up` and `sepiola` work on a cluster in `mnt`. */
  function inNamespace(script: string): Promise<RunResult> {
    const cwd = mkdtempSync(join(parent, 'mount-'))
    const functions = `node=$0 program=$1; sepiola() { "$node" "$program" "$@"; }; up() { sepiola ${UP.join(' ')} --dir mnt/c; }`
    const shell = ['sh', '-c', `${functions}; mkdir disk mnt; ${script}`, process.execPath, program]
    return run('unshare', ['--mount', '--pid', '--fork', '--kill-child', '--mount-proc', ...shell], { cwd })
  }

  test('a read-only file system is named by the start and by fsck', async () => {
    const prepare = 'mount -t tmpfs tmpfs mnt && up && sepiola down --dir mnt/c && mount -o remount,ro mnt'
    const { stdout, stderr } = await inNamespace(
      `(${prepare} && echo prepared) 2>&1; up; for d in osd.0 mon.a; do sepiola objectstore fsck mnt/c/$d; done`,
    )
    expect(stdout).toMatch(/^prepared$/m)
    expect(
      stderr
        .trim()
        .split('\n')
        .filter((line) => line.includes('Its file system is read-only')),
      stderr,
    ).toHaveLength(3)
    expect(stderr).not.toMatch(BLAMES_DATA)
  })

  const DOCTOR = 'SEPIOLA_ADDRESS=127.0.0.1:0 sepiola doctor --dir mnt/c'
  test('doctor names a small file system in memory, and a low limit on open files', async () => {
    const { code, stdout } = await inNamespace(`mount -t tmpfs -o size=8M tmpfs mnt; ulimit -n 1024; ${DOCTOR}`)
    expect([code, stdout]).toEqual([1, expect.stringMatching(/^warning .* is on tmpfs.*^error .* of 8 MiB free.*^warning .* 1024 files/ms)])
  })

  const hasMergerfs = (await inNamespace('mergerfs "$PWD/disk" mnt')).code === 0
  test.runIf(hasMergerfs)('doctor finds that memory maps fail, and leaves nothing behind', async () => {
    const { stdout } = await inNamespace(`mergerfs -o cache.files=off "$PWD/disk" mnt; ${DOCTOR}; echo "left: $(ls -A disk)"`)
    expect(stdout).toMatch(/^error +file system .*\(mmap\).*^left: $/ms)
  })

  test.runIf(hasMergerfs)('mergerfs without memory maps is named, and works with the mount option in the message', async () => {
    const mount = (option: string): string => `mergerfs -o ${option} "$PWD/disk" mnt`
    const { code, stderr } = await inNamespace(`${mount('cache.files=off')}; up; umount mnt; ${mount('cache.files=auto-full')}; up`)
    expect([code, stderr]).toEqual([
      0,
      expect.stringContaining('(mmap), which the metadata store needs. Mount mergerfs with cache.files=auto-full'),
    ])
    expect(stderr).not.toMatch(BLAMES_DATA)
  })
})
