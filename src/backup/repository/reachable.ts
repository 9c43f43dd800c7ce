// Reachable: follows the sections of backups to their chunks, and finds the sections that need a missing or damaged chunk.
import { isDamage } from '../errors.ts'
import type { ChunkId } from '../section.ts'
import type { ChunkStore } from './chunk-store.ts'
import type { Manifest } from './repository.ts'
import { decodePage } from './tree.ts'

export const Mark = { unused: 0, data: 1, page: 2, brokenPage: 3, damaged: 4 } as const

export class Reachable {
  /** The mark of each slot of the index. */
  readonly marks: Uint8Array
  readonly #store: ChunkStore
  readonly #signal: AbortSignal

  constructor(store: ChunkStore, signal: AbortSignal) {
    this.#store = store
    this.#signal = signal
    this.marks = new Uint8Array(store.index.slotCount)
  }

  /** Marks a backup's chunks. A page that backups share is read once. @returns the names of the sections that cannot be restored. */
  async follow({ sections }: Manifest): Promise<string[]> {
    const broken: string[] = []
    for (const { name, root } of sections) if (root !== undefined && !(await this.#page(root))) broken.push(name)
    return broken
  }

  #data(id: ChunkId): boolean {
    const slot = this.#store.index.find(id)
    if (slot === undefined || this.marks[slot] === Mark.damaged) return false
    this.marks[slot] ||= Mark.data
    return true
  }

  async #page(id: ChunkId): Promise<boolean> {
    this.#signal.throwIfAborted()
    const slot = this.#store.index.find(id)
    const mark = slot === undefined ? undefined : this.marks[slot]
    if (mark === Mark.page || mark === Mark.brokenPage) return mark === Mark.page
    const bytes = await this.#store.get(id).catch((error: unknown) => {
      if (!isDamage(error)) throw error
    })
    if (!bytes || slot === undefined) return false
    const { level, entries } = decodePage(bytes)
    let isWhole = true
    for (const { chunks } of entries)
      for (const chunk of chunks) if (!(level > 0 ? await this.#page(chunk) : this.#data(chunk))) isWhole = false
    this.marks[slot] = isWhole ? Mark.page : Mark.brokenPage
    return isWhole
  }
}
