// Steps on an object's data.
import { OpCode, pb } from '../../../proto/mod.ts'
import { type Chunks, chunksLength, EMPTY_BYTES, MAX_ERRNO, type MaybePromise, PIECE_BYTES, SLOT_BYTES, whenReady } from '../../base/mod.ts'
import { checksums } from './checksum.ts'
import { type OpContext, type StepTable, valueResult } from './op-context.ts'
import { fail, StepFailed, type StepResult } from './result.ts'

/** LIBRADOS_OP_FLAG_EXCL. */
const EXCLUSIVE = 1

/** The maximum number of checksums or pattern repetitions in one step, because the OSD is blocked while it processes them. */
const PIECES_MAX = 65_536

/** Reads the object's bytes, including the changes of earlier steps. The result is shorter if the range extends past the end. */
export function bytesOf(run: OpContext, offset: number, length: number): MaybePromise<Uint8Array> {
  const end = Math.min(offset + length, run.size)
  if (end <= offset) return EMPTY_BYTES
  if (run.hasStaged) fail('EINVAL')
  const want = end - offset
  if (run.dataEdits.length > 0) return editedBytes(run, offset, end)
  return run.fresh ? new Uint8Array(want) : run.store.read(run.cid, run.oid, offset, want)
}
async function editedBytes(run: OpContext, offset: number, end: number): Promise<Uint8Array> {
  const want = end - offset
  const out = new Uint8Array(want)
  if (!run.fresh) out.set(await run.store.read(run.cid, run.oid, offset, want))
  for (const edit of run.dataEdits) {
    if ('cut' in edit) {
      if (edit.cut < end) out.fill(0, Math.max(0, edit.cut - offset))
    } else if ('length' in edit) out.fill(0, Math.max(0, edit.offset - offset), Math.max(0, edit.offset + edit.length - offset))
    else {
      let at = edit.offset
      for (const chunk of edit.data) {
        const from = Math.max(at, offset)
        const to = Math.min(at + chunk.length, end)
        if (from < to) out.set(chunk.subarray(from - at, to - at), from - offset)
        at += chunk.length
      }
    }
  }
  return out
}

async function read(run: OpContext, offset: number, length: number): Promise<NonNullable<StepResult>> {
  run.mustExist()
  const bytes = await bytesOf(run, offset, length === 0 ? Number.MAX_SAFE_INTEGER - offset : length)
  return { result: { rval: 0, dataLen: bytes.length, offset }, data: bytes.length === 0 ? [] : [bytes] }
}
/** Lends the blocks of a long range to the client, if it asks for that and the stored object has not been changed by an earlier step. */
function leaseOrRead(run: OpContext, op: pb.Op.$Properties): Promise<StepResult> | StepResult {
  const [offset, length] = [Number(op.offset ?? 0), Number(op.length ?? 0)]
  if (op.loans?.length) return readLeased(run, Number(op.loans[0]), offset, length)
  const leaseOver = Number(op.leaseOver ?? 0)
  const lentBytes = Math.min(Number(op.leaseLength ?? 0), run.size - offset)
  const { lender, caller } = run.origin
  if (lentBytes <= (leaseOver || length) || !lender?.mayLease || run.changes.length > 0) return read(run, offset, length)
  const lend = () => whenReady(run.store.lease?.(run.cid, run.oid, offset, lentBytes), (blocks) => blocks && lender.lend(caller, blocks))
  if (leaseOver > 0)
    return read(run, offset, length).then(async ({ result, data }) => ({ result: { ...result, value: (await lend()) ?? null }, data }))
  return whenReady(lend(), (value) => (value ? { result: { rval: 0, value, offset }, data: [], lentBytes } : read(run, offset, length)))
}
/** Reads leased blocks for a client that cannot open the block file. */
async function readLeased({ origin, store }: OpContext, id: number, offset: number, length: number): Promise<StepResult> {
  const blocks = origin.lender?.leased(origin.caller, id) ?? fail('ESTALE')
  const [first, count] = [offset / PIECE_BYTES, length / PIECE_BYTES]
  if (![first, count].every(Number.isInteger) || count === 0 || length > SLOT_BYTES || first + count > blocks.sums.length) fail('EINVAL')
  const bytes = (await store.readHeld?.(blocks, first, count)) ?? fail('ESTALE')
  return { result: { rval: 0, dataLen: length, offset }, data: [bytes] }
}

