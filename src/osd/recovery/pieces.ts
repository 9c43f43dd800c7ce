// The transfer of an object in bounded pieces: first the attributes and omap header, then the omap, then the data. This file has both the
// sender's reads and the receiver's writes.
import { type MessageBody, pb } from '../../../proto/mod.ts'
import { compareEversion, type Eversion } from '../../base/mod.ts'
import { pairsFromPb, pairsToPb, toStoreOps } from '../../store/mod.ts'
import type { StagedData, StoreOp } from '../../store/types.ts'
import type { PgInterval } from '../common/interval.ts'
import { decodeObjectInfo, OBJECT_INFO_ATTR, type ObjectKey, sameVersion, versionFromPb } from '../core/mod.ts'
import { PG_META, persistOps, tempKey, tempOf } from '../disk/pg-store.ts'
import { indexed } from '../disk/snap-index.ts'
import type { RecoveryHost } from './host.ts'

const PIECE_BYTES_MAX = 1 << 20
const PIECE_OMAP_KEYS_MAX = 500
const RARE_PIECE_BYTES = 1000
/** Data of at least this size is staged on disk before its transaction is queued, so that small client writes do not wait for it. */
const STAGED_BYTES_MIN = 32 << 10

/** The progress of an object's transfer. */
export interface Cursor {
  offset: number
  /** If undefined, the transfer starts with the first key, which may be the empty string. */
  omapAfter: string | undefined
  omapDone: boolean
}
export const fromStart = (): Cursor => ({ offset: 0, omapAfter: undefined, omapDone: false })

/** The fields and the data of a PgPush message. */
export interface Piece {
  readonly body: {
    readonly first: boolean
    readonly last: boolean
    readonly offset: number
    readonly size: number
    readonly attrs: object[]
    readonly omapHeader: Uint8Array
    readonly omap: object[]
    readonly omapDone: boolean
    readonly omapLast: string | undefined
    readonly result: number
  }
  readonly data: Uint8Array[]
}

/**
 * Reads the next piece of the local replica. Returns undefined if this OSD does not have that version. `old` allows a replica that is in
 * the missing set.
 */
export async function readPiece(pg: RecoveryHost, oid: ObjectKey, need: Eversion, cursor: Cursor, old = false): Promise<Piece | undefined> {
  const { cid, core, host } = pg
  const { store } = host
  const info = await pg.readObjectInfo(oid)
  if (!info || !sameVersion(info.version, need) || (core.missing.has(oid) && !old)) return undefined
  const small = host.env.rare('recovery.small piece')
  const first = cursor.offset === 0 && cursor.omapAfter === undefined && !cursor.omapDone
  let attrs: object[] = []
  let omapHeader: Uint8Array | undefined
  if (first) {
    attrs = pairsToPb(await store.getAttrs(cid, oid))
    omapHeader = await store.omapHeader(cid, oid)
  }
  let omap: [string, Uint8Array][] = []
  let { omapDone, omapAfter } = cursor
  if (!omapDone) {
    const max = small ? 1 : PIECE_OMAP_KEYS_MAX
    const range = omapAfter === undefined ? { max } : { after: omapAfter, max }
    const page = await store.omapRange(cid, oid, range)
    let bytes = 0
    omap = page.pairs.filter(([key, value], i) => {
      bytes += key.length + value.length
      return i === 0 || bytes <= PIECE_BYTES_MAX
    })
    omapDone = !page.more && omap.length === page.pairs.length
    omapAfter = omap.at(-1)?.[0] ?? omapAfter
  }
  const stat = await store.stat(cid, oid)
  const size = stat?.size ?? 0
  const length = omapDone ? Math.min(small ? RARE_PIECE_BYTES : PIECE_BYTES_MAX, size - cursor.offset) : 0
  const data = length > 0 ? await store.read(cid, oid, cursor.offset, length) : new Uint8Array(0)
  const last = omapDone && cursor.offset + data.length >= size
  return {
    body: {
      first,
      last,
      offset: cursor.offset,
      size,
      attrs,
      omapHeader: omapHeader ?? new Uint8Array(0),
      omap: pairsToPb(omap),
      omapDone,
      omapLast: omapAfter,
      result: 0,
    },
    data: data.length > 0 ? [data] : [],
  }
}

/**
 * Applies a piece to the store. `then` runs when it is durable, and never runs if the interval ends first. The last piece moves the object
 * into place. A piece that would fill the disk waits for free space.
 */
