// Export and import of all objects of a pool as one byte stream (`rados export`, `rados import`). The stream contains sparse data, xattrs,
// omap, locator keys and modification times; proto/FORMATS.md has the format. Each object is consistent. The pool as a whole is consistent
// only when exported from a snapshot.
import { pb } from '../../../proto/mod.ts'
import { type Chunks, checkDestructiveOptions, checkOptions, chunksLength, itemsUntilAborted, utf8, xxh64 } from '../../base/mod.ts'
import {
  CALL_OPTIONS,
  type CallOptions,
  type ListedObject,
  type OmapPage,
  RadosError,
  type RadosIoCtx,
  type SparseData,
  type WriteOp,
} from '../types.ts'
import { absent, isCode } from './errors.ts'
import { isAbsentObject } from './holes.ts'
import { type ByteStream, PIECE_BYTES, StreamReader } from './stream-reader.ts'

const BANNER = 'sepiola rados export v1\n'
const Kind = { begin: 1, more: 2, end: 3, done: 4 } as const
/** The maximum number of attempts to export an object that keeps changing. */
const TRIES_MAX = 10
const FRAME_BYTES_MAX = 256 << 20
/** The amount of an object's data that one import operation writes. */
const BATCH_BYTES = 8 << 20
const BATCH_STEPS = 900
/** A frame has at most 1,000 keys, so a batch always fits into one operation. */
const BATCH_OMAP_KEYS = 60_000

type Fields = Omit<pb.DumpFrame.$Properties, 'kind'>

