// A read view of an image's head or snapshot. Reads of absent objects fall through to the parent snapshot.

import { forEachLimit, releaseBuffer } from '../../base/mod.ts'
import { ImageFeature } from '../../ceph/encoding/mod.ts'
import { isCode, mapExtent, objectBytes, objectToFile, type Piece, type Striping } from '../../librados/mod.ts'
import { type Holes, type Owner, withHoles } from '../../librados/pool/holes.ts'
import { type CallOptions, type IoCtx, RadosError, type SparseData } from '../../librados/types.ts'
import { type Header, layoutOf, readHeader, type SnapRecord } from '../records/header.ts'
import { dataObject } from '../records/names.ts'
import { openPoolById } from '../records/pools.ts'
import type { BlockExtent } from '../types.ts'
import { HeadOwner, snapshotOwner } from './existence.ts'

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
  readonly owner: Owner
  /** Opens the parent that the image's header names now. */
  readonly currentParent: (signal: AbortSignal | undefined) => Promise<View | undefined>
  /** Returns false for an object that is known to be absent. If undefined, every object may exist. */
  readonly mayExist?: ((objectNo: number) => boolean) | undefined
  readonly areAbsent?: HeadKnowledge['areAbsent'] | undefined
}
/** What an open image knows about its head without asking the cluster. */
export interface HeadKnowledge {
  readonly mayExist: (objectNo: number) => boolean
  /** Whether all objects in [from, to) are known to be absent. */
  readonly areAbsent: (from: number, to: number) => boolean
  /** Whether this view is up to date, and the watch on the header is confirmed. */
  readonly isWatched: (view: View) => boolean
  /** Whether this client holds the exclusive lock, without which nobody can detach the image from its parent. */
  readonly isLocked: () => boolean
}
/** A range of an image. If `data` is undefined, the range is a hole and reads as zeros. */
export interface SparsePiece {
  readonly offset: number
  readonly length: number
  readonly data: Uint8Array | undefined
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
  readonly owner: Owner
  readonly #options: ViewOptions
  /** The view that reads use, once a flatten has shortened the chain of parents. */
  #successor: View | undefined

