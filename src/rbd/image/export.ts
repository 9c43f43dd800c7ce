// Image export as streams: raw bytes, Ceph's export format 2, and diffs. An export holds only a few chunks in memory, regardless of the
// image's size.
import { mapAhead } from '../../base/mod.ts'
import type { CallOptions } from '../../librados/types.ts'
import { featureBits, featureNames } from '../records/features.ts'
import { type ByteStream, PIECE_BYTES, writeDiffEnd, writeDiffHeader, writeDiffRecord, writeImageHeader } from '../streams/format.ts'
import { diffImage, diffStatesFromMaps } from './diff.ts'
import { findSnap, ImageSession } from './session.ts'
import type { SparsePiece } from './view.ts'

/** The number of chunks read ahead of the consumer. */
const PIECES_AHEAD = 4
/** The size of the aligned blocks in which zeros are detected. */
const ZERO_BYTES = 4096
const zeros = new Uint8Array(PIECE_BYTES)

/** The options of calls that export or import an image. */
export interface StreamOptions extends CallOptions {
  /** Called with the amount of work done and the total. */
  onProgress?: ((done: number, total: number) => void) | undefined
}

function* windows(from: number, to: number): Generator<{ offset: number; length: number }> {
  for (let at = from; at < to; ) {
    const length = Math.min(to - at, PIECE_BYTES - (at % PIECE_BYTES))
    yield { offset: at, length }
    at += length
  }
}

/** Yields the whole image as data and holes. Holes are never transferred, and objects that the object map marks as absent are not read. */
export async function* exportSparse(session: ImageSession, { onProgress, signal }: StreamOptions = {}): AsyncGenerator<SparsePiece> {
  const view = await session.current()
  const known = await diffStatesFromMaps(session, undefined, session.snapId === 0 ? undefined : session.snap(session.snapId), signal)
  const { layout, size } = view
  const period = layout.objectSize * layout.stripeCount
  /** Consecutive empty object sets become a single hole. */
  const runs = function* (): Generator<{ offset: number; length: number; hole: boolean }> {
    let from = 0
    for (let set = 0; set * period < size; set++) {
      let quiet = true
      for (let n = set * layout.stripeCount; quiet && n < (set + 1) * layout.stripeCount; n++)
        quiet = known(n) === 'absent' && view.parentBytes(n) === 0
      if (quiet) continue
      if (set * period > from) yield { offset: from, length: set * period - from, hole: true }
      from = Math.min(size, (set + 1) * period)
      for (const window of windows(set * period, from)) yield { ...window, hole: false }
    }
    if (size > from) yield { offset: from, length: size - from, hole: true }
  }
  const read = async ({ offset, length, hole }: { offset: number; length: number; hole: boolean }): Promise<SparsePiece[]> =>
    hole ? [{ offset, length, data: undefined }] : view.readSparse(offset, length, { signal })
  for await (const pieces of mapAhead(runs(), PIECES_AHEAD, read)) {
    for (const piece of pieces) yield* piece.data ? splitZeros(piece.offset, piece.data) : [piece]
    const last = pieces.at(-1)
    if (last) onProgress?.(last.offset + last.length, view.size)
  }
}

/** Raw bytes (export format 1). */
export async function* exportRaw(session: ImageSession, options: StreamOptions = {}): AsyncGenerator<Uint8Array> {
  for await (const { data, length } of exportSparse(session, options)) {
    if (data) yield data
    else for (let left = length; left > 0; left -= PIECE_BYTES) yield zeros.subarray(0, Math.min(left, PIECE_BYTES))
  }
}

export function* splitZeros(offset: number, data: Uint8Array): Generator<SparsePiece> {
  const view = Buffer.from(data.buffer, data.byteOffset, data.byteLength)
  let from = 0
  let zero: boolean | undefined
  for (let at = 0; at < data.byteLength; ) {
    const end = Math.min(data.byteLength, at + ZERO_BYTES - ((offset + at) % ZERO_BYTES))
    const isZero = view.compare(zeros, 0, end - at, at, end) === 0
    if (zero !== undefined && isZero !== zero) {
      yield { offset: offset + from, length: at - from, data: zero ? undefined : data.subarray(from, at) }
      from = at
    }
    zero = isZero
    at = end
  }
  yield { offset: offset + from, length: data.byteLength - from, data: zero ? undefined : data.subarray(from) }
}

