// ChunkStore: stores each distinct chunk in a pack, and a vital chunk also in a second pack. A pack that no index file lists is still
// used, which is how a killed backup resumes. The next backup stores the chunks of a missing pack again.
import { allEnded, assert, forEachLimit, mapAhead, reportedElsewhere } from '../../base/mod.ts'
import type { Random } from '../../env/mod.ts'
import { damaged, hasCode } from '../errors.ts'
import { CHUNK_BYTES_MAX, type ChunkId } from '../section.ts'
import type { Target, TargetFile } from '../targets/types.ts'
import { Catalog } from './catalog.ts'
import { ChunkIndex, type ChunkPlace, type Pack } from './chunk-index.ts'
import { hex, type Keys } from './keys.ts'
import {
  COPY_PREFIX,
  decodeIndex,
  encodeIndex,
  encodePack,
  ID_BYTES,
  indexPath,
  isRandomName,
  type PackDirectory,
  packPath,
  type RangeReader,
  readPackDirectory,
} from './packs.ts'
import { confirmMissing, isRemoved, readChecked, readExtent, settled } from './reads.ts'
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

/** Pages of records are packed apart from data, because every backup reads them. 'copies' are the second copies of vital chunks. */
export type ChunkClass = 'data' | 'pages' | 'copies'

const isPresent = ({ pack, offset, length }: ChunkPlace): boolean => offset + length <= (pack.sizeNow ?? 0)
const emptyPack = () => ({ chunks: new Map<ChunkId, Uint8Array>(), bytes: 0 })

export class ChunkStore {
  readonly index = new ChunkIndex()
  /** The index files that existed when the store was opened, each with the names of its packs. */
  readonly indexFiles = new Map<string, readonly string[]>()
  /** The paths of the index files that have been written since. */
  readonly newIndexFiles: string[] = []
  /** The paths of the packs that have lost both copies of their directory, so that none of their chunks can be found. */
  readonly unusable: string[] = []
  /** The damage that was found when the store was opened, by path. */
  readonly damage = new Map<string, string>()
  bytesWritten = 0
  readonly #target: Target
  readonly #keys: Keys
  readonly #random: Random
  readonly #open = { data: emptyPack(), pages: emptyPack(), copies: emptyPack() }
  /** The sealed chunks whose packs have not been written yet. */
  readonly #unwritten = { first: new Map<ChunkId, Uint8Array>(), second: new Map<ChunkId, Uint8Array>() }
  /** The slots that reads have found damaged. */
  readonly #damaged = new Set<number>()
  /** A failed write stays in this set, so that every later flush fails too. */
  readonly #writes = new Set<Promise<void>>()
  readonly #windows = new RecentValues<Uint8Array | undefined>(WINDOWS_CACHED)
  readonly #touched = new RecentValues<undefined>(1024)
  /** The unused rest of the buffer into which short chunks are copied. */
  #slab = new Uint8Array(0)

  private constructor(target: Target, keys: Keys, random: Random) {
    this.#target = target
    this.#keys = keys
    this.#random = random
  }

  static open(target: Target, keys: Keys, random: Random): Promise<ChunkStore> {
    return settled(async () => {
      const store = new ChunkStore(target, keys, random)
      await store.#load()
      return store
    })
  }

  /** Whether a slot is in a missing part of its pack, or has been found damaged. */
  isLost(slot: number): boolean {
    return !isPresent(this.index.placeAt(slot)) || this.#damaged.has(slot)
  }

  has(id: ChunkId): boolean {
    return this.#hasIn(id, 'data') || this.#hasIn(id, 'copies')
  }

