// The builders behind `operate` and `operateRead`: steps in wire form, their payloads, and the readers of each step's result.
import { CmpMode, CmpOp, OpCode, pb } from '../../../proto/mod.ts'
import { type Chunks, checkOptions, chunksLength, EMPTY_BYTES, isBytes, packPairs, unknownName, utf8 } from '../../base/mod.ts'
import type { Lease, Staging } from '../contract/local.ts'
import { StagedObject } from '../local/staged-object.ts'
import type { WireOp } from '../ports/requests.ts'
import type {
  AllocHint,
  ChecksumOptions,
  ChecksumType,
  Comparison,
  CopyOptions,
  Extent,
  IoCtx,
  LastMayFail,
  ObjectStat,
  OmapKeys,
  OmapPage,
  OmapRange,
  PackedOmapPage,
  Payload,
  ReadOp,
  SnapSet,
  SparseData,
  StepFlag,
  Watcher,
  WriteOp,
} from '../types.ts'
import { STAT_FIELDS } from '../types.ts'
import { cookieFields } from './cookies.ts'

type WireResult = pb.OpResult

/** @throws TypeError for an invalid payload, which would otherwise fail later, where the caller cannot see the error. */
export function asChunks(data: Payload): Chunks {
  if (isBytes(data)) return [data]
  if (Array.isArray(data) && data.every((chunk) => isBytes(chunk))) return data
  throw new TypeError('data must be a Uint8Array or an array of Uint8Arrays')
}
function asBytes(value: Uint8Array | string): Uint8Array {
  if (typeof value === 'string') return utf8(value)
  if (isBytes(value)) return value
  throw new TypeError('invalid value: expected a Uint8Array or a string')
}
/**
 * @throws TypeError unless the value is an iterable object. A string would be split into characters, and a plain object would look empty.
 */
export function asList<T>(list: Iterable<T>): T[] {
  if (typeof list !== 'object' || list === null || !(Symbol.iterator in list))
    throw new TypeError('invalid list of keys or entries: expected an array or another iterable object')
  return [...list]
}
const asPairs = (entries: Iterable<readonly [string, Uint8Array | string]>): pb.KeyValue[] =>
  asList(entries).map(([key, value]) => ({ key, value: asBytes(value) }) as pb.KeyValue)
const asMap = (pairs: readonly pb.KeyValue.$Properties[] | null | undefined): Map<string, Uint8Array> =>
  new Map((pairs ?? []).map(({ key, value }) => [key ?? '', value ?? EMPTY_BYTES]))

export function byteCount(what: string, value: number): number {
  if (!Number.isSafeInteger(value) || value < 0) throw new RangeError(`${what} must be a non-negative integer, not ${value}`)
  return value
}

function asU64(value: number | bigint, bytes: 4 | 8 = 8): Uint8Array {
  const number = BigInt(value)
  const wrapped = BigInt.asUintN(bytes * 8, number)
  if (number !== wrapped && number !== -1n) throw new RangeError(`invalid value ${value}: expected an unsigned ${bytes * 8}-bit integer`)
  const out = new Uint8Array(8)
  new DataView(out.buffer).setBigUint64(0, wrapped, true)
  return out.subarray(0, bytes)
}
const checksumTypes: Readonly<Record<ChecksumType, { code: number; bytes: 4 | 8; init: bigint }>> = {
  xxhash32: { code: 0, bytes: 4, init: 0n },
  xxhash64: { code: 1, bytes: 8, init: 0n },
  crc32c: { code: 2, bytes: 4, init: -1n },
}
const stepFlags: Readonly<Record<StepFlag, number>> = {
  excl: 1,
  failok: 2,
  fadvise_random: 4,
  fadvise_sequential: 8,
  fadvise_willneed: 16,
  fadvise_dontneed: 32,
  fadvise_nocache: 64,
}

/** The steps collected so far, and the guards that reads and writes have in common. */
class Steps {
  readonly ops: WireOp[] = []
  readonly data: Uint8Array[] = []

  protected add(op: WireOp): this {
    this.ops.push(op)
    return this
  }
  protected addData(op: WireOp, payload: Payload): this {
    const chunks = asChunks(payload)
    for (const chunk of chunks) this.data.push(chunk)
    return this.add({ ...op, dataLen: chunksLength(chunks) })
  }

