// MOSDOp, a client operation. Every read and write uses this message, so its codec is hand-written. The decoder skips the fields that the
// OSD does not need.
import { EMPTY_BYTES } from '../../../base/mod.ts'
import { BadEncoding, Reader, type Time, Writer } from '../../encoding/mod.ts'
import { CLIENT_FEATURES } from '../../maps/release.ts'
import type { CephMessage, MessageKind } from '../../types.ts'
import { type Locator, locator } from './object-ids.ts'

export const OSD_OP: MessageKind = { type: 42, version: 8, compat: 3 }

export const STEP_ARGS_BYTES = 28
export const TRACE_BYTES = 24

export interface OsdStep {
  readonly code: number
  readonly flags: number
  /** The meaning of the arguments depends on `code`. */
  readonly args: Uint8Array
  readonly input: Uint8Array
}

export interface OsdOp {
  readonly tid: number
  readonly pg: { readonly pool: number; readonly seed: number }
  readonly shard: number
  readonly hash: number
  /** The epoch of the client's map. */
  readonly epoch: number
  readonly flags: number
  readonly mtime: Time
  readonly locator: Locator
  readonly name: string
  readonly steps: readonly OsdStep[]
  /** The inputs of all steps. */
  readonly data: Uint8Array
  readonly snap: number
  readonly snapSeq: number
  readonly snaps: number[]
  readonly attempt: number
}

function readSteps(r: Reader, data: Uint8Array): OsdStep[] {
  const inputs = new Reader(data)
  const steps: OsdStep[] = []
  for (let left = r.u16(); left > 0; left--) {
    const code = r.u16()
    const flags = r.u32()
    const args = r.raw(STEP_ARGS_BYTES)
    const length = r.u32()
    const at = inputs.skip(length)
    steps.push({ code, flags, args, input: length === data.length ? data : length === 0 ? EMPTY_BYTES : data.subarray(at, at + length) })
  }
  return steps
}
const readSnap = (r: Reader): number => r.u64()

/** @throws BadEncoding. */
export function readOsdOp({ version, tid, front, data }: Omit<CephMessage, 'middle'>): OsdOp {
  if (version !== OSD_OP.version) throw new BadEncoding(`unsupported MOSDOp version ${version}: expected version ${OSD_OP.version}`)
  const r = new Reader(front)
  r.skip(7) // the section header and the PG's version byte
  const pg = { pool: r.s64(), seed: r.u32() }
  r.skip(4)
  const shard = r.u8()
  const hash = r.u32()
  const epoch = r.u32()
  const flags = r.u32()
  r.skip(2)
  r.skip(r.u32() + TRACE_BYTES + 4) // a request id that only daemons set, the trace and the incarnation
  return {
    tid,
    pg,
    shard,
    hash,
    epoch,
    flags,
    mtime: { seconds: r.u32(), nanoseconds: r.u32() },
    locator: locator.read(r),
    name: r.str(),
    steps: readSteps(r, data),
    data,
    snap: r.s64(),
    snapSeq: r.u64(),
    snaps: r.list(readSnap),
    attempt: r.s32(),
  }
}

/** A step as a client sends it. Its input is the next `inputBytes` bytes of the message's data. */
export interface OutgoingStep extends Pick<OsdStep, 'code' | 'flags' | 'args'> {
  readonly inputBytes: number
}
export type OutgoingOsdOp = Omit<OsdOp, 'tid' | 'steps' | 'data' | 'snaps'> & {
  readonly steps: readonly OutgoingStep[]
  readonly snaps: readonly number[]
}

const FIXED_BYTES = 176
const REQUEST_ID_BYTES = 21
const FEATURE_BYTES = new Writer(8).bits64(CLIENT_FEATURES).finish()

/** Encodes the front. The `args` of a step may be shorter than STEP_ARGS_BYTES. */
export function writeOsdOp(op: OutgoingOsdOp): Uint8Array {
  const { pg, locator: at, name, steps, snaps } = op
  const w = new Writer(
    FIXED_BYTES + at.key.length + at.namespace.length + name.length + steps.length * (STEP_ARGS_BYTES + 10) + snaps.length * 8,
  )
  w.u8(1).u8(1).u32(18).u8(1).u64(pg.pool).u32(pg.seed).u32(-1).u8(op.shard)
  w.u32(op.hash).u32(op.epoch).u32(op.flags)
  // With an empty request id, the OSD uses the client's global id and the message's tid.
  w.u8(2)
    .u8(2)
    .u32(REQUEST_ID_BYTES)
    .zeros(REQUEST_ID_BYTES + TRACE_BYTES + 4)
  w.u32(op.mtime.seconds).u32(op.mtime.nanoseconds)
  locator.write(w, at)
  w.str(name).u16(steps.length)
  for (const { code, flags, args, inputBytes } of steps)
    w.u16(code)
      .u32(flags)
      .raw(args)
      .zeros(STEP_ARGS_BYTES - args.length)
      .u32(inputBytes)
  w.u64(op.snap).u64(op.snapSeq).u32(snaps.length)
  for (const snap of snaps) w.u64(snap)
  return w.u32(op.attempt).raw(FEATURE_BYTES).finish()
}
