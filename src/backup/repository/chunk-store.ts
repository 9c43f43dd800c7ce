// ChunkStore: stores each distinct chunk once, in packs. The listing of the packs is authoritative: a pack that no index file lists is
// still used, which is how a killed backup resumes, and the chunks of a missing pack are stored again by the next backup.
import { assert, mapAhead } from '../../base/mod.ts'
import type { Random } from '../../env/mod.ts'
import { absent, damaged, isDamage } from '../errors.ts'
import { CHUNK_BYTES_MAX, type ChunkId } from '../section.ts'
import type { Target, TargetFile } from '../targets/types.ts'
import { ChunkIndex, type ChunkPlace, type Pack } from './chunk-index.ts'
import { hex, type Keys } from './keys.ts'
import { encodeIndex, encodePack, ID_BYTES, indexPath, isRandomName, packPath, readIndex, readPackDirectory } from './packs.ts'
import { RecentValues } from './recent.ts'

const PACK_BYTES = 16 * 2 ** 20
/** A chunk that waits for its pack takes some hundred bytes of memory, however short it is. */
const PACK_CHUNKS_MAX = 32_768
const SLAB_BYTES = 256 << 10
const PACKS_IN_FLIGHT = 2
const INDEX_CHUNKS = 500_000
/** Small chunks are read through windows of this size, once a second chunk of the same window is needed. */
const WINDOW_BYTES = 2 ** 20
const WINDOWS_CACHED = 48

/** Pages of records are packed apart from data, because every backup reads them. */
export type ChunkClass = 'data' | 'pages'

