// Creates a RADOS object from a backup, and never replaces one. A small object is created in one operation. A large object has a mark
// until its last operation, so that a repeated restore can tell it from a complete object or from a client's object.
import { equalBytes, utf8 } from '../../base/mod.ts'
import { absent, type IoCtx, isCode, type WriteOp } from '../../librados/mod.ts'
import type { RestoreContext } from '../section.ts'
import type { Attributes } from './attributes.ts'

const MARK_XATTR = 'sepiola.restoring'
const BATCH_BYTES = 4 << 20
/** A page of attributes adds at most 514 steps, and an operation may have 1,024. */
const BATCH_STEPS = 400
const BATCH_KEYS = 50_000

export interface ObjectContent {
  readonly size: number
  readonly mtimeMs: number
  readonly attributes: AsyncIterable<Attributes> | Iterable<Attributes>
  readonly data: AsyncIterable<{ readonly offset: number; readonly data: Uint8Array }>
}
type Step = (op: WriteOp) => unknown

/** Yields steps with their bytes and their number of omap keys. */
async function* stepsOf({ attributes, data }: ObjectContent): AsyncGenerator<[steps: Step[], bytes: number, keys: number]> {
  for await (const { xattrs, omapHeader, omap } of attributes) {
    const steps: Step[] = xattrs.map((xattr) => (op) => op.setXattr(...xattr))
    if (omapHeader.length > 0) steps.push((op) => op.omapSetHeader(omapHeader))
    if (omap.length > 0) steps.push((op) => op.omapSet(omap))
    yield [steps, [...xattrs, ...omap].reduce((sum, [key, value]) => sum + key.length + value.length, omapHeader.length), omap.length]
  }
  for await (const { offset, data: bytes } of data) yield [[(op) => op.write(bytes, offset)], bytes.length, 0]
}

/** @returns false if the object already exists. */
export async function createObject(context: RestoreContext, io: IoCtx, oid: string, content: ObjectContent): Promise<boolean> {
  const { signal } = context
  const mark = utf8(context.backupId)
  let batch = { steps: [] as Step[], bytes: 0, keys: 0 }
  let version: number | undefined
  const send = async (isLast: boolean): Promise<boolean> => {
    const { steps } = batch
    batch = { steps: [], bytes: 0, keys: 0 }
    const isFirst = version === undefined
    const write = async (begin: Step): Promise<boolean> => {
      const build = (op: WriteOp): void => {
        begin(op)
        for (const step of steps) step(op)
        if (isLast) op.truncate(content.size)
        if (isFirst && !isLast) op.setXattr(MARK_XATTR, mark)
        if (isLast && !isFirst) op.rmXattr(MARK_XATTR)
      }
      version = (await io.operate(oid, build, { signal, mtime: new Date(content.mtimeMs) })).version
      return true
    }
    if (!isFirst) return write((op) => op.assertVersion(version as number))
    try {
      return await write((op) => op.create({ exclusive: true }))
    } catch (error) {
      if (!isCode(error, 'EEXIST')) throw error
      const found = await absent(io.getXattr(oid, MARK_XATTR, { signal }), 'ENODATA')
      return found !== undefined && equalBytes(found, mark) && write((op) => op.cmpXattr(MARK_XATTR, 'eq', mark).remove().create())
    }
  }
  for await (const [steps, bytes, keys] of stepsOf(content)) {
    const isFull = batch.bytes >= BATCH_BYTES || batch.steps.length >= BATCH_STEPS || batch.keys >= BATCH_KEYS
    if (isFull && !(await send(false))) return false
    batch = { steps: [...batch.steps, ...steps], bytes: batch.bytes + bytes, keys: batch.keys + keys }
  }
  return send(true)
}
