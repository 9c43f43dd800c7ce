// PG members, encoded as numbers. In a replicated pool, a member is an OSD id. In an erasure-coded pool, a member is a shard on an OSD,
// because an OSD may hold several shards of a PG and a shard may have been on several OSDs.
import type { PgId } from '../../base/mod.ts'
import type { LogEntry, ObjectKey } from './types.ts'

const SHARD_STRIDE = 2 ** 20

export const memberOf = (osd: number, shard: number | undefined): number =>
  shard === undefined || osd < 0 ? osd : osd + shard * SHARD_STRIDE
export const osdOf = (member: number): number => (member < 0 ? member : member % SHARD_STRIDE)
export const shardOf = (member: number): number => Math.floor(member / SHARD_STRIDE)

/** Returns the number of distinct shards among the members. */
export const shardCount = (members: Iterable<number>): number => new Set([...members].map(shardOf)).size

/** Returns the id of another shard of the same PG. */
export const shardPg = ({ pool, seed }: PgId, shard: number): PgId => ({ pool, seed, shard })

/**
 * Returns the key of an entry's rollback object, which preserves the replaced content until every shard has the change. No client object
 * can have this key.
 */
export const rollbackObjectOf = ({ oid, version }: LogEntry): ObjectKey => ({
  hash: oid.hash,
  namespace: `${version.epoch.toString(16)}.${version.version.toString(16)}`,
  name: '',
  snap: 1,
})
/** Whether an entry has a rollback object: it is undoable and the object existed before. */
export const hasRollbackObject = (entry: LogEntry): boolean => entry.undoable === true && entry.priorVersion.version > 0
