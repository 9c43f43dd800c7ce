// The gateway's pools, and the options of its writes.
import { SepiolaError } from '../../base/mod.ts'
import type { IoCtx, WriteOp } from '../../librados/mod.ts'
import { type ClusterKind, clusterKindOf, formatSourceOf, type RgwRados } from './cluster.ts'
import { FormatGate } from './format-gate.ts'
import { LostRecords } from './lost-records.ts'
import { gatewayApplication, gatewayPoolName, gatewayPoolNames, type PoolRole } from './pool-names.ts'

export type { IoCtx, RgwRados, WriteOp }

/**
 * Options for the small records that a deletion writes, or that finish a change which the cluster has accepted. Without it nothing could be
 * deleted from a full cluster. On Ceph, `full_try` would admit only a write that adds no bytes and no object.
 */
export const EVEN_IF_FULL = { flags: ['full_force'] } as const

const SMALL_RECORD_BYTES = 64 << 10
/**
 * The options for replacing a bucket, user or role record. A full cluster accepts a small or shrinking record, because freeing space may
 * require a new lifecycle rule or policy, and because a key must be revocable at any time.
 */
export const optionsToReplace = (record: Uint8Array, old: Uint8Array): typeof EVEN_IF_FULL | undefined =>
  record.length <= Math.max(SMALL_RECORD_BYTES, old.length) ? EVEN_IF_FULL : undefined

const PG_NUMS: Readonly<Record<PoolRole, number>> = { root: 4, meta: 8, log: 4, index: 8, data: 16, nonEc: 4 }
const CLASS_PG_NUM = 8

export interface Pools {
  readonly kind: ClusterKind
  /** What may be written to these pools. */
  readonly format: FormatGate
  /** @internal Whether these pools may have lost records. */
  readonly lostRecords: LostRecords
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
  /** The activity history (namespace activity). */
  readonly activity: IoCtx
  readonly index: IoCtx
  readonly data: IoCtx
  readonly nonEc: IoCtx
  /** Returns the name on this cluster of a pool that a record names. The record may have been copied from the other kind of cluster. */
  currentName(recorded: string): string
  /** Opens the pool of a piece's stripes. Without a name, returns `data`. @throws SepiolaError ENOENT, and like `check`. */
  ofStripes(name: string | null | undefined): Promise<IoCtx>
  /** Refuses a pool on Ceph that is not for this gateway, as far as its name and the OSD map show. @throws SepiolaError EINVAL. */
  check(name: string): void
  /** Prepares a pool for object data, and creates it if it does not exist. @throws like `check`. */
  ensure(name: string): Promise<unknown>
  /** For commands about pools and their damage, and for fencing. */
  readonly monitors: Pick<RgwRados, 'monCommand' | 'protocol' | 'addr' | 'blocklistAdd' | 'tellPg'>
}

/** Whether a pool holds the gateway's own records, so that objects' data does not belong in it. */
export const isMetadataPool = ({ root, buckets, gc, index, nonEc }: Pools, name: string): boolean =>
  [root, buckets, gc, index, nonEc].some(({ poolName }) => poolName === name)

export async function objectExists(pool: IoCtx, oid: string): Promise<boolean> {
  try {
    await pool.stat(oid)
    return true
  } catch (error) {
    if (error instanceof SepiolaError && error.code === 'ENOENT') return false
    throw error
  }
}

/** Reads an object's omap. An object that does not exist has no entries. */
export async function allEntries(pool: IoCtx, oid: string, range: { readonly prefix?: string } = {}): Promise<[string, Uint8Array][]> {
  try {
    return await Array.fromAsync(pool.omapEntries(oid, range))
  } catch (error) {
    if (error instanceof SepiolaError && error.code === 'ENOENT') return []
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
    await rados.createPool(name, { pgNum, application: gatewayApplication('sepiola') })
  } catch (error) {
    // Another gateway created the pool first.
    if (!(error instanceof SepiolaError) || error.code !== 'EEXIST') throw error
  }
  return rados.openPool(name)
}

/** Opens the gateway's pools, creating any that are missing. @throws SepiolaError EINVAL if one of them is not for this gateway. */
export async function ensurePools(rados: RgwRados): Promise<Pools> {
  const kind = await clusterKindOf(rados)
  const onCeph = kind === 'ceph' ? new (await import('./ceph-pools.ts')).CephPools(rados) : undefined
  const ensure = (name: string, role?: PoolRole): Promise<IoCtx> =>
    onCeph?.ensure(name, role) ?? openOrCreate(rados, name, role ? PG_NUMS[role] : CLASS_PG_NUM)
  const exists = (name: string): boolean => rados.osdMap?.poolByName?.(name) !== undefined
  const currentName = (recorded: string): string => {
    const name = gatewayPoolName(kind, recorded)
    // On Sepiola, a user may have given a pool one of the names for Ceph.
    return onCeph || name === recorded || (exists(name) && !exists(recorded)) ? name : recorded
  }
  const openRecorded = async (recorded: string): Promise<IoCtx> => {
    const pool = await rados.openPool(currentName(recorded))
    onCeph?.check(pool.poolName)
    return pool
  }
  const names = Object.entries(gatewayPoolNames(kind)) as [PoolRole, string][]
  // Nothing is created if one of the pools is refused.
  for (const [role, name] of names) onCeph?.check(name, role)
  const opened = await Promise.all(names.map(([role, name]) => ensure(name, role)))
  const of = (wanted: PoolRole): IoCtx => opened[names.findIndex(([role]) => role === wanted)] as IoCtx
  const data = Promise.resolve(of('data'))
  return {
    kind,
    format: new FormatGate(await formatSourceOf(rados, kind)),
    lostRecords: new LostRecords(rados, { buckets: of('meta'), index: of('index'), data: of('data'), gc: of('log') }),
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
    activity: of('log').withNamespace('activity'),
    index: of('index'),
    data: of('data'),
    nonEc: of('nonEc'),
    currentName,
    ofStripes: (name) => (name ? openRecorded(name) : data),
    check: (name) => onCeph?.check(name),
    ensure: (name) => ensure(name),
    monitors: rados,
  }
}
