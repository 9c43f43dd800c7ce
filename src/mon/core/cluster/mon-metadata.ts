// Metadata of the monitors: the host and version of each (`ceph mon metadata`). Each knows its own; a monitor that joins the quorum tells the others and
// is told by them. Kept in memory: what comes of a monitor is from its last life in quorum.
import { fromUtf8, utf8, versionMetadata } from '../../../base/mod.ts'
import type { Command, MonContext, MonService } from '../common/service.ts'

export type Metadata = Readonly<Record<string, string>>
interface MetadataEntry {
  /** Wall clock when that life of it began: a later one counts. */
  readonly sinceMs: number
  readonly metadata: Metadata
}
const TEXT_CHARS_MAX = 1024

export class MonMetaService implements MonService {
  readonly name = 'monmeta'
  /** Filled by the command module. */
  commands: readonly Command[] = []
  readonly #known = new Map<string, MetadataEntry>()

  refresh(_store: unknown, context: MonContext): void {
    const { name, nowMs, machine } = context
    if (!this.#known.has(name)) this.#known.set(name, { sinceMs: nowMs, metadata: { ...machine, ...versionMetadata } })
  }
  hasPending(): boolean {
    return false
  }
  takePending(): [] {
    return []
  }

  exportMemory(): Uint8Array {
    return utf8(JSON.stringify(Object.fromEntries(this.#known)))
  }
  importMemory(bytes: Uint8Array, { name: own, mons }: MonContext): void {
    const told = JSON.parse(fromUtf8(bytes)) as Record<string, MetadataEntry>
    for (const { name } of mons) {
      const news = Object.hasOwn(told, name) ? told[name] : undefined
      if (name === own || !news || news.sinceMs <= (this.#known.get(name)?.sinceMs ?? -1)) continue
      const metadata = Object.entries(news.metadata).map(([key, value]) => [key, String(value).slice(0, TEXT_CHARS_MAX)])
      this.#known.set(name, { sinceMs: news.sinceMs, metadata: Object.fromEntries(metadata) as Metadata })
    }
  }

  /** undefined: it has not been in quorum with any monitor that is there now. */
  metadata(name: string): Metadata | undefined {
    return this.#known.get(name)?.metadata
  }
}
