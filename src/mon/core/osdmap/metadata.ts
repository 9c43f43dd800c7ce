// The OSDs' stored metadata, parsed once, and the OSDs that run each release. `status` needs the releases, so they follow each new map
// ahead of it, in slices.
import { fromUtf8 } from '../../../base/mod.ts'
import { SlicedWork, type Slices } from '../common/sliced.ts'
import type { OsdMetadata } from './pending.ts'

const OSDS_PER_SLICE = 500

export interface MetadataSource {
  stored(id: number): Uint8Array | undefined
  isDestroyed(id: number): boolean
}

export class MetadataCache {
  readonly #source: MetadataSource
  readonly #parsed = new WeakMap<Uint8Array, OsdMetadata>()
  readonly #due = new Set<number>()
  readonly #osdsByRelease = new Map<string, Set<number>>()
  work: SlicedWork | undefined

  constructor(source: MetadataSource) {
    this.#source = source
  }

  get(id: number): OsdMetadata | undefined {
    const bytes = this.#source.stored(id)
    if (!bytes) return undefined
    let metadata = this.#parsed.get(bytes)
    if (!metadata) this.#parsed.set(bytes, (metadata = JSON.parse(fromUtf8(bytes)) as OsdMetadata))
    return metadata
  }

  /** Returns one OSD of each release. OSDs that have never booted or have been destroyed have no release. */
  sampleOfReleases(): number[] {
    new SlicedWork(this.#readDue()).finish()
    return [...this.#osdsByRelease.values()].map(([id]) => id as number)
  }

  /** Notes the OSDs whose entry in the map has changed, as it does with every boot. A few are left to the next query. */
  changed(ids: readonly number[]): void {
    for (const id of ids) this.#due.add(id)
    if (this.#due.size > OSDS_PER_SLICE) this.work = new SlicedWork(this.#readDue())
  }
  *#readDue(): Slices {
    for (const id of this.#due) {
      this.#due.delete(id)
      this.#noteRelease(id)
      if (this.#due.size % OSDS_PER_SLICE === 0) yield
    }
  }
  #noteRelease(id: number): void {
    const metadata = this.#source.isDestroyed(id) ? undefined : this.get(id)
    const release = metadata && JSON.stringify([metadata['ceph_version_short'], metadata['sepiola_format']])
    for (const [other, osds] of this.#osdsByRelease)
      if (other !== release && osds.delete(id) && osds.size === 0) this.#osdsByRelease.delete(other)
    if (release) this.#osdsByRelease.set(release, (this.#osdsByRelease.get(release) ?? new Set<number>()).add(id))
  }
}