function stat(run: OpContext): StepResult {
  run.mustExist()
  const { info } = run.context
  const hint = run.allocHint ? { value: pb.AllocHint.encode(run.allocHint) } : {}
  const exact = info?.mtimeNs ? { mtimeNs: info.mtimeNs } : {}
  return valueResult({ size: run.size, mtimeMs: info?.mtimeMs ?? 0, version: info?.userVersion ?? 0, ...exact, ...hint })
}
/** `value` holds (offset, length) pairs as little-endian u64. The data is the concatenated extents. */
async function sparseRead(run: OpContext, offset: number, length: number): Promise<StepResult> {
  run.mustExist()
  const end = Math.min(run.size, length === 0 ? run.size : offset + length)
  if (end <= offset) return { result: { rval: 0, value: EMPTY_BYTES, dataLen: 0, offset }, data: [] }
  const extents =
    run.fresh || run.dataEdits.length > 0
      ? [{ offset, length: end - offset }]
      : await run.store.extents(run.cid, run.oid, offset, end - offset)
  const data: Uint8Array[] = []
  const value = new Uint8Array(extents.length * 16)
  const view = new DataView(value.buffer)
  let total = 0
  for (const [i, extent] of extents.entries()) {
    const bytes = await bytesOf(run, extent.offset, extent.length)
    view.setBigUint64(i * 16, BigInt(extent.offset), true)
    view.setBigUint64(i * 16 + 8, BigInt(bytes.length), true)
    data.push(bytes)
    total += bytes.length
  }
  return { result: { rval: 0, value, dataLen: total, offset }, data }
}
async function cmpExt(run: OpContext, offset: number, expected: Uint8Array): Promise<StepResult> {
  const have = new Uint8Array(expected.length)
  if (run.exists) have.set(await bytesOf(run, offset, expected.length))
  const at = have.findIndex((byte, i) => byte !== expected[i])
  // As in librados, the error code encodes the offset of the first mismatch, below all errno values.
  if (at >= 0) throw new StepFailed(-MAX_ERRNO - at)
  return undefined
}

function checkExtent({ limits }: OpContext, offset: number, length: number): void {
  if (length > limits.writeBytesMax || offset + length > limits.objectBytesMax) fail('EFBIG')
}
function write(run: OpContext, offset: number, data: Chunks): StepResult {
  checkExtent(run, offset, chunksLength(data))
  run.create()
  return put(run, offset, data)
}
export function put(run: OpContext, offset: number, data: Chunks): StepResult {
  const length = chunksLength(data)
  if (length === 0) return undefined
  run.size = Math.max(run.size, offset + length)
  run.dataEdits.push({ offset, data })
  run.dataChanges.push({ offset, length })
  run.changes.push({ op: 'write', offset, data })
  return undefined
}
function writeFull(run: OpContext, data: Uint8Array): StepResult {
  checkExtent(run, 0, data.length)
  if (run.exists && run.size > data.length) cut(run, data.length)
  return write(run, 0, [data])
}
/** Replaces the object's data with pieces that are on the disk already (clients/stage.ts). */
function writeStaged(run: OpContext, op: pb.Op.$Properties): StepResult {
  const { lender, caller } = run.origin
  // The reader of an erasure-coded pool has no blocks of its own.
  if (!run.store.lease) fail('ESTALE')
  const pieces = (op.loans ?? []).map((id) => lender?.staged(caller, Number(id)) ?? fail('ESTALE'))
  if (pieces.slice(0, -1).some(({ length }) => length % PIECE_BYTES !== 0)) fail('EINVAL')
  const lentBytes = pieces.reduce((sum, { length }) => sum + length, 0)
  checkExtent(run, 0, lentBytes)
  if (run.exists && run.size > 0) cut(run, 0)
  run.create()
  run.hasStaged = true
  run.dataChanges.push({ from: 0 })
  for (const staged of pieces) {
    run.changes.push({ op: 'write', offset: run.size, data: [], staged })
    run.size += staged.length
  }
  return { result: { rval: 0 }, data: [], lentBytes }
}