export function applyPiece(
  pg: RecoveryHost,
  body: MessageBody<'PgPush'>,
  data: Uint8Array,
  oid: ObjectKey,
  interval: PgInterval,
  then: () => void,
): void {
  // The end of an object alone would replace a sound replica.
  if (!body.first && !body.removed && !pg.temps.has(tempKey(oid))) {
    pg.host.log.error({ pg: pg.cid, object: oid.name }, 'ignoring a piece of an object whose first piece has not arrived')
    return
  }
  const omapBytes = (body.omap ?? []).reduce((sum, { key, value }) => sum + (key?.length ?? 0) + (value?.length ?? 0), 0)
  const take = (): void => takePiece(pg, body, data, oid, interval, then)
  pg.host.disk.whenTakes(data.length + omapBytes, take, () => interval === pg.interval)
}
function takePiece(
  pg: RecoveryHost,
  body: MessageBody<'PgPush'>,
  data: Uint8Array,
  oid: ObjectKey,
  interval: PgInterval,
  then: () => void,
): void {
  const { host } = pg
  if (data.length < STAGED_BYTES_MIN && !(data.length > 0 && host.env.rare('recovery.stage'))) {
    putPiece(pg, body, data, undefined, oid, interval, then)
    return
  }
  const arrived = host.disk.staging(data.length)
  host.store.stage([data]).then(
    (staged) => {
      arrived()
      if (interval === pg.interval) putPiece(pg, body, data, staged, oid, interval, then)
      else staged?.release()
    },
    (error) => {
      if (!pg.removed) host.fatal(error)
    },
  )
}

function putPiece(
  pg: RecoveryHost,
  body: MessageBody<'PgPush'>,
  data: Uint8Array,
  staged: StagedData | undefined,
  oid: ObjectKey,
  interval: PgInterval,
  then: () => void,
): void {
  const { cid, core } = pg
  const whole = body.first && body.last
  const target = whole ? oid : tempOf(oid)
  const ops: StoreOp[] = []
  if (body.removed) ops.push({ op: 'remove', cid, oid })
  else {
    if (body.first) {
      ops.push({ op: 'remove', cid, oid: target }, { op: 'touch', cid, oid: target })
      const attrs = new Map(pairsFromPb(body.attrs))
      const record = oid.snap === 0 ? undefined : attrs.get(OBJECT_INFO_ATTR)
      // Index the clone before it exists. The index may have extra entries, but must never lack one.
      if (record) ops.push(...toStoreOps(cid, oid, [indexed(oid, decodeObjectInfo(record).snaps ?? [])]))
      if (attrs.size > 0) ops.push({ op: 'setAttrs', cid, oid: target, attrs })
      if (body.omapHeader.length > 0) ops.push({ op: 'omapSetHeader', cid, oid: target, header: body.omapHeader })
    }
    const pairs = (body.omap ?? []).map(({ key, value }) => [key ?? '', value ?? new Uint8Array(0)] as const)
    if (pairs.length > 0) ops.push({ op: 'omapSet', cid, oid: target, pairs })
    if (data.length > 0) ops.push({ op: 'write', cid, oid: target, offset: body.offset, data: [data], staged })
    if (body.last) {
      ops.push({ op: 'truncate', cid, oid: target, size: body.size })
      if (!whole) {
        pg.temps.delete(tempKey(oid))
        ops.push({ op: 'rename', cid, oid: target, to: oid }, { op: 'omapRm', cid, oid: PG_META, keys: [tempKey(oid)] })
      }
    } else if (body.first) {
      pg.temps.set(tempKey(oid), oid)
      ops.push(tempRecord(cid, oid))
    }
  }
  if (body.last || body.removed) {
    pg.objects.forget(oid)
    const item = core.missing.get(oid)
    if (item && compareEversion(item.need, versionFromPb(body.version)) <= 0) core.objectRecovered(core.whoami, oid)
    ops.push(...persistOps(core, core.map.epoch, false))
  }
  interval.queue(ops, then)
}

/** Returns the operations that remove partly received objects. A later transfer starts from the beginning. */
export function dropTemps({ cid, temps }: RecoveryHost): StoreOp[] {
  const ops = [...temps.values()].flatMap((oid): StoreOp[] => [
    { op: 'remove', cid, oid: tempOf(oid) },
    { op: 'omapRm', cid, oid: PG_META, keys: [tempKey(oid)] },
  ])
  temps.clear()
  return ops
}

const tempRecord = (cid: string, oid: ObjectKey): StoreOp => ({
  op: 'omapSet',
  cid,
  oid: PG_META,
  pairs: [[tempKey(oid), pb.ObjectId.encode(oid)]],
})