  assertExists(): this {
    return this.add({ code: OpCode.assertExists })
  }
  assertVersion(version: number): this {
    return this.add({ code: OpCode.assertVersion, version: byteCount('a version', version) })
  }
  cmpXattr(name: string, comparison: Comparison, value: Uint8Array | string | number | bigint): this {
    if (typeof value === 'number' || typeof value === 'bigint') {
      return this.add({ code: OpCode.cmpXattr, name, cmp: CmpOp[comparison], cmpMode: CmpMode.numbers, value: asU64(value) })
    }
    return this.add({ code: OpCode.cmpXattr, name, cmp: CmpOp[comparison], value: asBytes(value) })
  }
  omapCmp(key: string, comparison: Comparison, value: Uint8Array | string): this {
    return this.add({ code: OpCode.omapCmp, keys: [key], cmp: CmpOp[comparison], value: asBytes(value) })
  }
  protected flagLast(flags: readonly StepFlag[]): this {
    const last = this.ops.at(-1)
    if (!last) throw new RangeError('flags() applies to the previous step, so it cannot be the first call of an operation')
    for (const flag of flags) {
      if (!Object.hasOwn(stepFlags, flag)) throw new TypeError(unknownName('step flag', String(flag), Object.keys(stepFlags)))
      last.opFlags = (last.opFlags ?? 0) | stepFlags[flag]
    }
    return this
  }
  cmpExt(data: Uint8Array, offset: number): this {
    return this.addData({ code: OpCode.cmpExt, offset: byteCount('offset', offset) }, data)
  }
}

export class WriteSteps extends Steps implements WriteOp {
  staged: StagedObject | undefined

  flags(...flags: StepFlag[]): this {
    return this.flagLast(flags)
  }
  create(options: { exclusive?: boolean } = {}): this {
    checkOptions(options, { exclusive: 'boolean' })
    const { exclusive = false } = options
    return this.add({ code: OpCode.create, exclusive })
  }
  write(data: Payload, offset = 0): this {
    return this.addData({ code: OpCode.write, offset: byteCount('offset', offset) }, data)
  }
  writeFull(data: Payload | Staging): this {
    if (!(data instanceof StagedObject)) return this.addData({ code: OpCode.writeFull }, data as Payload)
    this.staged = data
    return this.add({ code: OpCode.writeStaged })
  }
  append(data: Payload): this {
    return this.addData({ code: OpCode.append }, data)
  }
  truncate(size: number): this {
    return this.add({ code: OpCode.truncate, offset: byteCount('size', size) })
  }
  zero(offset: number, length: number): this {
    return this.add({ code: OpCode.zero, offset: byteCount('offset', offset), length: byteCount('length', length) })
  }
  remove(): this {
    return this.add({ code: OpCode.remove })
  }
  setXattr(name: string, value: Uint8Array | string): this {
    return this.add({ code: OpCode.setXattr, name, value: asBytes(value) })
  }
  rmXattr(name: string): this {
    return this.add({ code: OpCode.rmXattr, name })
  }
  omapSet(entries: Iterable<readonly [string, Uint8Array | string]>): this {
    return this.add({ code: OpCode.omapSet, pairs: asPairs(entries) })
  }
  omapRmKeys(keys: Iterable<string>): this {
    return this.add({ code: OpCode.omapRm, keys: asList(keys) })
  }
  omapRmRange(from: string, to: string): this {
    return this.add({ code: OpCode.omapRmRange, after: from, until: to })
  }
  omapClear(): this {
    return this.add({ code: OpCode.omapClear })
  }
  omapSetHeader(value: Uint8Array): this {
    return this.add({ code: OpCode.omapSetHeader, value: asBytes(value) })
  }
  writeSame(data: Uint8Array, offset: number, length: number): this {
    return this.addData({ code: OpCode.writeSame, offset: byteCount('offset', offset), length: byteCount('length', length) }, data)
  }
  copyFrom(io: IoCtx, oid: string, options: CopyOptions = {}): this {
    checkOptions(options, { version: 'number' }, 'option', STAT_FIELDS)
    const { version = 0 } = options
    const src = { name: oid, namespace: io.namespace, key: io.locatorKey ?? '', snap: io.snap }
    return this.add({ code: OpCode.copyFrom, src, srcPool: io.poolId, version: byteCount('a version', version) })
  }
  setAllocHint(options: AllocHint): this {
    checkOptions(options, { expectedObjectSize: 'number', expectedWriteSize: 'number', flags: 'number' })
    const { expectedObjectSize, expectedWriteSize, flags = 0 } = options
    const sizes = { offset: byteCount('a size', expectedObjectSize), length: byteCount('a size', expectedWriteSize) }
    return this.add({ code: OpCode.setAllocHint, ...sizes, max: flags >>> 0 })
  }
  rollback(snap: number): this {
    return this.add({ code: OpCode.rollback, snap })
  }
  exec(cls: string, method: string, input: Uint8Array = EMPTY_BYTES): this {
    return this.addData({ code: OpCode.exec, name: cls, method }, input)
  }
}

