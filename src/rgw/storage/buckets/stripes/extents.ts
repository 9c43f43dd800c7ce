// Reads striped data within the memory budget: from the block files of local OSDs under a lease, or through the OSDs with read-ahead.
import {
  allocateRounded,
  isBytes,
  markExclusive,
  PIECE_BYTES,
  releaseBuffer,
  reportedElsewhere,
  returnSlot,
  SLOT_BYTES,
  takeSlot,
  wholeBlocks,
} from '../../../../base/mod.ts'
import type { Lease } from '../../../../librados/contract/local.ts'
import { isCode, lostData, MissingData } from '../../../common/errors.ts'
import type { MemoryAccount } from '../../../common/memory-account.ts'
import type { StoreContext } from '../context.ts'
import { type Piece, stripeOf, stripesOf } from '../layout.ts'
import { partAt, startOfPart } from './offsets.ts'

/** A byte range in one RADOS object. */
interface Extent {
  /** The data pool, or '' for the default pool. */
  readonly pool: string
  readonly oid: string
  readonly offset: number
  readonly length: number
}

/** Returns the extents of bytes [from, to) of an object whose pieces start at offset `base`. */
export function* extentsOf(bucketId: string, pieces: readonly Piece[], base: number, from: number, to: number): Generator<Extent, void> {
  let index = partAt(pieces, from - base)
  let start = base + startOfPart(pieces, index)
  for (; index < pieces.length; index++) {
    const piece = pieces[index] as Piece
    const size = piece.size ?? 0
    const stripeSize = piece.stripeSize ?? 0
    if (start >= to) return
    if (start + size > from && size > 0) {
      const first = Math.floor(Math.max(0, from - start) / stripeSize)
      for (let stripe = first; stripe < stripesOf(size, stripeSize); stripe++) {
        const at = start + stripe * stripeSize
        if (at >= to) return
        const begin = Math.max(from, at)
        const end = Math.min(to, at + stripeSize, start + size)
        yield { pool: piece.pool ?? '', oid: stripeOf(bucketId, piece, stripe), offset: begin - at, length: end - begin }
      }
    }
    start += size
  }
}

/** How a read for a client keeps within the memory budget. */
export interface Pacing {
  /** Is charged for each chunk until the next is requested. */
  readonly memory: MemoryAccount
  /** The maximum chunk size, which also disables read-ahead. Default: slots, with a window of them read ahead. */
  readonly pieceBytes?: number | undefined
  /** The consumer keeps no reference to a chunk once it requests the next or ends, so the chunks can be in slots. */
  readonly isBorrowing?: boolean | undefined
}

/** Charges the next piece, of at most `bytes`. @returns its size. */
export const takePiece = (pacing: Pacing | undefined, bytes: number): number =>
  pacing?.memory.takePiece(Math.min(bytes, pacing.pieceBytes ?? bytes)) ?? bytes

/** A read up to this size is cheaper through the OSD than under a lease. */
export const UNLEASED_BYTES = 128 << 10

/** Reads bytes [from, to) of a leased object. @returns the offset from which the rest must be read through the OSD. */
export async function* readLeased(lease: Lease, from: number, to: number, pacing: Pacing): AsyncGenerator<Uint8Array, number> {
  const end = Math.min(to, lease.end)
  let at = from
  while (at < end) {
    await pacing.memory.budget.turns.next()
    const charged = takePiece(pacing, end - at + (at % PIECE_BYTES))
    const buffer = pacing.isBorrowing ? takeSlot(wholeBlocks(charged)) : markExclusive(allocateRounded(wholeBlocks(charged)))
    try {
      const bytes = (await lease.read(at, buffer))?.subarray(0, end - at)
      if (!bytes) break
      at += bytes.length
      yield bytes
    } finally {
      if (pacing.isBorrowing) returnSlot(buffer)
      pacing.memory.release(charged)
    }
  }
  return at
}

/** Reads extents in order. @throws S3Error or SepiolaError EIO when data is missing. */
export async function* readExtents(
  context: StoreContext,
  extents: Iterator<Extent, void>,
  signal: AbortSignal | undefined,
  pacing?: Pacing,
): AsyncGenerator<Uint8Array> {
  const first = extents.next().value
  if (!first) return
  const isLocal = pacing && (await context.pools.ofStripes(first.pool)).leasing === 'local'
  yield* isLocal ? readLocally(context, first, extents, signal, pacing) : readThroughOsds(context, first, extents, signal, pacing)
}

