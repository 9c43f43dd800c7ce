// The part of librados that the gateway leans on, and the pools it keeps its objects in (RGW's default zone).
import { SepiolaError } from '../../base/mod.ts'
import type { CommandResult, CreatePoolOptions, IoCtx, WriteOp } from '../../librados/mod.ts'

export type { IoCtx, WriteOp }

/** What the gateway needs of a Rados connection. */
export interface RgwRados {
  createPool(name: string, options?: CreatePoolOptions): Promise<unknown>
  openPool(name: string): Promise<IoCtx>
  /** Server-side encryption keeps its master keys with the monitors, and fails without this. */
  monCommand?(args: Readonly<Record<string, unknown>>): Promise<CommandResult>
}

/**
 * For the small records that a deletion writes, and for those that finish a change which the cluster has accepted. Without it nothing could be
 * deleted from a full cluster.
 */
export const EVEN_IF_FULL = { flags: ['full_try'] } as const

const SMALL_RECORD_BYTES = 64 << 10
/**
 * For replacing the record of a bucket, user or role. A full cluster takes a small or shrinking record, because freeing space may need a new lifecycle
 * rule or policy, and because a key must be revocable at any time.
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
  /** Providers of web identities by URL (namespace oidc). */
  readonly providers: IoCtx
  readonly gc: IoCtx
  /** Topics, and events that have yet to be delivered (namespace notifications). */
  readonly events: IoCtx
  readonly index: IoCtx
  readonly data: IoCtx
  readonly nonEc: IoCtx
  /** The pool of a piece's stripes; without a name it is `data`. @throws SepiolaError ENOENT. */
  ofStripes(name: string | null | undefined): Promise<IoCtx>
  /** Makes the pool of a storage class, unless it is there. */
  ensure(name: string): Promise<unknown>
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
    // Another gateway was faster.
    if (!(error instanceof SepiolaError) || error.code !== 'EEXIST') throw error
  }
  return rados.openPool(name)
}

/** Opens the gateway's pools and makes those that are missing. */
export async function ensurePools(rados: RgwRados): Promise<Pools> {
  const opened = await Promise.all(Object.values(pools).map(([name, pgNum]) => openOrCreate(rados, name, pgNum)))
  const of = (name: keyof typeof pools): IoCtx => opened[Object.keys(pools).indexOf(name)] as IoCtx
  const data = Promise.resolve(of('data'))
  return {
    root: of('root'),
    buckets: of('meta').withNamespace('root'),
    users: of('meta').withNamespace('users.uid'),
    keys: of('meta').withNamespace('users.keys'),
    roles: of('meta').withNamespace('roles'),
    providers: of('meta').withNamespace('oidc'),
    gc: of('log').withNamespace('gc'),
    events: of('log').withNamespace('notifications'),
    index: of('index'),
    data: of('data'),
    nonEc: of('nonEc'),
    ofStripes: (name) => (name ? rados.openPool(name) : data),
    ensure: (name) => openOrCreate(rados, name, CLASS_PG_NUM),
  }
}
