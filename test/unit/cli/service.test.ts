// `sepiola service install`, `print` and `uninstall`, on a data directory that has only its cluster.json.
import { appendFileSync, chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { runCommandInside } from '../../support/run-command.ts'
import { run as typed } from './run-offline.ts'

const folder = mkdtempSync(join(tmpdir(), 'sepiola-service-'))
afterAll(() => rmSync(folder, { recursive: true }))

function dataDirectory(name: string, port = 9000): string {
  const dir = join(folder, name)
  const s3 = { accessKeyId: 'ACCESSKEY', secretAccessKey: 'SECRETKEY' }
  const daemons = { monHosts: [], mons: [], osds: [], rgws: [{ id: 'a', host: '127.0.0.1', port }] }
  mkdirSync(dir, { recursive: true })
  writeFileSync(join(dir, 'cluster.json'), JSON.stringify({ formatVersion: 1, fsid: '', ...daemons, s3, options: {} }))
  return dir
}
const dir = dataDirectory('data')
const service = (verb: string, ...args: string[]) => runCommandInside(['service', verb, '--manager', 'systemd', '--dir', dir, ...args])

test.each([
  ['service', /missing command/],
  ['service start', /unknown command 'service start'/],
  ['service run --user me', /--user cannot be used with 'service run'/],
  ['service print --unit-dir x', /--unit-dir cannot be used with 'service print'/],
  ['service print --manager upstart', /expected systemd or launchd/],
  ['service print --unit ../x', /invalid value '..\/x' for --unit/],
  ['service print --unit x.service', /without .service/],
  ['service print --user a%b', /invalid value 'a%b' for --user/],
  ['service print --wait 3601', /from 0 to 3600/],
  ['service print --variables f', /applies only to a server/],
  ['service print -- server data --memory lots', /invalid value 'lots' for --memory/],
  ['service print -- up --osds 3', /only 'server DIR' may follow/],
  ['service print -- server d --config c', /--config is not supported/],
  ['service print --dir a -- server b', /is not the folder of the server/],
  ['service install --unit-dir=', /expected a folder/],
  ['service print --mon a', /cannot be used with --mon/],
])('`%s` is wrong usage', async (line, sentence) => {
  expect(await typed(line)).toEqual({ code: 2, said: expect.stringMatching(sentence) })
})

test.each(['print', 'install', 'run'])('`service %s` says how to create a server that does not exist', async (verb) => {
  const absent = join(folder, 'absent')
  const flags = verb === 'install' ? ['--unit-dir', folder] : []
  const { code, stderr } = await runCommandInside(['service', verb, ...flags, '--', 'server', absent])
  expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringMatching(/no server in .* run 'sepiola server .*absent"?' once/) })
})

test("Ceph's service commands still go to the monitors", async () => {
  expect((await typed('service dump')).said).toMatch(/no cluster in/)
})

test('a unit names no key and no root, and allows a low port only if one is used', async () => {
  const { stdout } = await service('print')
  expect(stdout).not.toMatch(/ACCESSKEY|SECRETKEY|User=root|CAP_/)
  expect((await service('print', '--dir', dataDirectory('low', 443))).stdout).toContain('AmbientCapabilities=CAP_NET_BIND_SERVICE')
  expect(await service('print', '--user', 'root')).toMatchObject({ code: 2, stderr: expect.stringContaining('cannot run as root') })
  const broken = await service('print', '--dir', dataDirectory('a\nUser=root'))
  expect(broken).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining('control character') })
})

