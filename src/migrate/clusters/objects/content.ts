// Reads, compares and writes a whole RADOS object: its data, xattrs, omap, omap header and modification time.

import { type Attributes, BLOCK_BYTES, batchesOf, type Entry, isZero, runsOf } from '../../../backup/shared.ts'
import { compareUtf8, EMPTY_BYTES, equalBytes, range } from '../../../base/mod.ts'
import { absent, type IoCtx, type ObjectStat, type OmapPage } from '../../../librados/mod.ts'
import { unlessAbsent } from '../../../librados/pool/holes.ts'
import { type Job, withMemory } from '../job.ts'
import { EXTRA, MISSING } from '../report.ts'

const CHUNK_BYTES = 4 << 20
/** Shorter runs of zeros are written, because each hole costs a step. */
const HOLE_BYTES = 16 * BLOCK_BYTES
const XATTRS_PER_PAGE = 256
/** The error code of Ceph's and Sepiola's lock class for an xattr that is not the state of a lock. */
const NOT_A_LOCK = ['EIO', 'EINVAL'] as const
const LOCK_PREFIX = 'lock.'

export interface Place {
  readonly io: IoCtx
  readonly oid: string
}

/** Describes how a copy differs from its source on purpose. */
export interface CopyRules {
  /** Changes or filters each page of attributes. */
  readonly adapt?: ((page: Attributes) => Attributes) | undefined
  /** Set for a pool that accepts only appends of a multiple of this size. */
  readonly alignment?: number | undefined
}

/** Identifies one state of an object. */
export const stampOf = ({ version, mtime, size }: ObjectStat): string => `${version}/${mtime.getTime()}/${size}`
/** A write with the time 0 would get the current time. */
export const mtimeOf = ({ mtime }: ObjectStat): number => Math.max(1, mtime.getTime())

/** An object's first bytes and attributes, which are from one state. Anything further is read when it is needed. */
export class OpenedObject {
  readonly stat: ObjectStat
  readonly #place: Place
  readonly #first: { xattrs: Map<string, Uint8Array>; omapHeader: Uint8Array; omap: OmapPage; data: Uint8Array }
  readonly #chunkBytes: number

  private constructor(
    place: Place,
    chunkBytes: number,
    read: readonly [ObjectStat, Map<string, Uint8Array>, Uint8Array, OmapPage, Uint8Array],
  ) {
    const [stat, xattrs, omapHeader, omap, data] = read
    this.stat = stat
    this.#place = place
    this.#chunkBytes = chunkBytes
    this.#first = { xattrs, omapHeader, omap, data }
  }

  /** @returns undefined if the object does not exist. */
  static async open(place: Place, chunkBytes = CHUNK_BYTES): Promise<OpenedObject | undefined> {
    const read = await unlessAbsent(
      place.io.operateRead(place.oid, (op) => op.stat().getXattrs().omapGetHeader().omapGet().read(0, chunkBytes)),
    )
    return read && new OpenedObject(place, chunkBytes, read)
  }

  /** All xattrs, and the start of the omap. */
  get firstAttributes(): Attributes {
    const { xattrs, omapHeader, omap } = this.#first
    return { xattrs: [...xattrs], omapHeader, omap: omap.entries }
  }

  /** Omits advisory locks. Their holders are clients of one cluster, and the two kinds of cluster encode them differently. */
  async #xattrs(): Promise<Entry[]> {
    const { io, oid } = this.#place
    const kept: Entry[] = []
    for (const [name, value] of this.#first.xattrs)
      if (!name.startsWith(LOCK_PREFIX) || !(await absent(io.withSnap(0).lockInfo(oid, name.slice(LOCK_PREFIX.length)), ...NOT_A_LOCK)))
        kept.push([name, value])
    return kept.sort(([a], [b]) => compareUtf8(a, b))
  }

  async *attributes(adapt = (page: Attributes) => page): AsyncGenerator<Attributes> {
    const { io, oid } = this.#place
    const xattrs = await this.#xattrs()
    for (let at = 0; at < xattrs.length; at += XATTRS_PER_PAGE)
      yield adapt({ xattrs: xattrs.slice(at, at + XATTRS_PER_PAGE), omapHeader: EMPTY_BYTES, omap: [] })
    let { omapHeader, omap: page } = this.#first
    for (;;) {
      yield adapt({ xattrs: [], omapHeader, omap: page.entries })
      const after = page.entries.at(-1)?.[0]
      if (!page.more || after === undefined) return
      page = await io.omapGet(oid, { after })
      omapHeader = EMPTY_BYTES
    }
  }

