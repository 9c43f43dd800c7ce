// `sepiola doctor` names each cause of trouble, never passes a check that did not run, changes nothing, and writes a report without secrets.
import {
  chmodSync,
  chownSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { hostname, tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'
import type { Copies } from '../../../cluster/safety/types.ts'
import { configKey } from '../../../src/backup/status.ts'
import { skewOf } from '../../../src/cli/doctor/checks/clocks.ts'
import { ofCopies, ofMonitors } from '../../../src/cli/doctor/checks/redundancy.ts'
import type { CheckedFinding } from '../../../src/cli/doctor/examine.ts'
import { copyPathOf } from '../../../src/datadir/copies/names.ts'
import { readLayout, writeLayout } from '../../../src/datadir/layout.ts'
import { runCommandInside } from '../../support/run-command.ts'

/** The mark is in every planted secret, and also in every path. */
const MARK = 'planted'
const parent = mkdtempSync(join(tmpdir(), `sepiola-test-${MARK}-`))
afterAll(() => rmSync(parent, { recursive: true, force: true }))

async function doctor(...args: string[]) {
  const { code, stdout, stderr } = await runCommandInside(['doctor', '--format', 'json', ...args])
  const { findings } = JSON.parse(stdout || expect.fail(stderr)) as { findings: CheckedFinding[] }
  for (const { status, cause, remedy } of findings) expect([cause.length > 0, Boolean(remedy)]).toEqual([true, status !== 'ok'])
  // test/cluster/printed-commands.test.ts runs these commands.
  if (!findings.some(({ code }) => code === 'FOLDER_UNUSABLE'))
    expect(stdout.match(/'sepiola (?!server )[^']*/g)?.filter((command) => !/--dir|--mon/.test(command)) ?? []).toEqual([])
  const of = (check: string): string[] => findings.filter((one) => one.check === check).map(({ status, code }) => `${status} ${code}`)
  return { code, of, findings }
}

/** Listens, and never replies. */
async function occupy(port = 0): Promise<number> {
  const sockets: Socket[] = []
  const server = createServer((socket) => sockets.push(socket.on('error', () => {})))
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve))
  onTestFinished(() => {
    server.close()
    for (const socket of sockets) socket.destroy()
  })
  return (server.address() as AddressInfo).port
}

const contentsOf = (dir: string): string[] =>
  readdirSync(dir, { recursive: true, encoding: 'utf8' }).map((name) => {
    const found = statSync(join(dir, name))
    return found.isFile() ? `${name} ${found.size} ${found.ctimeMs}` : name
  })

describe('without a cluster', () => {
  test('a new folder is not created, its file system is tried, and a taken port is named', async () => {
    const empty = mkdtempSync(join(parent, 'new-'))
    vi.stubEnv('SEPIOLA_ADDRESS', `127.0.0.1:${await occupy()}`)
    const { of } = await doctor('--dir', join(empty, 'a', 'b'))
    expect([...of('daemons'), ...of('permissions'), ...of('ports')]).toEqual([
      'unchecked NO_CLUSTER',
      'ok PERMITTED',
      'warning PORT_IN_USE',
    ])
    expect(of('file system')).toContain('ok STORE_WORKS')
    expect([of('health'), readdirSync(empty)]).toEqual([['unchecked NO_CLUSTER'], []])
  })

  test("a folder with MinIO's data, or with a damaged description, is an error", async () => {
    vi.stubEnv('SEPIOLA_ADDRESS', '127.0.0.1:0')
    const dir = mkdtempSync(join(parent, 'other-'))
    mkdirSync(join(dir, '.minio.sys'))
    expect((await doctor('--dir', dir)).findings[0]).toMatchObject({ status: 'error', remedy: expect.stringContaining('sepiola migrate') })
    writeFileSync(join(dir, 'cluster.json'), '{')
    const { code, findings } = await doctor('--dir', dir)
    expect([code, findings.map(({ status }) => status)]).toEqual([1, ['error', ...Array(9).fill('unchecked')]])
  })

  test('a wrong command line exits with 2', async () => {
    for (const args of [['now'], ['--report='], ['--mon', '127.0.0.1:1']])
      expect((await runCommandInside(['doctor', '--dir', join(parent, 'none'), ...args])).code).toBe(2)
  })
})

