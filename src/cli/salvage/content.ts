// Reads the bytes of an S3 object from its head and its stripes, and decrypts them. A range that cannot be read is skipped and reported.
import { createHash } from 'node:crypto'
import { pb } from '../../../proto/mod.ts'
import { SepiolaError, unlessMalformed } from '../../base/mod.ts'
import type { Catalog, StoredObject } from '../../osd/mod.ts'
import { decodeRecord, extentsOf, keyStream, masterKeyOf, type Piece, piecesOf, unsealKey } from '../../rgw/stored-format.ts'
import type { ReadableVersion } from './buckets.ts'

const CHUNK_BYTES = 1 << 20
/** The unit in which an OSD verifies data. */
const BLOCK_BYTES = 4096

export interface Keys {
  /** Returns a master key in base64. */
  master(name: string): Promise<string | undefined>
  /** The keys that clients hold (SSE-C), by their MD5 in base64. */
  readonly ofClients: ReadonlyMap<string, Uint8Array>
}

/** A range of an object, with its bytes or with the reason why they are lost. */
export interface Chunk {
  readonly offset: number
  readonly length: number
  readonly bytes: Uint8Array | string
}

async function objectKey(crypt: pb.RgwCrypt.$Properties, keys: Keys): Promise<Uint8Array> {
  const unavailable = (why: string): SepiolaError => new SepiolaError('EIO', `it is encrypted ${why}`)
  if (crypt.mode === 'SSE-C') {
    const key = keys.ofClients.get(crypt.keyMd5 ?? '')
    if (!key) throw unavailable(`with a client's key whose MD5 is ${crypt.keyMd5}; supply that key with --client-key`)
    return key
  }
  if (crypt.vault) throw unavailable(`with the key ${crypt.master} in Vault, which only a running gateway can use`)
  const master = await keys.master(crypt.master ?? '')
  if (master === undefined)
    throw unavailable(`with the master key ${crypt.master}, which is neither in a monitor's store nor in master-keys.json`)
  const masterKey = masterKeyOf(master)
  const unsealed = unlessMalformed(() => unsealKey(masterKey, crypt.sealed ?? new Uint8Array(0), crypt.context ?? ''))
  if (!unsealed) throw unavailable(`with another key than the master key ${crypt.master}`)
  return unsealed
}

const readOrExplain = (object: StoredObject, offset: number, length: number): Promise<Uint8Array | string> =>
  object.read(offset, length).catch((error: unknown) => {
    if (!(error instanceof SepiolaError)) throw error
    return error.message
  })

/** Reads a range of a RADOS object. After an error it reads block by block, because each block may survive on another replica. */
async function* chunksOf(object: StoredObject, from: number, length: number, step = CHUNK_BYTES): AsyncGenerator<Omit<Chunk, 'offset'>> {
  for (let at = from; at < from + length; at += step) {
    const some = Math.min(step, from + length - at)
    const bytes = await readOrExplain(object, at, some)
    if (typeof bytes === 'string' && some > BLOCK_BYTES && at < object.size) yield* chunksOf(object, at, some, BLOCK_BYTES)
    else yield { length: some, bytes }
  }
}

export class Content {
  readonly #catalog: Catalog
  readonly #version: ReadableVersion
  readonly #parts: readonly Piece[]
  readonly #key: Uint8Array | undefined
  #etag: string | undefined

  private constructor(catalog: Catalog, version: ReadableVersion, parts: readonly Piece[], key: Uint8Array | undefined) {
    this.#catalog = catalog
    this.#version = version
    this.#parts = parts
    this.#key = key
  }

  /** @throws SepiolaError EIO if the list of parts or the key is unavailable. */
  static async open(catalog: Catalog, version: ReadableVersion, keys: Keys): Promise<Content> {
    const { head, object } = version
    const parts = head.parts === 0 ? [] : decodeRecord(pb.RgwManifest, await object.read(0, head.manifestSize), 'a manifest').pieces
    return new Content(catalog, version, parts, head.crypt ? await objectKey(head.crypt, keys) : undefined)
  }

  /** After `chunks`: whether the ETag is an MD5 digest, and differs from the digest of the data. */
  get contradictsEtag(): boolean {
    const { etag } = this.#version.head
    return /^[0-9a-f]{32}(-\d+)?$/.test(etag) && this.#etag !== undefined && this.#etag !== etag
  }

  async *#stored(from: number, to: number): AsyncGenerator<Omit<Chunk, 'offset'>> {
    const { head, object, bucketId } = this.#version
    yield* chunksOf(object, from, Math.min(to, head.headSize) - from)
    for (const { oid, offset, length } of extentsOf(
      bucketId,
      piecesOf(head, this.#parts),
      head.headSize,
      Math.max(from, head.headSize),
      to,
    )) {
      const stripe = await this.#catalog.find(undefined, '', oid)
      if (stripe) yield* chunksOf(stripe, offset, length)
      else yield { length, bytes: `the record of the RADOS object ${oid} is lost` }
    }
  }

  /** Yields the whole object in order. Each part has its own key stream and its own digest. */
  async *chunks(withDigest: boolean): AsyncGenerator<Chunk> {
    const { head } = this.#version
    const digests: Buffer[] = []
    let offset = 0
    for (const { size, tag } of head.parts === 0 ? [head] : this.#parts) {
      const [start, md5] = [offset, createHash('md5')]
      for await (const { length, bytes: stored } of this.#stored(start, start + (size ?? 0))) {
        const bytes = this.#key && typeof stored !== 'string' ? keyStream(this.#key, tag ?? '', offset - start)(stored) : stored
        if (withDigest) md5.update(bytes)
        yield { offset, length, bytes }
        offset += length
      }
      digests.push(md5.digest())
    }
    if (offset < head.size) yield { offset, length: head.size - offset, bytes: 'its list of parts is too short' }
    const joined = Buffer.concat(digests)
    if (withDigest)
      this.#etag = head.parts === 0 ? joined.toString('hex') : `${createHash('md5').update(joined).digest('hex')}-${digests.length}`
  }
}
