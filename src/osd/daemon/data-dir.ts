// An OSD's data directory. `mkfsOsd` creates it, including a file that identifies the OSD.
import { checkOptions, SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { mkfsBlockStore, type OwnObjectStore, openBlockStore } from '../../store/mod.ts'
import { mkfsMetaOps } from '../disk/map-store.ts'
import type { OsdIdentity } from './types.ts'

export interface MkfsOsdOptions {
  readonly env: Env
  readonly dataDir: string
  readonly id: number
  readonly fsid: string
  /** The permanent identity of this OSD's data. An OSD with the same id and another UUID is a different OSD. */
  readonly uuid: string
  readonly store: 'block' | 'memory'
  /** The size of a block store in bytes. Default: the free space of its file system. */
  readonly sizeBytes?: number
  /** The size of a block store's write-ahead log in bytes. Default: 16 MiB. */
  readonly logBytes?: number | undefined
}

const IDENTITY = 'osd.json'

/** Creates the data directory of a new OSD. @throws SepiolaError EEXIST if the directory already holds an OSD, ENOSPC, EIO. */
export async function mkfsOsd(options: MkfsOsdOptions): Promise<void> {
  checkOptions(options, {
    env: 'object',
    dataDir: 'string',
    id: 'number',
    fsid: 'string',
    uuid: 'string',
    store: 'string',
    sizeBytes: 'number',
    logBytes: 'number',
  })
  const { env, dataDir, id, fsid, uuid, store, sizeBytes = 0, logBytes } = options
  await env.disk.mkdir(dataDir)
  if (store === 'block') {
    await mkfsBlockStore(env, dataDir, { ...(sizeBytes > 0 ? { sizeBytes } : {}), ...(logBytes ? { logBytes } : {}) })
    const opened = await openBlockStore(env, dataDir)
    await initializeStore(opened, { id, fsid, uuid })
    await opened.close()
  }
  const file = await env.disk.open(`${dataDir}/${IDENTITY}`, 'exclusive')
  await file.write(0, [new TextEncoder().encode(`${JSON.stringify({ whoami: id, ceph_fsid: fsid, osd_fsid: uuid, store })}\n`)])
  await file.sync()
  await file.close()
  await env.disk.syncDirectory(dataDir)
}

/** Writes the OSD's identity and its metadata collection to an empty store. */
export async function initializeStore(store: OwnObjectStore, { id, fsid, uuid }: OsdIdentity): Promise<void> {
  await store.queueTransaction(mkfsMetaOps())
  await store.setMeta('whoami', String(id))
  await store.setMeta('ceph_fsid', fsid)
  await store.setMeta('osd_fsid', uuid)
}

/** @throws SepiolaError EIO, EINVAL if the directory belongs to another OSD, or the error of the disk. */
export async function readIdentity(env: Env, dataDir: string, id: number): Promise<OsdIdentity> {
  const path = `${dataDir}/${IDENTITY}`
  let parsed: { whoami?: unknown; ceph_fsid?: unknown; osd_fsid?: unknown }
  try {
    const file = await env.disk.open(path, 'r')
    const bytes = await file.read(0, 65_536)
    await file.close()
    parsed = JSON.parse(new TextDecoder().decode(bytes)) as typeof parsed
  } catch (cause) {
    // Pass on I/O and permission errors, because they do not show whether this is an OSD directory.
    if (cause instanceof SepiolaError && cause.code !== 'ENOENT') throw cause
    throw new SepiolaError('EIO', `${dataDir} is not an OSD data directory: cannot read ${path}`, { cause })
  }
  const { whoami, ceph_fsid: fsid, osd_fsid: uuid } = parsed
  if (typeof fsid !== 'string' || typeof uuid !== 'string')
    throw new SepiolaError('EIO', `the OSD identity file ${path} is damaged: it lacks ceph_fsid or osd_fsid`)
  if (whoami !== id) throw new SepiolaError('EINVAL', `${dataDir} belongs to osd.${String(whoami)}, not to osd.${id}`)
  return { id, fsid, uuid }
}
