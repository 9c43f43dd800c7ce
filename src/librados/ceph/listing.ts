// One page of a PG's objects (pgnls). The cursor has the form of Sepiola's OSDs, a JSON array, but it names the next object rather than
// the previous object.
import { EMPTY_BYTES, fromUtf8, unlessMalformed, utf8 } from '../../base/mod.ts'
import { decode, encode, SNAP_HEAD, Writer } from '../../ceph/encoding/mod.ts'
import { type ObjectPosition, objectList, objectPosition, StepCode } from '../../ceph/mod.ts'
import { objectHash, pgAtPlace, reversed } from '../../maps/mod.ts'
import type { ListReply } from '../ports/osds.ts'
import type { PgListRequest } from '../ports/requests.ts'
import { RadosError } from '../types.ts'
import type { CephStep } from './steps.ts'

const ALL_NAMESPACES = '\x01'
/** Ceph's osd_max_pgls. */
const PAGE_MAX = 1024

function positionOf({ pool, place, cursor }: PgListRequest): ObjectPosition {
  const position = unlessMalformed(() => {
    const [hash, namespace, name, , key = ''] = cursor.length === 0 ? [0, '', ''] : JSON.parse(fromUtf8(cursor))
    const isValid = reversed(hash) === place && [namespace, name, key].every((text) => typeof text === 'string')
    return isValid && { pool, hash, namespace, name, key, snap: name === '' ? 0 : SNAP_HEAD, isEnd: false }
  })
  if (position) return position
  throw new RadosError('EINVAL', 'invalid listing cursor: expected a cursor returned by an earlier listing')
}

/** @throws RadosError EINVAL, EOPNOTSUPP. */
export function listingOf(request: PgListRequest, epoch: number): { hash: number; namespace: string; step: CephStep } {
  if (request.snap) throw new RadosError('EOPNOTSUPP', 'Ceph cannot list the objects of a snapshot')
  const position = positionOf(request)
  const input = encode(objectPosition, position)
  const args = new Writer(12)
    .u64(Math.min(request.max || PAGE_MAX, PAGE_MAX))
    .u32(epoch)
    .finish()
  return {
    hash: position.hash,
    namespace: request.allNamespaces ? ALL_NAMESPACES : request.namespace,
    step: { code: StepCode.list, flags: 0, args, input: [input], inputBytes: input.length },
  }
}

type Page = Pick<ListReply, 'objects' | 'cursor' | 'end' | 'pgNum'>
export const NO_PAGE: Page = { objects: [], cursor: EMPTY_BYTES, end: false, pgNum: 0 }

/** @param pgNum the pool's pg_num when the request was sent. The OSD drops a request that was sent before a split or a merge. */
export function pageOf({ pool, place }: PgListRequest, pgNum: number, output: Uint8Array): Page {
  const { next, objects } = decode(objectList, output)
  return {
    objects: objects.map((object) => ({ ...object, hash: objectHash(object.name, object.namespace, object.key) })),
    cursor: utf8(JSON.stringify([next.hash, next.namespace, next.name, 0, next.key])),
    end: next.isEnd || next.pool > pool || reversed(next.hash) >= pgAtPlace(place, pgNum).end,
    pgNum,
  }
}
