// A read view of an image's head or snapshot. Reads of absent objects fall through to the parent snapshot.

import { forEachLimit, releaseBuffer } from '../../base/mod.ts'
import { ImageFeature } from '../../ceph/encoding/mod.ts'
import { isCode, mapExtent, objectBytes, objectToFile, type Piece, type Striping } from '../../librados/mod.ts'
import { MissingPoolError } from '../../librados/objecter/missing-pool.ts'
import { type CallOptions, type IoCtx, RadosError, type SparseData } from '../../librados/types.ts'
import { type Header, layoutOf, type ParentRecord, readHeader, type SnapRecord } from '../records/header.ts'
import { dataObject } from '../records/names.ts'
import { openPoolById } from '../records/pools.ts'
import type { BlockExtent } from '../types.ts'

/** The maximum number of concurrent object operations per request. */
export const OBJECTS_AT_A_TIME = 32
/** The maximum depth of a clone chain. A deeper chain indicates damaged or malicious headers. */
const PARENTS_MAX = 64

export interface ViewOptions {
  readonly name: string
  readonly dataIo: IoCtx
  readonly layout: Striping
  readonly objectPrefix: string
  /** The snapshot id, or 0 for the head. */
  readonly snapId: number
  readonly size: number
  /** The number of leading bytes that can be inherited from the parent. */
  readonly overlap: number
  readonly parent: View | undefined
  /** Returns false for an object that is known to be absent. If undefined, every object may exist. */
  readonly mayExist?: ((objectNo: number) => boolean) | undefined
}
/** A range of an image. If `data` is undefined, the range is a hole and reads as zeros. */
export interface SparsePiece {
  readonly offset: number
  readonly length: number
  readonly data: Uint8Array | undefined
}

/** Returns the result of a read, or undefined if its data object is absent. The objects of a deleted pool are lost, and not holes. */
export async function unlessHole<T>(read: Promise<T>): Promise<T | undefined> {
  try {
    return await read
  } catch (error) {
    if (isCode(error, 'ENOENT') && !(error instanceof MissingPoolError)) return undefined
    throw error
  }
}

export class View {
  readonly name: string
  readonly layout: Striping
  readonly size: number
  readonly overlap: number
  readonly parent: View | undefined
  readonly snapId: number
  /** The data pool, set to read from this view's snapshot. */
  readonly io: IoCtx
  readonly #options: ViewOptions

  constructor(options: ViewOptions) {
    this.#options = options
    this.name = options.name
    this.layout = options.layout
    this.size = options.size
    this.snapId = options.snapId
    this.parent = options.parent
    this.overlap = options.parent ? Math.min(options.overlap, options.size) : 0
    this.io = options.snapId === 0 ? options.dataIo : options.dataIo.withSnap(options.snapId)
  }

