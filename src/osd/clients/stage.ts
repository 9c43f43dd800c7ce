// The step `stage`: writes a client's data to reserved blocks, and lends them to the client until a `writeStaged` maps them. It changes no
// object, so it needs neither a lock nor a log entry nor a sync.
import type { MessageBody } from '../../../proto/mod.ts'
import { type ErrorCode, errno, isShared, noteSums, PIECE_BYTES, releaseReceived } from '../../base/mod.ts'
import type { Session } from '../../msg/mod.ts'
import type { Pg } from '../pg/pg.ts'
import type { ClientGate } from './gate.ts'
import type { Loans } from './loans.ts'

interface StageHost {
  readonly gate: ClientGate
  readonly loans: Loans
}

/** @throws SepiolaError if the store has failed. */
export async function serveStage(host: StageHost, pg: Pg, session: Session, body: MessageBody<'OsdOp'>, data: Uint8Array): Promise<void> {
  const outcome = await stage(host, pg, session, body, data)
  const reply = typeof outcome === 'string' ? { result: -errno[outcome] } : { results: [{ value: outcome }] }
  releaseReceived(data)
  if (!session.closed) session.send('OsdOpReply', { reqid: body.reqid, attempt: body.attempt, epoch: pg.host.map.epoch, ...reply })
}

async function stage(
  { gate, loans }: StageHost,
  pg: Pg,
  session: Session,
  { ops }: MessageBody<'OsdOp'>,
  data: Uint8Array,
): Promise<Uint8Array | ErrorCode> {
  const { store, disk, options } = pg.host
  const { caller, mayBorrow } = gate.of(session)
  if (!mayBorrow || !store.reserve) return 'EOPNOTSUPP'
  if (ops.length > 1 || data.length === 0) return 'EINVAL'
  if (data.length > options.get('osd_max_write_size_bytes')) return 'EFBIG'
  const refusal = disk.detachedFile === undefined ? pg.refusal('room', data.length) : 'EROFS'
  if (refusal) return refusal
  // Only a thread of this process can send shared memory.
  const sums = isShared(data) ? ops[0]?.value : undefined
  if (sums?.length === 4 * Math.ceil(data.length / PIECE_BYTES)) noteSums(data, new Uint32Array(new Uint8Array(sums).buffer))
  // A measurement misses the blocks while the store is still waiting for them.
  const endStaging = disk.staging(data.length)
  const blocks = await store.reserve([data])
  endStaging()
  if (disk.noteBytes(data.length)) pg.host.look()
  return blocks ? (loans.lend(caller, blocks) ?? 'ESTALE') : 'ENOSPC'
}
