// A three-machine cluster of the previous release is upgraded one machine at a time, rolled back, upgraded again and finalized, under load.
// The machines are data directories on loopback. Each has a monitor, an OSD, a metadata server and a gateway.
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import type { UpgradeSurvey } from '../../src/base/commands/replies.ts'
import { NEWEST_FORMAT } from '../../src/base/mod.ts'
import { Rados } from '../../src/librados/mod.ts'
import { commandsInside } from '../support/commands-inside.ts'
import { divideReservedPorts } from '../support/ports.ts'
import { previousRelease } from '../support/previous-release.ts'
import { program, type RunResult, root, run, type S3Keys } from '../support/program.ts'
import { UpgradeLoad } from '../support/upgrade-load.ts'
import { UpgradeSnapshots } from '../support/upgrade-snapshots.ts'
import type { Fixture } from '../unit/rgw/harness.ts'
import { credentialsOf, must, type Params, policy, type Signer, trusting } from '../unit/rgw/iam/harness.ts'
import { type Reply, sendSigned } from '../unit/rgw/wire.ts'

const previous = await previousRelease()
if (previous.whyNot) console.warn(`the tests of upgrades are skipped: ${previous.whyNot}`)

const programs = { old: join(previous.folder, 'dist/sepiola.js'), new: program }
type Release = keyof typeof programs
const MACHINES = ['a', 'b', 'c']
const PREVIOUS_FORMAT = NEWEST_FORMAT - 1
const OUTDATED = new RegExp(`supports only format ${PREVIOUS_FORMAT}, but the cluster has been finalized at format ${NEWEST_FORMAT}`)

