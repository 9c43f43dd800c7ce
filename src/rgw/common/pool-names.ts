// The names and the application tag of the gateway's pools. On Sepiola they are those of radosgw's default zone. On Ceph, a real radosgw
// may own those, and neither gateway can read the other's objects.
import type { ClusterKind } from './cluster.ts'

const PREFIXES = { sepiola: 'default.rgw.', ceph: 'sepiola.rgw.' } as const
const ROOTS = { sepiola: '.rgw.root', ceph: 'sepiola.rgw.root' } as const

export type PoolRole = 'root' | 'meta' | 'log' | 'index' | 'data' | 'nonEc'

/** Returns the pools that every gateway uses. A storage class or a moved bucket can use further pools. */
export const gatewayPoolNames = (kind: ClusterKind): Readonly<Record<PoolRole, string>> => ({
  root: ROOTS[kind],
  meta: `${PREFIXES[kind]}meta`,
  log: `${PREFIXES[kind]}log`,
  index: `${PREFIXES[kind]}buckets.index`,
  data: `${PREFIXES[kind]}buckets.data`,
  nonEc: `${PREFIXES[kind]}buckets.non-ec`,
})

/** Returns the name that a gateway's pool from either kind of cluster has on this kind. A name that a user chose stays the same. */
export function gatewayPoolName(kind: ClusterKind, name: string): string {
  const other = kind === 'ceph' ? 'sepiola' : 'ceph'
  if (name === ROOTS[other]) return ROOTS[kind]
  return name.startsWith(PREFIXES[other]) ? PREFIXES[kind] + name.slice(PREFIXES[other].length) : name
}

export const gatewayApplication = (kind: ClusterKind): string => (kind === 'ceph' ? 'sepiola-rgw' : 'rgw')

/** Whether a pool on Ceph has a name that is reserved for this gateway. */
export const isOwnNameOnCeph = (name: string): boolean => name.startsWith(PREFIXES.ceph)
