// The outputs of Ceph's steps, converted to the results that the Objecter's callers decode.
import { OpCode, pb } from '../../../proto/mod.ts'
import { EMPTY_BYTES, errno, markExclusive } from '../../base/mod.ts'
import { BadEncoding, decode, msOf, Reader, SNAP_HEAD, time } from '../../ceph/encoding/mod.ts'
import { OsdErrno, type ReceivedOsdOpReply, snapList, watcherList } from '../../ceph/mod.ts'
import { instanceString } from '../../maps/mod.ts'
import type { OperationReply } from '../ports/osds.ts'
import type { WireOp } from '../ports/requests.ts'
import { entityName } from './names.ts'

type StepResult = pb.OpResult.$Properties & { data?: Uint8Array }
type OutputReader = (output: Uint8Array, op: WireOp, userVersion: number) => StepResult

const EXTENT_BYTES = 16

const pairsOf = (r: Reader): pb.KeyValue.$Properties[] => r.list(() => ({ key: r.str(), value: r.bytes() }))
/** Data that has a buffer to itself can be released, so that the next large read reuses the memory. */
const asData: OutputReader = (data) => ({ data: data.byteLength === data.buffer.byteLength ? markExclusive(data) : data })
const asValue: OutputReader = (value) => ({ value })
const asPairs: OutputReader = (output) => ({ pairs: pairsOf(new Reader(output)) })
const asPage: OutputReader = (output, { code, prefix, packed }) => {
  const r = new Reader(output)
  if (packed) {
    // Ceph repeats the page if the operation also reads data from an erasure-coded pool.
    for (let fields = 2 * r.u32(); fields > 0; fields--) r.skip(r.u32())
    return { data: output.subarray(0, r.offset), more: r.bool() }
  }
  return { pairs: code === OpCode.omapGet || prefix ? pairsOf(r) : r.list(() => ({ key: r.str() })), more: r.bool() }
}

const readers: Readonly<Record<number, OutputReader>> = {
  [OpCode.read]: asData,
  [OpCode.exec]: asData,
  [OpCode.getXattr]: asValue,
  [OpCode.omapGetHeader]: asValue,
  // Ceph returns nothing for a range beyond the end of the object.
  [OpCode.checksum]: (output) => ({ value: output.length > 0 ? output : new Uint8Array(4) }),
  [OpCode.getXattrs]: asPairs,
  [OpCode.omapGetByKeys]: asPairs,
  [OpCode.omapGet]: asPage,
  [OpCode.omapGetKeys]: asPage,
  [OpCode.stat](output, _, version) {
    const r = new Reader(output)
    const [size, mtime] = [r.u64(), time.read(r)]
    return { size, mtimeMs: msOf(mtime), mtimeNs: mtime.nanoseconds % 1e6, version }
  },
  [OpCode.sparseRead](output) {
    const r = new Reader(output)
    // In an erasure-coded pool, Ceph 16 omits the data of an empty range.
    return { value: r.raw(EXTENT_BYTES * r.u32()), data: r.left > 0 ? r.bytes() : EMPTY_BYTES }
  },
  [OpCode.listSnaps](output) {
    const { clones: all, seq } = decode(snapList, output)
    const clones = all
      .filter(({ id }) => id !== SNAP_HEAD)
      .map(({ id, snaps, size, overlap }) => ({ id, size, snaps: snaps.toReversed(), overlap: overlap.flat() }))
    return { value: pb.SnapSet.encode({ seq, clones, headExists: clones.length < all.length }) }
  },
  [OpCode.listWatchers](output) {
    const watchers = decode(watcherList, output).watchers.map(({ entity, cookie, addr, timeoutSeconds }) => ({
      client: entityName(entity.kind, entity.number),
      cookie,
      addr: instanceString(addr),
      timeoutMs: timeoutSeconds * 1000,
    }))
    return { value: pb.WatcherList.encode({ watchers }) }
  },
}

/** @throws BadEncoding. */
function readResults(ops: readonly WireOp[], reply: ReceivedOsdOpReply): Pick<OperationReply, 'results' | 'data'> {
  const data: Uint8Array[] = []
  const results = ops.map((op, index) => {
    // Some steps return a positive number for success.
    const rval = Math.min(0, reply.rvals[index] ?? 0)
    const read = reply.result < 0 || rval < 0 ? undefined : readers[op.code]
    const result = read?.(reply.outputs[index] ?? EMPTY_BYTES, op, reply.userVersion) ?? {}
    data.push(result.data ?? EMPTY_BYTES)
    result.rval = rval
    return result
  })
  return { results, data }
}

/** An output that cannot be decoded fails its operation with EIO. Ending the session instead would resend the operation indefinitely. */
export function outcomeOf(ops: readonly WireOp[], reply: ReceivedOsdOpReply): Pick<OperationReply, 'result' | 'results' | 'data'> {
  // Sepiola's protocol also answers a write above osd_max_write_size with EFBIG.
  const isTooBig = reply.result === -OsdErrno.writeTooBig
  const result = reply.isRedirect ? -errno.EOPNOTSUPP : isTooBig ? -errno.EFBIG : Math.min(reply.result, 0)
  try {
    const { results, data } = readResults(ops, reply.isRedirect ? { ...reply, result } : reply)
    return { result, results, data }
  } catch (error) {
    if (!(error instanceof BadEncoding)) throw error
    return { result: -errno.EIO, results: [], data: [] }
  }
}
