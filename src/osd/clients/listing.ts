// Paged listing of a PG's objects for clients.
import type { MessageBody } from '../../../proto/mod.ts'
import { ALL_NAMESPACES, errno, fromUtf8, jsonOrUndefined, type PgId, SepiolaError, utf8 } from '../../base/mod.ts'
import type { TimerHandle } from '../../env/mod.ts'
import type { Session } from '../../msg/types.ts'
import {
  atSnapshot,
  compareObjects,
  compareStored,
  keyOf,
  LogOp,
  NO_SNAPSHOTS,
  type ObjectInfo,
  type ObjectKey,
  pgFromPb,
  servedPg,
} from '../core/mod.ts'
import { isMember } from '../disk/pg-store.ts'
import type { Pg } from '../pg/pg.ts'
import { isDamage, repairHeadAndClones } from '../scrub/read-repair.ts'
import type { ClientHost } from './accept.ts'
import { checkAccess } from './access.ts'

const LIST_MAX = 4096
const POLL_MS = 1000

export interface Page {
  /** `key` is the locator key, for objects that have one. */
  readonly objects: (ObjectKey & { key?: string })[]
  readonly end: boolean
  /** The next page starts after this object. */
  readonly after: ObjectKey | undefined
}

/**
 * Runs a read of a whole PG after an access check, within one interval and under the read lease. @returns the result, 'retarget' or a
 * negative errno.
 */
export async function readPg<T extends object>(
  host: ClientHost,
  session: Session,
  { pgid, epoch, namespace }: { pgid: PgId; epoch: number; namespace: string },
  read: (pg: Pg) => Promise<T>,
): Promise<T | number | 'retarget'> {
  const denied = checkAccess(host, session, pgid.pool, { namespace, read: true, write: false })
  if (denied !== undefined) return denied
  const pg = servedPg(host, host.map, pgid)
  // In a request from before this interval, the PG id may refer to a different hash range.
  if (typeof pg !== 'object' || epoch < pg.core.intervalSince || !pg.core.isReadable()) return 'retarget'
  if (host.map.hasFlag('pauserd') && !session.speaksCeph) return 'retarget'
  const { interval } = pg
  // A read that is waiting for recovery of an object never completes once the interval has ended.
  let look: TimerHandle | undefined
  const ended = new Promise<'retarget'>((resolve) => {
    look = host.env.timers.every(POLL_MS, () => interval !== pg.interval && resolve('retarget'))
  })
  try {
    const found = await Promise.race([read(pg), ended])
    if (host.map.isBlocklisted(host.gate.of(session).caller.instance)) return -errno.ESHUTDOWN
    return interval === pg.interval && pg.core.isReadable() ? found : 'retarget'
  } catch (error) {
    if (interval !== pg.interval) return 'retarget'
    const code = error instanceof SepiolaError ? error.code : 'EIO'
    if (code === 'EIO') host.log.error({ pg: pg.cid, error: String(error) }, 'listing failed')
    return -errno[code]
  } finally {
    look?.cancel()
  }
}

/** The cursor is the last object's hash, namespace and name. */
export function listPg(host: ClientHost, session: Session, body: MessageBody<'PgList'>, done: () => void): void {
  const answer = (found: object | number | 'retarget'): void => {
    const fields = found === 'retarget' ? { retarget: true } : typeof found === 'number' ? { result: found } : found
    if (!session.closed) session.send('PgListReply', { tid: body.tid, epoch: host.map.epoch, ...fields })
    done()
  }
  if (!body.pg) {
    answer(-errno.EINVAL)
    return
  }
  const pgid = pgFromPb(body.pg)
  const namespace = body.allNamespaces ? ALL_NAMESPACES : body.namespace
  readPg(host, session, { pgid, epoch: body.epoch, namespace }, async (pg) => {
    const from = body.cursor.length > 0 ? decodeCursor(body.cursor) : undefined
    const { objects, end, after } = await page(
      pg,
      namespace,
      from,
      Math.min(body.max || 1000, LIST_MAX),
      body.withRemoved ? 'any' : body.snap,
    )
    const cursor = end || !after ? new Uint8Array(0) : encodeCursor(after)
    return { result: 0, objects, end, cursor, pgNum: host.map.pools.get(pgid.pool)?.pgNum ?? 0 }
  }).then(answer, (error) => host.fatal(error))
}

/**
 * Lists up to `max` objects after `from`, in one namespace or in ALL_NAMESPACES.
 * @param snap the snapshot whose objects are listed, 0 for the existing objects, or 'any' to add removed objects that have clones.
 */
