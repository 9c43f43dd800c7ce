// Archives: downloads of a selection as one ZIP file.
//
// A first call lists the objects, while the page can still show an error. A second call, which the browser makes as a download, streams
// them. If an object cannot be read, or changes before its turn, the response ends before its announced length, and the download fails.
import { randomUUID } from 'node:crypto'
import { pipeline } from 'node:stream/promises'
import { setTimeout } from 'node:timers'
import { mapAhead } from '../../../../src/base/mod.ts'
import type { PreparedArchive, Selection } from '../../../contract/browse.ts'
import { type Call, HttpError } from '../../http/route.ts'
import { OPERATORS, Shares } from '../../http/shares.ts'
import type { OpenS3, SendS3 } from '../../s3/gateways.ts'
import { attachmentHeaders } from '../download.ts'
import { EntryNames } from '../zip/names.ts'
import { ZipWriter } from '../zip/writer.ts'
import { headOf, statOf } from './keys.ts'
import type { ListedObject } from './listings.ts'
import { ObjectReader } from './object-reader.ts'
import { isFolder, objectsOf, rootsOf } from './selection.ts'

const PIECE_BYTES = 1 << 20
const READS_AHEAD = 4
/** The memory of a user's archives. A ZIP file ends with a list of its entries, so each name is held until then. */
const HELD_BYTES_MAX = 128 << 20
const BYTES_PER_NAME = 400
const BYTES_PER_CHARACTER = 4
/** How long a prepared archive waits for its download. */
const KEPT_MS = 60_000

interface Archive {
  readonly selection: Selection
  readonly accessKeyId: string | undefined
  readonly party: string
  readonly objects: ListedObject[]
  readonly zip: ZipWriter
  heldBytes: number
}

function fileNameOf(selection: Selection): string {
  const [first = '', second] = rootsOf(selection)
  return `${(second === undefined ? first : selection.prefix).split('/').findLast((part) => part !== '') ?? selection.bucket}.zip`
}

function contentsOf(open: OpenS3, { selection: { bucket }, objects }: Archive): AsyncIterator<Uint8Array> {
  function* pieces() {
    for (const { key, etag, size } of objects) {
      const reader = new ObjectReader(open, { bucket, key }, etag)
      for (let offset = 0; offset < size; offset += PIECE_BYTES) yield { reader, offset, length: Math.min(PIECE_BYTES, size - offset) }
    }
  }
  return mapAhead(pieces(), READS_AHEAD, ({ reader, offset, length }) => reader.read(offset, length))
}

export class Archives {
  readonly #prepared = new Map<string, Archive>()
  readonly #memory = new Shares(HELD_BYTES_MAX)

  /** @throws HttpError 413 if the names do not fit in memory. */
  async prepare(
    ask: SendS3,
    { userKey, party = OPERATORS }: Pick<Call, 'userKey' | 'party'>,
    selection: Selection,
  ): Promise<PreparedArchive> {
    const archive: Archive = { selection, accessKeyId: userKey?.accessKeyId, party, objects: [], zip: new ZipWriter(), heldBytes: 0 }
    await this.#list(ask, archive).catch((error) => {
      this.#release(archive)
      throw error
    })
    const id = randomUUID()
    this.#prepared.set(id, archive)
    setTimeout(this.#expire, KEPT_MS, id).unref()
    return { id }
  }

  async send(open: OpenS3, { response, userKey }: Pick<Call, 'response' | 'userKey'>, id: string): Promise<void> {
    const archive = this.#prepared.get(id)
    if (!archive || archive.accessKeyId !== userKey?.accessKeyId)
      throw new HttpError(404, 'this archive has expired or was already downloaded; start the download again')
    this.#prepared.delete(id)
    try {
      response.writeHead(200, attachmentHeaders(fileNameOf(archive.selection), 'application/zip', archive.zip.length))
      await pipeline(archive.zip.bytes(contentsOf(open, archive)), response)
    } finally {
      this.#release(archive)
    }
  }

  async #list(ask: SendS3, archive: Archive): Promise<void> {
    const { selection, objects, zip } = archive
    const { bucket, prefix } = selection
    this.#hold(archive, READS_AHEAD * PIECE_BYTES)
    const names = new EntryNames((path) => this.#hold(archive, BYTES_PER_NAME + BYTES_PER_CHARACTER * path.length))
    for await (const found of objectsOf(ask, selection)) {
      const { key } = found
      const object = 'size' in found ? found : { key, ...statOf(await headOf(ask, { bucket, key })) }
      const { size, modifiedMs } = object
      const name = isFolder(key) && size === 0 ? names.folder(key.slice(prefix.length)) : names.file(key.slice(prefix.length))
      this.#hold(archive, Buffer.byteLength(key))
      zip.add({ name, size, modifiedMs })
      objects.push(object)
    }
    if (!objects[0]) throw new HttpError(404, 'there are no objects to download')
    // A user who may list objects but not read them gets a message instead of a failed download.
    await headOf(ask, { bucket, key: (objects.find(({ size }) => size > 0) ?? objects[0]).key })
  }

  #hold(archive: Archive, bytes: number): void {
    if (!this.#memory.take(archive.party, bytes)) {
      const advice = archive.heldBytes + bytes > HELD_BYTES_MAX ? 'select fewer objects' : 'wait until other archives have been downloaded'
      throw new HttpError(413, `the memory for ZIP archives is full after ${archive.objects.length} objects; ${advice}`)
    }
    archive.heldBytes += bytes
  }

  #release({ party, heldBytes }: Archive): void {
    this.#memory.giveBack(party, heldBytes)
  }

  readonly #expire = (id: string): void => {
    const archive = this.#prepared.get(id)
    if (archive) this.#release(archive)
    this.#prepared.delete(id)
  }
}
