// Steps that copy a whole object (see copy/). copy_get reads a piece of the source for another OSD, and copy_from writes the target.
import { OpCode, pb } from '../../../proto/mod.ts'
import { EMPTY_BYTES } from '../../base/mod.ts'
import { OBJECT_INFO_ATTR } from '../core/mod.ts'
import { bytesOf, put } from './data.ts'
import { omapPage } from './omap.ts'
import type { OpContext, StepTable } from './op-context.ts'
import { fail, type StepResult } from './result.ts'

/** Fails with ERANGE or EOVERFLOW as assert_version does. `value` is a pb.CopyPiece. */
async function copyGet(run: OpContext, op: pb.Op.$Properties): Promise<StepResult> {
  run.mustExist()
  const current = run.context.info?.userVersion ?? 0
  const wanted = Number(op.version ?? 0)
  if (wanted !== 0 && wanted !== current) fail(wanted < current ? 'ERANGE' : 'EOVERFLOW')
  const offset = Number(op.offset ?? 0)
  const bytes = await bytesOf(run, offset, Number(op.length ?? 0))
  const { mtimeMs = 0, mtimeNs = 0 } = run.context.info ?? {}
  const piece: pb.CopyPiece.$Properties = { size: run.size, mtimeMs, mtimeNs }
  if (offset === 0) {
    const attrs = await run.store.getAttrs(run.cid, run.oid)
    piece.attrs = [...attrs].filter(([name]) => name !== OBJECT_INFO_ATTR).map(([key, value]) => ({ key, value }))
    piece.omapHeader = await run.store.omapHeader(run.cid, run.oid)
  }
  if (offset + bytes.length >= run.size) {
    const { pairs, more } = await omapPage(run, op.after ?? undefined, '', 0)
    piece.omap = pairs
    piece.end = !more
  }
  const value = pb.CopyPiece.encode(piece)
  return { result: { rval: 0, value, dataLen: bytes.length, version: current }, data: bytes.length === 0 ? [] : [bytes] }
}

function copyFrom(run: OpContext, op: pb.Op.$Properties): StepResult {
  const source = run.origin.copied?.get(op) ?? fail('EINVAL')
  if (source.size > run.limits.objectBytesMax) fail('EFBIG')
  if (run.store.noOmap && (source.spool || source.omap.length > 0 || source.omapHeader?.length)) fail('EOPNOTSUPP')
  if (source.spool?.isEverywhere === false) fail('EAGAIN')
  run.replace()
  if (source.spool) run.take(source.spool)
  put(run, 0, source.data)
  for (const [name, value] of source.attrs) run.attrs.set(name, value)
  if (source.attrs.size > 0) run.changes.push({ op: 'setAttrs', attrs: source.attrs })
  for (const [key, value] of source.omap) run.omap.set(key, value)
  if (source.omap.length > 0) run.changes.push({ op: 'omapSet', pairs: source.omap })
  run.header = source.omapHeader ?? EMPTY_BYTES
  if (run.header.length > 0) run.changes.push({ op: 'omapSetHeader', header: run.header })
  return undefined
}

export const copySteps: StepTable = { [OpCode.copyGet]: copyGet, [OpCode.copyFrom]: copyFrom }
