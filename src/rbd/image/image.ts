// `Image`: one RBD image, or a snapshot of it, as its users see it: bytes at offsets, durable once acknowledged.

import { checkOptions, forEachLimit, isBytes, joinChunks } from '../../base/mod.ts'
import { CALL_OPTIONS, checkText, mapExtent, objectBytes, type Striping } from '../../librados/mod.ts'
import { type CallOptions, type IoCtx, type Payload, RadosError } from '../../librados/types.ts'
import { type ChildImage, childrenOf } from '../records/children.ts'
import { idOf } from '../records/directory.ts'
import { allFeatureNames, type FeatureName, flagNames, opFeatureNames } from '../records/features.ts'
import type { BlockDevice, BlockExtent, BlockIoOptions } from '../types.ts'
import { type DiffExtent, type DiffOptions, diffImage } from './diff.ts'
import { type ExportDiffOptions, exportDiff, exportImage, exportRaw, exportSparse, type StreamOptions, toReadable } from './export.ts'
import { flattenImage } from './flatten.ts'
import { asParent } from './lineage.ts'
import { checkObjectMap, disableFeatures, enableFeatures, rebuildObjectMap } from './maintenance.ts'
import { OwnerRequests } from './requests.ts'
import { LONG_CALL_OPTIONS, type LongCallOptions, resizeImage } from './resize.ts'
import { ImageSession } from './session.ts'
import {
  createSnapshot,
  protectSnapshot,
  removeSnapshot,
  renameSnapshot,
  rollbackTo,
  type SnapshotInfo,
  type SnapshotOptions,
  snapshotInfo,
  unprotectSnapshot,
} from './snapshots.ts'
import { OBJECTS_AT_A_TIME, type SparsePiece, type View } from './view.ts'
import { compareAndWriteObject, discardObject, payloadLength, writeObject } from './writer.ts'

/** The result of `parseImageSpec`, which names the snapshot to open. */
const SPEC_FIELDS = { pool: true, namespace: true, image: true, snapshot: true }

export interface OpenOptions extends CallOptions {
  /** Not heard of for so long, this client counts as dead and another may take the exclusive lock; default 10 s. */
  watchTimeoutMs?: number | undefined
  /** Its name or id: the image as it was then, read-only. */
  snapshot?: string | number | undefined
  readOnly?: boolean | undefined
  /** Opens by id (an image in the trash, say); the name is then only for messages. */
  id?: string | undefined
}

/** NBD's bounds for requests; images themselves take more. */
const REQUEST_BYTES_MAX = 32 << 20
/** Objects of one part of a long call. */
const OBJECTS_PER_PART = 1024
/** A piece of zeros that may be written again and again. */
const ZEROS = new Uint8Array(1 << 20)

export class Image implements BlockDevice, AsyncDisposable {
  /** @internal What the operations on images work with. */
  readonly session: ImageSession
  readonly multiConnection = true

  private constructor(session: ImageSession) {
    this.session = session
  }

  /** @throws RadosError ENOENT (image or snapshot), EIO (a corrupt header: names the object and key), EOPNOTSUPP (a feature forbids it: the message says which). */
  static async open(io: IoCtx, name: string, options: OpenOptions = {}): Promise<Image> {
    checkOptions(
      options,
      { ...CALL_OPTIONS, watchTimeoutMs: 'number', snapshot: 'number|string', readOnly: 'boolean', id: 'string' },
      'option',
      SPEC_FIELDS,
    )
    const id = options.id ?? (await idOf(io, name, options.signal))
    const session = await ImageSession.open(io, name, id, options)
    session.requests = new OwnerRequests(session)
    return new Image(session)
  }

  get name(): string {
    return this.session.view.name
  }
  get id(): string {
    return this.session.id
  }
  get size(): number {
    return this.session.view.size
  }
  get readOnly(): boolean {
    return this.session.readOnly
  }
  get features(): readonly string[] {
    return allFeatureNames(this.session.header.features)
  }
  /** What it takes part in: clone-parent, clone-child, group, snap-trash. */
  get opFeatures(): readonly string[] {
    return opFeatureNames(this.session.header.opFeatures)
  }
  get flags(): readonly string[] {
    return flagNames(this.session.header.flags)
  }
  get blockSizes(): { minimum: number; preferred: number; maximum: number } {
    const { objectSize } = this.session.layout
    return { minimum: 1, preferred: Math.min(objectSize, 4096), maximum: REQUEST_BYTES_MAX }
  }