  oid(objectNo: number): string {
    return dataObject(this.#options.objectPrefix, objectNo)
  }
  mayExist(objectNo: number): boolean {
    return this.#options.mayExist?.(objectNo) ?? true
  }
  /** Returns the number of leading bytes of an object that come from the parent while the object is absent. */
  parentBytes(objectNo: number): number {
    return this.overlap === 0 ? 0 : objectBytes(this.layout, objectNo, this.overlap)
  }

  /** Reads a range into `into`. Without `into`, may return the receive buffer itself to save a copy. */
  async read(offset: number, length: number, options: CallOptions = {}, into?: Uint8Array): Promise<Uint8Array> {
    const objects = mapExtent(this.layout, offset, length)
    const only = objects.length === 1 && objects[0]?.pieces.length === 1 ? objects[0] : undefined
    if (only && !into && this.mayExist(only.objectNo)) {
      const piece = only.pieces[0] as Piece
      const data = await unlessHole(this.io.read(this.oid(only.objectNo), { offset: piece.offset, length, ...options, unordered: true }))
      if (data?.byteLength === length) return data
      const whole = new Uint8Array(length)
      if (data) whole.set(data)
      else await this.#fromParent(only.objectNo, only.pieces, whole, options)
      return whole
    }
    const whole = into ?? new Uint8Array(length)
    await forEachLimit(objects, OBJECTS_AT_A_TIME, async ({ objectNo, pieces }) => {
      if (this.mayExist(objectNo)) {
        const found = await unlessHole(this.#readPieces(objectNo, pieces, whole, options).then(() => true))
        if (found) return
      }
      await this.#fromParent(objectNo, pieces, whole, options)
    })
    return whole
  }
  async #readPieces(objectNo: number, pieces: readonly Piece[], into: Uint8Array, options: CallOptions): Promise<void> {
    await forEachLimit(pieces, 4, async ({ offset, length, at }) => {
      const data = await this.io.read(this.oid(objectNo), { offset, length, ...options, unordered: true })
      into.set(data, at)
      releaseBuffer(data)
    })
  }
  async #fromParent(objectNo: number, pieces: readonly Piece[], into: Uint8Array, options: CallOptions): Promise<void> {
    for (const { parent, offset, length, at } of this.inParent(objectNo, pieces)) {
      await parent.read(offset, length, options, into.subarray(at, at + length))
    }
  }
  /** Maps pieces of an absent object to ranges of the parent. */
  inParent(objectNo: number, pieces: readonly Piece[]): { parent: View; offset: number; length: number; at: number }[] {
    const { parent } = this
    if (!parent || this.parentBytes(objectNo) === 0) return []
    return pieces.flatMap((piece) =>
      objectToFile(this.layout, objectNo, piece.offset, piece.length).flatMap(({ offset, length, at }) => {
        const shown = Math.min(length, this.overlap - offset)
        return shown > 0 ? [{ parent, offset, length: shown, at: piece.at + at }] : []
      }),
    )
  }
  /** Reads the parent's data for a whole object, up to the last byte of data. Holes are not transferred. */
  async parentData(objectNo: number, options: CallOptions = {}): Promise<Uint8Array> {
    const whole = { offset: 0, length: this.parentBytes(objectNo), at: 0 }
    const found = await Promise.all(
      this.inParent(objectNo, [whole]).map(async ({ parent, offset, length, at }) => {
        const pieces = await parent.readSparse(offset, length, options)
        return pieces.flatMap((piece) => (piece.data ? [{ at: at + piece.offset - offset, data: piece.data }] : []))
      }),
    )
    const pieces = found.flat()
    const data = new Uint8Array(pieces.reduce((end, piece) => Math.max(end, piece.at + piece.data.byteLength), 0))
    for (const piece of pieces) data.set(piece.data, piece.at)
    return data
  }

  /** Returns a range as data and holes, in order. */
  async readSparse(offset: number, length: number, options: CallOptions = {}): Promise<SparsePiece[]> {
    const found: SparsePiece[] = []
    await forEachLimit(mapExtent(this.layout, offset, length), OBJECTS_AT_A_TIME, async ({ objectNo, pieces }) => {
      for (const piece of pieces) {
        const read = this.mayExist(objectNo)
          ? await unlessHole(
              this.io.sparseRead(this.oid(objectNo), { offset: piece.offset, length: piece.length, ...options, unordered: true }),
            )
          : undefined
        if (read) found.push(...place(read, piece, offset))
        else {
          for (const part of this.inParent(objectNo, [piece])) {
            const shift = offset + part.at - part.offset
            const pieces = await part.parent.readSparse(part.offset, part.length, options)
            found.push(...pieces.flatMap((p) => (p.data ? [{ ...p, offset: p.offset + shift }] : [])))
          }
        }
      }
    })
    return withHoles(
      found.sort((a, b) => a.offset - b.offset),
      offset,
      length,
    )
  }