/** Takes over the loan in a reply, for a range that starts at `offset`. */
export type Borrow = (record: Uint8Array, offset: number, data: Uint8Array) => Lease
type Decode<T = unknown> = (result: WireResult, data: Uint8Array, borrow?: Borrow) => T

const decodeStat = (result: WireResult): ObjectStat => ({
  size: result.size,
  mtime: new Date(result.mtimeMs),
  ...(result.mtimeNs > 0 ? { mtimeNs: result.mtimeNs } : {}),
  version: result.version,
  ...(result.value?.length > 0 ? { allocHint: decodeHint(result.value) } : {}),
})
function decodeHint(bytes: Uint8Array): AllocHint {
  const { expectedObjectSize, expectedWriteSize, flags } = pb.AllocHint.decode(bytes)
  return { expectedObjectSize, expectedWriteSize, flags }
}
const decodeOmapPage = (result: WireResult): OmapPage => ({
  entries: result.pairs.map(({ key, value }) => [key ?? '', value ?? EMPTY_BYTES]),
  more: result.more,
})
const decodePackedPage = (result: WireResult, data: Uint8Array): PackedOmapPage => ({
  bytes: data.length > 0 ? data : packPairs(decodeOmapPage(result).entries),
  more: result.more,
})

const decodeSparse = (result: WireResult, data: Uint8Array): SparseData => {
  const value = result.value ?? EMPTY_BYTES
  const view = new DataView(value.buffer, value.byteOffset, value.byteLength)
  const extents: Extent[] = []
  for (let at = 0; at < value.length; at += 16) {
    extents.push({ offset: Number(view.getBigUint64(at, true)), length: Number(view.getBigUint64(at + 8, true)) })
  }
  return { extents, data }
}
function decodeSnapSet({ value }: WireResult): SnapSet {
  const set = pb.SnapSet.decode(value ?? EMPTY_BYTES)
  const clones = set.clones.map(({ id, snaps, size, overlap }) => {
    const extents: Extent[] = []
    for (let i = 0; i < (overlap?.length ?? 0); i += 2) {
      extents.push({ offset: Number(overlap?.[i] ?? 0), length: Number(overlap?.[i + 1] ?? 0) })
    }
    return { id: Number(id ?? 0), snaps: (snaps ?? []).map(Number), size: Number(size ?? 0), overlap: extents }
  })
  return { seq: Number(set.seq), clones, headExists: set.headExists }
}
const decodeWatchers = ({ value }: WireResult): Watcher[] =>
  pb.WatcherList.decode(value ?? EMPTY_BYTES).watchers.map(({ addr, client, cookie, timeoutMs }) => ({
    addr: addr ?? '',
    client: client ?? '',
    ...cookieFields(cookie),
    timeoutMs: timeoutMs ?? 0,
  }))

/** On the wire, length 0 means "to the end". An empty read therefore requests one byte, which is discarded. */
export const readStep = (offset = 0, length?: number): WireOp => ({
  code: OpCode.read,
  offset: byteCount('offset', offset),
  length: length === undefined ? 0 : byteCount('length', length) || 1,
})

function pageStep(code: number, options: OmapRange): WireOp {
  checkOptions(options, { after: 'string', max: 'number', prefix: 'string' })
  const { after, max = 0, prefix = '' } = options
  return after === undefined ? { code, max, prefix } : { code, after, max, prefix }
}

export class ReadSteps<R extends readonly unknown[] = []> extends Steps implements ReadOp<R> {
  /** A decoder for each step that returns a result, with the step's index. */
  readonly decoders: { readonly step: number; readonly decode: Decode }[] = []

