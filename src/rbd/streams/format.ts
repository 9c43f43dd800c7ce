// The image stream formats (Ceph's doc/dev/rbd-diff and rbd-export). A stream is a banner followed by records. Each record has a tag and,
// in version 2, a length.

import { utf8 } from '../../base/mod.ts'
import { Writer } from '../../ceph/encoding/mod.ts'
import { type ByteStream, PIECE_BYTES, STRING_BYTES_MAX, StreamReader } from '../../librados/pool/stream-reader.ts'

const BANNER_DIFF_V1 = 'rbd diff v1\n'
const BANNER_DIFF_V2 = 'rbd diff v2\n'
const BANNER_IMAGE_V2 = 'rbd image v2\n'
const BANNER_IMAGE_DIFFS_V2 = 'rbd image diffs v2\n'

export { type ByteStream, PIECE_BYTES, StreamReader }

export interface DiffHeader {
  readonly fromSnapshot: string | undefined
  readonly toSnapshot: string | undefined
  /** Whether the end snapshot is protected. Only version 2 records this. */
  readonly protectedSnapshot: boolean
  /** The size of the image after the diff, in bytes. */
  readonly size: number
}
export type DiffRecord =
  | { readonly kind: 'data'; readonly offset: number; readonly length: number; readonly pieces: ByteStream }
  | { readonly kind: 'zero'; readonly offset: number; readonly length: number }

const tag = (letter: string): number => letter.charCodeAt(0)
const TAGS = { from: tag('f'), to: tag('t'), protection: tag('p'), size: tag('s'), data: tag('w'), zero: tag('z'), end: tag('e') }

/** Reads one diff: the header, then a generator of records. Each record's pieces must be consumed before the next record is requested. */
export async function readDiff(reader: StreamReader): Promise<{ version: 1 | 2; header: DiffHeader; records: AsyncGenerator<DiffRecord> }> {
  const version = (await reader.banner(BANNER_DIFF_V1, BANNER_DIFF_V2)) === BANNER_DIFF_V1 ? 1 : 2
  let fromSnapshot: string | undefined
  let toSnapshot: string | undefined
  let protectedSnapshot = false
  let size: number | undefined
  let letter = await reader.u8()
  for (; ; letter = await reader.u8()) {
    if (letter === TAGS.data || letter === TAGS.zero || letter === TAGS.end) break
    const length = version === 2 ? await reader.u64() : undefined
    if (letter === TAGS.from || letter === TAGS.to) {
      const name = await reader.string()
      if (letter === TAGS.from) fromSnapshot = name
      else toSnapshot = name
    } else if (letter === TAGS.size) size = await reader.u64()
    // Ceph declares a length of 8 bytes here but writes only one.
    else if (letter === TAGS.protection && version === 2) protectedSnapshot = (await reader.u8()) !== 0
    else if (length !== undefined && length <= STRING_BYTES_MAX) await reader.skip(length)
    else reader.malformed(`unknown record '${String.fromCharCode(letter)}'`)
  }
  if (size === undefined) reader.malformed('the image size record is missing')
  const end = size
  const records = async function* (): AsyncGenerator<DiffRecord> {
    for (; letter !== TAGS.end; letter = await reader.u8()) {
      if (letter !== TAGS.data && letter !== TAGS.zero)
        reader.malformed(`unexpected record '${String.fromCharCode(letter)}' among the data records`)
      const declared = version === 2 ? await reader.u64() : undefined
      const [offset, length] = [await reader.u64(), await reader.u64()]
      if (declared !== undefined && declared !== 16 + (letter === TAGS.data ? length : 0))
        reader.malformed(`the record length ${declared} does not match its extent of ${length} bytes`)
      if (offset + length > end) reader.malformed(`${length} bytes at offset ${offset} extend beyond the image size of ${end} bytes`)
      if (letter === TAGS.zero) yield { kind: 'zero', offset, length }
      else yield { kind: 'data', offset, length, pieces: reader.pieces(length) }
    }
  }
  return { version, header: { fromSnapshot, toSnapshot, protectedSnapshot, size: end }, records: records() }
}

