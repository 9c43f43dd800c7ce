// Real MinIO, real radosgw and `sepiola server` on loopback, each in a temporary folder.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { CephPeer, cephOnPath } from './ceph-peer/mod.ts'
import { Daemons } from './peer-daemons.ts'
import { unusedPort } from './ports.ts'
import { program, root, type S3Keys } from './program.ts'

export const MC = join(root, '.tmp/clients/minio-client/bin/mc')
const MINIO = join(root, '.tmp/clients/minio-server/bin/minio')
export const hasMinio = existsSync(MC) && existsSync(MINIO)
export const CEPH_PROGRAMS = ['ceph', 'monmaptool', 'ceph-mon', 'ceph-mgr', 'ceph-osd', 'radosgw', 'radosgw-admin']

export interface Peer {
  readonly dir: string
  readonly s3: S3Keys
  /** Runs `mc` (with the alias m) or `radosgw-admin` in `dir`, and expects success. @returns standard output. */
  admin(...args: string[]): Promise<string>
  stop(): Promise<void>
}

export const startMinio = (variables = {}): Promise<Peer> => startLikeMinio(variables, MINIO)
/** `sepiola server` with MinIO's command line and variables. Its folder is `store`. */
export const startSepiolaServer = (variables = {}): Promise<Peer> => startLikeMinio(variables, process.execPath, program)

async function startLikeMinio(variables: Record<string, string>, command: string, ...args: string[]): Promise<Peer> {
  const daemons = new Daemons()
  const address = `127.0.0.1:${await unusedPort()}`
  const s3 = { endpoint: `http://${address}`, region: 'us-east-1', accessKeyId: 'peerroot', secretAccessKey: 'peer-secret' }
  Object.assign(daemons.env, {
    ...{ MINIO_ROOT_USER: s3.accessKeyId, MINIO_ROOT_PASSWORD: s3.secretAccessKey },
    ...{ MINIO_BROWSER: 'off', MINIO_UPDATE: 'off', MINIO_CALLHOME_ENABLE: 'off' },
    MINIO_KMS_SECRET_KEY: `key:${Buffer.alloc(32, 1).toString('base64')}`,
    MC_HOST_m: `http://${s3.accessKeyId}:${s3.secretAccessKey}@${address}`,
    ...variables,
  })
  try {
    daemons.start(command, ...args, 'server', 'store', '--address', address)
    await daemons.answers(`${s3.endpoint}/minio/health/cluster`)
  } catch (error) {
    await daemons.stop()
    throw error
  }
  return { dir: daemons.dir, s3, admin: (...args) => daemons.run(MC, ...args), stop: () => daemons.stop() }
}

/** The radosgw that is first on PATH, with one monitor and one OSD. The key belongs to the user 'root'. */
export async function startRadosgw(): Promise<Peer> {
  if (!cephOnPath) throw new Error(`${CEPH_PROGRAMS.join(', ')} must be on PATH`)
  const ceph = await CephPeer.start(cephOnPath, { radosgw: true })
  return { dir: ceph.dir, s3: ceph.s3, admin: (...args) => ceph.ok('radosgw-admin', ...args), stop: () => ceph.stop() }
}
