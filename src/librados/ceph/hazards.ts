// Operations that would harm one of Ceph's OSDs or objects, or that its releases perform differently. The client never sends them.
import { isWriteOp, OpCode } from '../../../proto/mod.ts'
import type { OpRequest, WireOp } from '../ports/requests.ts'

/** An OSD expands a pattern in memory before it checks the size, and computes checksums while it blocks the PG. */
const PIECES_MAX = 65_536
/** Ceph's default osd_max_object_size. */
const WRITE_BYTES_MAX = 128 << 20
const PAGE_BYTES = 4096
/** Ceph's classes that never read an object's data. */
const WITHOUT_DATA: ReadonlySet<string | undefined> = new Set(['lock', 'log', 'numops', 'refcount', 'timeindex', 'user', 'version'])
/** These methods have no output, so running them twice is harmless. */
const GUARD_METHODS: ReadonlySet<string | undefined> = new Set(['assert_locked', 'assert_snapc_seq', 'check_conds'])
const DATA_WRITES: ReadonlySet<number> = new Set([
  ...[OpCode.write, OpCode.writeFull, OpCode.writeSame, OpCode.append, OpCode.truncate, OpCode.zero],
  ...[OpCode.rollback, OpCode.copyFrom],
])
const DATA_READS: ReadonlySet<number> = new Set([OpCode.read, OpCode.sparseRead, OpCode.checksum, OpCode.cmpExt])
const XATTR_STEPS: ReadonlySet<number> = new Set([OpCode.getXattr, OpCode.setXattr, OpCode.rmXattr, OpCode.cmpXattr])

type Request = Pick<OpRequest, 'target' | 'snapContext'>

const Trait = {
  ...{ listsSnaps: 1, other: 2, writes: 4, writesData: 8, comparesData: 16, setsKeys: 32, calls: 64, callsWithData: 128 },
  /** It puts another object in place of the stored one. */
  replaces: 256,
  /** It replaces or removes the stored object. */
  discards: 512,
  /** It discards the stored object, or calls a method that may. */
  removes: 1024,
  fetchesData: 2048,
} as const

function traitsOf({ code, name, method }: WireOp): number {
  if (code === OpCode.listSnaps) return Trait.listsSnaps
  const traits = Trait.other | (isWriteOp(code) ? Trait.writes : 0) | (DATA_WRITES.has(code) ? Trait.writesData : 0)
  switch (code) {
    case OpCode.rollback:
    case OpCode.copyFrom:
      return traits | Trait.replaces | Trait.discards | Trait.removes
    case OpCode.remove:
      return traits | Trait.discards | Trait.removes
    case OpCode.cmpExt:
      return traits | Trait.comparesData
    case OpCode.read:
    case OpCode.sparseRead:
      return traits | Trait.fetchesData
    case OpCode.omapSet:
      return traits | Trait.setsKeys
    case OpCode.exec:
      if (name === 'refcount' && method === 'put') return traits | Trait.calls | Trait.removes
      return traits | Trait.calls | (WITHOUT_DATA.has(name) ? 0 : Trait.callsWithData)
    default:
      return traits
  }
}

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

/** Checks the steps of one operation in order, in constant time each. */
export class HazardCheck {
  readonly #request: Request
  readonly #isErasureCoded: boolean
  /** The traits of the earlier steps. */
  #seen = 0
  /** The offset from which an erasure-coded object may take another write. */
  #writtenTo = 0

  constructor(request: Request, isErasureCoded: boolean) {
    this.#request = request
    this.#isErasureCoded = isErasureCoded
  }

  /** Returns why the next step must not be sent, as the end of a sentence about that step. */
  next(op: WireOp): string | undefined {
    const traits = traitsOf(op)
    const hazard =
      hazardAlone(op, this.#request) ?? this.#inOrder(op, traits) ?? (this.#isErasureCoded ? this.#inCodedPool(op, traits) : undefined)
    this.#seen |= traits
    return hazard
  }
  #follows(traits: number): boolean {
    return (this.#seen & traits) !== 0
  }

  #inOrder({ code }: WireOp, traits: number): string | undefined {
    if (this.#seen === 0) return undefined
    // Ceph treats the object as new after the first of these steps, and then omits the removal of the stored object.
    if (traits & Trait.removes && this.#follows(Trait.removes))
      return 'an operation can have only one remove, rollback or copyFrom; use several operations'
    // Ceph would check the stored data against the digest of the new data, and report the object as damaged.
    if (traits & (Trait.comparesData | Trait.callsWithData) && this.#follows(Trait.writesData))
      return 'it may read data, so it must come before the steps that write data'
    if (code === OpCode.cmpExt && this.#follows(Trait.callsWithData)) return 'it must come before class methods that may write data'
    if (code === OpCode.rollback && this.#follows(Trait.writes | Trait.callsWithData)) return 'it must come before the steps that write'
    // These steps would see a mixture of the stored object and the new one.
    if (code === OpCode.exec && this.#follows(Trait.discards)) return 'it must come before remove, rollback and copyFrom'
    if ((code === OpCode.omapCmp || code === OpCode.omapClear || code === OpCode.assertVersion) && this.#follows(Trait.replaces))
      return 'it must come before rollback and copyFrom'
    // BlueStore finds the keys to remove in what is stored, so it would keep the keys that the same operation adds.
    if (code === OpCode.omapRmRange && this.#follows(Trait.setsKeys | Trait.calls | Trait.replaces))
      return 'it must come before omapSet, exec, rollback and copyFrom'
    // The OSD runs the earlier steps twice. It counts their writes twice, which a scrub reports, and takes the copy for a pending cmpExt.
    if (code === OpCode.copyFrom && this.#follows(Trait.writes | Trait.calls | Trait.comparesData))
      return 'only assertExists, assertVersion, cmpXattr and omapCmp can come before it'
    // If the earlier step creates the object, Ceph keeps a removed head that no trimming of snapshots ever deletes.
    if (code === OpCode.remove && this.#request.snapContext.snaps.length > 0 && this.#follows(Trait.writes))
      return 'with a snapshot context, it must come before the steps that write'
    if (code === OpCode.listSnaps ? this.#follows(Trait.other) : this.#follows(Trait.listsSnaps))
      return 'listSnaps must be in an operation of its own'
    return undefined
  }

  #inCodedPool({ code, method, offset = 0, dataLen = 0 }: WireOp, traits: number): string | undefined {
    // The OSD runs the operation again when the shards have arrived, and returns a method's output twice.
    if (
      (DATA_READS.has(code) && this.#follows(Trait.calls)) ||
      (code === OpCode.exec && !GUARD_METHODS.has(method) && this.#follows(Trait.fetchesData))
    )
      return 'in an erasure-coded pool, a method would run twice if the operation also reads data; use several operations'
    if (!(traits & Trait.writesData)) return undefined
    // Two truncations abort an OSD. A write damages the data if it is combined with a truncation, or with allow_ec_optimizations if it
    // follows a rollback or leaves a gap within a page.
    const from = this.#writtenTo
    this.#writtenTo = code === OpCode.write && dataLen > 0 ? offset + dataLen : Number.POSITIVE_INFINITY
    const continues = code === OpCode.write && dataLen > 0 && (offset === from || offset >= Math.ceil(from / PAGE_BYTES) * PAGE_BYTES)
    if (continues || !this.#follows(Trait.writesData)) return undefined
    return 'in an erasure-coded pool, only writes in ascending order, adjacent or in different 4 KiB pages, can change data together'
  }
}
