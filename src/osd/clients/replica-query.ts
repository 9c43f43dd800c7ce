// The description of this OSD's replica of one object, for clients that ask where data is stored. The store is read directly, whether or
// not this OSD is the primary, so a stale replica reports its old version. The query waits for nothing, so it also works on a stuck PG.
import type { MessageBody } from '../../../proto/mod.ts'
import { errno, type PgId, pgIdString } from '../../base/mod.ts'
import type { Session } from '../../msg/types.ts'
import { atSnapshot, cloneKey, isBackfilled, NO_SNAPSHOTS, type ObjectKey, objectFromPb, pgFromPb } from '../core/mod.ts'
import type { Pg } from '../pg/pg.ts'
import type { ClientHost } from './accept.ts'
import { checkAccess } from './access.ts'

export function describeCopy(host: ClientHost, session: Session, body: MessageBody<'CopyQuery'>, done: () => void): void {
  const answer = (fields: object): void => {
    if (!session.closed) session.send('CopyReply', { tid: body.tid, epoch: host.map.epoch, ...fields })
    done()
  }
  if (!body.pg || !body.oid) {
    answer({ result: -errno.EINVAL })
    return
  }
  const pgid = pgFromPb(body.pg)
  const wanted = { namespace: body.oid.namespace ?? '', object: body.oid.name ?? '', read: true, write: false }
  const denied = checkAccess(host, session, pgid.pool, wanted)
  const pg = host.pgs.get(pgIdString(pgid)) ?? shardHere(host, pgid)
  if (denied !== undefined || !pg) {
    answer({ result: denied ?? -errno.ENOENT })
    return
  }
  copyOf(pg, body).then(answer, (error) => {
    const code = (error as { code?: keyof typeof errno }).code
    answer({ result: -(errno[code ?? 'EIO'] ?? errno.EIO) })
  })
}

/** Returns this OSD's shard of an erasure-coded PG, preferring a shard in the acting set. */
function shardHere(host: ClientHost, { pool, seed }: PgId): Pg | undefined {
  const shards = [...host.pgs.values()].filter(({ core: { pg } }) => pg.shard !== undefined && pg.pool === pool && pg.seed === seed)
  return shards.find(({ core }) => core.isActing) ?? shards[0]
}

/** Returns the local head or clone that holds the object's state at a snapshot, or undefined if there is none. */
async function atSnap(pg: Pg, oid: ObjectKey): Promise<ObjectKey | undefined> {
  if (oid.snap === 0) return oid
  const head = { ...oid, snap: 0 }
  const info = await pg.readObjectInfo(head)
  const found = atSnapshot(info?.snapshots ?? NO_SNAPSHOTS, info !== undefined && !info.whiteout, oid.snap)
  return found === 'head' ? head : found && cloneKey(oid, found)
}

async function copyOf(pg: Pg, body: MessageBody<'CopyQuery'>): Promise<object> {
  const { core, recovery } = pg
  const oid = await atSnap(pg, objectFromPb(body.oid))
  const info = oid && (await pg.readObjectInfo(oid))
  const missing = oid && core.missing.get(oid)
  return {
    pgState: core.isPrimary ? recovery.states() : [],
    primary: core.isPrimary,
    lastUpdate: core.info.lastUpdate,
    exists: info !== undefined && !info.whiteout,
    ...(info ? { version: info.version, userVersion: info.userVersion, size: info.size, mtimeMs: info.mtimeMs } : {}),
    ...(missing ? { missing: true, need: missing.need } : {}),
    diskOffset: oid && body.byte != null ? await pg.host.store.diskOffset?.(pg.cid, oid, body.byte) : undefined,
    clone: oid?.snap ?? 0,
    notBackfilled: !isBackfilled({ ...objectFromPb(body.oid), snap: 0 }, core.info.lastBackfill),
  }
}