const record = (version: 1 | 2, letter: string, body: Uint8Array): Uint8Array => {
  const writer = new Writer().u8(tag(letter))
  if (version === 2) writer.u64(body.byteLength)
  return writer.raw(body).finish()
}

export function* writeDiffHeader(version: 1 | 2, header: DiffHeader): Generator<Uint8Array> {
  yield utf8(version === 1 ? BANNER_DIFF_V1 : BANNER_DIFF_V2)
  if (header.fromSnapshot !== undefined) yield record(version, 'f', new Writer().str(header.fromSnapshot).finish())
  if (header.toSnapshot !== undefined) {
    yield record(version, 't', new Writer().str(header.toSnapshot).finish())
    // Like Ceph, declare a length of 8 bytes but write only one.
    if (version === 2)
      yield new Writer()
        .u8(tag('p'))
        .u64(8)
        .u8(header.protectedSnapshot ? 1 : 0)
        .finish()
  }
  yield record(version, 's', new Writer().u64(header.size).finish())
}
export function writeDiffRecord(version: 1 | 2, kind: DiffRecord['kind'], offset: number, length: number): Uint8Array {
  const writer = new Writer().u8(kind === 'data' ? TAGS.data : TAGS.zero)
  if (version === 2) writer.u64(16 + (kind === 'data' ? length : 0))
  return writer.u64(offset).u64(length).finish()
}
export const writeDiffEnd = (): Uint8Array => new Writer().u8(TAGS.end).finish()

export interface ImageRecord {
  readonly order: number
  readonly features: number
  readonly stripeUnit: number
  readonly stripeCount: number
  readonly metadata: ReadonlyMap<string, string>
}

export function* writeImageHeader(image: ImageRecord, diffs: number): Generator<Uint8Array> {
  yield utf8(BANNER_IMAGE_V2)
  const number = (letter: string, n: number): Uint8Array => record(2, letter, new Writer().u64(n).finish())
  yield number('O', image.order)
  yield number('T', image.features)
  yield number('U', image.stripeUnit)
  yield number('C', image.stripeCount)
  for (const [key, value] of image.metadata) yield record(2, 'M', new Writer().str(key).str(value).finish())
  yield utf8('E')
  yield utf8(BANNER_IMAGE_DIFFS_V2)
  yield new Writer().u64(diffs).finish()
}

/** Reads the header of export format 2 and the number of diffs that follow. */
export async function readImageHeader(reader: StreamReader): Promise<{ image: Partial<ImageRecord>; diffs: number }> {
  await reader.banner(BANNER_IMAGE_V2)
  const image: { -readonly [K in keyof ImageRecord]?: ImageRecord[K] } = {}
  const metadata = new Map<string, string>()
  const fields: Readonly<Record<string, 'order' | 'features' | 'stripeUnit' | 'stripeCount'>> = {
    O: 'order',
    T: 'features',
    U: 'stripeUnit',
    C: 'stripeCount',
  }
  for (;;) {
    const letter = String.fromCharCode(await reader.u8())
    if (letter === 'E') break
    const length = await reader.u64()
    const field = fields[letter]
    if (field) {
      if (length !== 8) reader.malformed(`record '${letter}' has an invalid length of ${length} bytes`)
      image[field] = await reader.u64()
    } else if (letter === 'M') metadata.set(await reader.string(), await reader.string())
    else if (length <= STRING_BYTES_MAX) await reader.skip(length)
    else reader.malformed(`record '${letter}' has an invalid length of ${length} bytes`)
  }
  await reader.banner(BANNER_IMAGE_DIFFS_V2)
  const diffs = await reader.u64()
  if (diffs < 1) reader.malformed('the stream contains no diffs')
  return { image: { ...image, metadata }, diffs }
}