describe('with a cluster', () => {
  const dir = join(parent, 'cluster')
  const remote = (): string[] => ['--mon', readLayout(dir).monHosts.join(), '--keyring', join(dir, 'keyring')]
  let cluster: Cluster
  const sepiola = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await runCommandInside([...args, '--dir', dir])
    expect(code, stderr).toBe(0)
    return stdout
  }
  beforeAll(async () => {
    cluster = await Cluster.start({ dir, mons: 1, osds: 2, rgw: 1, store: 'block' })
  })
  afterAll(() => cluster.stop())

  test('copies on one disk and a missing schedule are warnings', async () => {
    await expect.poll(async () => (await doctor('--dir', dir)).of('redundancy')).toEqual(['warning SHARED_DISK', 'ok ONE_MACHINE'])
    const { of } = await doctor('--dir', dir)
    expect(['daemons', 'permissions', 'clock', 'clock skew', 'backups'].flatMap(of)).toEqual([
      'ok RUNNING',
      'ok PERMITTED',
      'ok CLOCK_AFTER_DATA',
      'ok CLOCKS_AGREE',
      'warning NO_SCHEDULE',
    ])
  })

  test('a muted health check is still reported', async () => {
    await sepiola('osd', 'set', 'noout')
    await sepiola('health', 'mute', 'OSDMAP_FLAGS')
    expect((await doctor('--dir', dir)).of('health')).toContain('warning OSDMAP_FLAGS')
    await sepiola('osd', 'unset', 'noout')
  })

  test("a remote cluster's machines are unchecked, and so is what the key may not read", async () => {
    const keyring = join(parent, 'reader.keyring')
    writeFileSync(keyring, await sepiola('auth', 'get-or-create', 'client.reader', 'mon', 'allow r'))
    const { code, of } = await doctor(...remote(), '--keyring', keyring, '--name', 'client.reader')
    expect([code, ...['file system', 'clock skew', 'backups'].flatMap(of)]).toEqual([
      3,
      'unchecked REMOTE',
      'ok CLOCKS_AGREE',
      'unchecked KEY_REFUSED',
    ])
  })

  test('a wrong key is not mistaken for a closed file', async () => {
    const keyring = join(parent, 'wrong.keyring')
    writeFileSync(keyring, (await sepiola('auth', 'get-or-create', 'client.other')).replace('client.other', 'client.admin'))
    const { findings } = await doctor(...remote(), '--keyring', keyring)
    expect(findings).toContainEqual(expect.objectContaining({ code: 'NO_CONNECTION', remedy: expect.stringContaining('--keyring') }))
  })

  test('monitors that never reply are an error, and their checks are unchecked', async () => {
    const { code, of } = await doctor(...remote(), '--mon', `127.0.0.1:${await occupy()}`, '--connect-timeout', '1')
    expect([code, ...['health', 'redundancy', 'backups'].flatMap(of)]).toEqual([
      1,
      'error NO_CONNECTION',
      'unchecked NO_MONITORS',
      'unchecked NO_MONITORS',
    ])
  })

  test("an old or failed backup, and a backup on the data's disk, are named", async () => {
    await using rados = await cluster.connect()
    const long = '2020-01-01T00:00:00.000Z'
    const status = { repository: 'r', target: parent, attempted: long, latest: { id: '1', started: long, finished: long } }
    const record = (more: object) => configKey(rados, 'set', 'backup/status/r', JSON.stringify({ ...status, ...more }))
    await record({ state: 'ok' })
    expect((await doctor('--dir', dir)).of('backups')).toEqual(['warning BACKUP_OLD', 'warning BACKUP_ON_SAME_DISK'])
    expect((await doctor(...remote())).of('backups')).toEqual(['warning BACKUP_OLD', 'unchecked TARGET_ELSEWHERE'])
    await record({ state: 'failed', target: `https://u:${MARK}@s3.example/b?token=${MARK}`, error: `the key ${MARK} was refused` })
    expect((await doctor('--dir', dir)).of('backups')).toEqual(['error BACKUP_FAILED', 'warning BACKUP_OLD'])
  })

  test('the report has no secret, name or path, wherever they are planted', async () => {
    const url = `http://user:${MARK}@127.0.0.1:${await occupy()}/hook?token=${MARK}`
    for (const name of [
      'MINIO_ROOT_PASSWORD',
      'MINIO_KMS_SECRET_KEY',
      'MINIO_IDENTITY_OPENID_CLIENT_SECRET',
      'AWS_SECRET_ACCESS_KEY',
      MARK,
    ])
      vi.stubEnv(name, `${MARK}-variable`)
    const passphrase = join(parent, 'passphrase')
    writeFileSync(passphrase, `${MARK}-passphrase\n`)
    await sepiola('backup', 'schedule', 'set', MARK, join(parent, 'backups'), '--passphrase-file', passphrase, '--every', '1w')
    await sepiola('health', 'webhook', 'set', url.replace(/user:\w+@/, ''), '-i', passphrase)
    await sepiola('config-key', 'set', `rgw/keys/${MARK}`, `${MARK}-master-key`)
    await sepiola('config', 'set', 'global', 'rgw_remote_addr_param', MARK)
    await sepiola('config', 'set', 'osd', 'osd_max_backfills', '7')
    await sepiola('auth', 'get-or-create', `client.${MARK}`, 'mon', 'allow r')
    await sepiola('osd', 'pool', 'create', MARK)
    await sepiola('user', 'create', '--uid', MARK, '--display-name', MARK, '--access-key', MARK, '--secret', `${MARK}-user-key`)
    const token = await sepiola('machine', 'token', 'create')
    const before = readLayout(dir)
    const s3 = {
      ...before.s3,
      secretAccessKey: `${MARK}-root-key`,
      url,
      users: [{ uid: MARK, accessKeyId: MARK, secretAccessKey: MARK }],
      webhooks: [{ id: MARK, endpoint: url, authToken: MARK }],
      openId: [{ configUrl: url, clientId: MARK, clientSecret: MARK }],
    }
    writeLayout(dir, { ...before, s3, options: { ...before.options, [MARK]: 1, rgw_remote_addr_param: MARK, osd_max_backfills: MARK } })
    onTestFinished(() => writeLayout(dir, before))
    const keys = (await sepiola('auth', 'ls')).match(/(?<=key: )\S+/g) ?? []
    expect(keys.length).toBeGreaterThan(3)
    const secrets = [MARK, ...keys, token.trim(), before.fsid, before.s3.accessKeyId, before.s3.secretAccessKey, '127.0.0.1', '/']

    for (const where of [['--dir', dir], remote()]) {
      const file = join(parent, 'report.json')
      const { findings } = await doctor(...where, '--report', file)
      const report = readFileSync(file, 'utf8')
      expect(secrets.filter((secret) => report.toLowerCase().includes(secret.toLowerCase()))).toEqual([])
      expect(report).not.toContain(`"${hostname()}"`)
      expect(JSON.parse(report)).toMatchObject({
        cluster: {
          status: { num_osds: 2 },
          upgrade: { releases: [{ daemons: 4 }] },
          options: expect.arrayContaining([
            { name: 'osd_max_backfills', value: 7 },
            { name: 'rgw_remote_addr_param', value: '(omitted)' },
          ]),
        },
        findings: findings.map(({ check, status, code }) => ({ check, status, code })),
      })
    }
  })

  test("a schedule's folder is examined on the only machine, whose name the directory does not record", async () => {
    await expect.poll(() => sepiola('backup', 'schedule', 'ls', '--format', 'json')).toContain('"machine"')
    expect((await doctor('--dir', dir)).of('backups')).toContain('warning BACKUP_ON_SAME_DISK')
  })

  describe('that is stopped', () => {
    beforeAll(() => cluster.stop())

    test('no file changes, and the checks that need the monitors are unchecked', async () => {
      const before = contentsOf(dir)
      const { code, of } = await doctor('--dir', dir)
      expect([code, ...of('daemons'), ...of('ports')]).toEqual([3, 'warning NOT_RUNNING', 'ok PORTS_FREE'])
      expect(['clock skew', 'health', 'redundancy', 'backups'].flatMap(of)).toEqual(Array(4).fill('unchecked NOT_RUNNING'))
      expect(contentsOf(dir)).toEqual(before)
    })

    test.for([
      [['mon.a/store.db'], 'STORE_MISSING', 'Put it back'],
      [['osd.0'], 'STORE_MISSING', 'Put it back'],
      [['osd.0/db'], 'STORE_MISSING', 'Put it back'],
      [['cluster.json', copyPathOf('cluster.json')], 'FOLDER_UNUSABLE', 'sepiola salvage'],
    ] as const)('the loss of %s is an error', async ([lost, code, remedy]) => {
      const copy = join(mkdtempSync(join(parent, 'lost-')), '.sepiola')
      cpSync(dir, copy, { recursive: true, filter: (path) => !lost.includes(relative(dir, path) as never) })
      const { findings } = await doctor('--dir', copy)
      expect(findings).toContainEqual(expect.objectContaining({ status: 'error', code, remedy: expect.stringContaining(remedy) }))
    })

    test('a taken port and a clock that is earlier than the data are errors', async () => {
      await occupy(readLayout(dir).osds[1]?.port)
      const future = new Date('2200-01-01')
      utimesSync(join(dir, 'osd.0', 'block'), future, future)
      const { code, of } = await doctor('--dir', dir)
      expect([code, ...of('ports'), ...of('clock')]).toEqual([1, 'error PORT_IN_USE', 'error CLOCK_BEFORE_DATA'])
    })

    test.skipIf(process.platform === 'win32')('keys that every user can read are named', async () => {
      chmodSync(dir, 0o755)
      chmodSync(join(dir, 'keyring'), 0o644)
      expect((await doctor('--dir', dir)).of('permissions')).toEqual(['warning KEYS_EXPOSED'])
    })

    test.runIf(process.getuid?.() === 0)('root learns of a second owner, although it can use every file', async () => {
      chownSync(join(dir, 'mon.a'), 65_534, 65_534)
      expect((await doctor('--dir', dir)).of('permissions')).toContain('warning MIXED_OWNERS')
    })
  })
})

