// Ceph steps on an object's data. An erasure-coded pool without `allow_ec_overwrites` accepts only full-object writes and stripe-aligned
// appends.
import { OpCode } from '../../../../proto/mod.ts'
import { chunksLength, EMPTY_BYTES } from '../../../base/mod.ts'
import { BadEncoding, timeOf, Writer } from '../../../ceph/encoding/mod.ts'
import { StepCode } from '../../../ceph/mod.ts'
import { type Pool, PoolFlag, PoolType } from '../../../maps/mod.ts'
import type { OpContext } from '../../ops/op-context.ts'
import { fail, type OpResultData, type StepResult } from '../../ops/result.ts'
import { perform } from '../../ops/run.ts'
import { onStored } from './stored.ts'
import { type Op, output, performAndTouch, type StepKind, type StepKinds, type StepReturn, SUCCESS, withOutput } from './types.ts'

const EXTENT_BYTES = 16

const isAppendOnly = ({ type, flags }: Pool): boolean => type === PoolType.erasure && (flags & PoolFlag.ecOverwrites) === 0

const extent =
  (code: number): StepKind['parse'] =>
  (args) => ({ code, offset: args.u64(), length: args.u64() })
const filledExtent =
  (code: number): StepKind['parse'] =>
  (args, { input }) => {
    const op = { code, offset: args.u64(), length: args.u64() }
    if (op.length !== input.length) throw new BadEncoding(`a write of ${op.length} bytes carries ${input.length} bytes of data`)
    return op
  }

function stat(run: OpContext): StepResult {
  run.mustExist()
  const { mtimeMs = 0, mtimeNs = 0 } = run.context.info ?? {}
  const { seconds, nanoseconds } = timeOf(mtimeMs)
  return output(
    new Writer(16)
      .u64(run.size)
      .u32(seconds)
      .u32(nanoseconds + mtimeNs)
      .finish(),
  )
}

async function sparseRead(run: OpContext, op: Op): Promise<OpResultData> {
  const found = op.length === 0 ? undefined : await perform(run, op, EMPTY_BYTES)
  const extents = found?.result.value ?? EMPTY_BYTES
  const data = found?.data ?? []
  const head = new Writer(extents.length + 8).u32(extents.length / EXTENT_BYTES).raw(extents)
  return { result: SUCCESS, data: [head.u32(chunksLength(data)).finish(), ...data] }
}
async function mapExtents(run: OpContext, op: Op, _input: Uint8Array, pool: Pool): Promise<StepResult> {
  if (pool.type === PoolType.erasure) fail('EOPNOTSUPP')
  const { data } = await sparseRead(run, op)
  return output(data[0]!.subarray(0, -4))
}

const sums = withOutput(({ value }) => value ?? EMPTY_BYTES)
/** The part of the range beyond the end of the object is ignored. */
function checksum(run: OpContext, op: Op): StepReturn {
  const [offset, length] = [op.offset ?? 0, op.length ?? 0]
  if (op.max && (length === 0 || length % op.max !== 0)) fail('EINVAL')
  if (offset === 0 && length === 0) return sums(run, op, EMPTY_BYTES)
  if (offset >= run.size) return undefined
  return length === 0 ? output(new Uint8Array(4)) : sums(run, { ...op, length: Math.min(length, run.size - offset) }, EMPTY_BYTES)
}

function checkExtent({ limits }: OpContext, offset: number, length: number): void {
  if (offset >= limits.objectBytesMax || offset + length > limits.objectBytesMax) fail('EFBIG')
}
function resize(run: OpContext, size: number): StepReturn {
  run.create()
  return performAndTouch(run, { code: OpCode.truncate, offset: size }, EMPTY_BYTES)
}
function write(run: OpContext, op: Op, data: Uint8Array, pool: Pool): StepReturn {
  const offset = op.code === OpCode.append ? run.size : (op.offset ?? 0)
  if (isAppendOnly(pool) && (offset !== run.size || offset % (pool.stripeWidth || 1) !== 0)) fail('EOPNOTSUPP')
  checkExtent(run, offset, data.length)
  return data.length === 0 ? resize(run, Math.max(run.size, offset)) : perform(run, op, data)
}
function writeSame(run: OpContext, { offset, length }: Op, pattern: Uint8Array, pool: Pool): StepReturn {
  if (!length) return undefined
  if (pattern.length === 0 || length % pattern.length !== 0) fail('EINVAL')
  // All data that the operation writes is held in memory at the same time.
  const written = run.changes.reduce((sum, change) => sum + (change.op === 'write' ? chunksLength(change.data) : 0), length)
  if (written > run.limits.writeBytesMax) fail('EFBIG')
  return write(run, { code: OpCode.write, offset: offset ?? 0 }, Buffer.alloc(length, pattern), pool)
}
function truncate(run: OpContext, { offset, length }: Op, _input: Uint8Array, pool: Pool): StepReturn {
  if (isAppendOnly(pool)) fail('EOPNOTSUPP')
  if (!run.exists) return undefined
  checkExtent(run, offset ?? 0, length ?? 0)
  return resize(run, offset ?? 0)
}
/** Zeroing up to the end of the object truncates it. Ceph takes a removed head that has clones for an empty object here. */
function zero(run: OpContext, op: Op, input: Uint8Array, pool: Pool): StepReturn {
  const [offset, length] = [op.offset ?? 0, op.length ?? 0]
  const { objectBytesMax } = run.limits
  const hasHead = run.exists || (run.context.info?.snapshots?.clones.length ?? 0) > 0
  const reachesEnd = hasHead && length > 0 && offset + length >= run.size && offset < objectBytesMax && length <= objectBytesMax
  if (reachesEnd) return offset < run.size ? truncate(run, op, input, pool) : undefined
  if (isAppendOnly(pool)) fail('EOPNOTSUPP')
  checkExtent(run, offset, length)
  return perform(run, op, input)
}

export const dataKinds: StepKinds = {
  [StepCode.read]: { parse: extent(OpCode.read), run: onStored() },
  [StepCode.syncRead]: { parse: extent(OpCode.read), run: onStored() },
  [StepCode.stat]: { parse: () => ({ code: OpCode.stat }), run: stat },
  [StepCode.sparseRead]: { parse: extent(OpCode.sparseRead), run: onStored(sparseRead) },
  [StepCode.mapExtents]: { parse: extent(OpCode.sparseRead), run: onStored(mapExtents) },
  [StepCode.cmpExt]: { parse: extent(OpCode.cmpExt), run: onStored() },
  [StepCode.checksum]: {
    parse: (args, { input }) => ({
      code: OpCode.checksum,
      offset: args.u64(),
      length: args.u64(),
      max: args.u32(),
      cmp: args.u8(),
      value: input,
    }),
    run: onStored(checksum),
  },
  [StepCode.create]: { parse: () => ({ code: OpCode.create }), run: performAndTouch },
  [StepCode.write]: { parse: filledExtent(OpCode.write), run: write },
  [StepCode.append]: { parse: filledExtent(OpCode.append), run: write },
  [StepCode.writeFull]: { parse: filledExtent(OpCode.writeFull), run: performAndTouch },
  [StepCode.writeSame]: { parse: extent(OpCode.writeSame), run: writeSame },
  [StepCode.truncate]: { parse: extent(OpCode.truncate), run: truncate },
  [StepCode.zero]: { parse: extent(OpCode.zero), run: zero },
  [StepCode.remove]: { parse: () => ({ code: OpCode.remove }) },
  [StepCode.setAllocHint]: { parse: (args) => ({ code: OpCode.setAllocHint, offset: args.u64(), length: args.u64(), max: args.u32() }) },
}
