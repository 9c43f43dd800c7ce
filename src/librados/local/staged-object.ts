// The data of one RADOS object, which a server's OSD writes to reserved blocks piece by piece. If the OSD cannot use those blocks in the
// end, because it has restarted or has gained a replica, the client reads them back and sends an ordinary write.
import { OpCode } from '../../../proto/mod.ts'
import { allocateBytes, assert, errno, errorText, hashPieces, isBytes, isInSlot, PIECE_BYTES, wholeBlocks } from '../../base/mod.ts'
import { RadosError } from '../contract/calls.ts'
import type { Staging } from '../contract/local.ts'
import type { OperationReply } from '../ports/osds.ts'
import type { WireOp } from '../ports/requests.ts'
import type { Loan } from './loan.ts'
import type { LocalOsds } from './local-osds.ts'

type Reply = Pick<OperationReply, 'result' | 'results'>
type Submit<R = Reply> = (steps: { ops: WireOp[]; data: Uint8Array[] }) => Promise<R>

/** A piece that no local OSD has staged stays in memory. */
type Piece = Loan | Uint8Array

const isDeclined = ({ result }: Reply): boolean => result === -errno.ESTALE || result === -errno.EOPNOTSUPP

export class StagedObject implements Staging {
  length = 0
  readonly #local: LocalOsds
  readonly #submit: Submit
  readonly #pieces: Promise<Piece>[] = []
  readonly #loans: Loan[] = []
  #isReleased = false

  constructor(local: LocalOsds, submit: Submit) {
    this.#local = local
    this.#submit = submit
  }

  async append(bytes: Uint8Array): Promise<void> {
    assert(this.length % PIECE_BYTES === 0, 'a staged piece starts at a block')
    this.length += bytes.length
    const piece = this.#stage(bytes)
    this.#pieces.push(piece)
    await piece
  }

  async #stage(bytes: Uint8Array): Promise<Piece> {
    const step: WireOp = { code: OpCode.stage, dataLen: bytes.length }
    if (isInSlot(bytes)) step.value = new Uint8Array(hashPieces(bytes).buffer)
    const reply = await this.#submit({ ops: [step], data: [bytes] })
    if (reply.result < 0 && !isDeclined(reply))
      throw RadosError.of(reply.result, `the OSD cannot store the data of an upload: ${errorText(reply.result)}`)
    const record = reply.results[0]?.value
    const loan = record?.length ? this.#local.borrow(record, 0) : undefined
    if (loan) this.#loans.push(loan)
    if (this.#isReleased) this.release()
    return loan?.isLocal ? loan : new Uint8Array(bytes)
  }

  /** Sends an operation whose step `writeStaged` stands for this data. @throws RadosError EAGAIN if the data is lost. */
  async commit<R extends Reply>(ops: readonly WireOp[], submit: Submit<R>): Promise<R> {
    const pieces = await Promise.all(this.#pieces)
    const replaced = (step: WireOp): WireOp[] => ops.map((op) => (op.code === OpCode.writeStaged ? step : op))
    const loans = pieces.flatMap((piece) => (isBytes(piece) ? [] : [piece.id]))
    if (loans.length === pieces.length) {
      const reply = await submit({ ops: replaced({ code: OpCode.writeStaged, loans }), data: [] })
      if (!isDeclined(reply)) return reply
    }
    return this.#local.inTurn(async () =>
      submit({ ops: replaced({ code: OpCode.writeFull, dataLen: this.length }), data: await Promise.all(pieces.map(readBack)) }),
    )
  }

  release(): void {
    this.#isReleased = true
    for (const loan of this.#loans.splice(0)) loan.release()
  }
}

async function readBack(piece: Piece): Promise<Uint8Array> {
  const bytes = isBytes(piece) ? piece : await piece.read(0, allocateBytes(wholeBlocks(piece.end)))
  if (!bytes) throw new RadosError('EAGAIN', 'the OSD no longer has the data of an unfinished upload; send it again', { retriable: true })
  return bytes
}