function writeSame(run: OpContext, offset: number, length: number, data: Uint8Array): StepResult {
  if (data.length === 0 || length % data.length !== 0) fail('EINVAL')
  if (length / data.length > PIECES_MAX) fail('EFBIG')
  return write(
    run,
    offset,
    Array.from({ length: length / data.length }, () => data),
  )
}
function cut(run: OpContext, size: number): void {
  run.size = size
  run.dataEdits.push({ cut: size })
  run.dataChanges.push({ from: size })
  run.changes.push({ op: 'truncate', size })
}
function truncate(run: OpContext, size: number): StepResult {
  if (size > run.limits.objectBytesMax) fail('EFBIG')
  if (run.exists && size !== run.size) cut(run, size)
  return undefined
}
function zero(run: OpContext, offset: number, length: number): StepResult {
  const end = Math.min(offset + length, run.size)
  if (!run.exists || end <= offset) return undefined
  run.dataEdits.push({ offset, length: end - offset })
  run.dataChanges.push({ offset, length: end - offset })
  run.changes.push({ op: 'zero', offset, length: end - offset })
  return undefined
}

async function checksum(run: OpContext, op: pb.Op.$Properties): Promise<StepResult> {
  run.mustExist()
  const offset = Number(op.offset ?? 0)
  const length = Number(op.length ?? 0) || Math.max(0, run.size - offset)
  if (offset + length > run.size) fail('EOVERFLOW')
  const chunkBytes = op.max || length
  if (length > 0 && length % chunkBytes !== 0) fail('EINVAL')
  if (length / chunkBytes > PIECES_MAX) fail('E2BIG')
  const value = checksums(op.cmp ?? 0, op.value ?? EMPTY_BYTES, await bytesOf(run, offset, length), chunkBytes) ?? fail('EINVAL')
  return valueResult({ value })
}
/** The hint is stored in the object info. The `touch` ensures that the object info is written. */
function setAllocHint(run: OpContext, op: pb.Op.$Properties): StepResult {
  if (run.exists) run.changes.push({ op: 'touch' })
  run.create()
  run.allocHint = { expectedObjectSize: Number(op.offset ?? 0), expectedWriteSize: Number(op.length ?? 0), flags: op.max ?? 0 }
  return undefined
}

export const dataSteps: StepTable = {
  [OpCode.read]: leaseOrRead,
  [OpCode.stat]: stat,
  [OpCode.sparseRead]: (run, op) => sparseRead(run, Number(op.offset ?? 0), Number(op.length ?? 0)),
  [OpCode.checksum]: checksum,
  [OpCode.setAllocHint]: setAllocHint,
  [OpCode.cmpExt]: (run, op, data) => cmpExt(run, Number(op.offset ?? 0), data),
  [OpCode.create]: (run, op) => {
    if ((op.exclusive || ((op.opFlags ?? 0) & EXCLUSIVE) !== 0) && run.exists) fail('EEXIST')
    run.create()
    return undefined
  },
  [OpCode.write]: (run, op, data) => write(run, Number(op.offset ?? 0), [data]),
  [OpCode.writeFull]: (run, _op, data) => writeFull(run, data),
  [OpCode.writeStaged]: writeStaged,
  [OpCode.append]: (run, _op, data) => write(run, run.size, [data]),
  [OpCode.writeSame]: (run, op, data) => writeSame(run, Number(op.offset ?? 0), Number(op.length ?? 0), data),
  [OpCode.truncate]: (run, op) => truncate(run, Number(op.offset ?? 0)),
  [OpCode.zero]: (run, op) => zero(run, Number(op.offset ?? 0), Number(op.length ?? 0)),
  [OpCode.remove]: (run) => {
    run.remove()
    return undefined
  },
}
