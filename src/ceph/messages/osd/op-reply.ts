// MOSDOpReply, the reply to an operation. Like MOSDOp, it has a hand-written codec for speed. The data segment is the concatenated outputs
// of the steps.
import { type Chunks, chunksLength, EMPTY_BYTES, type Eversion } from '../../../base/mod.ts'
import { Reader, Writer } from '../../encoding/mod.ts'
import type { CephMessage, MessageKind } from '../../types.ts'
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

/** A reply as a client receives it. It has a result and an output for every step, even if the step did not run. */
export interface ReceivedOsdOpReply extends Pick<OsdOpReply, 'result' | 'epoch' | 'userVersion'> {
  readonly attempt: number
  readonly rvals: readonly number[]
  readonly outputs: readonly Uint8Array[]
  /** The OSD refers the client to another object. */
  readonly isRedirect: boolean
}

/** @throws BadEncoding. */
export function readOsdOpReply({ front, data }: Pick<CephMessage, 'front' | 'data'>): ReceivedOsdOpReply {
  const r = new Reader(front)
  r.skip(r.u32() + 25) // the object's name, its PG and the flags
  const result = r.s32()
  r.skip(12)
  const epoch = r.u32()
  const rest = new Reader(data)
  const outputs = r.list(() => {
    r.skip(6 + STEP_ARGS_BYTES)
    const length = r.u32()
    return length === 0 ? EMPTY_BYTES : rest.raw(length)
  })
  const attempt = r.s32()
  const rvals = outputs.map(() => r.s32())
  r.skip(12)
  return { result, epoch, attempt, rvals, outputs, userVersion: r.u64(), isRedirect: r.bool() }
}