/** The options of `Image.diffReadable`. */
export interface ExportDiffOptions extends StreamOptions {
  /** The name of the starting snapshot. If omitted, the diff starts at the creation of the image. */
  fromSnapshot?: string | undefined
  /** If true, exports every changed object in full. Default false. */
  wholeObject?: boolean | undefined
  /** The version of the diff format. Default 1, as in `rbd export-diff`. */
  version?: 1 | 2
}

/** Exports the changes since `fromSnapshot`, or since the creation of the image. */
export async function* exportDiff(
  session: ImageSession,
  { version = 1, onProgress, ...options }: ExportDiffOptions = {},
): AsyncGenerator<Uint8Array> {
  const view = await session.current()
  const snap = session.snapId === 0 ? undefined : findSnap(session.spec, session.header, session.snapId)
  yield* writeDiffHeader(version, {
    fromSnapshot: options.fromSnapshot,
    toSnapshot: snap?.name,
    protectedSnapshot: snap?.protection === 'protected',
    size: view.size,
  })
  const extents: { offset: number; length: number; exists: boolean }[] = []
  const read = async ({ offset, length, exists }: { offset: number; length: number; exists: boolean }): Promise<SparsePiece[]> =>
    exists ? view.readSparse(offset, length, { signal: options.signal }) : [{ offset, length, data: undefined }]
  const flush = async function* (): AsyncGenerator<Uint8Array> {
    for await (const pieces of mapAhead(extents.splice(0), PIECES_AHEAD, read)) {
      for (const piece of pieces) {
        for (const { offset, length, data } of piece.data ? splitZeros(piece.offset, piece.data) : [piece]) {
          // A diff from the creation of the image needs no zero records.
          if (!data && options.fromSnapshot === undefined) continue
          yield writeDiffRecord(version, data ? 'data' : 'zero', offset, length)
          if (data) yield data
        }
        onProgress?.(piece.offset + piece.length, view.size)
      }
    }
  }
  for await (const extent of diffImage(session, options)) {
    for (const window of windows(extent.offset, extent.exists ? extent.offset + extent.length : extent.offset))
      extents.push({ ...window, exists: true })
    if (!extent.exists) extents.push(extent)
    if (extents.length >= 2 * PIECES_AHEAD) yield* flush()
  }
  yield* flush()
  yield writeDiffEnd()
  onProgress?.(view.size, view.size)
}

/** Exports the image with all its snapshots (export format 2). If a snapshot is open, exports only that snapshot. */
export async function* exportImage(session: ImageSession, { onProgress, signal }: StreamOptions = {}): AsyncGenerator<Uint8Array> {
  await session.current()
  const { header } = session
  const whole = session.snapId === 0
  const names = whole ? [...session.snaps].reverse().map(({ name }) => name) : []
  yield* writeImageHeader(
    {
      order: header.order,
      features: featureBits(featureNames(header.features).filter((name) => name !== 'data-pool')),
      stripeUnit: header.stripeUnit,
      stripeCount: header.stripeCount,
      metadata: header.metadata,
    },
    names.length + 1,
  )
  let fromSnapshot: string | undefined
  let index = 0
  for (const name of [...names, undefined]) {
    const share = index++
    const report = (done: number, total: number): void => onProgress?.(share + (total === 0 ? 1 : done / total), names.length + 1)
    if (name === undefined) yield* exportDiff(session, { version: 2, fromSnapshot, onProgress: report, signal })
    else {
      const at = await ImageSession.open(session.io, session.name, session.id, { snapshot: name, signal })
      try {
        yield* exportDiff(at, { version: 2, fromSnapshot, onProgress: report, signal })
      } finally {
        await at.close()
      }
    }
    fromSnapshot = name
  }
}

/** Wraps a byte stream in a pull-based web stream. */
export function toReadable(stream: ByteStream): ReadableStream<Uint8Array> {
  const iterator = stream[Symbol.asyncIterator]()
  return new ReadableStream<Uint8Array>({
    async pull(controller) {
      const { done, value } = await iterator.next()
      if (done) controller.close()
      else controller.enqueue(value)
    },
    async cancel() {
      await iterator.return?.()
    },
  })
}
