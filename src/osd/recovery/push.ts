// Pushing: the primary sends an object piece by piece to all members that lack it concurrently, so it reads each piece only once.

import type { MessageBody } from '../../../proto/mod.ts'
import type { Eversion } from '../../base/mod.ts'
import { chunksLength } from '../../base/mod.ts'
import type { PgInterval } from '../common/interval.ts'
import { keyOf, type ObjectKey, versionFromPb } from '../core/mod.ts'
import type { PendingReplies } from './exchange.ts'
import type { RecoveryHost } from './host.ts'
import { applyPiece, fromStart, readPiece } from './pieces.ts'

/** Returns false if the interval has ended. */
export async function pushObject(
  pg: RecoveryHost,
  exchange: PendingReplies,
  members: readonly number[],
  oid: ObjectKey,
  need: Eversion,
  interval: PgInterval,
  backfill: boolean,
): Promise<boolean> {
  const { core } = pg
  const cursor = fromStart()
  for (;;) {
    const current = await pg.readObjectInfo(oid)
    if (interval !== pg.interval) return false
    const version = current?.version ?? need
    const piece = current ? await readPiece(pg, oid, version, cursor) : undefined
    if (interval !== pg.interval) return false
    const replies = members.map((osd) => exchange.expect<MessageBody<'PgPushReply'>>(`reply ${osd} ${keyOf(oid)}`, interval))
    const body = { epoch: core.map.epoch, pg: core.pg, oid, version, backfill, ...(piece?.body ?? { removed: true }) }
    for (const osd of members) interval.send(osd, 'PgPush', body, piece?.data ?? [])
    await Promise.all(replies)
    if (interval !== pg.interval) return false
    if (!piece) return true
    pg.countRecovered({ bytes: chunksLength(piece.data) * members.length, keys: piece.body.omap.length * members.length })
    if (piece.body.last) return true
    cursor.offset = piece.body.offset + (piece.data[0]?.length ?? 0)
    cursor.omapAfter = piece.body.omapLast
    cursor.omapDone = piece.body.omapDone
  }
}

/** On a member: applies a piece and replies when it is durable. */
export function onPush(pg: RecoveryHost, from: number, body: MessageBody<'PgPush'>, data: Uint8Array, oid: ObjectKey): void {
  const { core, interval } = pg
  applyPiece(pg, body, data, oid, interval, () => {
    if (interval !== pg.interval) return
    interval.send(from, 'PgPushReply', {
      epoch: core.map.epoch,
      pg: core.pg,
      oid,
      version: versionFromPb(body.version),
      last: body.last,
      backfill: body.backfill,
    })
  })
}
