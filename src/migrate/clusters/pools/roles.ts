// Classifies the pools of a cluster. Only a plain pool is copied object by object.
import type { Pool } from '../../../maps/mod.ts'
import { type ClusterKind, gatewayPoolName } from '../../../rgw/stored-format.ts'
import { TEMPORARY_PREFIX } from '../job.ts'
import { LEDGER_POOL } from '../ledger.ts'

/** The owner of each kind of internal pool, and how its data moves. */
export const INTERNAL = {
  gateway: "it belongs to Sepiola's S3 gateway, whose data moves as buckets",
  radosgw: "it belongs to radosgw, whose buckets move through S3 with 'sepiola migrate http://HOST s3://'",
  cephfs: 'it belongs to a file system, whose data moves as files',
  daemons: "it belongs to the cluster's own services",
  migration: 'it belongs to a migration',
} as const

export function roleOf(kind: ClusterKind, { name, application }: Pick<Pool, 'name' | 'application'>): keyof typeof INTERNAL | 'plain' {
  const applications = Object.keys(application)
  if (name === LEDGER_POOL || name.startsWith(TEMPORARY_PREFIX)) return 'migration'
  if (gatewayPoolName(kind === 'ceph' ? 'sepiola' : 'ceph', name) !== name) return 'gateway'
  if (kind === 'ceph' && (name.includes('.rgw.') || applications.includes('rgw'))) return 'radosgw'
  if (applications.includes('cephfs')) return 'cephfs'
  return applications.some((app) => ['mgr', 'mgr_devicehealth', 'nfs'].includes(app)) || name === '.mgr' ? 'daemons' : 'plain'
}