export async function page(pg: Pg, namespace: string, from: ObjectKey | undefined, max: number, snap: number | 'any'): Promise<Page> {
  let after = from
  const found: ObjectKey[] = []
  let end = false
  while (found.length < max && !end) {
    const listed = await pg.host.store.listObjects(pg.cid, after ? { after, max } : { max })
    const last = listed.objects.at(-1)
    end = listed.end || !last
    const behindClones = keysBehindClones(listed.objects, after)
    for (const oid of headsIn(pg, listed.objects, after, end ? undefined : last)) {
      if (found.length >= max) {
        end = false
        break
      }
      after = oid
      if (namespace !== ALL_NAMESPACES && oid.namespace !== namespace) continue
      if (snap === 'any' || (await (snap === 0 ? isVisible(pg, oid, behindClones.has(keyOf(oid))) : isInSnapshot(pg, oid, snap))))
        found.push(oid)
    }
    if (found.length < max && last && !end) after = last
  }
  const objects = await Promise.all(found.map((oid) => withLocator(pg, oid)))
  return { objects, end, after }
}

/**
 * Returns the heads of a range in order, given the objects that the store has in it. Objects in the missing set exist for clients even
 * though they have not been recovered yet.
 */
function headsIn(pg: Pg, stored: readonly ObjectKey[], after: ObjectKey | undefined, last: ObjectKey | undefined): ObjectKey[] {
  const heads = new Map<string, ObjectKey>()
  for (const oid of stored) if (isMember(oid) && oid.snap === 0) heads.set(keyOf(oid), oid)
  for (const { oid } of pg.core.missing.values()) {
    if (oid.snap !== 0 || (after && compareStored(oid, after) <= 0)) continue
    if (!last || compareStored(oid, last) <= 0) heads.set(keyOf(oid), oid)
  }
  return [...heads.values()].sort(compareObjects)
}

/** Returns the keys of the objects that directly follow a clone with the same name. */
function keysBehindClones(stored: readonly ObjectKey[], after: ObjectKey | undefined): Set<string> {
  const keys = new Set<string>()
  let before = after
  for (const oid of stored) {
    if (before && before.snap !== 0 && compareObjects(before, oid) === 0) keys.add(keyOf(oid))
    before = oid
  }
  return keys
}

/** Reads the object info. A damaged local copy is repaired first, as for any read. */
async function recordOf(pg: Pg, oid: ObjectKey): Promise<ObjectInfo | undefined> {
  const { interval } = pg
  try {
    return await pg.readObjectInfo(oid)
  } catch (error) {
    if (interval !== pg.interval || !pg.core.isReadable() || !isDamage(error)) throw error
    const state = pg.objects.get(oid)
    await new Promise<void>((resolve) => state.acquire(true, resolve))
    if (interval !== pg.interval) throw error
    await repairHeadAndClones(pg, oid, interval).finally(() => interval === pg.interval && state.release(true))
    return pg.readObjectInfo(oid)
  }
}

/** A whiteout, which is kept only for its clones, is invisible to clients. It always directly follows its clones. */
async function isVisible(pg: Pg, oid: ObjectKey, behindClones: boolean): Promise<boolean> {
  if (pg.core.missing.has(oid)) return pg.core.log.latest(oid)?.op !== LogOp.whiteout
  return !behindClones || !(await recordOf(pg, oid))?.whiteout
}

async function isInSnapshot(pg: Pg, oid: ObjectKey, snap: number): Promise<boolean> {
  if (pg.core.missing.has(oid)) await pg.recovery.recovered(oid)
  const info = await recordOf(pg, oid)
  return info !== undefined && !pg.isRemovedSnap(snap) && atSnapshot(info.snapshots ?? NO_SNAPSHOTS, !info.whiteout, snap) !== undefined
}

/** An object whose hash does not match its name has a locator key in its object info. */
async function withLocator(pg: Pg, oid: ObjectKey): Promise<ObjectKey & { key?: string }> {
  if (pg.host.map.objectHash(oid.name, oid.namespace) === oid.hash) return oid
  if (pg.core.missing.has(oid)) await pg.recovery.recovered(oid)
  const { locator } = (await recordOf(pg, oid)) ?? {}
  return locator === undefined ? oid : { ...oid, key: locator }
}

const encodeCursor = (oid: ObjectKey): Uint8Array => utf8(JSON.stringify([oid.hash, oid.namespace, oid.name, oid.snap]))
function decodeCursor(bytes: Uint8Array): ObjectKey {
  const fields = jsonOrUndefined(fromUtf8(bytes))
  const [hash, namespace, name, snap]: unknown[] = Array.isArray(fields) ? fields : []
  if (typeof hash === 'number' && typeof namespace === 'string' && typeof name === 'string' && typeof snap === 'number')
    return { hash: hash >>> 0, namespace, name, snap }
  throw new SepiolaError('EINVAL', 'invalid listing cursor')
}