  constructor(options: ViewOptions) {
    this.#options = options
    this.name = options.name
    this.layout = options.layout
    this.size = options.size
    this.snapId = options.snapId
    this.parent = options.parent
    this.owner = options.owner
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

  /**
   * Runs a read that may meet holes. A parent can be removed once its clone has been flattened. The read then starts again without it.
   * @throws RadosError ENOENT if the image, the snapshot, a parent that is still needed, or one of their pools is gone.
   */
  withHoles<T>(signal: AbortSignal | undefined, read: (view: View, holes: Holes) => Promise<T>): Promise<T> {
    if (this.#successor) return this.#successor.withHoles(signal, read)
    const result = withHoles(signal, (holes) => read(this, holes))
    if (!this.parent) return result
    return result.catch(async (error: unknown) => {
      if (!isCode(error, 'ENOENT')) throw error
      const parent = await this.#options.currentParent(signal)
      if (chainLength(parent) >= chainLength(this.parent)) throw error
      this.#successor = new View({ ...this.#options, parent })
      return this.#successor.withHoles(signal, read)
    })
  }

  /** Like `withHoles`, for a read that ends at the offset `end`. @throws RadosError EINVAL if the image has shrunk below that offset. */
  async upTo<T>(end: number, signal: AbortSignal | undefined, read: (view: View, holes: Holes) => Promise<T>): Promise<T> {
    const result = await this.withHoles(signal, read)
    const { owner } = this
    if (!(owner instanceof HeadOwner) || end <= owner.size) return result
    // The image may have grown again since the last check.
    await owner.confirm(signal)
    if (end <= owner.size) return result
    throw new RadosError('EINVAL', `cannot read image ${this.name} up to offset ${end}: it has been shrunk to ${owner.size} bytes`)
  }
  /** Records that an object ends before the range that was read. A shrink truncates the objects at the head's new end. */
  #endsEarly(holes: Holes): void {
    if (this.snapId === 0) holes.add(this.owner)
  }

  /** Reads a range. The result may be the receive buffer itself, which saves a copy. */
  read(offset: number, length: number, options: CallOptions = {}): Promise<Uint8Array> {
    return this.upTo(offset + length, options.signal, (view, holes) => view.#read(holes, offset, length, options))
  }
  async #read(holes: Holes, offset: number, length: number, options: CallOptions, into?: Uint8Array): Promise<Uint8Array> {
    const objects = mapExtent(this.layout, offset, length)
    const only = objects.length === 1 && objects[0]?.pieces.length === 1 ? objects[0] : undefined
    if (only && !into && this.mayExist(only.objectNo)) {
      const piece = only.pieces[0] as Piece
      const data = await holes.read(
        this.owner,
        this.io.read(this.oid(only.objectNo), { offset: piece.offset, length, ...options, unordered: true }),
      )
      if (data?.byteLength === length) return data
      const whole = new Uint8Array(length)
      if (data) {
        whole.set(data)
        this.#endsEarly(holes)
      } else await this.#fromParent(holes, only.objectNo, only.pieces, whole, options)
      return whole
    }
    const whole = into ?? new Uint8Array(length)
    await forEachLimit(objects, OBJECTS_AT_A_TIME, async ({ objectNo, pieces }) => {
      if (this.mayExist(objectNo)) {
        const found = await holes.read(
          this.owner,
          this.#readPieces(holes, objectNo, pieces, whole, options).then(() => true),
        )
        if (found) return
      }
      await this.#fromParent(holes, objectNo, pieces, whole, options)
    })
    return whole
  }
  async #readPieces(holes: Holes, objectNo: number, pieces: readonly Piece[], into: Uint8Array, options: CallOptions): Promise<void> {
    await forEachLimit(pieces, 4, async ({ offset, length, at }) => {
      const data = await this.io.read(this.oid(objectNo), { offset, length, ...options, unordered: true })
      into.set(data, at)
      if (data.length < length) this.#endsEarly(holes)
      releaseBuffer(data)
    })
  }
  async #fromParent(holes: Holes, objectNo: number, pieces: readonly Piece[], into: Uint8Array, options: CallOptions): Promise<void> {
    for (const { parent, offset, length, at } of this.inParent(objectNo, pieces)) {
      await parent.#read(holes, offset, length, options, into.subarray(at, at + length))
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
  async parentData(holes: Holes, objectNo: number, options: CallOptions = {}): Promise<Uint8Array> {
    const whole = { offset: 0, length: this.parentBytes(objectNo), at: 0 }
    const found = await Promise.all(
      this.inParent(objectNo, [whole]).map(async ({ parent, offset, length, at }) => {
        const pieces = await parent.#readSparse(holes, offset, length, options)
        return pieces.flatMap((piece) => (piece.data ? [{ at: at + piece.offset - offset, data: piece.data }] : []))
      }),
    )
    const pieces = found.flat()
    const data = new Uint8Array(pieces.reduce((end, piece) => Math.max(end, piece.at + piece.data.byteLength), 0))
    for (const piece of pieces) data.set(piece.data, piece.at)
    return data
  }

  /** Returns a range as data and holes, in order. */
  readSparse(offset: number, length: number, options: CallOptions = {}): Promise<SparsePiece[]> {
    return this.upTo(offset + length, options.signal, (view, holes) => view.#readSparse(holes, offset, length, options))
  }
  async #readSparse(holes: Holes, offset: number, length: number, options: CallOptions): Promise<SparsePiece[]> {
    const found: SparsePiece[] = []
    await forEachLimit(mapExtent(this.layout, offset, length), OBJECTS_AT_A_TIME, async ({ objectNo, pieces }) => {
      for (const piece of pieces) {
        const read = this.mayExist(objectNo)
          ? await holes.read(
              this.owner,
              this.io.sparseRead(this.oid(objectNo), { offset: piece.offset, length: piece.length, ...options, unordered: true }),
            )
          : undefined
        if (read) {
          found.push(...place(read, piece, offset))
          if (read.data.length < piece.length) this.#endsEarly(holes)
        } else {
          for (const part of this.inParent(objectNo, [piece])) {
            const shift = offset + part.at - part.offset
            const pieces = await part.parent.#readSparse(holes, part.offset, part.length, options)
            found.push(...pieces.flatMap((p) => (p.data ? [{ ...p, offset: p.offset + shift }] : [])))
          }
        }
      }
    })
    return fillGaps(
      found.sort((a, b) => a.offset - b.offset),
      offset,
      length,
    )
  }

  /** Returns the allocated and unallocated extents of a range, based on object sizes. No data is read. */
  blockStatus(offset: number, length: number, options: CallOptions = {}): Promise<BlockExtent[]> {
    return this.upTo(offset + length, options.signal, (view, holes) => view.extents(holes, offset, length, options))
  }
  /** Like `blockStatus`, as a part of a larger read. */
  async extents(holes: Holes, offset: number, length: number, options: CallOptions): Promise<BlockExtent[]> {
    if (length > 0 && this.isKnownHole(offset, length)) return [{ offset, length, allocated: false }]
    const found: BlockExtent[] = []
    await forEachLimit(mapExtent(this.layout, offset, length), OBJECTS_AT_A_TIME, async ({ objectNo, pieces }) => {
      const stat = this.mayExist(objectNo) ? await holes.read(this.owner, this.io.stat(this.oid(objectNo), options)) : undefined
      for (const piece of pieces) {
        const at = offset + piece.at
        if (stat) {
          const data = Math.max(0, Math.min(piece.length, stat.size - piece.offset))
          if (data > 0) found.push({ offset: at, length: data, allocated: true })
          if (data < piece.length) {
            found.push({ offset: at + data, length: piece.length - data, allocated: false })
            this.#endsEarly(holes)
          }
          continue
        }
        let covered = 0
        for (const part of this.inParent(objectNo, [piece])) {
          const shift = offset + part.at - part.offset
          const extents = await part.parent.extents(holes, part.offset, part.length, options)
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
  /** Whether the range inherits nothing, and the object map lists no object in its object sets. */
  isKnownHole(offset: number, length: number): boolean {
    if (offset < this.overlap) return false
    const { objectSize, stripeCount } = this.layout
    const setBytes = objectSize * stripeCount
    const end = Math.ceil((offset + length) / setBytes) * stripeCount
    return this.#options.areAbsent?.(Math.floor(offset / setBytes) * stripeCount, end) === true
  }
}

const chainLength = (view: View | undefined): number => (view ? 1 + chainLength(view.parent) : 0)

function place({ extents, data }: SparseData, piece: Piece, base: number): SparsePiece[] {
  let from = 0
  return extents.map(({ offset, length }) => {
    const bytes = data.subarray(from, from + length)
    from += length
    return { offset: base + piece.at + offset - piece.offset, length, data: bytes }
  })
}

/** Fills the gaps between data, in order, with holes. */
function fillGaps(found: readonly SparsePiece[], offset: number, length: number): SparsePiece[] {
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

interface ViewSource {
  /** The pool of the header. */
  readonly io: IoCtx
  readonly header: Header
  readonly snap: SnapRecord | undefined
  /** The number of clones between this image and the image that is being read. */
  readonly depth: number
}
const overlapOf = ({ header, snap }: ViewSource): number => (snap ? snap.parentOverlap : header.parent?.headOverlap) ?? 0

/** Opens the parent snapshot, if there is one. @throws RadosError ENOENT if that image or snapshot no longer exists. */
async function openParent(child: ViewSource, isProven?: () => boolean): Promise<View | undefined> {
  const spec = child.header.parent
  if (!spec || overlapOf(child) === 0) return undefined
  if (child.depth >= PARENTS_MAX)
    throw new RadosError(
      'EIO',
      `cannot open parent image ${spec.imageId}: the chain of clones is more than ${PARENTS_MAX} levels deep; flatten a clone in the chain`,
    )
  const io = await openPoolById(child.io, spec.poolId, spec.namespace, `parent image ${spec.imageId}`)
  const header = await readHeader(io, spec.imageId)
  const snap = header.snaps.find(({ id }) => id === spec.snapId)
  if (!snap)
    throw new RadosError(
      'ENOENT',
      `cannot open the clone's parent: snapshot ${spec.snapId} of image ${io.poolName}/${spec.imageId} no longer exists`,
    )
  const source = { io, header, snap, depth: child.depth + 1 }
  const name = `${io.poolName}/${spec.imageId}@${snap.name}`
  const owner = snapshotOwner(io, header.id, snap.id, name, isProven)
  return viewOfSource(source, { name, owner, parent: await openParent(source), dataIo: await openDataPool(io, header) })
}

function viewOfSource(
  source: ViewSource,
  parts: Pick<ViewOptions, 'name' | 'owner' | 'parent' | 'dataIo' | 'mayExist' | 'areAbsent'>,
): View {
  const { io, header, snap } = source
  return new View({
    ...parts,
    layout: layoutOf(header),
    objectPrefix: header.objectPrefix,
    snapId: snap?.id ?? 0,
    size: snap?.size ?? header.size,
    overlap: overlapOf(source),
    async currentParent(signal) {
      const now = await readHeader(io, header.id, signal)
      return openParent({ ...source, header: now, snap: snap && (now.snaps.find(({ id }) => id === snap.id) ?? snap) })
    },
  })
}

/** Opens a view of a snapshot, or of the head if `snap` is undefined. */
export async function makeView(
  io: IoCtx,
  image: string,
  header: Header,
  dataIo: IoCtx,
  snap: SnapRecord | undefined,
  head?: HeadKnowledge,
): Promise<View> {
  const source = { io, header, snap, depth: 0 }
  const name = `${io.poolName}/${image}${snap ? `@${snap.name}` : ''}`
  if (snap)
    return viewOfSource(source, { name, dataIo, owner: snapshotOwner(io, header.id, snap.id, name), parent: await openParent(source) })
  const isWatched = (): boolean => head?.isWatched(view) === true
  const parent = await openParent(source, () => isWatched() && head?.isLocked() === true)
  const owner = new HeadOwner(io, { id: header.id, name: image }, isWatched)
  const view = viewOfSource(source, { name, dataIo, owner, parent, mayExist: head?.mayExist, areAbsent: head?.areAbsent })
  return view
}
