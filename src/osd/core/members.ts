// Members of a PG as numbers. In a replicated pool a member is an OSD, by its id. In an erasure-coded pool it is a shard on an OSD: an OSD
// may hold several shards of a PG, and a shard may have been on several OSDs.
import type { PgId } from '../../base/mod.ts'
import type { LogEntry, ObjectKey } from './types.ts'

const SHARD_STRIDE = 2 ** 20

export const memberOf = (osd: number, shard: number | undefined): number =>
  shard === undefined || osd < 0 ? osd : osd + shard * SHARD_STRIDE
export const osdOf = (member: number): number => (member < 0 ? member : member % SHARD_STRIDE)
export const shardOf = (member: number): number => Math.floor(member / SHARD_STRIDE)

/** How many different shards are among members. */
export const shardCount = (members: Iterable<number>): number => new Set([...members].map(shardOf)).size

/** Of the same PG, another shard. */
export const shardPg = ({ pool, seed }: PgId, shard: number): PgId => ({ pool, seed, shard })

/** What an undoable change replaced is kept under a name that no client's object has, until every shard has the change. */
export const rollbackObjectOf = ({ oid, version }: LogEntry): ObjectKey => ({
  hash: oid.hash,
  namespace: `${version.epoch.toString(16)}.${version.version.toString(16)}`,
  name: '',
  snap: 1,
})
/** Whether an undoable entry has kept something: the object was there before. */
export const hasRollbackObject = (entry: LogEntry): boolean => entry.undoable === true && entry.priorVersion.version > 0