const failedRead = (oid: string) => (error: unknown) => {
  throw isCode(error, 'ENOENT') ? lostData(oid) : error
}

/** Returns undefined if the extent must be read through the OSD. The account owns the lease, because a consumer may never end its read. */
async function leaseOf(
  { pools }: StoreContext,
  { pool, oid, offset, length }: Extent,
  signal: AbortSignal | undefined,
  memory: MemoryAccount,
): Promise<Lease | undefined> {
  const data = await pools.ofStripes(pool)
  if (length <= UNLEASED_BYTES || data.leasing !== 'local') return undefined
  const [lease] = await data.operateRead(oid, (op) => op.leaseOrRead(offset, 1, length), { signal }).catch(failedRead(oid))
  if (isBytes(lease)) return undefined
  memory.own(lease)
  return lease
}

/** Asks for the next extent's lease while one extent is read, if memory is plentiful. The OSD's thread then works beside this one. */
async function* readLocally(
  context: StoreContext,
  first: Extent,
  extents: Iterator<Extent, void>,
  signal: AbortSignal | undefined,
  pacing: Pacing,
): AsyncGenerator<Uint8Array> {
  const { memory } = pacing
  const end = (lease: Lease | undefined): void => lease && memory.end(lease)
  let ahead: Promise<Lease | undefined> | undefined
  try {
    for (let extent: Extent | undefined = first; extent; ) {
      const lease = await (ahead ?? leaseOf(context, extent, signal, memory))
      const next: Extent | undefined = extents.next().value ?? undefined
      const mayReadAhead = next && pacing.pieceBytes === undefined && memory.takeAhead(0)
      ahead = mayReadAhead ? leaseOf(context, next, signal, memory) : undefined
      // The error is thrown when the lease is needed.
      ahead?.catch(reportedElsewhere)
      const to = extent.offset + extent.length
      let { offset } = extent
      try {
        if (lease) offset = yield* readLeased(lease, offset, to, pacing)
      } finally {
        end(lease)
      }
      if (offset < to) yield* readThroughOsds(context, { ...extent, offset, length: to - offset }, [].values(), signal, pacing)
      extent = next
    }
  } finally {
    ahead?.then(end, reportedElsewhere)
  }
}

/** Reads a window of pieces ahead while memory is plentiful. */
async function* readThroughOsds(
  context: StoreContext,
  first: Extent,
  extents: Iterator<Extent, void>,
  signal: AbortSignal | undefined,
  pacing?: Pacing,
): AsyncGenerator<Uint8Array> {
  const reads: { readonly length: number; readonly bytes: Promise<Uint8Array> }[] = []
  let next: Extent | undefined = first
  const fill = (): void => {
    while (next && reads.length < context.limits.window) {
      const { pool, oid, offset, length: whole }: Extent = next
      const ahead = pacing ? Math.min(whole, SLOT_BYTES) : whole
      if (reads.length > 0 && pacing && (pacing.pieceBytes !== undefined || !pacing.memory.takeAhead(ahead))) return
      const length: number = reads.length > 0 ? ahead : takePiece(pacing, whole)
      next = length < whole ? { pool, oid, offset: offset + length, length: whole - length } : (extents.next().value ?? undefined)
      const bytes = context.pools.ofStripes(pool).then(async (data) => {
        const read = await data.read(oid, { offset, length, signal }).catch(failedRead(oid))
        if (read.byteLength !== length)
          throw new MissingData(
            `the object is damaged: RADOS object '${oid}' is shorter than its manifest specifies; upload the object again`,
          )
        return read
      })
      // The error is thrown when this read is consumed.
      bytes.catch(reportedElsewhere)
      reads.push({ length, bytes })
    }
  }
  let current = 0
  try {
    for (fill(); reads[0]; fill()) {
      current = reads[0].length
      yield await (reads.shift() as (typeof reads)[0]).bytes
      pacing?.memory.release(current)
      current = 0
    }
  } finally {
    pacing?.memory.release(current)
    for (const { length, bytes } of reads) void bytes.then(releaseBuffer, reportedElsewhere).then(() => pacing?.memory.release(length))
  }
}