class FrameWriter {
  #frames = 0
  /** Encodes a frame: record length, data length, XXH64 of the rest (seeded with the frame number), record, data. */
  frame(kind: number, fields: Fields, data: Chunks = []): Uint8Array {
    const record = pb.DumpFrame.encode({ kind, ...fields })
    const bytes = chunksLength(data)
    const out = new Uint8Array(16 + record.length + bytes)
    out.set(record, 16)
    let at = 16 + record.length
    for (const chunk of data) {
      out.set(chunk, at)
      at += chunk.length
    }
    const view = new DataView(out.buffer)
    view.setUint32(0, record.length, true)
    view.setUint32(4, bytes, true)
    view.setBigUint64(8, xxh64(out.subarray(16), BigInt(this.#frames++)), true)
    return out
  }
}

const placeOf = (io: RadosIoCtx, { namespace, locatorKey = '' }: ListedObject): RadosIoCtx =>
  io.withNamespace(namespace).withLocatorKey(locatorKey)
const pairsOf = (entries: Iterable<readonly [string, Uint8Array]>): { key: string; value: Uint8Array }[] =>
  Array.from(entries, ([key, value]) => ({ key, value }))
const dataOf = ({ extents, data }: SparseData): { extents: number[]; data: Chunks } => ({
  extents: extents.flatMap(({ offset, length }) => [offset, length]),
  data: data.length === 0 ? [] : [data],
})

/**
 * Exports the objects of all namespaces of a pool as a byte stream. If the IoCtx has a snapshot, the export reads from it.
 * @throws RadosError EAGAIN if an object changes during every attempt to read it.
 */
export async function* exportObjects(io: RadosIoCtx, options: CallOptions = {}): AsyncGenerator<Uint8Array, void> {
  checkOptions(options, CALL_OPTIONS)
  const { signal, timeoutMs } = options
  const call = { signal, timeoutMs }
  signal?.throwIfAborted()
  const writer = new FrameWriter()
  yield utf8(BANNER)
  let objects = 0
  for await (const listed of io.list({ allNamespaces: true, ...call })) {
    for (let tries = 1; ; tries++) {
      try {
        yield* exportObject(placeOf(io, listed), listed, writer, call)
        objects++
      } catch (error) {
        const changed = isCode(error, 'ERANGE', 'EOVERFLOW')
        if (changed && tries < TRIES_MAX) continue
        if (changed)
          throw new RadosError(
            'EAGAIN',
            `cannot export ${io.poolName}/${listed.oid}: it keeps changing; retry, or export from a snapshot`,
            { cause: error },
          )
        // ENOENT means that the object was removed after the listing, or does not exist in the snapshot.
        if (!isAbsentObject(error)) throw error
      }
      break
    }
  }
  yield writer.frame(Kind.done, { objects })
}

async function* exportObject(
  io: RadosIoCtx,
  listed: ListedObject,
  writer: FrameWriter,
  call: CallOptions,
): AsyncGenerator<Uint8Array, void> {
  const { oid, namespace, locatorKey = '' } = listed
  const [stat, attrs, omapHeader, first, sparse] = await io.operateRead(
    oid,
    (op) => op.stat().getXattrs().omapGetHeader().omapGet().sparseRead(0, PIECE_BYTES),
    call,
  )
  const { extents, data } = dataOf(sparse)
  const name = { name: oid, namespace, key: locatorKey }
  yield writer.frame(Kind.begin, { ...name, attrs: pairsOf(attrs), omapHeader, omap: pairsOf(first.entries), extents }, data)
  for (let page: OmapPage = first; page.more; ) {
    const after = page.entries.at(-1)?.[0]
    ;[page] = await io.operateRead(oid, (op) => op.assertExists().assertVersion(stat.version).omapGet({ after }), call)
    yield writer.frame(Kind.more, { omap: pairsOf(page.entries) })
  }
  for (let offset = PIECE_BYTES; offset < stat.size; offset += PIECE_BYTES) {
    const [piece] = await io.operateRead(oid, (op) => op.assertExists().assertVersion(stat.version).sparseRead(offset, PIECE_BYTES), call)
    const more = dataOf(piece)
    if (more.extents.length > 0) yield writer.frame(Kind.more, { extents: more.extents }, more.data)
  }
  yield writer.frame(Kind.end, { size: stat.size, mtimeMs: stat.mtime.getTime() })
}

export interface ImportOptions extends CallOptions {
  /** Whether to skip objects that already exist. By default they are replaced. */
  noOverwrite?: boolean | undefined
  /** Whether to read and verify the whole stream without writing anything. */
  dryRun?: boolean | undefined
  /** Called for each object after it has been imported or skipped, also in a dry run. */
  onObject?: ((object: ListedObject, done: 'imported' | 'skipped') => void) | undefined
}

/**
 * Imports an export stream into a pool. An object of up to 8 MiB and 60,000 omap keys is replaced atomically. A larger one is written in
 * several operations.
 * @returns the number of objects in the stream.
 * @throws RadosError EINVAL if the stream is not an export, or is damaged or truncated. The objects before that point remain imported.
 */
export async function importObjects(io: RadosIoCtx, source: ByteStream, options: ImportOptions = {}): Promise<number> {
  checkDestructiveOptions(options, { ...CALL_OPTIONS, noOverwrite: 'boolean', dryRun: 'boolean', onObject: 'function' })
  const reader = new StreamReader(itemsUntilAborted(options.signal, source), 'the export')
  try {
    await reader.banner(BANNER)
    let object: ObjectWriter | undefined
    let objects = 0
    for (let frames = 0; ; frames++) {
      options.signal?.throwIfAborted()
      const { record, data } = await readFrame(reader, frames)
      if (record.kind === Kind.done || record.kind === Kind.begin) await object?.abandon()
      if (record.kind === Kind.done) {
        if (record.objects !== objects) reader.malformed(`expected ${record.objects} objects, but found ${objects}`)
        return objects
      }
      if (record.kind === Kind.begin) object = new ObjectWriter(io, record, options)
      const current = object ?? reader.malformed('a frame does not belong to any object')
      await current.add(record, data)
      if (record.kind !== Kind.end) continue
      await current.end(record)
      object = undefined
      objects++
    }
  } finally {
    await reader.close()
  }
}

async function readFrame(reader: StreamReader, number: number): Promise<{ record: pb.DumpFrame; data: Uint8Array }> {
  const recordBytes = await reader.u32()
  const dataBytes = await reader.u32()
  const sum = await reader.take(8)
  if (recordBytes + dataBytes > FRAME_BYTES_MAX) reader.malformed('a frame is too long')
  const bytes = await reader.take(recordBytes + dataBytes)
  if (new DataView(sum.buffer, sum.byteOffset).getBigUint64(0, true) !== xxh64(bytes, BigInt(number))) reader.malformed('checksum mismatch')
  return { record: pb.DumpFrame.decode(bytes.subarray(0, recordBytes)), data: bytes.subarray(recordBytes) }
}

/** Collects the parts of an object and writes them in batches. The first batch replaces the existing object. */
class ObjectWriter {
  readonly #io: RadosIoCtx
  readonly #listed: ListedObject
  readonly #options: ImportOptions
  #steps: ((op: WriteOp) => unknown)[] = []
  #bytes = 0
  #omapKeys = 0
  #begun = false
  #skipped = false

  constructor(io: RadosIoCtx, { name, namespace, key }: pb.DumpFrame, options: ImportOptions) {
    this.#listed = { oid: name, namespace, ...(key ? { locatorKey: key } : {}) }
    this.#io = placeOf(io, this.#listed)
    this.#options = options
  }

  async add({ attrs, omapHeader, omap, extents }: pb.DumpFrame, data: Uint8Array): Promise<void> {
    const pairs = omap.map(({ key, value }) => [key ?? '', value ?? new Uint8Array(0)] as const)
    for (const { key, value } of attrs) this.#steps.push((op) => op.setXattr(key ?? '', value ?? new Uint8Array(0)))
    if (omapHeader.length > 0) this.#steps.push((op) => op.omapSetHeader(omapHeader))
    if (pairs.length > 0) this.#steps.push((op) => op.omapSet(pairs))
    let at = 0
    for (let i = 0; i + 1 < extents.length; i += 2) {
      const [offset, length] = [extents[i] as number, extents[i + 1] as number]
      const bytes = data.subarray(at, at + length)
      at += length
      this.#steps.push((op) => op.write(bytes, offset))
      if (this.#steps.length >= BATCH_STEPS) await this.#flush()
    }
    this.#bytes += data.length + pairs.reduce((sum, [key, value]) => sum + key.length + value.length, 0)
    this.#omapKeys += pairs.length
    if (this.#bytes >= BATCH_BYTES || this.#omapKeys >= BATCH_OMAP_KEYS) await this.#flush()
  }
  async end({ size, mtimeMs }: pb.DumpFrame): Promise<void> {
    // Ceph's erasure-coded pools do not take a truncation together with writes.
    if (this.#io.client.protocol === 'ceph' && this.#bytes > 0) await this.#flush()
    this.#steps.push((op) => op.truncate(size))
    await this.#flush(new Date(mtimeMs))
    this.#options.onObject?.(this.#listed, this.#skipped ? 'skipped' : 'imported')
  }

  /** Removes a partly written object that changed or was deleted during the export. */
  async abandon(): Promise<void> {
    const { dryRun, signal, timeoutMs } = this.#options
    if (this.#begun && !this.#skipped && !dryRun) await absent(this.#io.remove(this.#listed.oid, { signal, timeoutMs }))
  }

  async #flush(mtime?: Date): Promise<void> {
    const steps = this.#steps
    const { noOverwrite = false, dryRun = false, signal, timeoutMs } = this.#options
    this.#steps = []
    this.#bytes = 0
    this.#omapKeys = 0
    const { oid } = this.#listed
    const isFirst = !this.#begun
    this.#begun = true
    if (dryRun && isFirst && noOverwrite) this.#skipped = (await absent(this.#io.stat(oid, { signal, timeoutMs }))) !== undefined
    if (dryRun || this.#skipped) return
    const build = (op: WriteOp): void => {
      if (isFirst && noOverwrite) op.create({ exclusive: true })
      else if (isFirst) op.remove().flags('failok').create()
      for (const step of steps) step(op)
    }
    try {
      await this.#io.operate(oid, build, { signal, timeoutMs, mtime })
    } catch (error) {
      if (!(isFirst && noOverwrite && isCode(error, 'EEXIST'))) throw error
      this.#skipped = true
    }
  }
}