  /** Returns the allocated and unallocated extents of a range, based on object sizes. No data is read. */
  async blockStatus(offset: number, length: number, options: CallOptions = {}): Promise<BlockExtent[]> {
    const found: BlockExtent[] = []
    await forEachLimit(mapExtent(this.layout, offset, length), OBJECTS_AT_A_TIME, async ({ objectNo, pieces }) => {
      const stat = this.mayExist(objectNo) ? await unlessHole(this.io.stat(this.oid(objectNo), options)) : undefined
      for (const piece of pieces) {
        const at = offset + piece.at
        if (stat) {
          const data = Math.max(0, Math.min(piece.length, stat.size - piece.offset))
          if (data > 0) found.push({ offset: at, length: data, allocated: true })
          if (data < piece.length) found.push({ offset: at + data, length: piece.length - data, allocated: false })
          continue
        }
        let covered = 0
        for (const part of this.inParent(objectNo, [piece])) {
          const shift = offset + part.at - part.offset
          const extents = await part.parent.blockStatus(part.offset, part.length, options)
          found.push(...extents.map((e) => ({ ...e, offset: e.offset + shift })))
          covered = part.at + part.length - piece.at
        }
        if (covered < piece.length) found.push({ offset: at + covered, length: piece.length - covered, allocated: false })
      }
    })
    const merged: BlockExtent[] = []
    for (const extent of found.sort((a, b) => a.offset - b.offset)) {
      const last = merged.at(-1)
      if (last?.allocated === extent.allocated) merged[merged.length - 1] = { ...last, length: last.length + extent.length }
      else merged.push(extent)
    }
    return merged
  }
}

function place({ extents, data }: SparseData, piece: Piece, base: number): SparsePiece[] {
  let from = 0
  return extents.map(({ offset, length }) => {
    const bytes = data.subarray(from, from + length)
    from += length
    return { offset: base + piece.at + offset - piece.offset, length, data: bytes }
  })
}

/** Fills the gaps between data, in order, with holes. */
function withHoles(found: readonly SparsePiece[], offset: number, length: number): SparsePiece[] {
  const all: SparsePiece[] = []
  let at = offset
  for (const piece of found) {
    if (piece.offset > at) all.push({ offset: at, length: piece.offset - at, data: undefined })
    all.push(piece)
    at = piece.offset + piece.length
  }
  if (at < offset + length) all.push({ offset: at, length: offset + length - at, data: undefined })
  return all
}

/** Opens the pool that holds an image's data objects. */
export const openDataPool = (io: IoCtx, header: Header): Promise<IoCtx> =>
  header.dataPoolId === undefined || !(header.features & ImageFeature['data-pool'])
    ? Promise.resolve(io)
    : openPoolById(io, header.dataPoolId, io.namespace, `the data of image ${header.id}`)

/** Opens a parent snapshot. @throws RadosError ENOENT if the image or snapshot no longer exists. */
export async function openParent(io: IoCtx, spec: ParentRecord, depth = 1): Promise<View> {
  if (depth > PARENTS_MAX)
    throw new RadosError(
      'EIO',
      `cannot open parent image ${spec.imageId}: the chain of clones is more than ${PARENTS_MAX} levels deep; flatten a clone in the chain`,
    )
  const pool = await openPoolById(io, spec.poolId, spec.namespace, `parent image ${spec.imageId}`)
  const header = await readHeader(pool, spec.imageId)
  const snap = header.snaps.find(({ id }) => id === spec.snapId)
  if (!snap)
    throw new RadosError(
      'ENOENT',
      `cannot open the clone's parent: snapshot ${spec.snapId} of image ${pool.poolName}/${spec.imageId} no longer exists`,
    )
  const parent = header.parent && (snap.parentOverlap ?? 0) > 0 ? await openParent(pool, header.parent, depth + 1) : undefined
  return new View({
    name: `${pool.poolName}/${spec.imageId}@${snap.name}`,
    dataIo: await openDataPool(pool, header),
    layout: layoutOf(header),
    objectPrefix: header.objectPrefix,
    snapId: snap.id,
    size: snap.size,
    overlap: snap.parentOverlap ?? 0,
    parent,
  })
}

/** Opens a view of a snapshot, or of the head if `snap` is undefined. */
export async function makeView(
  io: IoCtx,
  name: string,
  header: Header,
  dataIo: IoCtx,
  snap: SnapRecord | undefined,
  mayExist?: (objectNo: number) => boolean,
): Promise<View> {
  const overlap = (snap ? snap.parentOverlap : header.parent?.headOverlap) ?? 0
  return new View({
    name: `${io.poolName}/${name}${snap ? `@${snap.name}` : ''}`,
    dataIo,
    layout: layoutOf(header),
    objectPrefix: header.objectPrefix,
    snapId: snap?.id ?? 0,
    size: snap?.size ?? header.size,
    overlap,
    parent: header.parent && overlap > 0 ? await openParent(io, header.parent) : undefined,
    mayExist: snap ? undefined : mayExist,
  })
}
