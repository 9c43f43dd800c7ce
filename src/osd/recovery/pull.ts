// Pulling: the primary fetches an object piece by piece from a member or a stray that has it.
import type { MessageBody } from '../../../proto/mod.ts'
import { chunksLength, type Eversion, errno } from '../../base/mod.ts'
import type { PgInterval } from '../common/interval.ts'
import { keyOf, type MissingItem, type ObjectKey, objectFromPb, sameVersion, versionFromPb } from '../core/mod.ts'
import { isDamage } from '../scrub/read-repair.ts'
import type { PendingReplies } from './exchange.ts'
import type { RecoveryHost } from './host.ts'
import { applyPiece, type Cursor, fromStart, readPiece } from './pieces.ts'

/** Returns false if no OSD that is up has the object, or if the interval has ended. */
export async function pullObject(
  pg: RecoveryHost,
  exchange: PendingReplies,
  oid: ObjectKey,
  need: Eversion,
  interval: PgInterval,
): Promise<boolean> {
  const { core } = pg
  const tried = new Set<number>()
  for (;;) {
    const source = core.sourcesOf(oid, need).find((osd) => !tried.has(osd))
    if (source === undefined) return tryUnreadable(pg, exchange, oid, need, interval)
    tried.add(source)
    if (await pullFrom(pg, exchange, source, oid, need, interval, false)) return true
    if (interval !== pg.interval) return false
    core.peerMissing.get(source)?.set(unreadable(oid, need))
  }
}

/** A missing item for a replica that has the right version but could not be read. The failure may be transient. */
export const unreadable = (oid: ObjectKey, need: Eversion): MissingItem => ({ oid, need, have: need })
export const isUnreadable = (item: MissingItem | undefined): boolean => item !== undefined && sameVersion(item.have, item.need)

/** Retries the unreadable replicas before the object is declared unfound, because disk errors can be transient. */
async function tryUnreadable(
  pg: RecoveryHost,
  exchange: PendingReplies,
  oid: ObjectKey,
  need: Eversion,
  interval: PgInterval,
): Promise<boolean> {
  const { core } = pg
  if (isUnreadable(core.missing.get(oid)) && (await canRead(pg, oid, need))) {
    if (interval !== pg.interval || !isUnreadable(core.missing.get(oid))) return false
    core.objectRecovered(core.whoami, oid)
    interval.persist()
    return true
  }
  for (const [osd, missing] of core.peerMissing) {
    if (interval !== pg.interval) return false
    if (!core.map.isUp(osd) || !isUnreadable(missing.get(oid))) continue
    if (await pullFrom(pg, exchange, osd, oid, need, interval, true)) return true
  }
  return false
}

/** Whether the whole local replica is readable. */
async function canRead(pg: RecoveryHost, oid: ObjectKey, need: Eversion): Promise<boolean> {
  const cursor = fromStart()
  try {
    for (;;) {
      const piece = await readPiece(pg, oid, need, cursor, true)
      if (!piece || piece.body.last) return piece !== undefined
      cursor.offset = piece.body.offset + chunksLength(piece.data)
      cursor.omapAfter = piece.body.omapLast
      cursor.omapDone = piece.body.omapDone
    }
  } catch (error) {
    if (isDamage(error)) return false
    throw error
  }
}

/**
 * Pulls this version of an object from one OSD. `old` allows a replica that the source knows to be out of date. Returns false if the source
 * cannot supply it or the interval has ended.
 */
export async function pullFrom(
  pg: RecoveryHost,
  exchange: PendingReplies,
  source: number,
  oid: ObjectKey,
  need: Eversion,
  interval: PgInterval,
  old: boolean,
): Promise<boolean> {
  const { core, host } = pg
  const cursor = fromStart()
  for (;;) {
    const reply = exchange.expect<{ body: MessageBody<'PgPush'>; data: Uint8Array }>(`push ${source} ${keyOf(oid)}`, interval)
    interval.send(source, 'PgPull', { epoch: core.map.epoch, pg: core.pg, oid, need, old, ...cursor })
    const { body, data } = await reply
    if (interval !== pg.interval) return false
    if (body.result < 0) {
      host.log.warn({ pg: pg.cid, object: oid.name, from: source, result: body.result }, 'cannot fetch an object from another OSD')
      return false
    }
    await new Promise<void>((resolve) => applyPiece(pg, body, data, oid, interval, resolve))
    if (interval !== pg.interval) return false
    pg.countRecovered({ bytes: data.length, keys: body.omap.length })
    if (body.last || body.removed) return true
    cursor.offset = body.offset + data.length
    cursor.omapAfter = body.omapLast ?? undefined
    cursor.omapDone = body.omapDone
  }
}

/** On the source: replies with the next piece or with an error. */
export function onPull(pg: RecoveryHost, from: number, body: MessageBody<'PgPull'>): void {
  const { core, host } = pg
  const oid = objectFromPb(body.oid)
  const need = versionFromPb(body.need)
  const cursor: Cursor = { offset: body.offset, omapAfter: body.omapAfter ?? undefined, omapDone: body.omapDone }
  const head = { epoch: core.map.epoch, pg: core.pg, oid, version: need, pulled: true }
  const { interval } = pg
  readPiece(pg, oid, need, cursor, body.old).then(
    (piece) => {
      if (interval !== pg.interval) return
      if (piece) interval.send(from, 'PgPush', { ...head, ...piece.body }, piece.data)
      else interval.send(from, 'PgPush', { ...head, result: -errno.ENOENT })
    },
    (error) => {
      if (interval !== pg.interval) return
      host.log.error({ pg: pg.cid, object: oid.name, error: String(error) }, 'cannot read the local replica of an object')
      interval.send(from, 'PgPush', { ...head, result: -errno.EIO })
    },
  )
}
