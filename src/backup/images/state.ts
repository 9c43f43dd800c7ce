// ImageState: reads a snapshot or the head of an image from a backup, including the data that it inherits.
import { EMPTY_BYTES, range } from '../../base/mod.ts'
import { mapExtent, objectBytes, objectCount, objectToFile } from '../../librados/mod.ts'
import { damaged } from '../errors.ts'
import { readObject } from '../object-data.ts'
import { jsonIn, numberIn, numberKey, objectIn } from '../records.ts'
import type { BackupRecord, ChunkReader, SectionReader } from '../section.ts'
import type { StateRecord } from './types.ts'

export class ImageState {
  readonly record: StateRecord
  readonly parent: ImageState | undefined
  readonly #chunks: ChunkReader
  readonly #section: SectionReader

  private constructor(chunks: ChunkReader, section: SectionReader, record: StateRecord, parent: ImageState | undefined) {
    this.#chunks = chunks
    this.#section = section
    this.record = record
    this.parent = parent
  }

  static async open(chunks: ChunkReader, sections: ReadonlyMap<string, SectionReader>, name: string): Promise<ImageState> {
    const section = sections.get(name)
    const found = await section?.get(EMPTY_BYTES)
    if (!section || !found) throw damaged('the backup', `it has no section ${name}`)
    const record = jsonIn<StateRecord>(found)
    return new ImageState(chunks, section, record, record.parent && (await ImageState.open(chunks, sections, record.parent.section)))
  }

  /** Yields the numbers of the objects that may differ from another state of the same image, or from zeros. */
  async *differences(before: ImageState | undefined): AsyncGenerator<number> {
    const { layout, size, parent } = this.record
    const earlier = before?.record
    // Beyond the smaller size, and wherever the inheritance differs, equal records do not imply equal content.
    const overlap = Math.max(parent?.overlap ?? 0, earlier?.parent?.overlap ?? 0)
    const isSameParent = parent?.section === earlier?.parent?.section && parent?.overlap === earlier?.parent?.overlap
    const inherited = isSameParent ? 0 : objectCount(layout, Math.min(overlap, size))
    yield* range(0, inherited)
    const isCandidate = ({ key }: BackupRecord): boolean => key.byteLength > 0 && numberIn(key) >= inherited
    for await (const record of this.#section.records()) {
      if (!isCandidate(record)) continue
      const other = before && (await before.#section.get(record.key))
      const n = numberIn(record.key)
      const isSame =
        other &&
        earlier &&
        other.chunks.join() === record.chunks.join() &&
        objectBytes(layout, n, size) <= objectBytes(layout, n, earlier.size)
      if (!isSame) yield n
    }
    for await (const record of before ? before.#section.records() : [])
      if (isCandidate(record) && !(await this.#section.get(record.key))) yield numberIn(record.key)
  }

  /** Yields the numbers of the objects that are not inherited. */
  async *ownObjects(): AsyncGenerator<number> {
    for await (const { key } of this.#section.records()) if (key.byteLength > 0) yield numberIn(key)
  }

  /** Returns an object's content with the full object size, or undefined if it is all zeros. */
  async content(objectNo: number): Promise<Buffer | undefined> {
    const record = await this.#section.get(numberKey(objectNo))
    if (!record) return this.inherited(objectNo)
    const { layout, size } = this.record
    const content = Buffer.alloc(layout.objectSize)
    for await (const { offset, data } of readObject(this.#chunks, objectIn(record))) content.set(data, offset)
    return content.fill(0, objectBytes(layout, objectNo, size))
  }

  /** Returns the content that an object would have if it were absent. */
  async inherited(objectNo: number): Promise<Buffer | undefined> {
    const { layout, size, parent } = this.record
    if (!parent || !this.parent) return undefined
    const length = objectBytes(layout, objectNo, Math.min(parent.overlap, size))
    const copies = objectToFile(layout, objectNo, 0, length).flatMap((extent) =>
      mapExtent((this.parent as ImageState).record.layout, extent.offset, extent.length).flatMap(({ objectNo: source, pieces }) =>
        pieces.map(({ offset, length, at }) => ({ source, offset, length, at: extent.at + at })),
      ),
    )
    let content: Buffer | undefined
    for (const [source, pieces] of Map.groupBy(copies, (copy) => copy.source)) {
      const from = await this.parent.content(source)
      if (from)
        for (const { offset, length, at } of pieces) from.copy((content ??= Buffer.alloc(layout.objectSize)), at, offset, offset + length)
    }
    return content
  }
}
