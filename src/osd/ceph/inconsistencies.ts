// The results of a PG's last scrub, encoded for Ceph clients. A scrub keeps only digests of attributes, so the digests replace the values.
import { globalIdOf, SepiolaError, utf8 } from '../../base/mod.ts'
import { decode, EntityKind, encode, type Input, SNAP_HEAD, timeOf } from '../../ceph/encoding/mod.ts'
import {
  inconsistentObject,
  inconsistentSnapset,
  ObjectErrorBit,
  ObjectInfoFlag,
  objectInfo,
  ShardErrorBit,
  SnapsetErrorBit,
  type scrubbedCopy,
  scrubListReply,
  scrubListRequest,
  snapSet,
} from '../../ceph/mod.ts'
import {
  compareStored,
  digestText,
  infoOf,
  NO_SNAPSHOTS,
  type ObjectInfo,
  type ObjectKey,
  type ObjectVerdict,
  osdOf,
  type PgCore,
  type ScrubCopy,
  type SnapsetVerdict,
  type Snapshots,
  shardOf,
} from '../core/mod.ts'
import type { Pg } from '../pg/pg.ts'
import { rangesOf } from './steps/object.ts'

const PAGE_MAX = 1024
const NO_SHARD = 255

const bitsOf = (bits: Readonly<Record<string, number>>, errors: readonly string[]): number =>
  errors.reduce((all, error) => all | (bits[error] ?? 0), 0)
const named = (oid: ObjectKey): ObjectKey => ({ ...oid, snap: oid.snap || SNAP_HEAD })
/** Orders objects without their hash, because a request's cursor does not include the hash. */
const byName = (a: ObjectKey, b: ObjectKey): number => compareStored({ ...a, hash: 0 }, { ...b, hash: 0 })

function encodeInfo(pool: number, oid: ObjectKey, info: ObjectInfo | undefined): Uint8Array {
  const { version, priorVersion, size, dataDigest, lastReqid: last, mtimeMs = 0, userVersion, whiteout, locator: key = '' } = info ?? {}
  return encode(objectInfo(oid.snap === 0), {
    place: { ...named(oid), pool, key },
    locator: { pool, key, namespace: oid.namespace, hash: -1 },
    version,
    priorVersion,
    lastRequest: last && { entity: { kind: EntityKind.client, number: globalIdOf(last.client, last.incarnation) }, tid: last.tid },
    size,
    mtime: timeOf(mtimeMs),
    userVersion: { version: userVersion },
    flags: (whiteout ? ObjectInfoFlag.whiteout : 0) | (dataDigest === undefined ? 0 : ObjectInfoFlag.dataDigest),
    dataDigest,
  })
}
const encodeSnapshots = ({ seq, clones }: Snapshots): Uint8Array =>
  encode(snapSet, {
    seq,
    clones: clones.map(({ id }) => id),
    overlaps: clones.map(({ id, overlap }) => [id, rangesOf(overlap)] as const),
    sizes: clones.map(({ id, size }) => [id, size] as const),
    snapsOfClones: clones.map(({ id, snaps }) => [id, snaps] as const),
  })

/** Always includes both the object info and the snapset, because `rados` fails an assertion if either is missing. */
const copyOf = (pool: number, copy: ScrubCopy, isSelected: boolean): Input<typeof scrubbedCopy> => ({
  attrs: [
    ['_', encodeInfo(pool, copy.oid, infoOf(copy))],
    ...[...copy.attrs].map(([name, digest]) => [`_${name}`, utf8(`digest ${digestText(digest)}`)] as const),
    ['snapset', encodeSnapshots(infoOf(copy)?.snapshots ?? NO_SNAPSHOTS)],
  ],
  size: copy.size,
  omapDigest: { isKnown: copy.omapDigest !== undefined, value: copy.omapDigest },
  dataDigest: { isKnown: copy.dataDigest !== undefined, value: copy.dataDigest },
  isSelected,
})

function encodeObject({ pg, whoami }: PgCore, { oid, errors, shards: copies, info, authoritative }: ObjectVerdict): Uint8Array {
  const shards = copies.map(({ member, copy, errors: wrong }) => {
    const isThere = copy && !wrong.includes('missing')
    const found = isThere
      ? { errors: bitsOf(ShardErrorBit, wrong), copy: copyOf(pg.pool, copy, member === authoritative) }
      : { errors: ShardErrorBit.missing }
    return [
      { osd: osdOf(member), shard: pg.shard === undefined ? NO_SHARD : shardOf(member) },
      { ...found, isPrimary: member === whoami },
    ] as const
  })
  return encode(inconsistentObject, {
    errors: bitsOf(ObjectErrorBit, errors),
    object: { ...named(oid), key: info?.locator },
    version: info?.userVersion,
    shards,
    shardErrors: shards.reduce((all, [, shard]) => all | shard.errors, 0),
  })
}
const encodeSnapset = ({ oid, errors, extra, missing }: SnapsetVerdict): Uint8Array =>
  encode(inconsistentSnapset, { errors: bitsOf(SnapsetErrorBit, errors), object: named(oid), extra, missing })

/** @throws SepiolaError EINVAL, ENOENT. */
export function listInconsistent({ scrubber: { report }, core, cid }: Pg, input: Uint8Array): Uint8Array {
  const { interval, ofSnapsets, name, namespace, snap, max } = decode(scrubListRequest, input)
  // Ceph returns EAGAIN if the results changed between two pages, but its client then repeats the same request forever.
  if (!report || (interval !== 0 && interval !== report.epoch))
    throw new SepiolaError('ENOENT', `no results are available for the requested scrub of PG ${cid}`)
  const after = { hash: 0, name, namespace, snap: Math.max(0, snap) }
  const page = <T extends { oid: ObjectKey }>(all: readonly T[]): T[] =>
    all
      .filter(({ oid }) => byName(oid, after) > 0)
      .sort((a, b) => byName(a.oid, b.oid))
      .slice(0, Math.min(max, PAGE_MAX))
  const items = ofSnapsets ? page(report.snapsets).map(encodeSnapset) : page(report.objects).map((verdict) => encodeObject(core, verdict))
  return encode(scrubListReply, { interval: report.epoch, items })
}
