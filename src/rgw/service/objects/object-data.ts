// Opens an object to read its data within the memory budget, for GET, copies, Select and Swift.
//
// A PUT replaces an object's head immediately, whereas its stripes stay readable. The data in the head is therefore read or leased in
// the same operation as the metadata. It is read again later only if memory is short or the lease is lost. That read fails if the object
// has been replaced, and never returns other data.
//
// If a head shows that the caller needs other bytes than expected, the object is opened again, and the caller sees only that second head.
import { EMPTY_BYTES, markExclusive, releaseBuffer } from '../../../base/mod.ts'
import { MINIMUM_BYTES, type Reclaimable } from '../../common/memory-account.ts'
import type { ReadHold } from '../../storage/buckets/gc/readers.ts'
import type { OpenedObject, ReadRange } from '../../storage/buckets/heads.ts'
import type { Bucket, Head } from '../../storage/buckets/layout.ts'
import { PART_BYTES } from '../../storage/buckets/manifests.ts'
import { decrypted } from '../../storage/buckets/objects/key-stream.ts'
import { UNLEASED_BYTES } from '../../storage/buckets/stripes/extents.ts'
import { type AccessScope, openObject } from '../calls/authorize.ts'
import type { S3Call } from '../calls/call.ts'

/** How long a request waits for the memory to read a head in one piece. */
export const HEAD_TIMEOUT_MS = 2000
const SMALL_BYTES = 512 << 10
/** How often a head is read for its data. Each further read is needed only if a larger object has just replaced it. */
const HEAD_READS_MAX = 4
/** A head has at most this many bytes, whatever the stripe size was when it was written. */
export const HEAD_MAX_BYTES = 64 << 20

/** The bytes that the caller expects to read. Without a length: to the end. */
export interface ExpectedRange {
  readonly offset: number
  readonly length?: number | undefined
  /** The bytes that the caller will read of a given object, if they depend on that object. The other fields are then only a guess. */
  readonly of?: ((head: Head) => ExpectedRange | undefined) | undefined
}
export const ALL_DATA: ExpectedRange = { offset: 0 }
export const NO_DATA: ExpectedRange = { offset: 0, length: 0 }

/** @throws S3Error NoSuchKey, AccessDenied. */
export async function openData(call: S3Call, bucket: Bucket, wanted: ExpectedRange, asked?: AccessScope): Promise<ObjectData> {
  const hold = call.store.gc.readers.hold(bucket.id, asked?.key ?? call.key)
  call.memory.own(hold)
  let range = wanted
  let opened = await openWithData(call, bucket, range, asked)
  for (let needed = wanted.of?.(opened.head); needed && !covers(range, needed, opened.head); needed = wanted.of?.(opened.head)) {
    // A second miss means that the object is being replaced. All of its head covers every range, which ends the loop.
    range = range === wanted ? needed : ALL_DATA
    dropData(call, opened)
    if (opened.lease) call.memory.end(opened.lease)
    opened = await openWithData(call, bucket, range, asked)
  }
  hold.narrowTo(opened)
  if (opened.parts.length > 0) await call.memory.reserve(PART_BYTES * opened.parts.length)
  return new ObjectData(call, bucket, opened, hold)
}

/** Whether a range includes all needed bytes that are stored in the head. */
function covers(range: ExpectedRange, needed: ExpectedRange, { headSize }: Head): boolean {
  const endOf = ({ offset, length = headSize }: ExpectedRange): number => Math.min(offset + length, headSize)
  return needed.offset >= endOf(needed) || (range.offset <= needed.offset && endOf(range) >= endOf(needed))
}

function dropData({ memory }: S3Call, opened: OpenedObject): OpenedObject {
  memory.release(opened.data.byteLength)
  releaseBuffer(opened.data)
  return { ...opened, data: EMPTY_BYTES }
}

async function openWithData(call: S3Call, bucket: Bucket, wanted: ExpectedRange, asked?: AccessScope): Promise<OpenedObject> {
  const { memory, options } = call
  const { offset, length = HEAD_MAX_BYTES } = wanted
  const { manifests } = call.store
  if (length === 0) return openObject(call, bucket, { offset, length, manifests }, asked)
  const { leasing } = call.store.context.pools.data
  const lease = leasing ? { length, owner: memory } : undefined
  // The size is not known yet. Unless memory is plentiful, the first attempt is for a small object.
  const whole = Math.min(length, leasing === 'local' ? UNLEASED_BYTES : options.get('rgw_obj_stripe_size_bytes'))
  let guess = memory.budget.isPlentiful(whole) ? whole : Math.min(whole, Math.max(MINIMUM_BYTES, memory.budget.spare(SMALL_BYTES)))
  memory.charge(guess)
  for (let reads = 1; ; reads++) {
    const opened = await openCharged(call, bucket, { offset, length: guess, lease, manifests }, asked)
    const inHead = Math.min(length, opened.head.headSize - offset)
    if (inHead <= guess || reads === HEAD_READS_MAX) return opened
    // A remote lease is lost if its object gets another primary OSD, so memory is safer.
    if (opened.lease && !(leasing === 'remote' && memory.budget.isPlentiful(inHead))) return opened
    const withoutData = dropData(call, opened)
    if (!(await memory.tryReserve(inHead, HEAD_TIMEOUT_MS))) return withoutData
    if (opened.lease) memory.end(opened.lease)
    guess = inHead
  }
}

