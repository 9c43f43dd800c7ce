// Monitor metadata: the host and version of each monitor (`ceph mon metadata`). Monitors exchange it when one joins the quorum. It is kept
// in memory, and describes the last process instance of each monitor that was in quorum.
import { fromUtf8, utf8, versionMetadata } from '../../../base/mod.ts'
import type { Command, MonContext, MonService } from '../common/service.ts'

export type Metadata = Readonly<Record<string, string>>
interface MetadataEntry {
  /** The wall-clock start time of that process instance. A later instance takes precedence. */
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
    if (!this.#known.has(name)) this.#known.set(name, { sinceMs: nowMs, metadata: { ...machine, ...versionMetadata(context.options) } })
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

  /** Returns undefined if that monitor has not been in quorum with any monitor that is running now. */
  metadata(name: string): Metadata | undefined {
    return this.#known.get(name)?.metadata
  }
}
