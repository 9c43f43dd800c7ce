// PG-level operations of Ceph clients: listings of objects and of scrub results.
import { ALL_NAMESPACES, compareBytes, SepiolaError } from '../../base/mod.ts'
import { encode, Reader, SNAP_HEAD } from '../../ceph/encoding/mod.ts'
import {
  END_POSITION,
  FIRST_POSITION,
  type ObjectPosition,
  type OsdOp,
  type OsdStep,
  objectList,
  objectPosition,
  StepCode,
} from '../../ceph/mod.ts'
import { ancestorOf, type Pool, pgAtPlace, reversed } from '../../maps/mod.ts'
import { page, readPg } from '../clients/listing.ts'
import type { ObjectKey } from '../core/mod.ts'
import type { Pg } from '../pg/pg.ts'
import { listInconsistent } from './inconsistencies.ts'
import { reply } from './reply.ts'
import type { CephClient } from './session.ts'
import { output } from './steps/mod.ts'

/** Ceph's osd_max_pgls. */
const PAGE_MAX = 1024
/** A snapshot id that sorts after all clones of an object and before its head. */
const BEFORE_HEAD = Number.MAX_SAFE_INTEGER - 1

interface PgOpReply {
  readonly result: number
  readonly output: Uint8Array
}
type Filter = (oid: ObjectKey) => Promise<boolean>

/** Both Ceph filters match an attribute against a value. The attribute name has a leading underscore, as Ceph stores it. */
function readFilter(pg: Pg, r: Reader): Filter {
  const [, , kind] = [r.str(), r.str(), r.str()]
  if (kind !== 'plain' && kind !== 'hello.hello') throw new SepiolaError('EINVAL', `unknown listing filter '${kind}'`)
  const [name, wanted] = [r.str(), r.bytes()]
  return async (oid) => {
    if (!/^_./s.test(name)) return false
    if (pg.core.missing.has(oid)) await pg.recovery.recovered(oid)
    const value = await pg.host.store.getAttr(pg.cid, oid, name.slice(1))
    return value !== undefined && compareBytes(value, wanted) === 0
  }
}

/** Returns the position at which the next PG starts. */
function nextPgPosition(seed: number, pool: Pool): ObjectPosition {
  const { end } = pgAtPlace(reversed(seed), pool.pgNum)
  return end === 2 ** 32 ? END_POSITION : { ...FIRST_POSITION, pool: pool.id, snap: SNAP_HEAD, hash: reversed(end) }
}

/**
 * Lists one page of objects (pgnls). A listing starts at a position in the pool's object order and returns the position at which to
 * continue. The result is 1 at the end of the PG. @throws SepiolaError EINVAL.
 */
async function listObjects(pg: Pg, pool: Pool, namespace: string, { code, args, input }: OsdStep): Promise<PgOpReply> {
  const max = Math.min(new Reader(args).u64(), PAGE_MAX)
  const r = new Reader(input)
  const filter = code === StepCode.listFiltered ? readFilter(pg, r) : undefined
  const from = objectPosition.read(r)
  const { seed } = pg.core.pg
  const isFirst = from.pool === FIRST_POSITION.pool
  if (from.isEnd || !(isFirst || from.pool === pool.id)) throw new SepiolaError('EINVAL', 'the listing cursor is outside the pool')
  // After a split, the client resends to the parent with a position that may belong to a child. This reply makes it look up the PG again.
  if (ancestorOf(from.hash, pool.pgNum) !== seed && !isFirst) return { result: 0, output: encode(objectList, { next: from }) }
  const after = isFirst ? undefined : { hash: from.hash, namespace: from.namespace, name: from.name, snap: BEFORE_HEAD }
  // Ceph lists a removed object until its last clone is trimmed.
  const { objects: found } = await page(pg, namespace, after, max + 1, 'any')
  const [following] = found.splice(max)
  const passes = filter && (await Promise.all(found.map(filter)))
  const objects = passes ? found.filter((_, i) => passes[i]) : found
  const next = following ? { ...following, pool: pool.id, snap: SNAP_HEAD } : nextPgPosition(seed, pool)
  return { result: following ? 0 : 1, output: encode(objectList, { next, objects }) }
}

async function run(pg: Pg, pool: Pool, { steps: [step, more], locator }: OsdOp): Promise<PgOpReply> {
  if (!step || more) throw new SepiolaError('EINVAL', 'a PG operation must have exactly one step')
  if (step.code === StepCode.list || step.code === StepCode.listFiltered) return listObjects(pg, pool, locator.namespace, step)
  if (step.code === StepCode.listInconsistent) return { result: 0, output: listInconsistent(pg, step.input) }
  throw new SepiolaError('EOPNOTSUPP', `unsupported PG operation ${step.code}`)
}

export async function servePgOp(client: CephClient, op: OsdOp, pool: Pool): Promise<void> {
  // Scrub results include objects of every namespace.
  const namespace = op.steps[0]?.code === StepCode.listInconsistent ? ALL_NAMESPACES : op.locator.namespace
  const about = { pgid: op.pg, epoch: op.epoch, namespace }
  const answer = await readPg(client.host, client, about, (pg) => run(pg, pool, op))
  if (answer === 'retarget') client.backoffs.block(op)
  else if (typeof answer === 'number') reply(client, op, answer)
  else reply(client, op, answer.result, [output(answer.output)])
}
