// The names of objects and shards in Ceph's log messages.
import type { PgId } from '../../base/mod.ts'
import { osdOf, shardOf } from './members.ts'
import type { ObjectKey } from './types.ts'

function reversed(hash: number): string {
  let v = 0
  for (let bit = 0; bit < 32; bit++) if ((hash >>> bit) & 1) v |= 1 << (31 - bit)
  return (v >>> 0).toString(16).padStart(8, '0')
}
/** Ceph's hobject text: "1:602f83fe:NAMESPACE::NAME:head". */
export const soid = ({ pool }: PgId, { hash, namespace, name, snap }: ObjectKey): string =>
  `${pool}:${reversed(hash)}:${namespace}::${name}:${snap === 0 ? 'head' : snap.toString(16)}`

/** Formats a member as Ceph does: OSD, or OSD(shard). */
export const shardName = ({ shard }: PgId, member: number): string =>
  shard === undefined ? String(member) : `${osdOf(member)}(${shardOf(member)})`
