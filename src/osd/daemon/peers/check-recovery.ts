// The validation of the messages of recovery and of shard reads. Their handlers pass these fields to the store, whose refusal would stop
// the OSD, so the store's own rules are applied on receipt.
import type { MessageBody, pb } from '../../../../proto/mod.ts'
import { SepiolaError } from '../../../base/mod.ts'
import type { Message } from '../../../msg/types.ts'
import { checkTransaction, pairsFromPb } from '../../../store/mod.ts'
import { decodeObjectInfo, OBJECT_INFO_ATTR, objectFromPb } from '../../core/mod.ts'
import { isMember } from '../../disk/pg-store.ts'

type ObjectId = pb.ObjectId.$Properties | null | undefined

/** Returns the objects that a message must name. */
function objectsOf({ type, body }: Message): readonly ObjectId[] {
  switch (type) {
    case 'PgPush':
    case 'PgPushReply':
    case 'PgPull':
    case 'EcRead':
      return [body.oid]
    case 'PgScan':
      return [...body.named, ...[body.after, body.until].filter(Boolean)]
    case 'PgScanReply':
      return body.items.map(({ oid }) => oid)
    case 'PgBackfillProgress':
      return body.complete ? [] : [body.lastBackfill]
    default:
      return []
  }
}

function checkPiece(cid: string, body: MessageBody<'PgPush'>, data: Uint8Array): void {
  const oid = objectFromPb(body.oid)
  if (!isMember(oid)) throw new SepiolaError('EINVAL', `a pushed object has the key of an internal object of PG ${cid}`)
  const attrs = new Map(pairsFromPb(body.attrs))
  const record = attrs.get(OBJECT_INFO_ATTR)
  if (record) decodeObjectInfo(record)
  checkTransaction([
    { op: 'setAttrs', cid, oid, attrs },
    { op: 'omapSetHeader', cid, oid, header: body.omapHeader },
    { op: 'omapSet', cid, oid, pairs: pairsFromPb(body.omap) },
    { op: 'write', cid, oid, offset: body.offset, data: [data] },
    { op: 'truncate', cid, oid, size: body.size },
  ])
}

/** Accepts every other type of message. @throws SepiolaError for a malformed message. */
export function checkRecoveryMessage(cid: string, message: Message): void {
  for (const oid of objectsOf(message)) checkTransaction([{ op: 'touch', cid, oid: objectFromPb(oid) }])
  if (message.type === 'PgPush') checkPiece(cid, message.body, message.data)
}
