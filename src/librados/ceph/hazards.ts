// Operations that would harm one of Ceph's OSDs or objects, or that its releases perform differently. The client never sends them.
import { isWriteOp, OpCode } from '../../../proto/mod.ts'
import type { OpRequest, WireOp } from '../ports/requests.ts'

/** An OSD expands a pattern in memory before it checks the size, and computes checksums while it blocks the PG. */
const PIECES_MAX = 65_536
/** Ceph's default osd_max_object_size. */
const WRITE_BYTES_MAX = 128 << 20
/** Ceph's classes that never read an object's data. */
const WITHOUT_DATA: ReadonlySet<string | undefined> = new Set(['lock', 'log', 'numops', 'refcount', 'timeindex', 'user', 'version'])
const DATA_WRITES: ReadonlySet<number> = new Set([
  ...[OpCode.write, OpCode.writeFull, OpCode.writeSame, OpCode.append, OpCode.truncate, OpCode.zero],
  ...[OpCode.rollback, OpCode.copyFrom],
])
const XATTR_STEPS: ReadonlySet<number> = new Set([OpCode.getXattr, OpCode.setXattr, OpCode.rmXattr, OpCode.cmpXattr])

type Request = Pick<OpRequest, 'ops' | 'target' | 'snapContext'>

const mayUseData = ({ code, name }: WireOp): boolean => code === OpCode.exec && !WITHOUT_DATA.has(name)
const writesData = ({ code }: WireOp): boolean => DATA_WRITES.has(code)
const writes = ({ code }: WireOp): boolean => isWriteOp(code)
const replaces = ({ code }: WireOp): boolean => code === OpCode.rollback || code === OpCode.copyFrom
const removes = (op: WireOp): boolean =>
  op.code === OpCode.remove || replaces(op) || (op.code === OpCode.exec && op.name === 'refcount' && op.method === 'put')

function hazardAlone({ code, name = '', length = 0, dataLen = 0, max = 0, snap, src, srcPool, pairs }: WireOp, { target }: Request) {
  // The attribute with the empty name holds the OSD's record of the object, and BlueStore ends a name at NUL.
  if (XATTR_STEPS.has(code) && (name === '' || name.includes('\0'))) return 'the name of an xattr must not be empty or contain NUL'
  if (pairs?.some(({ key }) => !key)) return 'an omap key must not be empty, because Ceph omits that key from listings and copies'
  if (code === OpCode.writeSame && dataLen > 0 && length / dataLen > PIECES_MAX)
    return `a pattern can be repeated at most ${PIECES_MAX} times; use a longer pattern`
  if (code === OpCode.writeSame && length > WRITE_BYTES_MAX) return `it can fill at most ${WRITE_BYTES_MAX} bytes; use several operations`
  if (code === OpCode.checksum && max > 0 && length / max > PIECES_MAX)
    return `it can compute at most ${PIECES_MAX} checksums; use larger chunks`
  if (code === OpCode.rollback && !snap) return 'snapshot 0 does not exist, and Ceph would remove the object'
  // A copy blocks its target, so a read of the target's snapshot would never be answered.
  const isTarget = srcPool === target.pool && src?.name === target.name && src.namespace === target.namespace
  if (code === OpCode.copyFrom && isTarget && (src.key ?? '') === (target.key ?? ''))
    return 'the source is the target itself; to restore a snapshot, use rollback'
  return undefined
}

function hazardAfter(op: WireOp, earlier: readonly WireOp[], { snapContext }: Request) {
  const { code } = op
  // Ceph treats the object as new after the first of these steps, and then omits the removal of the stored object.
  if (removes(op) && earlier.some(removes)) return 'an operation can have only one remove, rollback or copyFrom; use several operations'
  // Ceph would check the stored data against the digest of the new data, and report the object as damaged.
  if ((code === OpCode.cmpExt || mayUseData(op)) && earlier.some(writesData))
    return 'it may read data, so it must come before the steps that write data'
  if (code === OpCode.cmpExt && earlier.some(mayUseData)) return 'it must come before class methods that may write data'
  if (code === OpCode.rollback && earlier.some((step) => writes(step) || mayUseData(step)))
    return 'it must come before the steps that write'
  // These steps would see a mixture of the stored object and the new one.
  if (code === OpCode.exec && earlier.some((step) => step.code === OpCode.remove || replaces(step)))
    return 'it must come before remove, rollback and copyFrom'
  if ((code === OpCode.omapCmp || code === OpCode.omapClear || code === OpCode.assertVersion) && earlier.some(replaces))
    return 'it must come before rollback and copyFrom'
  // BlueStore finds the keys to remove in what is stored, so it would keep the keys that the same operation adds.
  if (code === OpCode.omapRmRange && earlier.some((step) => step.code === OpCode.omapSet || step.code === OpCode.exec || replaces(step)))
    return 'it must come before omapSet, exec, rollback and copyFrom'
  // The OSD runs the earlier steps twice. It counts their writes twice, which a scrub reports, and takes the copy for a pending cmpExt.
  if (code === OpCode.copyFrom && earlier.some((step) => writes(step) || step.code === OpCode.exec || step.code === OpCode.cmpExt))
    return 'only assertExists, assertVersion, cmpXattr and omapCmp can come before it'
  // If the earlier step creates the object, Ceph keeps a removed head that no trimming of snapshots ever deletes.
  if (code === OpCode.remove && snapContext.snaps.length > 0 && earlier.some(writes))
    return 'with a snapshot context, it must come before the steps that write'
  if ((code === OpCode.listSnaps) !== (earlier[0]?.code === OpCode.listSnaps)) return 'listSnaps must be in an operation of its own'
  return undefined
}

/** Returns why a step must not be sent, as the end of a sentence about that step. */
export function hazardOf(request: Request, index: number): string | undefined {
  const op = request.ops[index] as WireOp
  return hazardAlone(op, request) ?? (index === 0 ? undefined : hazardAfter(op, request.ops.slice(0, index), request))
}
