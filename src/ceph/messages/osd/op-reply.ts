// MOSDOpReply, the reply to an operation. Like MOSDOp, it has a hand-written codec for speed. The data segment is the concatenated outputs
// of the steps.
import { type Chunks, chunksLength, type Eversion } from '../../../base/mod.ts'
import { Writer } from '../../encoding/mod.ts'
import type { MessageKind } from '../../types.ts'
import { OsdOpFlag, StepCode } from './codes.ts'
import { type OsdOp, STEP_ARGS_BYTES, TRACE_BYTES } from './op.ts'

export const OSD_OP_REPLY: MessageKind = { type: 43, version: 8, compat: 2 }

export interface StepReply {
  readonly result: { readonly rval?: number | null | undefined }
  readonly data: Chunks
}
export interface OsdOpReply {
  readonly result: number
  /** The epoch of the OSD's map. */
  readonly epoch: number
  /** The version of a write's log entry. */
  readonly version: Eversion
  readonly userVersion: number
  /** One entry for each step that ran. */
  readonly answers: readonly StepReply[]
}

const FIXED_BYTES = 102
const BYTES_PER_STEP = STEP_ARGS_BYTES + 14

/** The offset at which the arguments of a successful step repeat the length of its output. */
const lengthOffset = (code: number): number | undefined =>
  code === StepCode.read || code === StepCode.call ? 8 : code === StepCode.getXattr ? 4 : undefined

export function writeOsdOpReply(op: OsdOp, { result, epoch, version, userVersion, answers }: OsdOpReply): Uint8Array {
  const { name, pg, steps } = op
  const w = new Writer(FIXED_BYTES + name.length + steps.length * BYTES_PER_STEP)
  w.str(name).u8(1).u64(pg.pool).u32(pg.seed).u32(-1)
  const isRefused = result < 0 && answers.length === 0
  w.u32((op.flags & ~OsdOpFlag.onNvram) | (isRefused ? 0 : OsdOpFlag.ack | OsdOpFlag.onDisk)).u32(0)
  w.u32(result)
    .u64(userVersion || version.version)
    .u32(version.epoch)
  w.u32(epoch).u32(steps.length)
  for (let i = 0; i < steps.length; i++) {
    const { code, flags, args } = steps[i]!
    const answer = answers[i]
    const length = answer ? chunksLength(answer.data) : 0
    const argsAt = w.u16(code).u32(flags).length
    w.raw(args).u32(length)
    const offset = answer?.result.rval === 0 ? lengthOffset(code) : undefined
    if (offset !== undefined) w.setU32(argsAt + offset, length)
  }
  w.u32(op.attempt)
  for (let i = 0; i < steps.length; i++) w.u32(answers[i]?.result.rval ?? 0)
  return w.u64(version.version).u32(version.epoch).u64(userVersion).bool(false).zeros(TRACE_BYTES).finish()
}