/** The caller has charged `length` bytes. On return, only the data that was read remains charged. */
async function openCharged(call: S3Call, bucket: Bucket, want: ReadRange & { length: number }, asked?: AccessScope): Promise<OpenedObject> {
  try {
    const opened = await openObject(call, bucket, want, asked)
    call.memory.charge(opened.data.byteLength)
    return opened
  } finally {
    call.memory.release(want.length)
  }
}

export class ObjectData {
  /** Without data. */
  readonly opened: OpenedObject
  readonly #call: S3Call
  readonly #bucket: Bucket
  readonly #hold: ReadHold
  /** The bytes that were read with the metadata, from `opened.dataOffset` on. */
  #first: Uint8Array
  #kept: (Reclaimable & { sinceMs: number }) | undefined

  constructor(call: S3Call, bucket: Bucket, opened: OpenedObject, hold: ReadHold) {
    this.#hold = hold
    this.opened = { ...opened, data: EMPTY_BYTES }
    this.#call = call
    this.#bucket = bucket
    this.#first = opened.data
  }

  /** Bytes [from, to) as they are stored, if they are few and have been read already. */
  small(from: number, to: number): Uint8Array | undefined {
    const bytes = this.#first.byteLength <= MINIMUM_BYTES ? this.#firstOf(from, to) : undefined
    return bytes?.byteLength === to - from ? bytes : undefined
  }

  /**
   * Reads bytes [from, to). A chunk is charged to the budget until the next is requested. The caller owns the chunk and may release it.
   * @param key the key of an encrypted object.
   * @param isBorrowing the caller instead drops each chunk before it requests the next or ends.
   */
  read(from: number, to: number, key: Uint8Array | undefined, isBorrowing = false): AsyncGenerator<Uint8Array> {
    const chunks = this.#first.length > 0 ? this.#stored(from, to, isBorrowing) : this.#rest(from, to, undefined, isBorrowing)
    return this.#plain(chunks, from, key)
  }

  /** Keeps the head's data for `readPieces`, until it has been unused for a while and memory is short. */
  keep(): { sinceMs: number } {
    const { memory } = this.#call
    if (this.#kept) return this.#kept
    this.#kept = { sinceMs: memory.budget.now(), shed: () => this.#dropFirst() }
    memory.watch(this.#kept)
    return this.#kept
  }

  /** As `read`, in small pieces, for a caller that reads several ranges or takes long over each piece. */
  readPieces(from: number, to: number, key: Uint8Array | undefined): AsyncGenerator<Uint8Array> {
    return this.#plain(this.#pieces(from, to), from, key)
  }

  #plain(chunks: AsyncGenerator<Uint8Array>, from: number, key: Uint8Array | undefined): AsyncGenerator<Uint8Array> {
    return key ? decrypted(chunks, this.opened, from, key, releaseBuffer) : chunks
  }

  /** Releases what the object holds before the request ends. It cannot be read afterwards. */
  close(): void {
    if (this.#kept) this.#call.memory.unwatch(this.#kept)
    this.#call.memory.release(PART_BYTES * this.opened.parts.length)
    if (this.opened.lease) this.#call.memory.end(this.opened.lease)
    this.#call.memory.end(this.#hold)
    this.#dropFirst()
  }

  #firstOf(from: number, to: number): Uint8Array {
    const { dataOffset, head } = this.opened
    return from < dataOffset ? EMPTY_BYTES : this.#first.subarray(from - dataOffset, Math.max(0, Math.min(to, head.headSize) - dataOffset))
  }

  #rest(from: number, to: number, pieceBytes?: number, isBorrowing?: boolean): AsyncGenerator<Uint8Array> {
    const { store, signal, memory } = this.#call
    return store.objects.read(this.#bucket, this.opened, from, to, signal, undefined, { memory, pieceBytes, isBorrowing })
  }

  async *#stored(from: number, to: number, isBorrowing: boolean): AsyncGenerator<Uint8Array> {
    // In a list, so that this generator keeps no reference to the chunk once it has been taken.
    const first = [this.#firstOf(from, to)]
    const [length, charged] = [first[0]?.byteLength ?? 0, this.#first.byteLength]
    this.#first = EMPTY_BYTES
    try {
      if (length > 0) yield first.pop() as Uint8Array
    } finally {
      this.#call.memory.release(charged)
    }
    if (from + length < to) yield* this.#rest(from + length, to, undefined, isBorrowing)
  }

  async *#pieces(from: number, to: number): AsyncGenerator<Uint8Array> {
    const { memory } = this.#call
    const kept = this.keep()
    let at = from
    while (at < to) {
      const piece = markExclusive(new Uint8Array(this.#firstOf(at, Math.min(to, at + MINIMUM_BYTES))))
      if (piece.byteLength === 0) break
      at += piece.byteLength
      kept.sinceMs = memory.budget.now()
      yield piece
    }
    if (at < to) yield* this.#rest(at, to, Math.max(MINIMUM_BYTES, memory.budget.spare(4 * MINIMUM_BYTES)))
  }

  #dropFirst(): void {
    const first = this.#first
    this.#first = EMPTY_BYTES
    this.#call.memory.release(first.byteLength)
    releaseBuffer(first)
  }
}
