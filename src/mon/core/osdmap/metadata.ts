// The OSDs' stored metadata, parsed once. `status` reads the release of every OSD, so the parsing is done ahead of it, in slices.
import { fromUtf8 } from '../../../base/mod.ts'
import { SlicedWork, type Slices } from '../common/sliced.ts'
import type { OsdMetadata } from './pending.ts'

const OSDS_PER_SLICE = 500

export class MetadataCache {
  readonly #stored: (id: number) => Uint8Array | undefined
  readonly #parsed = new WeakMap<Uint8Array, OsdMetadata>()
  readonly #due = new Set<number>()
  work: SlicedWork | undefined

  constructor(stored: (id: number) => Uint8Array | undefined) {
    this.#stored = stored
  }

  get(id: number): OsdMetadata | undefined {
    const bytes = this.#stored(id)
    if (!bytes) return undefined
    let metadata = this.#parsed.get(bytes)
    if (!metadata) this.#parsed.set(bytes, (metadata = JSON.parse(fromUtf8(bytes)) as OsdMetadata))
    return metadata
  }

  /** Prepares the OSDs whose metadata may have changed. A few are left to `get`. */
  changed(ids: readonly number[]): void {
    for (const id of ids) this.#due.add(id)
    if (this.#due.size > OSDS_PER_SLICE) this.work = new SlicedWork(this.#parseDue())
  }
  *#parseDue(): Slices {
    for (const id of this.#due) {
      this.#due.delete(id)
      this.get(id)
      if (this.#due.size % OSDS_PER_SLICE === 0) yield
    }
  }
}
