// A whole RADOS object in a backup: its data, xattrs, omap and modification time, all from one state of the object.

import { pb } from '../../../proto/mod.ts'
import { SepiolaError } from '../../base/mod.ts'
import type { IoCtx, ObjectStat } from '../../librados/mod.ts'
import { unlessAbsent } from '../../librados/pool/holes.ts'
import { ByteBudget } from '../../rgw/stored-format.ts'
import { captureObject, readObject } from '../object-data.ts'
import type { BackupRecord, CaptureContext, ChunkId, ChunkReader, SectionWriter } from '../section.ts'
import { captureAttributes, readAttributes } from './attributes.ts'
import type { ObjectContent } from './batches.ts'
import { decodeValue, RECORD_VERSION } from './records.ts'

const CHUNK_BYTES = 4 << 20
const BLOCK_MAP_BYTES_MIN = 64 << 10
/** The limit on the data of all objects that are being copied. */
const BYTES_IN_FLIGHT_MAX = 32 << 20
/** What a stat counts as, in the bytes that were read. */
const STAT_BYTES = 24
/** After this many reads that a write disturbed, an object's data is read in one operation. */
const ATTEMPTS = 3
const CHANGED: readonly string[] = ['ERANGE', 'EOVERFLOW', 'ESTALE', 'ENOENT']

export interface ObjectToCapture {
  readonly io: IoCtx
  readonly oid: string
  readonly key: Uint8Array
  /** Further fields of the record. */
  readonly fields?: Pick<pb.BackupRadosObject.$Properties, 'locator' | 'name' | 'pool'>
  /** Whether the object may be sparse or change in place. Large objects then get a block map. */
  readonly isMutable?: boolean
  /** The result of a recent stat, which saves a request. */
  readonly stat?: ObjectStat | undefined
}
export interface CapturedObject {
  readonly record: BackupRecord
  readonly object: pb.BackupRadosObject
}

const identityOf = ({ io, fields }: ObjectToCapture, { version, mtime, mtimeNs, size }: ObjectStat) => ({
  ...{ poolId: io.poolId, version, mtimeMs: mtime.getTime(), size },
  ...(mtimeNs && { mtimeNs }),
  ...fields,
})

/** Copies objects within a limit on memory. */
export class ObjectCopier {
  readonly #budget = new ByteBudget(BYTES_IN_FLIGHT_MAX)

  /** Runs `copy` when there is memory for an object of this size. */
  admit<T>(size: number, copy: () => Promise<T>): Promise<T> {
    return this.#within(Math.min(size, 2 * CHUNK_BYTES), copy)
  }
  async #within<T>(bytes: number, copy: () => Promise<T>): Promise<T> {
    await this.#budget.take(bytes)
    return copy().finally(() => this.#budget.give(bytes))
  }

  /**
   * Reads an object only if it has changed since the previous backup.
   * @returns undefined if it does not exist. @throws RadosError EIO if it is unreadable or unfound.
   */
  async capture(context: CaptureContext, writer: SectionWriter, wanted: ObjectToCapture): Promise<CapturedObject | undefined> {
    context.refuseUnfound(wanted.io, wanted.oid)
    const record = await writer.previous(wanted.key)
    const previous = record && { record, object: decodeValue(pb.BackupRadosObject, record.value) }
    for (let attempt = 0; ; attempt++) {
      const stat = (attempt === 0 && wanted.stat) || (await unlessAbsent(wanted.io.stat(wanted.oid, { signal: context.signal })))
      context.countRead(STAT_BYTES)
      if (!stat) return undefined
      const identity = Object.entries(identityOf(wanted, stat))
      if (previous && identity.every(([field, value]) => previous.object[field as keyof pb.BackupRadosObject] === value)) return previous
      const hasBlockMap = wanted.isMutable === true && stat.size > BLOCK_MAP_BYTES_MIN
      try {
        if (attempt >= ATTEMPTS) return await this.#within(stat.size, () => read(context, wanted, 'whole', previous))
        return await this.admit(stat.size, () => read(context, wanted, hasBlockMap ? 'blocks' : 'chunks', previous))
      } catch (error) {
        const hasChanged = error instanceof SepiolaError && CHANGED.includes(error.code)
        if (!hasChanged || attempt > 2 * ATTEMPTS) throw error
      }
    }
  }
}

async function read(
  context: CaptureContext,
  wanted: ObjectToCapture,
  method: 'chunks' | 'blocks' | 'whole',
  previous: CapturedObject | undefined,
): Promise<CapturedObject> {
  const { io, oid, key } = wanted
  const call = { signal: context.signal }
  const length = { chunks: CHUNK_BYTES, blocks: 1, whole: undefined }[method]
  const [stat, xattrs, omapHeader, first, start] = await io.operateRead(
    oid,
    (op) => op.stat().getXattrs().omapGetHeader().omapGet().read(0, length),
    call,
  )
  const omap = { first, next: (after: string) => io.omapGet(oid, { after, ...call }) }
  const { attributes, pages } = await captureAttributes(context, { xattrs, omapHeader, omap })
  const chunks: ChunkId[] = [...pages]
  if (method === 'blocks') {
    const base = previous?.object.hasBlockMap ? storedData(previous.object, previous.record.chunks) : undefined
    chunks.push(...(await captureObject(context, io, oid, stat, base)).chunks)
  }
  for (let offset = 0; method !== 'blocks' && offset < stat.size; offset += CHUNK_BYTES) {
    const isRead = offset === 0 || method === 'whole'
    const bytes = isRead ? start.subarray(offset, offset + CHUNK_BYTES) : await io.read(oid, { offset, length: CHUNK_BYTES, ...call })
    context.countRead(bytes.length)
    chunks.push(await context.put(bytes))
  }
  const isOneRead = !first.more && method !== 'blocks' && start.length === stat.size
  if (!isOneRead && (await io.stat(oid, call)).version !== stat.version) {
    if (method !== 'whole') throw new SepiolaError('ESTALE', `object ${io.poolName}/${oid} changed while it was read`)
    context.note(`the omap of object '${oid}' in pool '${io.poolName}' kept changing, so its entries are from different moments`)
  }
  const value = pb.BackupRadosObject.encode({
    v: RECORD_VERSION,
    ...identityOf(wanted, stat),
    attributes,
    pages: pages.length,
    hasBlockMap: method === 'blocks',
  })
  return { record: { key, value, chunks }, object: pb.BackupRadosObject.decode(value) }
}

const storedData = ({ size, pages }: pb.BackupRadosObject, chunks: readonly ChunkId[]) => ({ size, stamp: '', chunks: chunks.slice(pages) })

export function contentOf(reader: ChunkReader, object: pb.BackupRadosObject, chunks: readonly ChunkId[]): ObjectContent {
  async function* concatenated(): ObjectContent['data'] {
    let offset = 0
    for (const id of chunks.slice(object.pages)) {
      const data = await reader.get(id)
      yield { offset, data }
      offset += data.length
    }
  }
  const data = object.hasBlockMap ? readObject(reader, storedData(object, chunks)) : concatenated()
  return { size: object.size, mtimeMs: object.mtimeMs, mtimeNs: object.mtimeNs, attributes: readAttributes(reader, object, chunks), data }
}