test.for<[string, [leastMs: number, mostMs: number][], string]>([
  ['a slow reply', [[-60_000, 2]], 'ok'],
  ['a monitor that is ahead', [[9000, 9100]], 'warning'],
  [
    'monitors that differ only from each other',
    [
      [4000, 4100],
      [-4100, -4000],
    ],
    'warning',
  ],
  [
    'a monitor that is far behind',
    [
      [0, 1],
      [-400_100, -400_000],
    ],
    'error',
  ],
])('the clocks are judged with %s', ([, offsets, status]) => {
  expect(skewOf(offsets.map(([leastMs, mostMs], n) => ({ name: `mon.${n}`, leastMs, mostMs }))).status).toBe(status)
})

const machine = (quorum: boolean, lost = 0) => ({ name: 'one', without_it: { quorum, pgs_stopped: lost, pgs_lost: lost } })
const SPREAD = [machine(true), machine(true), machine(true)]

test.for<[code: string, Partial<Copies>, typeof SPREAD]>([
  ['REDUNDANT', {}, SPREAD],
  ['REDUNDANT', { machines: 1 }, [machine(false, 9)]],
  ['SHARED_MACHINE', { machines: 1 }, [machine(true, 9), machine(true)]],
  ['COPIES_MISSING', { count: 2 }, SPREAD],
  ['NO_REDUNDANCY', { count: 1, wanted: 1, spareDisks: 0 }, SPREAD],
  ['SHARED_DISK', { needed: 2, disks: 2, spareDisks: 0 }, SPREAD],
])('the copies are %s with %j', ([code, changes, machines]) => {
  expect(ofCopies({ count: 3, wanted: 3, needed: 1, disks: 3, machines: 3, spareDisks: 2, ...changes }, machines).code).toBe(code)
})

test('the quorum must be complete, and must survive any one of several machines', () => {
  const all = ['a', 'b', 'c']
  expect(ofMonitors(all, all, SPREAD).code).toBe('MONITORS_SPREAD')
  expect(ofMonitors(all, ['a', 'b'], SPREAD).code).toBe('MONITORS_DOWN')
  expect(ofMonitors(all, all, [machine(false), machine(true)]).code).toBe('MONITORS_TOGETHER')
})