test("a server's unit has its command line with absolute paths, and only the path of its variables", async () => {
  const [served, variables] = [join(folder, 'served'), join(folder, 'variables')]
  dataDirectory('served/.sepiola')
  writeFileSync(variables, 'MINIO_ROOT_PASSWORD=PASSWORD\n')
  const { stdout } = await service(
    'print',
    '--dir',
    served,
    '--variables',
    variables,
    '--',
    'server',
    served,
    '-S',
    'certs',
    '--address',
    ':9001',
    '--quiet',
  )
  const words = [
    '--variables',
    variables,
    '--',
    'server',
    served,
    `--certs-dir=${join(process.cwd(), 'certs')}`,
    '--address=:9001',
    '--quiet',
  ]
  expect(stdout).toContain(`${words.map((word) => `"${word}"`).join(' ')}\n`)
  expect(stdout).not.toContain('PASSWORD')
  chmodSync(variables, 0o644)
  const installed = await service('install', '--dir', served, '--unit-dir', served, '--variables', variables, '--', 'server', served)
  expect(installed.stdout).toContain(`chmod 600 ${variables}\n`)
})

test("the remaining steps give the service's user the passphrase file and the folder of a backup schedule", async () => {
  const [served, variables, passphrase, target] = ['saved', 'saved.env', 'passphrase', 'backups'].map((name) => join(folder, name)) as [
    string,
    string,
    string,
    string,
  ]
  dataDirectory('saved/.sepiola')
  writeFileSync(passphrase, 'words\n', { mode: 0o600 })
  writeFileSync(variables, `SEPIOLA_BACKUP_TARGET=${target}\nSEPIOLA_BACKUP_PASSPHRASE_FILE=${passphrase}\nSEPIOLA_BACKUP_EVERY=1d\n`)
  const flags = ['--dir', served, '--unit-dir', served, '--user', 'saver', '--variables', variables, '--', 'server', served]
  expect((await service('install', ...flags)).stdout).toContain(`  chown saver ${passphrase}\n  mkdir ${target} && chown saver ${target}\n`)
  mkdirSync(target)
  chmodSync(passphrase, 0o644)
  const { stdout } = await service('install', ...flags)
  expect([stdout.includes(`chown -R saver ${target}\n`), stdout.includes(passphrase)]).toEqual([true, false])
})

test.each([
  ['systemd', 'sepiola.service'],
  ['launchd', 'sepiola.plist'],
])('only an unchanged %s unit that this command wrote is replaced or removed', async (manager, file) => {
  const units = join(folder, manager)
  const path = join(units, file)
  const change = (verb: string, ...args: string[]) => service(verb, '--manager', manager, '--unit-dir', units, ...args)
  const refuses = async (why: string, ...lines: [string, ...string[]][]): Promise<void> => {
    const before = readFileSync(path, 'utf8')
    for (const line of lines) expect(await change(...line)).toMatchObject({ code: 1, stderr: expect.stringContaining(why) })
    expect(readFileSync(path, 'utf8')).toBe(before)
  }
  for (const wait of ['1', '2']) expect((await change('install', '--wait', wait)).code).toBe(0)
  const own = readFileSync(path, 'utf8')
  expect(own).toBe((await service('print', '--manager', manager, '--wait', '2')).stdout)
  await refuses('another data directory', ['install', '--dir', dataDirectory('other')], ['uninstall', '--dir', dataDirectory('other')])
  writeFileSync(path, own.replace('run', 'nur'))
  await refuses('has been edited', ['install'], ['uninstall'])
  writeFileSync(path, own)
  appendFileSync(path, '# mine\n')
  await refuses('did not write it', ['install'], ['uninstall'])
  rmSync(path)
  writeFileSync(join(units, 'target'), own)
  symlinkSync(join(units, 'target'), path)
  await refuses('did not write it', ['install'], ['uninstall'])
  rmSync(path)
  await change('install')
  if (manager === 'systemd') {
    mkdirSync(join(units, 'multi-user.target.wants'))
    symlinkSync(path, join(units, 'multi-user.target.wants', file))
    await refuses('is still enabled', ['uninstall'])
    rmSync(join(units, 'multi-user.target.wants', file))
  }
  expect([(await change('uninstall')).code, existsSync(path), (await change('uninstall')).code]).toEqual([0, false, 1])
})
