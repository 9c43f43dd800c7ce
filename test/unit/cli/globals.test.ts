// Global options before a command, as in `ceph`, and the exit status of commands.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'
import { main } from '../../../src/cli/command.ts'
import { credentialsOf, withConf } from '../../../src/cli/common/conf.ts'
import { type CliIo, UsageError } from '../../../src/cli/common/io.ts'
import { failedCode, takeGlobals } from '../../../src/cli/top-level.ts'
import { runCommandInside } from '../../support/run-command.ts'

let dir: string
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), 'sepiola-globals-'))
})
afterAll(() => rmSync(dir, { recursive: true }))

const take = (line: string): ReturnType<typeof takeGlobals> => takeGlobals(line.split(' '), {})
async function run(...argv: string[]): Promise<{ code: number; said: string }> {
  let said = ''
  const say = (text: string | Uint8Array): void => void (said += text)
  const io = { format: 'plain', signal: new AbortController().signal, out: say, err: say } as unknown as CliIo
  const code = await main(argv, { SEPIOLA_DIR: join(dir, 'none') }, () => io)
  return { code, said }
}

describe("Ceph's options", () => {
  test.each<[line: string, globals: object, rest: string]>([
    ['--connect-timeout 5 status', { connectTimeoutMs: 5000 }, 'status'],
    ['status --connect-timeout=5', { connectTimeoutMs: 5000 }, 'status'],
    ['--id backup -k file -m a:1 osd tree', { name: 'client.backup', keyring: 'file', mon: 'a:1' }, 'osd tree'],
    ['--user backup -n client.other health', { name: 'client.other' }, 'health'],
    ['--cluster ceph -c my.conf --verbose df', { conf: 'my.conf', verbose: true }, 'df'],
    ['-f json-pretty -s', { format: 'json-pretty' }, 'status'],
    ['-s -f json', { format: 'json' }, 'status'],
    ['-w', { watch: { channel: 'cluster', level: 'info' } }, ''],
    ['-W audit', { watch: { channel: 'audit', level: 'info' } }, ''],
    ['--watch-channel=* --watch-debug', { watch: { channel: '*', level: 'debug' } }, ''],
    ['-o map osd getcrushmap', {}, 'osd getcrushmap -o map'],
    ['-i - auth import', {}, 'auth import -i -'],
    ['rados --id backup -p x ls', { name: 'client.backup' }, 'rados -p x ls'],
    ['rbd -i backup ls', { name: 'client.backup' }, 'rbd ls'],
    ['rbd -c my.conf --pool x ls', { conf: 'my.conf' }, 'rbd --pool x ls'],
    ['osd out 0 --conf=my.conf', { conf: 'my.conf' }, 'osd out 0'],
    ['status --conf my.conf', { conf: 'my.conf' }, 'status'],
    // Behind the command they belong to it.
    ['osd new --id 3', { name: 'client.admin' }, 'osd new --id 3'],
    ['server data --conf my.conf', { conf: undefined }, 'server data --conf my.conf'],
    ['crushtool -i map -c text', { conf: undefined }, 'crushtool -i map -c text'],
    ['fs serve --user someone', { name: 'client.admin' }, 'fs serve --user someone'],
    ['rados -p x get a - -s snap', {}, 'rados -p x get a - -s snap'],
  ])('%s', (line, globals, rest) => {
    const taken = take(line)
    expect(taken.globals).toMatchObject(globals)
    expect(taken.rest.join(' ')).toBe(rest)
  })

  test.each([
    ['--cluster backup status', '--dir DIR'],
    ['--admin-daemon /run/x.asok perf dump', 'sepiola tell DAEMON COMMAND'],
    ['--setuser ceph status', '--setuser'],
    ['--connect-timeout soon status', "invalid value 'soon' for --connect-timeout: expected an integer"],
    ['-f xml status', 'plain, json or json-pretty'],
    ['--connect-timeout', '--connect-timeout requires a value'],
  ])('%s is refused in a sentence', (line, sentence) => {
    expect(() => take(line)).toThrow(UsageError)
    expect(() => take(line)).toThrow(sentence)
  })

  test('an unknown option gets a suggestion', async () => {
    expect(await run('--conect-timeout', '5', 'status')).toEqual({
      code: 2,
      said: "sepiola: unknown option '--conect-timeout'; did you mean '--connect-timeout'?",
    })
  })

  test('the commands that work on Ceph accept --conf and --id anywhere, and --protocol selects the protocol', async () => {
    for (const command of ['rados -p data ls', 'rbd serve disk', 'locate rbd:disk'])
      expect(take(`${command} --conf site.conf --id app --protocol ceph`)).toMatchObject({
        globals: { conf: 'site.conf', name: 'client.app', protocol: 'ceph' },
        rest: command.split(' '),
      })
    expect(() => take('status --protocol v2')).toThrow('expected ceph or sepiola')
    expect(await run('down', '--dir', dir, '--protocol', 'ceph')).toEqual({
      code: 2,
      said: "sepiola: 'down' cannot be used with --protocol ceph",
    })
  })

  test("a ceph.conf without a key uses the data directory's, and the directory's commands refuse another cluster's file", async () => {
    await using cluster = await Cluster.start({ dir: join(dir, 'data'), mons: 1, osds: 1, rgw: 0 })
    const conf = join(dir, 'other.conf')
    const sepiola = (...words: string[]) => runCommandInside(['--dir', cluster.dir, ...words])
    writeFileSync(conf, (await sepiola('config', 'generate-minimal-conf')).stdout)
    for (const flags of [[], ['--protocol', 'ceph']])
      expect(await sepiola('-c', conf, 'fsid', ...flags)).toEqual({ code: 0, stdout: `${cluster.layout.fsid}\n`, stderr: '' })
    const down = (lines: string) => {
      writeFileSync(conf, `[global]\n${lines}\n`)
      return withConf(take(`-c ${conf} --dir ${cluster.dir} down`).globals, 'down')
    }
    const [own, otherFsid] = [cluster.layout.monHosts[0], 'fsid = 0e0d27d7-2d98-46e7-ac21-413d4370f9cb']
    for (const lines of [`fsid = ${cluster.layout.fsid}\nmon host = 127.0.0.2:1`, `mon host = ${own}`, `${otherFsid}\nmon host = ${own}`])
      await expect(down(lines)).resolves.toMatchObject({ isMonFromConf: true })
    for (const lines of ['mon host = 127.0.0.2:1', `${otherFsid}\nmon host = 127.0.0.2:${own?.split(':')[1]}`])
      await expect(down(lines)).rejects.toThrow('names another cluster')
  })

  test('a file in the form of a ceph.conf says where the cluster is', async () => {
    const conf = join(dir, 'ceph.conf')
    writeFileSync(
      conf,
      '\uFEFF# ours\r\n[global]\r\nmon host = [v2:10.0.0.1:3300/0,v1:10.0.0.1:6789/0] 10.0.0.2:6789 ; two\r\n[client.b]\r\nkeyring = b.keyring\r\n',
    )
    const globals = (line: string) => withConf(take(`-c ${conf} ${line}`).globals)
    const keyringOf = async (line: string) => (await credentialsOf(conf, await globals(line))).keyring
    for (const name of ['b.keyring', 'mine']) writeFileSync(join(dir, name), `[client.b]\nkey = ${'A'.repeat(24)}\n`)
    expect(await globals('--id b status')).toMatchObject({ mon: '10.0.0.1:3300,10.0.0.1:6789,10.0.0.2:6789' })
    expect(await keyringOf('--id b status')).toBe(join(dir, 'b.keyring'))
    expect(await globals('-m other:1 status')).toMatchObject({ mon: 'other:1' })
    expect(await keyringOf(`--id b -k ${join(dir, 'mine')} status`)).toBe(join(dir, 'mine'))
    writeFileSync(conf, '[global]\nmon host = [v2:[::1]:3300/0,v1:[::1]:6789/0],localhost\n')
    expect(await globals('status')).toMatchObject({ mon: '[::1]:3300,[::1]:6789,localhost:6789' })
    writeFileSync(conf, '[global]\nfsid = x\nmon dns srv name =\n')
    await expect(globals('status')).rejects.toThrow("add 'mon host")
    await expect(withConf(take('-c /nowhere/ceph.conf status').globals)).rejects.toThrow(UsageError)
  })
})