describe.skipIf(previous.whyNot)('a cluster of the previous release', () => {
  let folder: string
  let load: UpgradeLoad
  let snapshots: UpgradeSnapshots
  let rados: Rados
  let gateways: S3Keys[]
  const running = new Map<string, Release>()
  const dirOf = (machine: string): string => join(folder, machine)

  const on = (machine: string, release: Release, ...words: string[]): Promise<RunResult> =>
    run(process.execPath, [programs[release], ...words, '--dir', dirOf(machine)], {
      env: { SEPIOLA_FREE_PORTS: divideReservedPorts(MACHINES.length)[MACHINES.indexOf(machine)] },
    })
  function outputOf({ code, stdout, stderr }: RunResult): string {
    expect(code, stderr).toBe(0)
    return stdout
  }
  const admin = (...words: string[]): Promise<RunResult> => commandsInside([...words, '--dir', dirOf('a')])
  const ask = async <T>(prefix: string): Promise<T> =>
    JSON.parse(Buffer.from((await rados.monCommand({ prefix, format: 'json' })).out).toString())
  const survey = async (): Promise<UpgradeSurvey> => JSON.parse(outputOf(await admin('upgrade', 'status', '--format', 'json')))

  const gatewayOf = (machine: string): S3Keys => gateways[MACHINES.indexOf(machine)] as S3Keys
  function iam(machine: string, Action: string, params: Params = {}, { token, ...signer }: Signer = {}): Promise<Reply> {
    const { endpoint, accessKeyId: accessKey, secretAccessKey: secret } = gatewayOf(machine)
    const headers = { 'content-type': 'application/x-www-form-urlencoded', 'x-amz-security-token': token ?? '' }
    const body = new URLSearchParams({ Action, ...params }).toString()
    return sendSigned({ rgw: { endpoint } } as Fixture, 'POST', '/', { accessKey, secret, ...signer, service: 'iam', headers, body })
  }
  const readiness = async (machine: string): Promise<number> => (await fetch(`${gatewayOf(machine).endpoint}/minio/health/machine`)).status

  async function untilHealthy(): Promise<void> {
    const check = async (): Promise<void> => {
      const { health, pgmap, osdmap } = await ask<{ health: object; pgmap: { pgs_by_state: object[] }; osdmap: object }>('status')
      expect([health, pgmap.pgs_by_state, osdmap]).toMatchObject([
        { status: 'HEALTH_OK' },
        [{ state_name: 'active+clean' }],
        { num_up_osds: 3, num_remapped_pgs: 0 },
      ])
    }
    await vi.waitFor(check, { timeout: 120_000, interval: 500 })
  }
  async function down(machine: string): Promise<void> {
    load.restarting = MACHINES.indexOf(machine)
    outputOf(await on(machine, running.get(machine) as Release, 'down'))
    await load.progress()
  }
  async function up(machine: string, release: Release): Promise<void> {
    running.set(machine, release)
    outputOf(await on(machine, release, 'up', '--detach', '--no-dashboard'))
    load.restarting = undefined
    await untilHealthy()
    await load.progress()
  }
  const restart = (machine: string, release: Release): Promise<void> => down(machine).then(() => up(machine, release))

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'sepiola-upgrade-'))
    const flags = '--host 127.0.0.1 --port-base 0 --s3-port 0 --mons 1 --osds 1 --mds 1 --rgw 1 --detach --format json'.split(' ')
    const start = async (machine: string, ...words: string[]): Promise<{ s3: S3Keys; join: { token: string } }> => {
      running.set(machine, 'old')
      return JSON.parse(outputOf(await on(machine, 'old', ...words, '--machine', machine, ...flags)))
    }
    const first = await start('a', 'up', '--no-dashboard', '--no-tls', '--option', 'bluestore_block_size_bytes=268435456')
    const others = [await start('b', 'join', '--token', first.join.token), await start('c', 'join', '--token', first.join.token)]
    rados = await Rados.connect({ dir: dirOf('a') })
    gateways = [first, ...others].map(({ s3 }) => s3)
    load = new UpgradeLoad(gateways, 150)
    await load.addS3()
    await Promise.all([load.addLibraries('old', previous.folder, dirOf('a')), load.addLibraries('new', root, dirOf('a'))])
    snapshots = new UpgradeSnapshots(rados)
    await snapshots.write(previous.folder, dirOf('a'))
    await vi.waitFor(() => expect([...rados.osdMap.pools.values()].filter(({ size }) => size < 3)).toEqual([]), { timeout: 60_000 })
    await untilHealthy()
  })
  afterAll(async () => {
    // After a failure, the clients may wait forever for the cluster.
    await Promise.race([load?.close().catch(console.error), sleep(60_000, undefined, { ref: false })])
    await rados?.close()
    const started = [...running].filter(([machine]) => existsSync(join(dirOf(machine), 'cluster.json')))
    await Promise.all(started.map(([machine]) => on(machine, 'new', 'down')))
    rmSync(folder, { recursive: true, force: true })
  })

  test('shows mixed versions while it is upgraded, also through old monitors, and is not finalized early', async () => {
    expect(await survey()).toMatchObject({
      format: PREVIOUS_FORMAT,
      finalized: false,
      mixed: false,
      releases: [{ format: PREVIOUS_FORMAT, daemons: 12 }],
    })
    await restart('c', 'new')
    const mixed = new RegExp(
      `versions: mixed: \\S+ \\(format ${PREVIOUS_FORMAT}\\) on 8 daemons, \\S+ \\(format ${NEWEST_FORMAT}\\) on 4 daemons`,
    )
    for (const host of JSON.parse(readFileSync(join(dirOf('c'), 'cluster.json'), 'utf8')).monHosts as string[]) {
      const through = (...words: string[]) => commandsInside([...words, '--mon', host, '--keyring', join(dirOf('a'), 'keyring')])
      await vi.waitFor(async () => expect(outputOf(await through('status'))).toMatch(mixed), { timeout: 60_000, interval: 500 })
      expect(await through('upgrade', 'finalize')).toMatchObject({ code: 16, stderr: expect.stringContaining('mon.a on a') })
    }
  })

  test('shares users, roles and temporary credentials between gateways of both releases', async () => {
    for (const [name, maker, user] of [
      ['new', 'c', 'a'],
      ['old', 'a', 'c'],
    ] as const) {
      await must(iam(maker, 'CreateUser', { UserName: name }))
      await must(iam(maker, 'CreateRole', { RoleName: name, AssumeRolePolicyDocument: policy(trusting({ AWS: '*' })) }))
      const session = await credentialsOf(iam(maker, 'AssumeRole', { RoleArn: `arn:aws:iam:::role/${name}`, RoleSessionName: 'load' }))
      await must(iam(user, 'CreateAccessKey', { UserName: name }))
      expect((await iam(user, 'GetCallerIdentity', {}, session)).body).toContain(`assumed-role/${name}/load`)
    }
  })

  test('is not finalized while an old machine is down, and a machine is ready only with its monitor', async () => {
    await restart('a', 'new')
    await expect.poll(() => readiness('c')).toBe(200)
    outputOf(await on('c', 'new', 'cluster', 'kill', 'mon.c-a'))
    await expect.poll(() => readiness('c')).toBe(503)
    outputOf(await on('c', 'new', 'cluster', 'start', 'mon.c-a'))
    await expect.poll(() => readiness('c')).toBe(200)
    load.restarting = MACHINES.indexOf('b')
    outputOf(await on('b', 'old', 'cluster', 'kill', 'mon.b-a'))
    await down('b')
    // Until the other monitors notice that the machine's daemons have stopped, the refusal names them as daemons of the older release.
    const refusal = async (): Promise<string> => (await admin('upgrade', 'finalize')).stderr
    expect(await refusal()).toMatch(/EBUSY.*older release: .*osd\.1 on b/)
    await expect.poll(refusal, { interval: 500 }).toMatch(/older release: osd\.1 on b\..*not running.*mon\.b/)
    await up('b', 'new')
    await expect.poll(survey).toMatchObject({ format: PREVIOUS_FORMAT, mixed: false, blocked_by: [] })
  })

  test('rolls back with all data and users', async () => {
    expect(outputOf(await admin('status'))).toContain("not finalized; run 'sepiola upgrade finalize'")
    outputOf(await admin('account', 'create', '--account-name', 'acme'))
    for (const machine of MACHINES) await restart(machine, 'old')
    await must(iam('c', 'GetUser', { UserName: 'new' }))
    const { format, releases } = await survey()
    expect(format).toBe(PREVIOUS_FORMAT)
    expect(releases).toContainEqual(expect.objectContaining({ format: PREVIOUS_FORMAT, daemons: 4 * MACHINES.length }))
  })

  test('is upgraded again, and then protects hard-linked files in old and new snapshots', async () => {
    for (const machine of MACHINES) await restart(machine, 'new')
    await snapshots.check()
    await snapshots.snapshotAndChange('upgraded')
    await snapshots.check()
  })

  test('is finalized, and then has monitors with equal stores', async () => {
    await expect.poll(survey).toMatchObject({ blocked_by: [] })
    expect(await admin('upgrade', 'finalize')).toMatchObject({ code: 0, stderr: `the cluster now uses format ${NEWEST_FORMAT}\n` })
    expect(outputOf(await admin('status'))).not.toContain('upgrade:')
    outputOf(await admin('mon', 'scrub'))
    await expect.poll(async () => outputOf(await admin('log', 'last', '100'))).toMatch(/the stores of mon\.a, .* are equal/)
    await expect.poll(() => snapshots.leakedClones(), { interval: 500 }).toBe(0)
    await snapshots.snapshotAndChange('finalized')
    await load.progress()
  })

  test("refuses the previous release's daemons afterwards, and keeps serving its clients", async () => {
    const startOld = async (daemon: string): Promise<string> => (await on('c', 'old', 'cluster', 'start', daemon)).stderr
    load.restarting = MACHINES.indexOf('c')
    await Promise.all(['rgw.c-a', 'mds.c-a'].map(async (daemon) => outputOf(await on('c', 'new', 'cluster', 'kill', daemon))))
    const [gateway] = await Promise.all(['rgw.c-a', 'mds.c-a'].map(startOld))
    expect(gateway).toMatch(OUTDATED)
    await expect.poll(() => readFileSync(join(dirOf('c'), 'log/mds.c-a.log'), 'utf8')).toMatch(OUTDATED)
    await down('c')
    expect(await on('c', 'old', 'up', '--detach')).toMatchObject({ code: 1, stderr: expect.stringMatching(OUTDATED) })
    const [monitor, osd] = await Promise.all(['mon.c-a', 'osd.2'].map(startOld))
    expect(monitor).toContain(`has the unknown format ${NEWEST_FORMAT}`)
    expect(osd).toContain(`written by a newer version of Sepiola (format ${NEWEST_FORMAT})`)
    await up('c', 'new')
    await snapshots.check()
    await load.stop()
    expect(load.failures).toEqual([])
  })
})