  #check(view: View, offset: number, length: number): void {
    const good = Number.isSafeInteger(offset) && Number.isSafeInteger(length) && offset >= 0 && length >= 0
    if (!good || offset + length > view.size) {
      throw new RadosError('EINVAL', `image ${this.name}: ${length} bytes at ${offset} are not within its ${view.size} bytes`)
    }
  }

  async read(offset: number, length: number, options: BlockIoOptions = {}): Promise<Uint8Array> {
    checkOptions(options, { signal: 'signal' })
    const { signal } = options
    const view = await this.session.current()
    this.#check(view, offset, length)
    return view.read(offset, length, { signal })
  }

  async write(offset: number, data: Payload, options: BlockIoOptions & { fua?: boolean } = {}): Promise<void> {
    checkOptions(options, { signal: 'signal', fua: 'boolean' })
    const { signal } = options
    const { session } = this
    const length = payloadLength(data)
    await session.write(async (view) => {
      this.#check(view, offset, length)
      const objects = mapExtent(view.layout, offset, length)
      if (objects.length === 1 && objects[0]) return writeObject(session, view, objects[0].objectNo, objects[0].pieces, data, { signal })
      await forEachLimit(objects, OBJECTS_AT_A_TIME, ({ objectNo, pieces }) =>
        writeObject(session, view, objectNo, pieces, data, { signal }),
      )
    })
  }

  async discard(offset: number, length: number, options: BlockIoOptions & { fua?: boolean } = {}): Promise<void> {
    checkOptions(options, { signal: 'signal', fua: 'boolean' })
    const { signal } = options
    const { session } = this
    this.#check(session.view, offset, length)
    // However long it is, neither memory nor those who wait at the gate notice.
    for (const part of parts(session.layout, offset, length)) {
      await session.write(async (view) => {
        this.#check(view, part.offset, part.length)
        await forEachLimit(mapExtent(view.layout, part.offset, part.length), OBJECTS_AT_A_TIME, ({ objectNo, pieces }) =>
          discardObject(session, view, objectNo, mergePieces(pieces), objectBytes(view.layout, objectNo, view.size), { signal }),
        )
      })
    }
  }

  async writeZeroes(offset: number, length: number, options: BlockIoOptions & { fua?: boolean; noHole?: boolean } = {}): Promise<void> {
    checkOptions(options, { signal: 'signal', fua: 'boolean', noHole: 'boolean' })
    const { noHole = false, signal } = options
    if (!noHole) return this.discard(offset, length, { signal })
    for (let at = 0; at < length; ) {
      const take = Math.min(length - at, REQUEST_BYTES_MAX)
      const chunks = Array.from({ length: Math.ceil(take / ZEROS.byteLength) }, (_, i) => ZEROS.subarray(0, take - i * ZEROS.byteLength))
      await this.write(offset + at, chunks, { signal })
      at += take
    }
  }

  /** Every acknowledged write is durable on all acting OSDs already: what is left is to wait for those under way. */
  async flush(_options: BlockIoOptions = {}): Promise<void> {
    checkOptions(_options, { signal: 'signal' })
    this.session.checkAlive()
    if (!this.readOnly) await this.session.gate.drained()
  }

  /**
   * Writes only if the bytes there are `expected`, in one step; the range must lie within one stripe unit.
   * @throws RadosError ECANCELED when they are not, EINVAL.
   */
  async compareAndWrite(offset: number, expected: Payload, data: Payload, options: BlockIoOptions = {}): Promise<void> {
    checkOptions(options, { signal: 'signal' })
    const { signal } = options
    const { session } = this
    const [old, fresh] = [expected, data].map((payload) => (isBytes(payload) ? payload : joinChunks(payload)))
    if (!old || !fresh || old.byteLength !== fresh.byteLength || old.byteLength === 0) {
      throw new RadosError('EINVAL', `image ${this.name}: compareAndWrite takes as many bytes to write as to compare`)
    }
    await session.write(async (view) => {
      this.#check(view, offset, old.byteLength)
      const [object, more] = mapExtent(view.layout, offset, old.byteLength)
      const piece = object?.pieces[0]
      if (!object || !piece || more || object.pieces.length !== 1) {
        throw new RadosError('EINVAL', `image ${this.name}: compareAndWrite of ${old.byteLength} bytes at ${offset} crosses a stripe unit`)
      }
      await compareAndWriteObject(session, view, object.objectNo, piece.offset, old, fresh, { signal })
    })
  }

  async blockStatus(offset: number, length: number, options: BlockIoOptions = {}): Promise<BlockExtent[]> {
    checkOptions(options, { signal: 'signal' })
    const { signal } = options
    const view = await this.session.current()
    this.#check(view, offset, length)
    const extents: BlockExtent[] = []
    for (const part of parts(view.layout, offset, length)) {
      for (const extent of await view.blockStatus(part.offset, part.length, { signal })) {
        const last = extents.at(-1)
        if (last?.allocated === extent.allocated) extents[extents.length - 1] = { ...last, length: last.length + extent.length }
        else extents.push(extent)
      }
    }
    return extents
  }

  // --- snapshots ---

  /** Oldest first. `all`: also those of groups and mirrors, and removed ones that stay for their clones. */
  snapshots(options: { all?: boolean | undefined } = {}): SnapshotInfo[] {
    checkOptions(options, { all: 'boolean' })
    const { all = false } = options
    return [...(all ? this.session.header : this.session).snaps].reverse().map(snapshotInfo)
  }
  /** Every write acknowledged before is in it. @returns its id. @throws RadosError EEXIST, EDQUOT (the image's limit). */
  async createSnapshot(name: string, options?: SnapshotOptions): Promise<number> {
    checkOptions(options, { ...CALL_OPTIONS, skipQuiesce: 'boolean', ignoreQuiesceError: 'boolean' })
    return createSnapshot(this.session, name, options)
  }
  /** One with clones of format 2 loses its name now, and its data with the last clone. @throws RadosError ENOENT, EBUSY (protected). */
  removeSnapshot(name: string): Promise<void> {
    return removeSnapshot(this.session, name)
  }
  renameSnapshot(from: string, to: string): Promise<void> {
    return renameSnapshot(this.session, from, to)
  }
  /** A protected snapshot can be cloned, and not be removed. */
  protectSnapshot(name: string): Promise<void> {
    return protectSnapshot(this.session, name)
  }
  /** @throws RadosError EBUSY: it has clones. */
  unprotectSnapshot(name: string): Promise<void> {
    return unprotectSnapshot(this.session, name)
  }
  /** The image becomes what it was. */
  async rollback(name: string, options?: LongCallOptions): Promise<void> {
    checkOptions(options, LONG_CALL_OPTIONS)
    return rollbackTo(this.session, name, options)
  }
  /** Clones of one snapshot, or of all. */
  async children(snapshot?: string): Promise<ChildImage[]> {
    const { session } = this
    const snaps = snapshot === undefined ? session.header.snaps : [session.snap(snapshot)]
    const all = []
    for (const { id } of snaps) all.push(...(await childrenOf(session.io, asParent(session, id))))
    return all
  }

  // --- the image itself ---

  /** Shrinking trims what lies beyond. */
  async resize(size: number, options?: LongCallOptions & { allowShrink?: boolean }): Promise<void> {
    checkOptions(options, { ...LONG_CALL_OPTIONS, allowShrink: 'boolean' })
    return resizeImage(this.session, size, options)
  }
  /** A clone gets all that its parent shows, and lets go of it. */
  async flatten(options?: LongCallOptions): Promise<void> {
    checkOptions(options, LONG_CALL_OPTIONS)
    return flattenImage(this.session, options)
  }
  async enableFeatures(features: readonly FeatureName[], options?: LongCallOptions): Promise<void> {
    checkOptions(options, LONG_CALL_OPTIONS)
    return enableFeatures(this.session, features, options)
  }
  disableFeatures(features: readonly FeatureName[]): Promise<void> {
    return disableFeatures(this.session, features)
  }
  async rebuildObjectMap(options?: LongCallOptions): Promise<void> {
    checkOptions(options, LONG_CALL_OPTIONS)
    return rebuildObjectMap(this.session, options)
  }
  /** @returns how many objects the map had left out; it is invalid then. */
  async checkObjectMap(options?: LongCallOptions): Promise<number> {
    checkOptions(options, LONG_CALL_OPTIONS)
    return checkObjectMap(this.session, options)
  }
  get metadata(): ReadonlyMap<string, string> {
    return this.session.header.metadata
  }
  async setMetadata(key: string, value: string): Promise<void> {
    checkText('the metadata key', key)
    await this.session.setMetadata(key, value)
  }
  /** @throws RadosError ENOENT. */
  async removeMetadata(key: string): Promise<void> {
    await this.session.setMetadata(key, undefined)
  }

  // --- differences and streams ---

  /** What differs from an older snapshot, or from nothing, in the order of the image. */
  diffIterate(options?: DiffOptions): AsyncGenerator<DiffExtent> {
    checkOptions(options, {
      ...LONG_CALL_OPTIONS,
      fromSnapshot: 'string',
      offset: 'number',
      length: 'number',
      wholeObject: 'boolean',
      includeParent: 'boolean',
    })
    return diffImage(this.session, options)
  }
  /** The image as data and holes. */
  async *sparse(options?: StreamOptions): AsyncGenerator<SparsePiece> {
    checkOptions(options, LONG_CALL_OPTIONS)
    yield* exportSparse(this.session, options)
  }
  /** All bytes: export format 1. */
  readable(options?: StreamOptions): ReadableStream<Uint8Array> {
    checkOptions(options, LONG_CALL_OPTIONS)
    return toReadable(exportRaw(this.session, options))
  }
  /** Export format 2: with snapshots and metadata. */
  exportReadable(options?: StreamOptions): ReadableStream<Uint8Array> {
    checkOptions(options, LONG_CALL_OPTIONS)
    return toReadable(exportImage(this.session, options))
  }
  /** A diff as `rbd export-diff` writes it. */
  diffReadable(options?: ExportDiffOptions): ReadableStream<Uint8Array> {
    checkOptions(options, { ...LONG_CALL_OPTIONS, fromSnapshot: 'string', wholeObject: 'boolean', version: 'number' })
    return toReadable(exportDiff(this.session, options))
  }
  /** Writes one byte after another from `offset` on. */
  writable(options: { offset?: number } = {}): WritableStream<Uint8Array> {
    checkOptions(options, { offset: 'number' })
    const { offset = 0 } = options
    let at = offset
    return new WritableStream<Uint8Array>({
      write: async (chunk) => {
        const from = at
        at += chunk.byteLength
        await this.write(from, chunk)
      },
    })
  }

  onResize(listener: (size: number) => void): () => void {
    return this.session.onResize(listener)
  }

  close(): Promise<void> {
    return this.session.close()
  }
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}

/** A range by runs of whole object sets. */
function* parts({ objectSize, stripeCount }: Striping, offset: number, length: number): Generator<{ offset: number; length: number }> {
  const run = objectSize * stripeCount * Math.max(1, Math.floor(OBJECTS_PER_PART / stripeCount))
  for (let at = offset; at < offset + length || at === offset; ) {
    const take = Math.min(offset + length - at, run - (at % run))
    yield { offset: at, length: take }
    at += Math.max(1, take)
  }
}

/** Neighbours within the object become one. */
function mergePieces(pieces: readonly { offset: number; length: number; at: number }[]) {
  const merged: { offset: number; length: number; at: number }[] = []
  for (const piece of pieces) {
    const last = merged.at(-1)
    if (last && last.offset + last.length === piece.offset) merged[merged.length - 1] = { ...last, length: last.length + piece.length }
    else merged.push(piece)
  }
  return merged
}