  async *chunks(): AsyncGenerator<{ offset: number; data: Uint8Array }> {
    const { io, oid } = this.#place
    for (let offset = 0; offset < this.stat.size; offset += this.#chunkBytes) {
      const length = Math.min(this.#chunkBytes, this.stat.size - offset)
      yield { offset, data: offset === 0 ? this.#first.data : await io.read(oid, { offset, length }) }
    }
  }

  /** Whether everything that has been read is from the state that `stat` describes. */
  async wasStable(): Promise<boolean> {
    if (!this.#first.omap.more && this.#first.data.length === this.stat.size) return true
    const now = await absent(this.#place.io.stat(this.#place.oid))
    return now !== undefined && stampOf(now) === stampOf(this.stat)
  }
}

/** Returns the ranges of the data that are not holes. */
export function filledRanges(data: Uint8Array): [from: number, to: number][] {
  const blocks = [...range(0, Math.ceil(data.length / BLOCK_BYTES))].map((n) => n * BLOCK_BYTES)
  const filled = blocks.filter((at) => !isZero(data.subarray(at, at + BLOCK_BYTES)))
  return runsOf(filled, (at, before) => at - before <= HOLE_BYTES).map((run) => [
    run[0] as number,
    Math.min(data.length, (run.at(-1) as number) + BLOCK_BYTES),
  ])
}

export const chunkBytesOf = ({ alignment }: CopyRules): number => (alignment ? alignment * Math.ceil(CHUNK_BYTES / alignment) : CHUNK_BYTES)
/** Runs an action that reads an object of this size. */
export const withObjectMemory = <T>(job: Job, size: number, act: () => Promise<T>): Promise<T> =>
  withMemory(job, Math.min(size, 2 * CHUNK_BYTES), act)

/**
 * Writes a copy. Every operation sets the source's modification time, and the last one completes the size.
 * @param replaces the version of the object to replace. Without it, the object must not exist.
 * @returns the copy's version. @throws RadosError EEXIST, ENOENT, ERANGE or EOVERFLOW if another client interferes.
 */
export async function writeCopy(
  job: Job,
  source: OpenedObject,
  to: Place,
  replaces: number | undefined,
  rules: CopyRules,
): Promise<number> {
  const { size } = source.stat
  async function* data() {
    for await (const chunk of source.chunks()) {
      await job.pace(chunk.data.length)
      const ranges = rules.alignment ? [[0, chunk.data.length] as const] : filledRanges(chunk.data)
      for (const [from, end] of ranges) {
        job.report.totals.bytes += end - from
        if (end > from) yield { offset: chunk.offset + from, data: chunk.data.subarray(from, end) }
      }
    }
  }
  const mtimeMs = mtimeOf(source.stat)
  let version: number | undefined
  for await (const { steps } of batchesOf({ size, mtimeMs, attributes: source.attributes(rules.adapt), data: data() })) {
    const written = await to.io.operate(
      to.oid,
      (op) => {
        if (version !== undefined) op.assertVersion(version)
        else if (replaces === undefined) op.create({ exclusive: true })
        else op.assertVersion(replaces).remove().create()
        for (const step of steps) step(op)
      },
      { mtime: new Date(mtimeMs), mtimeNs: source.stat.mtimeNs, signal: job.signal },
    )
    version = written.version
  }
  return version as number
}

async function* flat(pages: AsyncIterable<Attributes>): AsyncGenerator<readonly [label: string, value: Uint8Array]> {
  for await (const { xattrs, omapHeader, omap } of pages) {
    for (const [name, value] of xattrs) yield [`the xattr '${name}'`, value]
    if (omapHeader.length > 0) yield ['the omap header', omapHeader]
    for (const [name, value] of omap) yield [`the omap key '${name}'`, value]
  }
}

/** Returns the first difference between an object and its copy, or undefined if both are equal or absent. */
export async function differenceOf(
  job: Job,
  from: Place,
  to: Place,
  { adapt, skipsData = false }: CopyRules & { readonly skipsData?: boolean } = {},
): Promise<string | undefined> {
  const [a, b] = await Promise.all([from, to].map((place) => OpenedObject.open(place, skipsData ? 1 : CHUNK_BYTES)))
  if (!a || !b) return a ? MISSING : b ? EXTRA : undefined
  if (a.stat.size !== b.stat.size) return `its size is ${a.stat.size} at the source and ${b.stat.size} at the target`
  const [theirs, chunks] = [flat(b.attributes()), b.chunks()]
  for await (const [label, value] of flat(a.attributes(adapt))) {
    const { value: other } = await theirs.next()
    if (other && other[0] !== label) return `the source has ${label} where the target has ${other[0]}`
    if (!other || !equalBytes(other[1], value)) return `${label} ${other ? 'differs' : 'is missing at the target'}`
  }
  const { value: extra } = await theirs.next()
  if (extra) return `only the target has ${extra[0]}`
  for await (const { data } of skipsData ? [] : a.chunks()) {
    await job.pace(data.length)
    if (!equalBytes(data, (await chunks.next()).value.data)) return 'its data differs'
  }
  return mtimeOf(a.stat) === mtimeOf(b.stat) && a.stat.mtimeNs === b.stat.mtimeNs ? undefined : 'its modification time differs'
}

/** Like `differenceOf`, within the limit on memory. */
export async function compareObject(job: Job, from: Place, to: Place, rules?: CopyRules, knownSize?: number): Promise<string | undefined> {
  const size = knownSize ?? (await absent(from.io.stat(from.oid)))?.size ?? 0
  return withObjectMemory(job, size, () => differenceOf(job, from, to, rules))
}
