// Lists a PG's objects as Ceph does (pgnls): from a place in the order of the whole pool, and with the place at which to go on.
import { compareBytes, SepiolaError } from '../../base/mod.ts'
import { encode, Reader, SNAP_HEAD } from '../../ceph/encoding/mod.ts'
import { END_POSITION, FIRST_POSITION, type ObjectPosition, type OsdStep, objectList, objectPosition, StepCode } from '../../ceph/mod.ts'
import { ancestorOf, type Pool, pgAtPlace, reversed } from '../../maps/mod.ts'
import { page } from '../clients/listing.ts'
import type { ObjectKey } from '../core/mod.ts'
import type { Pg } from '../pg/pg.ts'

/** Ceph's osd_max_pgls. */
const PAGE_MAX = 1024
/** As the snapshot of a key: behind all clones of the object, and before its head. */
const BEFORE_HEAD = Number.MAX_SAFE_INTEGER - 1

export interface PgOpReply {
  readonly result: number
  readonly output: Uint8Array
}
type Filter = (oid: ObjectKey) => Promise<boolean>

/** Both of Ceph's filters ask for an attribute of a given value. They name it as Ceph stores it, behind an underscore. */
function readFilter(pg: Pg, r: Reader): Filter {
  const [, , kind] = [r.str(), r.str(), r.str()]
  if (kind !== 'plain' && kind !== 'hello.hello') throw new SepiolaError('EINVAL', `there is no filter '${kind}' for listings`)
  const [name, wanted] = [r.str(), r.bytes()]
  return async (oid) => {
    if (!/^_./s.test(name)) return false
    if (pg.core.missing.has(oid)) await pg.recovery.recovered(oid)
    const value = await pg.host.store.getAttr(pg.cid, oid, name.slice(1))
    return value !== undefined && compareBytes(value, wanted) === 0
  }
}

/** Where the next PG begins. */
function nextPgPosition(seed: number, pool: Pool): ObjectPosition {
  const { end } = pgAtPlace(reversed(seed), pool.pgNum)
  return end === 2 ** 32 ? END_POSITION : { ...FIRST_POSITION, pool: pool.id, snap: SNAP_HEAD, hash: reversed(end) }
}

/** The result is 1 at the PG's end. @throws SepiolaError EINVAL. */
export async function listObjects(pg: Pg, pool: Pool, namespace: string, { code, args, input }: OsdStep): Promise<PgOpReply> {
  const max = Math.min(new Reader(args).u64(), PAGE_MAX)
  const r = new Reader(input)
  const filter = code === StepCode.listFiltered ? readFilter(pg, r) : undefined
  const from = objectPosition.read(r)
  const { seed } = pg.core.pg
  const isFirst = from.pool === FIRST_POSITION.pool
  if (from.isEnd || !(isFirst || from.pool === pool.id)) throw new SepiolaError('EINVAL', 'a listing is to begin outside its pool')
  // After a split the client asks the parent again, for a place that may be a child's. With this answer it looks the PG up anew.
  if (ancestorOf(from.hash, pool.pgNum) !== seed && !isFirst) return { result: 0, output: encode(objectList, { next: from }) }
  const after = isFirst ? undefined : { hash: from.hash, namespace: from.namespace, name: from.name, snap: BEFORE_HEAD }
  const { objects: found } = await page(pg, namespace, after, max + 1)
  const [following] = found.splice(max)
  const passes = filter && (await Promise.all(found.map(filter)))
  const objects = passes ? found.filter((_, i) => passes[i]) : found
  const next = following ? { ...following, pool: pool.id, snap: SNAP_HEAD } : nextPgPosition(seed, pool)
  return { result: following ? 0 : 1, output: encode(objectList, { next, objects }) }
}
