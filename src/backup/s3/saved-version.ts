// Reads one version of an S3 object from the records of a backup, without a cluster.
import { pb } from '../../../proto/mod.ts'
import { EMPTY_BYTES, joinChunks, mapAheadAndDrain, SepiolaError } from '../../base/mod.ts'
import {
  type Bucket,
  decodeRecord,
  decrypted,
  HEAD_XATTR,
  type Head,
  masterKeyOf,
  type Piece,
  piecesOf,
  runsOfPieces,
  stripeName,
  stripeOf,
  stripesOf,
  unsealKey,
} from '../../rgw/stored-format.ts'
import { damaged } from '../errors.ts'
import { type Entry, readAttributes } from '../pools/attributes.ts'
import { decodeValue, joinKey } from '../pools/records.ts'
import type { BackupRecord, ChunkReader } from '../section.ts'
import { HOLE, isHole, stripeKey } from './bucket-section.ts'

const STRIPES_AHEAD = 4

export interface Place {
  readonly reader: ChunkReader
  find(key: Uint8Array): Promise<BackupRecord | undefined>
  readonly key: string
  /** The version part of the record keys. */
  readonly version: string
}

export interface Stripe {
  readonly piece: number
  readonly number: number
  /** What follows the bucket's ID in the name that a restore gives to the RADOS object. */
  readonly name: string
  /** Returns its name in the cluster, which differs if the object is a copy that shares its data. */
  oidIn(bucket: Pick<Bucket, 'id'>): string
  readonly pool: string
  /** The place of its bytes in the S3 object. */
  readonly offset: number
  readonly length: number
}

export function* stripesIn({ headSize }: Pick<Head, 'headSize'>, pieces: readonly Piece[]): Generator<Stripe> {
  let offset = headSize
  for (const [piece, stored] of pieces.entries()) {
    const { size, stripeSize, tag, pool } = stored
    const [total, each] = [size ?? 0, stripeSize ?? 0]
    for (let number = 0; number < stripesOf(total, each); number++) {
      const length = Math.min(each, total - number * each)
      const oidIn: Stripe['oidIn'] = ({ id }) => stripeOf(id, stored, number)
      yield { piece, number, name: stripeName('', tag ?? '', number), oidIn, pool: pool ?? '', offset, length }
      offset += length
    }
  }
}

/** All methods throw SepiolaError EBADMSG if the backup lacks a part of the version. */
export class SavedVersion {
  readonly head: Head
  readonly record: BackupRecord
  readonly xattrs: readonly Entry[]
  readonly #place: Place

  private constructor(place: Place, record: BackupRecord, xattrs: readonly Entry[]) {
    this.#place = place
    this.record = record
    this.xattrs = xattrs
    this.head = decodeRecord(pb.RgwHead, xattrs.find(([name]) => name === HEAD_XATTR)?.[1] ?? EMPTY_BYTES, 'an object head')
  }

  /** @returns undefined if the backup has no head of this version. */
  static async find(place: Place): Promise<SavedVersion | undefined> {
    const record = await place.find(joinKey(place.key, place.version))
    return record && !isHole(record) ? SavedVersion.of(place, record) : undefined
  }
  static async of(place: Place, record: BackupRecord): Promise<SavedVersion> {
    if (isHole(record)) throw new SepiolaError('EBADMSG', HOLE)
    const pages = await Array.fromAsync(readAttributes(place.reader, decodeValue(pb.BackupRadosObject, record.value), record.chunks))
    return new SavedVersion(
      place,
      record,
      pages.flatMap(({ xattrs }) => xattrs),
    )
  }

  /** Returns the data of the head: the first bytes of the object, or the list of its parts. */
  headData(): Promise<Uint8Array> {
    return this.#dataOf(this.record)
  }
  async parts(): Promise<readonly Piece[]> {
    return this.head.parts === 0 ? [] : decodeRecord(pb.RgwManifest, await this.headData(), 'a manifest').pieces
  }

  /** Returns all records, with the keys that they have under this version part. */
  async records(version: string): Promise<BackupRecord[]> {
    const { key } = this.#place
    const records = [{ ...this.record, key: joinKey(key, version) }]
    for (const stripe of await this.#stripes())
      records.push({ ...(await this.#recordOf(stripe)), key: stripeKey(key, version, stripe.piece, stripe.number) })
    return records
  }

  /** Yields a range of the stored bytes, which may be encrypted. They are the same in every storage class. */
  async *stored(from = 0, to = this.head.size): AsyncGenerator<Uint8Array> {
    const { headSize } = this.head
    if (from < Math.min(to, headSize)) yield (await this.headData()).subarray(from, Math.min(to, headSize))
    const needed = (await this.#stripes()).filter(({ offset, length }) => offset < to && offset + length > from)
    yield* mapAheadAndDrain(needed, STRIPES_AHEAD, async (stripe) => {
      const data = await this.#dataOf(await this.#recordOf(stripe))
      if (data.length < stripe.length) throw damaged('the object', 'one of its stripes was too short when the backup was created')
      return data.subarray(Math.max(0, from - stripe.offset), Math.min(stripe.length, to - stripe.offset))
    })
  }

  /** Returns the key of an encrypted object. @param masterKeys the keys in base64, by name. */
  objectKey(masterKeys: ReadonlyMap<string, string>): Uint8Array | undefined {
    const { crypt } = this.head
    if (!crypt) return undefined
    const master = crypt.vault ? undefined : masterKeys.get(crypt.master ?? '')
    if (master !== undefined) return unsealKey(masterKeyOf(master, 'EBADMSG'), crypt.sealed ?? EMPTY_BYTES, crypt.context ?? '')
    const key = crypt.mode === 'SSE-C' ? "a client's key" : `the key '${crypt.master}'`
    throw new SepiolaError('EBADMSG', `it is encrypted with ${key}, which is not in the backup; restore it into a new bucket with --as`)
  }

  /** Yields the bytes that a client would read. */
  async *plain(objectKey: Uint8Array | undefined): AsyncGenerator<Uint8Array> {
    if (!objectKey) return yield* this.stored()
    const runs = this.head.parts === 0 ? [this.head] : runsOfPieces(await this.parts())
    yield* decrypted(this.stored(), runs, 0, objectKey)
  }

  async #stripes(): Promise<Generator<Stripe>> {
    return stripesIn(this.head, piecesOf(this.head, await this.parts()))
  }
  async #recordOf({ piece, number, name }: Stripe): Promise<BackupRecord> {
    const { find, key, version } = this.#place
    const record = await find(stripeKey(key, version, piece, number))
    if (!record || isHole(record) || decodeValue(pb.BackupRadosObject, record.value).name !== name) throw new SepiolaError('EBADMSG', HOLE)
    return record
  }
  async #dataOf({ value, chunks }: BackupRecord): Promise<Uint8Array> {
    const { pages } = decodeValue(pb.BackupRadosObject, value)
    return joinChunks(await Promise.all(chunks.slice(pages).map((id) => this.#place.reader.get(id))))
  }
}
