// The gateway's interface to librados, and its pools, which are those of RGW's default zone.
import { SepiolaError } from '../../base/mod.ts'
import type { CommandResult, CreatePoolOptions, IoCtx, WriteOp } from '../../librados/mod.ts'
import { FormatGate } from './format-gate.ts'

export type { IoCtx, WriteOp }

/** The methods of a RADOS connection that the gateway uses. */
export interface RgwRados {
  /** The ID of the cluster. */
  readonly fsid?: string
  createPool(name: string, options?: CreatePoolOptions): Promise<unknown>
  openPool(name: string): Promise<IoCtx>
  /** Required for server-side encryption, which stores its master keys on the monitors. */
  monCommand?(args: Readonly<Record<string, unknown>>): Promise<CommandResult>
  /** With these two, the gateway refuses the features that the cluster's format does not allow yet. */
  readonly osdMap?: { readonly format: number }
  waitForLatestOsdMap?(): Promise<unknown>
}

/**
 * Options for the small records that a deletion writes, or that finish a change which the cluster has accepted. Without it nothing could be
 * deleted from a full cluster.
 */
export const EVEN_IF_FULL = { flags: ['full_try'] } as const

const SMALL_RECORD_BYTES = 64 << 10
/**
 * The options for replacing a bucket, user or role record. A full cluster accepts a small or shrinking record, because freeing space may
 * require a new lifecycle rule or policy, and because a key must be revocable at any time.
 */
export const optionsToReplace = (record: Uint8Array, old: Uint8Array): typeof EVEN_IF_FULL | undefined =>
  record.length <= Math.max(SMALL_RECORD_BYTES, old.length) ? EVEN_IF_FULL : undefined

const pools = {
  root: ['.rgw.root', 4],
  meta: ['default.rgw.meta', 8],
  log: ['default.rgw.log', 4],
  index: ['default.rgw.buckets.index', 8],
  data: ['default.rgw.buckets.data', 16],
  nonEc: ['default.rgw.buckets.non-ec', 4],
} as const satisfies Record<string, readonly [name: string, pgNum: number]>

const CLASS_PG_NUM = 8

export interface Pools {
  /** What may be written to these pools. */
  readonly format: FormatGate
  /** Zone record. */
  readonly root: IoCtx
  /** Bucket records (namespace root). */
  readonly buckets: IoCtx
  /** Users by uid, and each user's buckets (namespace users.uid). */
  readonly users: IoCtx
  /** Access key -> uid (namespace users.keys). */
  readonly keys: IoCtx
  /** Roles by name (namespace roles). */
  readonly roles: IoCtx
  /** Identity providers by URL (namespace oidc). */
  readonly providers: IoCtx
  /** The tables of accounts, their members, groups and managed policies (namespace iam). */
  readonly iam: IoCtx
  readonly gc: IoCtx
  /** Topics and their undelivered events (namespace notifications). */
  readonly events: IoCtx
  /** The usage log of each owner (namespace usage). */
  readonly usage: IoCtx
  readonly index: IoCtx
  readonly data: IoCtx
  readonly nonEc: IoCtx
  /** Opens the pool of a piece's stripes. Without a name, returns `data`. @throws SepiolaError ENOENT. */
  ofStripes(name: string | null | undefined): Promise<IoCtx>
  /** Creates the pool of a storage class if it does not exist. */
  ensure(name: string): Promise<unknown>
  /** For commands about pools. */
  readonly monitors: Pick<RgwRados, 'monCommand'>
}

export async function objectExists(pool: IoCtx, oid: string): Promise<boolean> {
  try {
    await pool.stat(oid)
    return true
  } catch (error) {
    if (error instanceof SepiolaError && error.code === 'ENOENT') return false
    throw error
  }
}

async function openOrCreate(rados: RgwRados, name: string, pgNum: number): Promise<IoCtx> {
  try {
    return await rados.openPool(name)
  } catch (error) {
    if (!(error instanceof SepiolaError) || error.code !== 'ENOENT') throw error
  }
  try {
    await rados.createPool(name, { pgNum, application: 'rgw' })
  } catch (error) {
    // Another gateway created the pool first.
    if (!(error instanceof SepiolaError) || error.code !== 'EEXIST') throw error
  }
  return rados.openPool(name)
}

/** Opens the gateway's pools, creating any that are missing. */
export async function ensurePools(rados: RgwRados): Promise<Pools> {
  const opened = await Promise.all(Object.values(pools).map(([name, pgNum]) => openOrCreate(rados, name, pgNum)))
  const of = (name: keyof typeof pools): IoCtx => opened[Object.keys(pools).indexOf(name)] as IoCtx
  const data = Promise.resolve(of('data'))
  return {
    format: new FormatGate(rados),
    root: of('root'),
    buckets: of('meta').withNamespace('root'),
    users: of('meta').withNamespace('users.uid'),
    keys: of('meta').withNamespace('users.keys'),
    roles: of('meta').withNamespace('roles'),
    providers: of('meta').withNamespace('oidc'),
    iam: of('meta').withNamespace('iam'),
    gc: of('log').withNamespace('gc'),
    events: of('log').withNamespace('notifications'),
    usage: of('log').withNamespace('usage'),
    index: of('index'),
    data: of('data'),
    nonEc: of('nonEc'),
    ofStripes: (name) => (name ? rados.openPool(name) : data),
    ensure: (name) => openOrCreate(rados, name, CLASS_PG_NUM),
    monitors: rados,
  }
}