export class ChunkStore {
  readonly index = new ChunkIndex()
  /** The names of the index files that existed when the store was opened. */
  readonly indexFiles: string[] = []
  /** The damage that was found when the store was opened, by path. */
  readonly damage = new Map<string, string>()
  bytesWritten = 0
  readonly #target: Target
  readonly #keys: Keys
  readonly #random: Random
  readonly #open = {
    data: { chunks: new Map<ChunkId, Uint8Array>(), bytes: 0 },
    pages: { chunks: new Map<ChunkId, Uint8Array>(), bytes: 0 },
  }
  /** The sealed chunks whose packs have not been written yet. */
  readonly #unwritten = new Map<ChunkId, Uint8Array>()
  /** A failed write stays in this set, so that every later flush fails too. */
  readonly #writes = new Set<Promise<void>>()
  readonly #windows = new RecentValues<Uint8Array>(WINDOWS_CACHED)
  readonly #touched = new RecentValues<void>(1024)
  /** The unused rest of the buffer into which short chunks are copied. */
  #slab = new Uint8Array(0)

  private constructor(target: Target, keys: Keys, random: Random) {
    this.#target = target
    this.#keys = keys
    this.#random = random
  }

  static async open(target: Target, keys: Keys, random: Random): Promise<ChunkStore> {
    const store = new ChunkStore(target, keys, random)
    await store.#load()
    return store
  }

  has(id: ChunkId): boolean {
    return this.#unwritten.has(id) || this.index.find(id) !== undefined
  }

  /** The chunk is durable after the next `flush`. */
  async put(content: Uint8Array, kind: ChunkClass): Promise<ChunkId> {
    assert(content.byteLength <= CHUNK_BYTES_MAX, 'a chunk is at most CHUNK_BYTES_MAX long')
    const id = this.#keys.idOf(content)
    if (!this.has(id)) await this.append(id, this.#keys.seal(id, content), kind)
    return id
  }

  /** Adds a sealed chunk to the open pack, even if another pack has it. */
  async append(id: ChunkId, bytes: Uint8Array, kind: ChunkClass): Promise<void> {
    const [open, sealed] = [this.#open[kind], this.#compact(bytes)]
    this.#unwritten.set(id, sealed)
    open.chunks.set(id, sealed)
    open.bytes += sealed.byteLength
    if (open.bytes >= PACK_BYTES || open.chunks.size >= PACK_CHUNKS_MAX) this.#startWrite(kind)
    while (this.#writes.size >= PACKS_IN_FLIGHT) await Promise.race(this.#writes)
  }

  async flush(): Promise<void> {
    this.#startWrite('data')
    this.#startWrite('pages')
    await Promise.all(this.#writes)
  }

  /** Waits for the writes in flight, whatever their result. */
  async settle(): Promise<void> {
    await Promise.allSettled(this.#writes)
  }

  /** @throws SepiolaError EBADMSG. */
  async get(id: ChunkId): Promise<Uint8Array> {
    const unwritten = this.#unwritten.get(id)
    if (unwritten) return this.#keys.open(id, unwritten) as Buffer
    const slot = this.index.find(id)
    if (slot === undefined) throw damaged('the backup', `no pack contains its chunk ${id}`)
    const place = this.index.placeAt(slot)
    const sealed = await absent(this.#read(place))
    const content = sealed && this.#keys.open(id, sealed)
    if (!content)
      throw damaged(packPath(place.pack.name), sealed ? `the checksum at offset ${place.offset} does not match` : 'it is missing')
    return content
  }

  /** Lists these packs in new index files. */
  async writeIndex(packs: readonly Pack[]): Promise<void> {
    for (let from = 0, to = 0, chunks = 0; to < packs.length; ) {
      const pack = packs[to++] as Pack
      chunks += pack.end - pack.first
      if (chunks < INDEX_CHUNKS && to < packs.length) continue
      const name = hex(this.#random.bytes(ID_BYTES))
      const directories = packs.slice(from, to).map((listed) => this.index.directoryOf(listed))
      await this.#write(indexPath(name), encodeIndex(this.#keys, name, directories))
      ;[from, chunks] = [to, 0]
    }
    for (const pack of packs) pack.isIndexed = true
  }

  /** A short Buffer is a part of Node's shared pool, and would keep all the garbage around it alive until its pack is written. */
  #compact(bytes: Uint8Array): Uint8Array {
    const { byteLength } = bytes
    if (byteLength === bytes.buffer.byteLength || byteLength > SLAB_BYTES) return bytes
    if (byteLength > this.#slab.byteLength) this.#slab = new Uint8Array(SLAB_BYTES)
    const copy = this.#slab.subarray(0, byteLength)
    this.#slab = this.#slab.subarray(byteLength)
    copy.set(bytes)
    return copy
  }

  async #write(path: string, bytes: Uint8Array): Promise<void> {
    await this.#target.write(path, bytes)
    this.bytesWritten += bytes.byteLength
  }

  #startWrite(kind: ChunkClass): void {
    const { chunks } = this.#open[kind]
    if (chunks.size === 0) return
    this.#open[kind] = { chunks: new Map(), bytes: 0 }
    const pack = encodePack(this.#keys, hex(this.#random.bytes(ID_BYTES)), chunks)
    const write = this.#write(packPath(pack.name), pack.bytes).then(() => {
      this.index.add(pack, false)
      for (const id of chunks.keys()) this.#unwritten.delete(id)
      this.#writes.delete(write)
    })
    write.catch(() => {})
    this.#writes.add(write)
  }

  async #read({ pack, offset, length }: ChunkPlace): Promise<Uint8Array> {
    const path = packPath(pack.name)
    const within = offset % WINDOW_BYTES
    const window = `${pack.name}/${offset - within}`
    const fitsWindow = length < WINDOW_BYTES / 8 && within + length <= WINDOW_BYTES
    if (!fitsWindow || !this.#touched.has(window)) {
      if (fitsWindow) void this.#touched.get(window, async () => {})
      return this.#target.read(path, { offset, length })
    }
    const bytes = await this.#windows.get(window, () => this.#target.read(path, { offset: offset - within, length: WINDOW_BYTES }))
    return bytes.subarray(within, within + length)
  }

  /** Records damage instead of throwing it. A file that has been pruned since the listing is skipped. */
  #noting<T>(path: string, read: Promise<T>): Promise<T | undefined> {
    return absent(read).catch((error: unknown) => {
      if (!isDamage(error)) throw error
      this.damage.set(path, error.message)
      return undefined
    })
  }

  async #load(): Promise<void> {
    const listed = async (folder: string) => (await this.#target.list(folder)).filter(({ name }) => isRandomName(name))
    this.indexFiles.push(...(await listed('index')).map(({ name }) => name))
    const unknown = new Map((await listed('packs')).map((file) => [file.name, file]))
    const existing = new Set(unknown.keys())
    const loadIndex = (name: string) => this.#noting(indexPath(name), readIndex(this.#target, this.#keys, name))
    for await (const packs of mapAhead(this.indexFiles, 4, loadIndex)) {
      for (const pack of packs ?? []) {
        const [path, file] = [packPath(pack.name), unknown.get(pack.name)]
        if (!existing.has(pack.name)) this.damage.set(path, `${path} is missing`)
        if (!file) continue
        if (file.size !== pack.size) this.damage.set(path, damaged(path, `it has ${file.size} bytes instead of ${pack.size}`).message)
        unknown.delete(pack.name)
        this.index.add(pack, true, file.size)
      }
    }
    const loadPack = (file: TargetFile) => {
      const read = (offset: number, length: number) => this.#target.read(packPath(file.name), { offset, length })
      return this.#noting(packPath(file.name), readPackDirectory(read, this.#keys, file))
    }
    for await (const pack of mapAhead(unknown.values(), 16, loadPack)) if (pack) this.index.add(pack, false)
  }
}