describe('a command that failed ends as Ceph’s program of its name', () => {
  test.each<[words: string, code: string | undefined, connected: boolean, exit: number]>([
    ['osd pool get', 'ENOENT', true, 2],
    ['osd rm 0', 'EBUSY', true, 16],
    ['auth caps', 'EINVAL', true, 22],
    ['osd pool rm', 'EPERM', true, 1],
    ['status', 'ETIMEDOUT', false, 1],
    ['status', 'EACCES', false, 13],
    ['rbd info x', 'ENOENT', true, 2],
    ['rbd create x', 'EEXIST', true, 17],
    ['rbd ls', 'ETIMEDOUT', false, 110],
    ['user info', 'ENOENT', true, 2],
    ['rados stat x', 'ENOENT', true, 1],
    ['up', 'EBUSY', true, 1],
    ['fs serve --sftp', 'EADDRINUSE', true, 1],
    ['health', undefined, true, 1],
    ['health', 'ERR_SOMETHING', true, 1],
  ])('%s: %s (connected: %s)', (words, code, connected, exit) => expect(failedCode(words.split(' '), code, connected)).toBe(exit))

  test('a wrong command line, and a cluster that is not there', async () => {
    expect((await run('osd', 'pol', 'create')).code).toBe(2)
    expect((await run('status')).code).toBe(1)
  })
})

test("-m is the mode of 'fs mkdir' if it is a number, and otherwise the monitors", () => {
  expect(take('fs mkdir -p -m 750 /a')).toMatchObject({ globals: { mon: undefined }, rest: ['fs', 'mkdir', '-p', '-m', '750', '/a'] })
  expect(take('fs mkdir -m 127.0.0.1:6789 /a')).toMatchObject({ globals: { mon: '127.0.0.1:6789' }, rest: ['fs', 'mkdir', '/a'] })
})
