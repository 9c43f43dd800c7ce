// Tells from an object's name and attributes which kinds of pool hold such objects. It mirrors the naming of the gateway, RBD and CephFS,
// which the OSD does not import.
import { applicationMetadata } from '../../../base/mod.ts'
import type { Pool } from '../../../maps/mod.ts'
import type { ObjectKey } from '../../core/mod.ts'

export type PoolKind = 'root' | 'meta' | 'log' | 'index' | 'uploads' | 's3 data' | 'images' | 'fs metadata' | 'fs data' | 'other'

const GATEWAY_POOLS: ReadonlyMap<string, PoolKind> = new Map([
  ['.rgw.root', 'root'],
  ['default.rgw.meta', 'meta'],
  ['default.rgw.log', 'log'],
  ['default.rgw.buckets.index', 'index'],
  ['default.rgw.buckets.non-ec', 'uploads'],
])
/** By the part of a namespace before its first dot. */
const NAMESPACES: ReadonlyMap<string, readonly PoolKind[]> = new Map([
  ...['root', 'users', 'roles', 'oidc', 'iam'].map((name): [string, PoolKind[]] => [name, ['meta']]),
  ...['gc', 'notifications', 'usage', 'lc', 'repairs', 'journal'].map((name): [string, PoolKind[]] => [name, ['log']]),
  ['replication', ['meta', 'log']],
])
const IN_ROOT = ['zone_info.default', 'storage_classes', 'session_key']
const OF_INODE = /^([0-9a-f]{1,16})\.[0-9a-f]{8}$/
/** Inode numbers with fewer digits belong to the file system's own structures. */
const FILE_INODE_DIGITS = 11

export function kindsOfPool({ name, application }: Pool): PoolKind[] {
  const ofGateway = GATEWAY_POOLS.get(name)
  if (ofGateway) return [ofGateway]
  const kinds: PoolKind[] = []
  if ('rgw' in application) kinds.push('s3 data')
  if ('rbd' in application) kinds.push('images')
  if ('cephfs' in application) kinds.push('metadata' in applicationMetadata(application['cephfs'] ?? '') ? 'fs metadata' : 'fs data')
  // A pool without a tag can hold images, or the data of a storage class.
  return kinds.length > 0 ? kinds : ['other', 'images', 's3 data']
}

export function kindsOfObject({ namespace, name }: ObjectKey, attrs: ReadonlyMap<string, unknown>, size: number): readonly PoolKind[] {
  if (name.startsWith('rbd_')) return ['images']
  const inode = OF_INODE.exec(name)?.[1]
  if (inode !== undefined) return inode.length < FILE_INODE_DIGITS ? ['fs metadata'] : size > 0 ? ['fs data'] : ['fs metadata', 'fs data']
  if (namespace !== '') return NAMESPACES.get(namespace.split('.', 1)[0] as string) ?? ['other']
  if (name.startsWith('.dir.') || name.startsWith('.ver.')) return ['index']
  if (attrs.has('user.rgw.upload')) return ['uploads']
  if (name.startsWith('default.') && name.includes('_')) return ['s3 data']
  if (name.startsWith('mds')) return ['fs metadata']
  return IN_ROOT.includes(name) ? ['root'] : ['other']
}