  // Each step widens R. Only the type changes; the object stays the same.
  #yielding<T>(op: WireOp, decode: Decode<T>, payload?: Payload): ReadSteps<[...R, T]> {
    this.decoders.push({ step: this.ops.length, decode })
    if (payload === undefined) this.add(op)
    else this.addData(op, payload)
    return this as unknown as ReadSteps<[...R, T]>
  }

  flags<F extends StepFlag>(...flags: F[]): ReadSteps<'failok' extends F ? LastMayFail<R> : R> {
    return this.flagLast(flags) as unknown as ReadSteps<'failok' extends F ? LastMayFail<R> : R>
  }
  stat(): ReadSteps<[...R, ObjectStat]> {
    return this.#yielding({ code: OpCode.stat }, decodeStat)
  }
  read(offset = 0, length?: number): ReadSteps<[...R, Uint8Array]> {
    return this.#yielding(readStep(offset, length), (_result, data) => (length === 0 ? EMPTY_BYTES : data))
  }
  leaseOrRead(offset: number, length: number, leaseLength: number, leaseOver?: number): ReadSteps<[...R, Lease | Uint8Array]> {
    const step: WireOp = { code: OpCode.read, offset, length, leaseLength }
    if (leaseOver) step.leaseOver = leaseOver
    return this.#yielding(step, ({ value }, data, borrow) => (borrow && value.length > 0 ? borrow(value, offset, data) : data))
  }
  getXattr(name: string): ReadSteps<[...R, Uint8Array]> {
    return this.#yielding({ code: OpCode.getXattr, name }, ({ value }) => value)
  }
  getXattrs(): ReadSteps<[...R, Map<string, Uint8Array>]> {
    return this.#yielding({ code: OpCode.getXattrs }, ({ pairs }) => asMap(pairs))
  }
  omapGet(options: OmapRange = {}): ReadSteps<[...R, OmapPage]> {
    return this.#yielding(pageStep(OpCode.omapGet, options), decodeOmapPage)
  }
  omapGetPacked(options: OmapRange = {}): ReadSteps<[...R, PackedOmapPage]> {
    return this.#yielding({ ...pageStep(OpCode.omapGet, options), packed: true }, decodePackedPage)
  }
  /** @internal */
  omapGetGroups(options: OmapRange, delimiter: string): ReadSteps<[...R, PackedOmapPage]> {
    return this.#yielding({ ...pageStep(OpCode.omapGet, options), packed: true, delimiter }, decodePackedPage)
  }
  omapGetKeys(options: OmapRange = {}): ReadSteps<[...R, OmapKeys]> {
    const decode = ({ pairs, more }: WireResult): OmapKeys => ({ keys: pairs.map(({ key }) => key ?? ''), more })
    return this.#yielding(pageStep(OpCode.omapGetKeys, options), decode)
  }
  omapGetByKeys(keys: Iterable<string>): ReadSteps<[...R, Map<string, Uint8Array>]> {
    return this.#yielding({ code: OpCode.omapGetByKeys, keys: asList(keys) }, ({ pairs }) => asMap(pairs))
  }
  omapGetHeader(): ReadSteps<[...R, Uint8Array]> {
    return this.#yielding({ code: OpCode.omapGetHeader }, ({ value }) => value)
  }
  sparseRead(offset = 0, length?: number): ReadSteps<[...R, SparseData]> {
    const wanted = length === undefined ? undefined : byteCount('length', length)
    const op = { code: OpCode.sparseRead, offset: byteCount('offset', offset), length: wanted === 0 ? 1 : (wanted ?? 0) }
    return this.#yielding(op, (result, data) => (wanted === 0 ? { extents: [], data: EMPTY_BYTES } : decodeSparse(result, data)))
  }
  checksum(type: ChecksumType, options: ChecksumOptions = {}): ReadSteps<[...R, bigint[]]> {
    checkOptions(options, { chunkSize: 'number', init: 'number|bigint', offset: 'number', length: 'number' })
    const { offset = 0, length = 0, chunkSize = 0, init } = options
    if (!Object.hasOwn(checksumTypes, type)) throw new TypeError(unknownName('checksum type', String(type), Object.keys(checksumTypes)))
    const { code, bytes, init: begin } = checksumTypes[type]
    const range = { offset: byteCount('offset', offset), length: byteCount('length', length), max: byteCount('a chunk', chunkSize) }
    return this.#yielding({ code: OpCode.checksum, ...range, cmp: code, value: asU64(init ?? begin, bytes) }, ({ value }) => {
      const view = new DataView(value.buffer, value.byteOffset, value.byteLength)
      const one = (i: number): bigint => (bytes === 4 ? BigInt(view.getUint32(4 + i * 4, true)) : view.getBigUint64(4 + i * 8, true))
      return Array.from({ length: view.getUint32(0, true) }, (_, i) => one(i))
    })
  }
  listSnaps(): ReadSteps<[...R, SnapSet]> {
    return this.#yielding({ code: OpCode.listSnaps }, decodeSnapSet)
  }
  listWatchers(): ReadSteps<[...R, Watcher[]]> {
    return this.#yielding({ code: OpCode.listWatchers }, decodeWatchers)
  }
  exec(cls: string, method: string, input: Uint8Array = EMPTY_BYTES): ReadSteps<[...R, Uint8Array]> {
    return this.#yielding({ code: OpCode.exec, name: cls, method }, (_result, data) => data, input)
  }
}
