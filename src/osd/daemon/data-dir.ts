// An OSD's data directory: made once by mkfsOsd, with a file that says whose it is.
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
  /** Names this OSD's data for ever: another one with the same id is another OSD. */
  readonly uuid: string
  readonly store: 'block' | 'memory'
  /** Of a block store; default: what its file system has free. */
  readonly sizeBytes?: number
  /** Of a block store's write-ahead log; default 16 MiB. */
  readonly logBytes?: number | undefined
}

const IDENTITY = 'osd.json'

/** Makes the data directory of a new OSD. @throws SepiolaError EEXIST when one is there, ENOSPC, EIO. */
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

/** Writes who it is into a fresh store. */
export async function initializeStore(store: OwnObjectStore, { id, fsid, uuid }: OsdIdentity): Promise<void> {
  await store.queueTransaction(mkfsMetaOps())
  await store.setMeta('whoami', String(id))
  await store.setMeta('ceph_fsid', fsid)
  await store.setMeta('osd_fsid', uuid)
}

/** @throws SepiolaError EIO, EINVAL when the directory is another OSD's, and what the disk does. */
export async function readIdentity(env: Env, dataDir: string, id: number): Promise<OsdIdentity> {
  const path = `${dataDir}/${IDENTITY}`
  let parsed: { whoami?: unknown; ceph_fsid?: unknown; osd_fsid?: unknown }
  try {
    const file = await env.disk.open(path, 'r')
    const bytes = await file.read(0, 65_536)
    await file.close()
    parsed = JSON.parse(new TextDecoder().decode(bytes)) as typeof parsed
  } catch (cause) {
    // A disk that fails or refuses says nothing about whose data it holds.
    if (cause instanceof SepiolaError && cause.code !== 'ENOENT') throw cause
    throw new SepiolaError('EIO', `${dataDir} is not the data of an OSD: ${path} cannot be read`, { cause })
  }
  const { whoami, ceph_fsid: fsid, osd_fsid: uuid } = parsed
  if (typeof fsid !== 'string' || typeof uuid !== 'string') throw new SepiolaError('EIO', `${path} does not say whose it is`)
  if (whoami !== id) throw new SepiolaError('EINVAL', `${dataDir} is the data of osd.${String(whoami)}, not of osd.${id}`)
  return { id, fsid, uuid }
}
