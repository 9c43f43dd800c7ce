// Log records. A record holds a transaction's ops and the spans that replace their data. Its leading ops may be stored as the wire bytes of
// the replication message.
import { pb } from '../../../proto/mod.ts'
import { keyFromPb, stepFromPb, stepToPb } from '../changes.ts'
import type { CollectionId, ObjectKey, StoreOp, WireBytes } from '../types.ts'
import type { Run } from './allocator.ts'
import type { BinaryKey } from './keys.ts'
import type { PartRange } from './parts.ts'
import type { Span } from './span.ts'

/** The ops that the store queues itself, in addition to those of the ObjectStore interface. */
export type InternalOp = { readonly op: 'setMeta'; readonly key: string; readonly value: string } | CleanupOp
type CleanupOp =
  /** Removes a slice of the objects in a range that belongs to no collection. */
  | { readonly op: 'purge'; readonly range: PartRange }
  /** Copies up a slice of the omap layers of the object with this key. */
  | { readonly op: 'carryUp'; readonly key: BinaryKey }
  | RelocateOp
/** Points block maps at copies of their blocks (reclaim/relocate.ts). */
export interface RelocateOp {
  readonly op: 'relocate'
  readonly moves: readonly BlockMove[]
  /** The copies. The op removes each copy that it maps, and the caller frees the rest. */
  readonly unused: Set<number>
}
export interface BlockMove {
  /** The keys of the objects that may map the block. */
  readonly owners: readonly BinaryKey[]
  /** The block's position in those objects. Clones share a block only at the same position. */
  readonly index: number
  readonly from: number
  readonly to: number
}
export type AnyOp = StoreOp | InternalOp

export interface LogRecord {
  /** In a decoded record, write ops have no data. */
  readonly ops: readonly AnyOp[]
  /** The spans, in the order of their ops. */
  readonly spans: readonly Span[]
}

const CODES = {
  cloneRange: 32,
  rename: 33,
  createCollection: 34,
  removeCollection: 35,
  splitCollection: 36,
  mergeCollection: 37,
  setMeta: 38,
} as const

/**
 * Cleanup ops change nothing visible, and refer to IDs that a replay reassigns. They are therefore not logged, but restarted after a mount.
 */
export const isCleanupOp = (op: AnyOp): op is CleanupOp => op.op === 'purge' || op.op === 'carryUp' || op.op === 'relocate'

function opToPb(op: Exclude<AnyOp, CleanupOp>): pb.StoreChange {
  switch (op.op) {
    case 'setMeta':
      return new pb.StoreChange({ op: CODES.setMeta, gte: op.key, lt: op.value })
    case 'createCollection':
    case 'removeCollection':
      return new pb.StoreChange({ op: CODES[op.op] })
    case 'splitCollection':
    case 'mergeCollection':
      return new pb.StoreChange({ op: CODES[op.op], toCid: op.to, length: op.bits, offset: op.seed })
    case 'cloneRange':
      return new pb.StoreChange({ op: CODES.cloneRange, to: op.to, offset: op.offset, length: op.length, toOffset: op.toOffset })
    case 'rename':
      return new pb.StoreChange({ op: CODES.rename, to: op.to })
    default:
      return stepToPb(op)
  }
}

function opFromPb(change: pb.StoreChange.$Properties, cid: CollectionId, oid: ObjectKey): AnyOp {
  const { offset, length, toOffset, toCid, gte, lt, to } = new pb.StoreChange(change)
  switch (change.op) {
    case CODES.setMeta:
      return { op: 'setMeta', key: gte, value: lt }
    case CODES.createCollection:
      return { op: 'createCollection', cid }
    case CODES.removeCollection:
      return { op: 'removeCollection', cid }
    case CODES.splitCollection:
      return { op: 'splitCollection', cid, to: toCid, bits: length, seed: offset }
    case CODES.mergeCollection:
      return { op: 'mergeCollection', cid, to: toCid, bits: length, seed: offset }
    case CODES.cloneRange:
      return { op: 'cloneRange', cid, oid, to: keyFromPb(to), offset, length, toOffset }
    case CODES.rename:
      return { op: 'rename', cid, oid, to: keyFromPb(to) }
    default:
      return { ...stepFromPb(change, []), cid, oid }
  }
}

function spanToPb({ op, first, end, sums, runs, damaged }: Span): pb.StoreSpan {
  const span = new pb.StoreSpan()
  span.op = op
  span.first = first
  span.end = end
  span.sums = sums as number[]
  if (runs) span.runs = runs.flatMap(({ start, count }) => [start, count])
  if (damaged) span.damaged = damaged as number[]
  return span
}

/** @param take returns the next `count` blocks of the frame. */
export function spanFromPb(stored: pb.StoreSpan.$Properties, take: (count: number) => Uint8Array[]): Span {
  const { op, first, end, sums, runs: numbers, damaged } = new pb.StoreSpan(stored)
  const runs: Run[] = []
  for (let i = 0; i < numbers.length; i += 2) runs.push({ start: numbers[i] as number, count: numbers[i + 1] as number })
  const isPlaced = runs.length > 0
  return { op, first, end, sums, runs: isPlaced ? runs : undefined, blocks: isPlaced ? undefined : take(sums.length), damaged }
}

export function encodeRecord({ ops, spans }: LogRecord, wireBytes?: WireBytes): Uint8Array {
  const record = new pb.StoreRecord()
  if (wireBytes) {
    record.cid = wireBytes.cid
    record.oid = wireBytes.oid
    record.travelled = wireBytes.header
  }
  const changes: pb.StoreChange[] = []
  let oid: ObjectKey | undefined
  for (let i = wireBytes?.ops ?? 0; i < ops.length; i++) {
    const op = ops[i] as AnyOp
    if (isCleanupOp(op)) continue
    const change = opToPb(op)
    changes.push(change)
    if (op.op === 'setMeta') continue
    if (i === 0 && !wireBytes) record.cid = op.cid
    else if (op.cid !== record.cid) change.cid = op.cid
    if ('oid' in op && op.oid !== oid) change.oid = oid = op.oid
  }
  record.changes = changes
  if (spans.length > 0) record.spans = spans.map(spanToPb)
  return pb.StoreRecord.encode(record)
}

/** Encodes the stub that the log holds for a record that was spilled to these blocks. */
export const encodeSpilled = (span: Span): Uint8Array => pb.StoreRecord.encode({ spilled: spanToPb(span) })

/** @param take returns the next `count` blocks of the frame. */
export function recordFromPb(record: pb.StoreRecord, take: (count: number) => Uint8Array[]): LogRecord {
  const { changes: wireChanges } = pb.StoreTravelled.decode(record.travelled)
  const ops = wireChanges.map((change) => opFromPb(change, record.cid, keyFromPb(change.oid ?? record.oid)))
  let oid = keyFromPb({})
  for (const change of record.changes) {
    if (change.oid) oid = keyFromPb(change.oid)
    ops.push(opFromPb(change, change.cid ?? record.cid, oid))
  }
  return { ops, spans: record.spans.map((span) => spanFromPb(span, take)) }
}
