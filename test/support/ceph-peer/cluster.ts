// A private cluster of real Ceph on loopback, in a temporary folder.
import { randomUUID } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { Daemons } from '../peer-daemons.ts'
import { unusedPort } from '../ports.ts'
import { type RunResult, run, type S3Keys } from '../program.ts'
import { AdminClient, type CephCommand } from './admin.ts'
import { type CephOptions, cephConf, keyringEntry, newKey } from './configuration.ts'
import { CephProcesses } from './processes.ts'
import type { CephRelease } from './releases.ts'

interface OsdDump {
  readonly epoch: number
  readonly osds: readonly { osd: number; up: number; up_from: number }[]
  readonly pools: readonly { pool: number; pg_num: number; pg_num_target: number; pg_placement_num: number }[]
}

const POLL_MS = 100
const MAX_POLLS = 1800

export class CephPeer implements AsyncDisposable {
  readonly release: CephRelease
  readonly fsid = randomUUID()
  readonly dir: string
  /** The path of ceph.conf. It names the keyring of client.admin. */
  readonly conf: string
  /** The key of client.admin. */
  readonly key: string
  /** The msgr2 address of each monitor, as host:port. */
  readonly monHosts: string[] = []
  /** The environment in which Ceph's programs use this cluster. */
  readonly env: NodeJS.ProcessEnv
  readonly #options: CephOptions
  readonly #folder = new Daemons()
  readonly #processes: CephProcesses
  #admin: AdminClient | undefined
  #s3: S3Keys | undefined

