// Real MinIO and real radosgw on loopback, each in a temporary folder.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { startCephMonitor, startCephOsd } from './ceph-peer.ts'
import { Daemons } from './peer-daemons.ts'
import { unusedPort } from './ports.ts'
import { root, type S3Keys } from './program.ts'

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
    await startCephMonitor(daemons, {
      ...{ rgw_data: daemons.dir, osd_class_load_list: '*', osd_class_default_list: '*' },
      ...{ rgw_frontends: `beast endpoint=${address} tcp_nodelay=1`, rgw_thread_pool_size: 16, rgw_crypt_require_ssl: false },
    })
    await startCephOsd(daemons, 0)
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
