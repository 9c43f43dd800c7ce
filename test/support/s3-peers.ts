// Real MinIO and real radosgw on loopback, each in a temporary folder.
import { type ChildProcess, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { unusedPort } from './ports.ts'
import { exited, root, run, type S3Keys } from './program.ts'

const MC = join(root, '.tmp/clients/minio-client/bin/mc')
const MINIO = join(root, '.tmp/clients/minio-server/bin/minio')
export const hasMinio = existsSync(MC) && existsSync(MINIO)
export const CEPH_PROGRAMS = ['ceph', 'monmaptool', 'ceph-mon', 'ceph-osd', 'radosgw', 'radosgw-admin']

export interface Peer {
  readonly dir: string
  readonly s3: S3Keys
  /** Runs `mc` (with the alias m) or `radosgw-admin` in `dir`, and expects success. @returns standard output. */
  admin(...args: string[]): Promise<string>
  stop(): Promise<void>
}

class Daemons {
  readonly dir = mkdtempSync(join(tmpdir(), 'sepiola-peer-'))
  readonly env: NodeJS.ProcessEnv
  readonly #children: ChildProcess[] = []

  constructor() {
    const unset = Object.keys(process.env).filter((name) => /^(MINIO|MC|AWS|CEPH)_|_proxy$/i.test(name))
    this.env = { ...process.env, ...Object.fromEntries(unset.map((name) => [name, undefined])), HOME: this.dir }
  }
  start(command: string, ...args: string[]): void {
    this.#children.push(spawn(command, args, { env: this.env, cwd: this.dir, stdio: 'ignore' }))
  }
  async run(command: string, ...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await run(command, args, { env: this.env, cwd: this.dir })
    if (code !== 0) throw new Error(`${command} ${args.join(' ')} failed with ${code}: ${stderr || stdout}`)
    return stdout
  }
  async answers(url: string): Promise<void> {
    for (let attempt = 0; !(await fetch(url).catch(() => undefined))?.ok; attempt++) {
      if (attempt > 2000 || this.#children.some(({ exitCode }) => exitCode !== null)) throw new Error(`${url} does not answer`)
      await pause(50)
    }
  }
  async stop(): Promise<void> {
    for (const child of this.#children) child.kill('SIGKILL')
    await Promise.all(this.#children.map(exited))
    rmSync(this.dir, { recursive: true, force: true })
  }
}

async function startPeer(admin: string, start: (daemons: Daemons, address: string, keys: S3Keys) => Promise<void>): Promise<Peer> {
  const daemons = new Daemons()
  const address = `127.0.0.1:${await unusedPort()}`
  const s3 = { endpoint: `http://${address}`, region: 'us-east-1', accessKeyId: 'peerroot', secretAccessKey: 'peer-secret' }
  try {
    await start(daemons, address, s3)
  } catch (error) {
    await daemons.stop()
    throw error
  }
  return { dir: daemons.dir, s3, admin: (...args) => daemons.run(admin, ...args), stop: () => daemons.stop() }
}

export const startMinio = (): Promise<Peer> =>
  startPeer(MC, async (daemons, address, { endpoint, accessKeyId, secretAccessKey }) => {
    Object.assign(daemons.env, {
      ...{ MINIO_ROOT_USER: accessKeyId, MINIO_ROOT_PASSWORD: secretAccessKey },
      ...{ MINIO_BROWSER: 'off', MINIO_UPDATE: 'off', MINIO_CALLHOME_ENABLE: 'off' },
      MINIO_KMS_SECRET_KEY: `key:${Buffer.alloc(32, 1).toString('base64')}`,
      MC_HOST_m: `http://${accessKeyId}:${secretAccessKey}@${address}`,
    })
    daemons.start(MINIO, 'server', 'store', '--address', address)
    await daemons.answers(`${endpoint}/minio/health/cluster`)
  })

/** One monitor, and one OSD that keeps its data in memory. The key belongs to the user 'root'. */
export const startRadosgw = (): Promise<Peer> =>
  startPeer('radosgw-admin', async (daemons, address, { endpoint, accessKeyId, secretAccessKey }) => {
    const { dir } = daemons
    const [fsid, osdId, monitor] = [randomUUID(), randomUUID(), `[v2:127.0.0.1:${await unusedPort()}]`]
    const settings = {
      ...{
        fsid,
        mon_host: monitor,
        public_addr: '127.0.0.1',
        cluster_addr: '127.0.0.1',
        ms_bind_msgr1: false,
        ms_bind_ipv6: false,
        ms_mon_client_mode: 'crc secure',
      },
      ...{ auth_cluster_required: 'none', auth_service_required: 'none', auth_client_required: 'none' },
      ...{ run_dir: dir, crash_dir: dir, admin_socket: '', keyring: `${dir}/keyring`, log_file: '', mon_cluster_log_file: `${dir}/log` },
      ...{ mon_data: `${dir}/mon`, osd_data: `${dir}/osd`, rgw_data: dir, osd_objectstore: 'memstore', mon_data_avail_crit: 1 },
      ...{ osd_pool_default_size: 1, osd_pool_default_pg_num: 1, osd_pool_default_pg_autoscale_mode: 'off', osd_crush_chooseleaf_type: 0 },
      ...{ paxos_propose_interval: 0.01, paxos_min_wait: 0.01, osd_class_load_list: '*', osd_class_default_list: '*' },
      ...{ rgw_frontends: `beast endpoint=${address} tcp_nodelay=1`, rgw_thread_pool_size: 16, rgw_crypt_require_ssl: false },
    }
    writeFileSync(
      join(dir, 'ceph.conf'),
      ['[global]', ...Object.entries(settings).map(([name, value]) => `${name} = ${value}`), ''].join('\n'),
    )
    writeFileSync(join(dir, 'keyring'), '')
    for (const name of ['mon', 'osd']) mkdirSync(join(dir, name))
    daemons.env['CEPH_CONF'] = join(dir, 'ceph.conf')
    await daemons.run('monmaptool', '--create', '--fsid', fsid, '--addv', 'a', monitor, 'monmap')
    await daemons.run('ceph-mon', '-i', 'a', '--mkfs', '--monmap', 'monmap')
    daemons.start('ceph-mon', '-f', '-i', 'a')
    await daemons.run('ceph', 'osd', 'new', osdId, '0')
    await daemons.run('ceph-osd', '-i', '0', '--mkfs', '--osd-uuid', osdId)
    daemons.start('ceph-osd', '-f', '-i', '0')
    daemons.start('radosgw', '-f', '-n', 'client.rgw.a')
    await daemons.answers(endpoint)
    await daemons.run(
      'radosgw-admin',
      'user',
      'create',
      '--uid=root',
      '--display-name=Root',
      `--access-key=${accessKeyId}`,
      `--secret-key=${secretAccessKey}`,
    )
  })