  /** The chunk is durable after the next `flush`. A vital chunk regains a copy that is known to be lost. */
  async put(content: Uint8Array, kind: 'data' | 'pages', isVital = kind === 'pages'): Promise<ChunkId> {
    assert(content.byteLength <= CHUNK_BYTES_MAX, 'a chunk is at most CHUNK_BYTES_MAX long')
    const id = this.#keys.idOf(content)
    let sealed: Uint8Array | undefined
    for (const into of isVital ? ([kind, 'copies'] as const) : [kind])
      if (!this.#hasIn(id, into)) await this.append(id, (sealed ??= this.#keys.seal(id, content)), into)
    return id
  }

  /** Adds a sealed chunk to the open pack, even if a written pack has it. */
  async append(id: ChunkId, bytes: Uint8Array, kind: ChunkClass): Promise<void> {
    const [open, sealed] = [this.#open[kind], this.#compact(bytes)]
    this.#unwrittenOf(kind).set(id, sealed)
    open.chunks.set(id, sealed)
    open.bytes += sealed.byteLength
    if (open.bytes >= PACK_BYTES || open.chunks.size >= PACK_CHUNKS_MAX) this.#startWrite(kind)
    while (this.#writes.size >= PACKS_IN_FLIGHT) await Promise.race(this.#writes)
  }

  async flush(): Promise<void> {
    for (const kind of ['data', 'pages', 'copies'] as const) this.#startWrite(kind)
    await Promise.all(this.#writes)
  }

  /** Waits for the writes in flight, whatever their result. */
  async settle(): Promise<void> {
    await allEnded(this.#writes)
  }

  /** @throws SepiolaError EBADMSG if no copy is intact. */
  async get(id: ChunkId): Promise<Uint8Array> {
    const found = await this.#readAny(id)
    if (found) return found.content
    const [slot] = this.index.find(id)
    if (slot === undefined) throw damaged('the backup', `no pack contains its chunk ${id}`)
    const { pack, offset } = this.index.placeAt(slot)
    const problem = this.#damaged.has(slot) ? 'is unreadable, or its checksum does not match' : 'is missing'
    throw damaged(packPath(pack.name), pack.sizeNow === undefined ? 'it is missing' : `the chunk at offset ${offset} ${problem}`)
  }

  /** Returns the sealed bytes of a chunk, or undefined if no copy is intact. */
  async sealed(id: ChunkId): Promise<Uint8Array | undefined> {
    return (await this.#readAny(id))?.sealed
  }

  /** Reads one copy of a chunk. @returns undefined if the copy is lost. */
  async readSlot(slot: number, id: ChunkId): Promise<{ sealed: Uint8Array; content: Uint8Array } | undefined> {
    if (this.isLost(slot)) return undefined
    const place = this.index.placeAt(slot)
    const decode = (sealed: Uint8Array | undefined) => {
      const content = sealed && this.#keys.open(id, sealed)
      return content && { sealed, content }
    }
    const extent = { path: packPath(place.pack.name), offset: place.offset, length: place.length }
    const found = decode(await this.#readWindow(place)) ?? (await readChecked(this.#target, extent, decode))
    if (!found) this.#damaged.add(slot)
    return found
  }

  /**
   * Reads a whole pack, and reads it again if anything is damaged. At a bad sector, it reads each chunk by itself.
   * @returns the sealed bytes of the intact chunks among these slots, and whether the pack's own directory is intact.
   */
  async scan(pack: Pack, slots: readonly number[]): Promise<{ intact: Map<number, Uint8Array>; hasDirectory: boolean }> {
    const [path, intact] = [packPath(pack.name), new Map<number, Uint8Array>()]
    let [rest, hasDirectory] = [slots.filter((slot) => isPresent(this.index.placeAt(slot))), false]
    for (let attempt = 0; attempt < 2 && (rest.length > 0 || (attempt > 0 && !hasDirectory)); attempt++) {
      const bytes = await readExtent(this.#target, { path, length: pack.sizeNow as number })
      const read: RangeReader = (offset, length) => bytes?.subarray(offset, offset + length) ?? this.#rangeReader(pack.name)(offset, length)
      for (const slot of rest) {
        const [id, { offset, length }] = [this.index.idAt(slot), this.index.placeAt(slot)]
        const sealed = await read(offset, length)
        const content = sealed && this.#keys.open(id, sealed)
        if (content && this.#keys.idOf(content) === id) intact.set(slot, sealed)
      }
      rest = rest.filter((slot) => !intact.has(slot))
      hasDirectory ||= pack.sizeNow === pack.size && (await readPackDirectory(read, this.#keys, pack)) !== undefined
    }
    for (const slot of intact.keys()) this.#damaged.delete(slot)
    for (const slot of rest) this.#damaged.add(slot)
    return { intact, hasDirectory }
  }

  /** Whether a pack's chunks can be found without an index file. A missing pack has none to lose. */
  async canDoWithoutIndex(pack: Pack): Promise<boolean> {
    if (pack.sizeNow !== pack.size) return pack.sizeNow === undefined
    return (await readPackDirectory(this.#rangeReader(pack.name), this.#keys, pack)) !== undefined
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
      this.newIndexFiles.push(indexPath(name))
      ;[from, chunks] = [to, 0]
    }
    for (const pack of packs) pack.isIndexed = true
  }

  #unwrittenOf(kind: ChunkClass): Map<ChunkId, Uint8Array> {
    return this.#unwritten[kind === 'copies' ? 'second' : 'first']
  }

  /** Whether the chunk has the copy that belongs in this class. */
  #hasIn(id: ChunkId, kind: ChunkClass): boolean {
    const isSuch = (slot: number): boolean => this.index.placeAt(slot).pack.isCopy === (kind === 'copies') && !this.isLost(slot)
    return this.#unwrittenOf(kind).has(id) || this.index.find(id).some(isSuch)
  }

  async #readAny(id: ChunkId): ReturnType<ChunkStore['readSlot']> {
    const sealed = this.#unwritten.first.get(id) ?? this.#unwritten.second.get(id)
    if (sealed) return { sealed, content: this.#keys.open(id, sealed) as Buffer }
    const rank = (slot: number): number => Number(this.index.placeAt(slot).pack.isCopy)
    for (const slot of this.index.find(id).sort((a, b) => rank(a) - rank(b))) {
      const found = await this.readSlot(slot, id)
      if (found) return found
    }
    return undefined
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
    this.#open[kind] = emptyPack()
    const prefix = kind === 'copies' ? COPY_PREFIX : ''
    const pack = encodePack(this.#keys, prefix + hex(this.#random.bytes(ID_BYTES)).slice(prefix.length), chunks)
    const write = this.#write(packPath(pack.name), pack.bytes).then(() => {
      this.index.add(pack, false, pack.size)
      for (const id of chunks.keys()) this.#unwrittenOf(kind).delete(id)
      this.#writes.delete(write)
    })
    write.catch(reportedElsewhere)
    this.#writes.add(write)
  }

  #rangeReader(pack: string): RangeReader {
    return (offset, length) => readExtent(this.#target, { path: packPath(pack), offset, length })
  }

  /** Returns undefined if the chunk must be read by itself. */
  async #readWindow({ pack, offset, length }: ChunkPlace): Promise<Uint8Array | undefined> {
    const within = offset % WINDOW_BYTES
    if (length >= WINDOW_BYTES / 8 || within + length > WINDOW_BYTES) return undefined
    const [start, window] = [offset - within, `${pack.name}/${offset - within}`]
    if (!this.#touched.has(window)) return this.#touched.get(window, async () => undefined)
    const load = async () => this.#rangeReader(pack.name)(start, Math.min(WINDOW_BYTES, (pack.sizeNow as number) - start))
    return (await this.#windows.get(window, load))?.subarray(within, within + length)
  }

  async #load(): Promise<void> {
    const [target, keys] = [this.#target, this.#keys]
    const report = (path: string, problem: string): void => void this.damage.set(path, damaged(path, problem).message)
    const { sizes: indexSizes } = await (await Catalog.read(target, keys)).list('index')
    const sizes = new Map((await target.list('packs')).flatMap(({ name, size }) => (isRandomName(name) ? [[name, size]] : [])))
    const indexed = new Set<string>()
    const loadIndex = async ([name, length]: [string, number]) =>
      [name, await readChecked(target, { path: indexPath(name), length }, (bytes) => decodeIndex(keys, name, bytes))] as const
    for await (const [name, packs] of mapAhead(indexSizes, 4, loadIndex)) {
      this.indexFiles.set(name, packs?.map((pack) => pack.name) ?? [])
      if (!packs) report(indexPath(name), 'its checksum does not match')
      for (const pack of packs ?? []) {
        if (!indexed.has(pack.name)) this.index.add(pack, true, sizes.get(pack.name))
        indexed.add(pack.name)
      }
    }
    await forEachLimit(this.index.packs, 16, async ({ name, size, sizeNow }) => {
      if (sizeNow === size) return
      const path = packPath(name)
      await confirmMissing(target, path, sizeNow)
      if (sizeNow === undefined) this.damage.set(path, `${path} is missing`)
      else report(path, `it has ${sizeNow} bytes instead of ${size}`)
    })

    const loadPack = async (file: TargetFile): Promise<PackDirectory | undefined> => {
      const read = () => readPackDirectory(this.#rangeReader(file.name), keys, file)
      try {
        const pack = (await read()) ?? (await read())
        if (!pack) this.unusable.push(packPath(file.name))
        return pack
      } catch (error) {
        if (!hasCode(error, 'EAGAIN') || !(await isRemoved(target, packPath(file.name)))) throw error
        return undefined
      }
    }
    const unindexed = [...sizes].flatMap(([name, size]) => (indexed.has(name) ? [] : { name, size }))
    for await (const pack of mapAhead(unindexed, 16, loadPack)) if (pack) this.index.add(pack, false, pack.size)
    for (const path of this.unusable) report(path, 'the directory at its end is missing or changed')
  }
}
