// The decoder for PG messages from other OSDs. A message is validated on receipt, so that a malformed one closes its session. The handler
// for a valid message is returned, and runs once this OSD has the message's map epoch.
import type { MessageBody, MessageName } from '../../../../proto/mod.ts'
import { errno, type PgId, pgIdString, SepiolaError } from '../../../base/mod.ts'
import type { OSDMap } from '../../../maps/mod.ts'
import type { Message } from '../../../msg/types.ts'
import {
  areInOrder,
  dupFromPb,
  entryFromPb,
  historyFromPb,
  infoFromPb,
  intervalsFromPb,
  MissingSet,
  memberOf,
  objectFromPb,
  type PastInterval,
  type PgHistory,
  pgFromPb,
  servedAs,
  versionFromPb,
} from '../../core/mod.ts'
import type { Pg } from '../../pg/pg.ts'
import { applyReplicatedWrite, decodeWrite } from '../../pg/replicate.ts'
import { loggedFromPb } from '../../scrub/exchange.ts'
import { copyFromPb } from '../../scrub/map.ts'
import { checkRecoveryMessage } from './check-recovery.ts'

export interface PeerHost {
  readonly whoami: number
  readonly map: OSDMap
  readonly pgs: ReadonlyMap<string, Pg>
  send<N extends MessageName>(member: number, type: N, body: MessageBody<N> | object): void
  /** Replies to a query about a PG that does not exist on this OSD. */
  sayAbsent(osd: number, pg: PgId): void
  /** Creates a PG from a peer's history, then calls `then`. */
  create(pg: PgId, epoch: number, history: PgHistory, past: readonly PastInterval[], then: () => void): void
  removeStray(from: number, cid: string, epoch: number): void
}

/** @throws SepiolaError for a malformed message. */
export function peerMessage(host: PeerHost, fromOsd: number, message: Message): () => void {
  const { type, body, data } = message
  const pgid = 'pg' in body ? pgFromPb(body.pg) : undefined
  const from = memberOf(fromOsd, 'pg' in body ? (body.pg?.fromShard ?? undefined) : undefined)
  if (!pgid) throw new SepiolaError('EINVAL', `a ${type} message has no PG id`)
  const cid = pgIdString(pgid)
  checkRecoveryMessage(cid, message)
  const withPg = (run: (pg: Pg) => void) => (): void => {
    const pg = host.pgs.get(cid)
    if (pg) run(pg)
  }
  switch (type) {
    case 'RepOp': {
      const write = decodeWrite(body, data)
      return withPg((pg) => applyReplicatedWrite(pg, from, body, write, message.header, data))
    }
    case 'EcRead':
      return () => {
        const pg = host.pgs.get(cid)
        if (pg) pg.shards?.onRead(from, body)
        else host.send(from, 'EcReadReply', { epoch: body.epoch, pg: pgid, tid: body.tid, result: -errno.ENOENT })
      }
    case 'EcReadReply':
      return withPg((pg) => pg.shards?.onReadReply(from, body, data))
    case 'EcRollForward':
      return withPg((pg) => pg.shards?.onRollForward(from, body))
    case 'RepOpReply':
      return withPg((pg) => pg.writes.onReply(from, body))
    case 'PgPush':
      return withPg((pg) => pg.recovery.onPush(from, body, data))
    case 'PgPushReply':
      return withPg((pg) => pg.recovery.onPushReply(from, body))
    case 'PgPull':
      return withPg((pg) => pg.recovery.onPull(from, body))
    case 'PgScan':
      return withPg((pg) => pg.recovery.onScan(from, body))
    case 'PgScanReply':
      return withPg((pg) => pg.recovery.onScanReply(from, body))
    case 'PgBackfillProgress':
      return withPg((pg) => pg.recovery.onProgress(from, body))
    case 'BackfillReserve':
      return withPg((pg) => pg.recovery.onReserve(from, body))
    case 'ScrubReserve':
      return withPg((pg) => pg.scrubber.reservations.on(from, body))
    case 'ScrubMapRequest': {
      const range = { after: body.after ? objectFromPb(body.after) : undefined, until: body.until ? objectFromPb(body.until) : undefined }
      const objects = body.objects.map(objectFromPb)
      return withPg((pg) => pg.scrubber.exchange.onRequest(from, body, range, objects))
    }
    case 'ScrubMap': {
      const map = { copies: body.objects.map(copyFromPb), logged: body.logged.map(loggedFromPb) }
      return withPg((pg) => pg.scrubber.exchange.onMap(from, body, map))
    }
    case 'PgInfoMsg': {
      const info = infoFromPb(body.info)
      const { epoch, activated, leaseStamp } = body
      return withPg((pg) => pg.step({ type: 'info', from, epoch, info, activated, leaseStamp }))
    }
    case 'PgQuery': {
      const event = {
        type: 'query' as const,
        from,
        what: body.type,
        since: versionFromPb(body.since),
        epoch: body.epoch,
        history: historyFromPb(body.history),
      }
      return () => {
        const pg = host.pgs.get(cid)
        if (pg) pg.step(event)
        else host.sayAbsent(from, pgid)
      }
    }
    case 'PgNotify': {
      const info = infoFromPb(body.info)
      const past = intervalsFromPb(body.past)
      const { epoch, readableMs } = body
      const deliver = withPg((pg) => pg.step({ type: 'notify', from, epoch, info, past, readableMs }))
      return () => {
        if (host.pgs.has(cid) || info.history.epochCreated === 0 || !host.map.pools.has(pgid.pool)) deliver()
        else {
          const served = servedAs(host.map, pgid, host.whoami)
          if (served && served.shard === pgid.shard) host.create(pgid, epoch, info.history, past, deliver)
        }
      }
    }
    case 'PgLogMsg': {
      const info = infoFromPb(body.info)
      const past = intervalsFromPb(body.past)
      const missing = new MissingSet()
      for (const item of body.missing) {
        missing.set({ oid: objectFromPb(item.oid), need: versionFromPb(item.need), have: versionFromPb(item.have) })
      }
      const log = {
        tail: versionFromPb(body.tail),
        head: versionFromPb(body.head),
        entries: body.entries.map(entryFromPb),
        dups: body.dups.map(dupFromPb),
      }
      const { epoch, activate, leaseStamp, leaseMs } = body
      if (Math.max(log.tail.epoch, log.head.epoch) > epoch || !areInOrder(log.tail, log.head, log.entries))
        throw new SepiolaError('EINVAL', `the versions in the log of PG ${cid} are out of order`)
      const deliver = withPg((pg) => pg.step({ type: 'log', from, epoch, info, log, missing, past, activate, leaseStamp, leaseMs }))
      return () => {
        if (host.pgs.has(cid) || !activate || !host.map.pools.has(pgid.pool)) deliver()
        else host.create(pgid, epoch, info.history, past, deliver)
      }
    }
    case 'PgRemove':
      return () => host.removeStray(from, cid, body.epoch)
    default:
      throw new SepiolaError('EINVAL', `an OSD does not accept ${type} messages`)
  }
}