  private constructor(release: CephRelease, options: CephOptions) {
    this.release = release
    this.#options = { keyType: release.major >= 20 ? 'aes256k' : 'aes', ...options }
    this.dir = this.#folder.dir
    this.conf = join(this.dir, 'ceph.conf')
    this.key = newKey(this.#options.keyType ?? 'aes')
    // Ceph would add the name of a container to its output.
    this.env = { ...this.#folder.env, CEPH_CONF: this.conf, CONTAINER_NAME: undefined }
    this.#processes = new CephProcesses(this.dir, this.env)
  }

  /** Returns when all OSDs are up and all PGs are clean. */
  static async start(release: CephRelease, options: CephOptions = {}): Promise<CephPeer> {
    const ceph = new CephPeer(release, options)
    try {
      await ceph.#startMonitors()
      if (options.manager) await ceph.addManager({ modules: options.manager === 'with modules' })
      await Promise.all(Array.from({ length: options.osds ?? 1 }, (_, id) => ceph.addOsd(id)))
      for (const pool of options.pools ?? []) await ceph.#createPool(pool, 1, 'rados')
      if (options.radosgw) await ceph.#startRadosgw()
      await ceph.waitUntilClean()
      if (options.manager) await ceph.waitFor('the manager', async () => (await ceph.command<{ available: boolean }>('mgr stat')).available)
      return ceph
    } catch (error) {
      await ceph.stop()
      throw error
    }
  }

  /** The endpoint of radosgw, and the keys of its user 'root'. */
  get s3(): S3Keys {
    if (!this.#s3) throw new Error('this cluster has no radosgw: start it with { radosgw: true }')
    return this.#s3
  }

  /** Runs one of this release's programs in `dir`. A non-zero exit code does not throw. */
  run(program: string, args: readonly string[], options: Parameters<typeof run>[2] = {}): Promise<RunResult> {
    return run(this.release.program(program), args, { cwd: this.dir, ...options, env: { ...this.env, ...options.env } })
  }
  /** Runs a program and expects success. @returns standard output. */
  async ok(program: string, ...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run(program, args)
    if (code !== 0) throw new Error(`${program} ${args.join(' ')} failed with ${code}: ${stderr || stdout}`)
    return stdout
  }
  /** Runs Python code with this release's modules. `rados.Rados(conffile='')` finds the cluster. @returns standard output. */
  python(code: string, ...args: string[]): Promise<string> {
    return this.ok('python3', '-c', code, ...args)
  }

  /**
   * Sends a command and expects success. It is far cheaper than the `ceph` program.
   * @param target 'mon', 'mgr', an OSD such as 'osd.0', or a PG such as '1.0'.
   * @returns the output, parsed if it is JSON.
   */
  command<T = unknown>(command: CephCommand | string, target = 'mon'): Promise<T> {
    this.#admin ??= new AdminClient(this.release.program('python3'), this.conf, this.env)
    return this.#admin.send(target, typeof command === 'string' ? { prefix: command } : command)
  }

  /** Stops the process that `command` uses. The next command starts it again. */
  async closeAdminClient(): Promise<void> {
    await this.#admin?.stop()
    this.#admin = undefined
  }

  /** Creates a replicated pool, and waits until it is clean. */
  async createPool(name: string, { pgNum = 1, application = 'rados' } = {}): Promise<void> {
    await this.#createPool(name, pgNum, application)
    await this.waitUntilClean()
  }

  /** Creates a user with capabilities such as `{ mon: 'profile rbd' }`. @returns the path of its keyring, and its key. */
  async createUser(name: string, caps: Readonly<Record<string, string>>): Promise<{ keyring: string; key: string }> {
    const [{ key }] = await this.command<[{ key: string }]>({
      prefix: 'auth get-or-create',
      entity: name,
      caps: Object.entries(caps).flat(),
    })
    const keyring = join(this.dir, name, 'keyring')
    mkdirSync(join(this.dir, name), { recursive: true })
    writeFileSync(keyring, keyringEntry(name, key, []))
    return { keyring, key }
  }

  async addOsd(id: number): Promise<void> {
    const [name, uuid] = [`osd.${id}`, randomUUID()]
    await this.command({ prefix: 'osd new', uuid, id })
    await this.createUser(name, { mon: 'allow profile osd', mgr: 'allow profile osd', osd: 'allow *' })
    await this.ok('ceph-osd', '-i', String(id), '--mkfs', '--osd-uuid', uuid, '--no-mon-config')
    this.#processes.start(name, [this.release.program('ceph-osd')])
    await this.#waitUntilUp(name, 0)
  }

  /** Loading the Python modules takes several seconds, and only their own commands need them. */
  async addManager({ modules = false } = {}): Promise<void> {
    if (!modules) {
      mkdirSync(join(this.dir, 'no-modules'))
      return this.addDaemon('mgr.a', 'ceph-mgr', `--mgr-module-path=${join(this.dir, 'no-modules')}`)
    }
    // The manager would create a pool for the health of disks.
    await this.command({ prefix: 'config set', who: 'mgr', name: 'mgr/devicehealth/enable_monitoring', value: 'false', force: true })
    await this.addDaemon('mgr.a', 'ceph-mgr')
  }

  /** Creates the file system 'cephfs' with the daemon mds.a, and waits until it is active. */
  async addFileSystem(): Promise<void> {
    for (const pool of ['cephfs_meta', 'cephfs_data']) await this.createPool(pool, { application: 'cephfs' })
    await this.command({ prefix: 'fs new', fs_name: 'cephfs', metadata: 'cephfs_meta', data: 'cephfs_data' })
    await this.addDaemon('mds.a', 'ceph-mds')
    await this.#waitForMds()
  }
  /** Kills mds.a, and waits until a new process has recovered its rank. */
  async failOverMds(): Promise<void> {
    await this.kill('mds.a')
    await this.command({ prefix: 'mds fail', role_or_gid: 'a' })
    await this.restart('mds.a')
    await this.#waitForMds()
  }
  #waitForMds(): Promise<void> {
    return this.waitFor('the MDS', async () => JSON.stringify(await this.command('fs dump')).includes('up:active'))
  }

  /** Starts another daemon, such as ('mds.a', 'ceph-mds'), with all capabilities. */
  async addDaemon(name: string, program: string, ...args: string[]): Promise<void> {
    const { keyring } = await this.createUser(name, { mon: 'allow *', osd: 'allow *', mds: 'allow *', mgr: 'allow *' })
    this.#processes.start(name, [this.release.program(program), '--keyring', keyring, ...args])
  }

  /** Kills a daemon, such as 'osd.0' or 'mon.a', with SIGKILL. */
  kill(name: string): Promise<void> {
    return this.#processes.kill(name)
  }
  /** Starts a killed daemon again. For an OSD, it waits until the OSD is up. */
  async restart(name: string): Promise<void> {
    if (!name.startsWith('osd.')) return this.#processes.start(name)
    const { epoch } = await this.command<OsdDump>('osd dump')
    this.#processes.start(name)
    await this.#waitUntilUp(name, epoch)
  }
  /** Freezes a daemon with SIGSTOP, or continues it with SIGCONT. */
  signal(name: string, signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#processes.child(name).kill(signal)
  }
  pid(name: string): number {
    return this.#processes.child(name).pid ?? 0
  }
  log(name: string): string {
    return this.#processes.log(name)
  }
  /** Throws, with an excerpt of the log, if a daemon has exited or failed an assertion. */
  assertNoCrash(): void {
    this.#processes.assertNoCrash()
  }

  /** Waits for work that would hang if a daemon crashed, and throws in that case. */
  async unlessCrashed<T>(work: Promise<T>): Promise<T> {
    const ended = work.then(() => true)
    while (!(await Promise.race([ended, pause(1000, false)]))) this.assertNoCrash()
    return work
  }

  /** Polls until the condition is true. A condition that throws is polled again, and a crash of a daemon ends the wait. */
  async waitFor(subject: string, condition: () => Promise<unknown>): Promise<void> {
    let failure: unknown
    for (let polls = 0; polls < MAX_POLLS; polls++) {
      try {
        if (await condition()) return
      } catch (error) {
        failure = error
      }
      this.assertNoCrash()
      await pause(POLL_MS)
    }
    throw new Error(`Ceph ${this.release.major}: timed out waiting for ${subject}`, { cause: failure })
  }

  /** Waits until all splits are complete and every PG is active and clean. It asks the primaries, so it needs no manager. */
  waitUntilClean(): Promise<void> {
    return this.waitFor('clean PGs', async () => {
      const { epoch, pools } = await this.command<OsdDump>('osd dump')
      for (const { pool, pg_num, pg_num_target, pg_placement_num } of pools) {
        if (pg_num !== pg_num_target || pg_num !== pg_placement_num) return false
        for (let seed = 0; seed < pg_num; seed++) {
          const pgid = `${pool}.${seed.toString(16)}`
          const pg = await this.command<{ state: string; epoch: number }>({ prefix: 'query', pgid }, pgid)
          if (pg.epoch < epoch || !pg.state.startsWith('active+clean')) return false
        }
      }
      return true
    })
  }

  /** Runs a deep scrub. @returns the errors that any OSD of the PG has logged since it started. */
  async deepScrub(pgid: string): Promise<string[]> {
    const { acting } = await this.command<{ acting: number[] }>({ prefix: 'query', pgid }, pgid)
    const lines = (): string[] => acting.flatMap((osd) => this.log(`osd.${osd}`).split('\n'))
    const completed = (): number =>
      lines().filter((line) => [` ${pgid} `, ` ${pgid}s`].some((name) => line.includes(name)) && /deep-scrub (ok|\d+ errors)/.test(line))
        .length
    const before = completed()
    // The commands of Ceph 16 only backdate the last scrubs, so that the next one is due and deep.
    for (const prefix of this.release.major >= 20 ? ['deep-scrub'] : ['deep_scrub', 'scrub']) await this.command({ prefix, pgid }, pgid)
    await this.waitFor(`the scrub of ${pgid}`, async () => completed() > before)
    return lines().filter((line) => line.includes('[ERR]'))
  }

  async stop(): Promise<void> {
    await Promise.all([this.#admin?.stop(), this.#processes.killAll()])
    await this.#folder.stop()
  }
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }

  async #startMonitors(): Promise<void> {
    const { monitors = 1, keyType = 'aes', settings } = this.#options
    const addresses = new Map<string, string>()
    for (const id of ['a', 'b', 'c'].slice(0, monitors)) {
      const host = `127.0.0.1:${await unusedPort()}`
      this.monHosts.push(host)
      addresses.set(id, settings?.['ms_bind_msgr1'] === false ? `[v2:${host}]` : `[v2:${host},v1:127.0.0.1:${await unusedPort()}]`)
    }
    writeFileSync(this.conf, cephConf(this.dir, this.fsid, [...addresses.values()].join(' '), this.#options))
    const admin = keyringEntry('client.admin', this.key, ['mon', 'osd', 'mds', 'mgr'])
    writeFileSync(join(this.dir, 'keyring'), admin)
    writeFileSync(join(this.dir, 'first-keys'), keyringEntry('mon.', newKey(keyType), ['mon']) + admin)
    const ciphers = ['allowed-ciphers', 'preferred-cipher', 'service-cipher'].flatMap((name) => [`--auth-${name}`, keyType])
    await this.ok(
      'monmaptool',
      // Without a release, a new monitor of Ceph 20 begins with the features of an older one.
      ...['--create', '--fsid', this.fsid, '--set-min-mon-release', String(this.release.major), 'monmap'],
      ...(this.release.major >= 20 ? ciphers : []),
      ...[...addresses].flatMap(([id, address]) => ['--addv', id, address]),
    )
    const creations = [...addresses.keys()].map((id) => this.ok('ceph-mon', '-i', id, '--mkfs', '--monmap=monmap', '--keyring=first-keys'))
    await Promise.all(creations)
    for (const id of addresses.keys()) this.#processes.start(`mon.${id}`, [this.release.program('ceph-mon')])
    await this.waitFor('a quorum', async () => (await this.command<{ quorum: number[] }>('quorum_status')).quorum.length === monitors)
  }

  #waitUntilUp(name: string, afterEpoch: number): Promise<void> {
    return this.waitFor(name, async () => {
      const { osds } = await this.command<OsdDump>('osd dump')
      return osds.some(({ osd, up, up_from }) => `osd.${osd}` === name && up === 1 && up_from > afterEpoch)
    })
  }

  async #createPool(pool: string, pgNum: number, app: string): Promise<void> {
    await this.command({ prefix: 'osd pool create', pool, pg_num: pgNum, pgp_num: pgNum })
    await this.command({ prefix: 'osd pool application enable', pool, app })
  }

  async #startRadosgw(): Promise<void> {
    const address = `127.0.0.1:${await unusedPort()}`
    const s3 = { endpoint: `http://${address}`, region: 'us-east-1', accessKeyId: 'peerroot', secretAccessKey: 'peer-secret' }
    await this.addDaemon('client.rgw.a', 'radosgw', `--rgw-frontends=beast endpoint=${address} tcp_nodelay=1`)
    await this.waitFor('radosgw', async () => (await fetch(s3.endpoint)).ok)
    const keys = [`--access-key=${s3.accessKeyId}`, `--secret-key=${s3.secretAccessKey}`]
    await this.ok('radosgw-admin', 'user', 'create', '--uid=root', '--display-name=Root', ...keys)
    this.#s3 = s3
  }
}
