// The source side of copy_from, which serves other OSDs and this one. The request runs like a client read, but ahead of the client
// operations queued on the object. Those operations may be waiting for a copy that is itself waiting for this read.
import { type MessageBody, OpCode } from '../../../proto/mod.ts'
import { EMPTY_BYTES, errno } from '../../base/mod.ts'
import { ANY_HOST } from '../../maps/mod.ts'
import type { ClientOp } from '../common/client-op.ts'
import { objectFromPb, pgFromPb, servedPg } from '../core/mod.ts'
import type { CopyFetcher, CopyGetFields, CopyHost } from './fetch.ts'

interface ServingHost extends CopyHost {
  readonly copies: CopyFetcher
  readonly pgs: ReadonlyMap<string, { readonly ops: { accept(op: ClientOp): void } }>
}
type CopyReply = { result?: number; retarget?: boolean; userVersion?: number; piece?: Uint8Array }

export function serveCopyGet(host: ServingHost, from: number, body: CopyGetFields): void {
  const { map } = host
  const reply = (fields: CopyReply, data: Uint8Array = EMPTY_BYTES): void => {
    const whole = { tid: body.tid, epoch: host.map.epoch, result: 0, retarget: false, userVersion: 0, piece: EMPTY_BYTES, ...fields }
    if (from === host.whoami) host.copies.onReply(whole, data)
    else host.send(from, 'CopyGetReply', whole, data.length === 0 ? [] : [data])
  }
  const pgid = pgFromPb(body.pg)
  const { snap, ...named } = objectFromPb(body.oid)
  const locator = body.oid?.key ?? ''
  const pool = map.pools.get(pgid.pool)
  if (!pool) {
    reply({ result: -errno.ENOENT })
    return
  }
  const hash = map.objectHash(named.name, named.namespace, locator)
  const pg = servedPg(host, map, pgid)
  if (hash !== named.hash || map.hashToPg(pool, hash).seed !== pgid.seed || pg === undefined || pg === 'wait') {
    reply({ retarget: true })
    return
  }
  const { offset, length, after, version } = body
  pg.ops.accept({
    session: {
      closed: false,
      close: () => {},
      send: (_type, sent, data = []) => {
        const { result, retarget, results } = sent as MessageBody<'OsdOpReply'>
        const [step] = results ?? []
        if (retarget) reply({ retarget: true })
        else reply({ result: result ?? 0, userVersion: Number(step?.version ?? 0), piece: step?.value ?? EMPTY_BYTES }, data[0])
      },
    },
    caller: { client: `osd.${from}`, instance: { host: ANY_HOST, port: 0, nonce: 0 } },
    reqid: { client: `osd.${from}`, incarnation: 0, tid: body.tid },
    attempt: 0,
    oid: { ...named, snap: 0 },
    locator,
    snap,
    snapContext: { seq: 0, snaps: [] },
    mtimeMs: 0,
    steps: [{ code: OpCode.copyGet, offset, length, after, version }],
    data: EMPTY_BYTES,
    isWrite: false,
    ahead: true,
    arrivedMs: host.env.clock.monotonic(),
    need: 'frees',
    done: () => {},
  })
}
