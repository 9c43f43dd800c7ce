// The Prometheus text format, version 0.0.4. Samples can be added in any order, and are written by metric family.
import type { PerfLatency } from '../../../src/base/mod.ts'

export const CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8'

export type Labels = Readonly<Record<string, string | number | undefined>>
type Type = 'gauge' | 'counter' | 'untyped' | 'summary' | 'histogram'

/** `promtool check metrics` rejects these suffixes of Ceph's names for any metric type. */
const ABBREVIATED_UNIT = /_(b|ms|sec)$/

const escaped = (value: Labels[string]): string => String(value ?? '').replace(/[\\"\n]/g, (one) => (one === '\n' ? '\\n' : `\\${one}`))

export class Exposition {
  readonly #families = new Map<string, { readonly head: string; readonly samples: Map<string, number> }>()

  /** Declared as untyped if Ceph's name has a suffix that is reserved for counters and summaries. */
  gauge(name: string, help: string, labels: Labels, value: number): void {
    this.#family(name, /_(total|count)$/.test(name) ? 'untyped' : 'gauge', help)('', labels, value)
  }
  /** Declared as untyped if Ceph's name lacks the `_total` suffix. */
  counter(name: string, help: string, labels: Labels, value: number): void {
    this.#family(name, name.endsWith('_total') ? 'counter' : 'untyped', help)('', labels, value)
  }
  summary(name: string, help: string, labels: Labels, { sum, avgcount }: Omit<PerfLatency, 'avgtime'>): void {
    const add = this.#family(name, 'summary', help)
    add('_sum', labels, sum)
    add('_count', labels, avgcount)
  }
  histogram(
    name: string,
    help: string,
    labels: Labels,
    all: PerfLatency,
    buckets: readonly (readonly [le: number, count: number])[],
  ): void {
    const add = this.#family(name, 'histogram', help)
    for (const [le, count] of buckets) add('_bucket', { ...labels, le }, count)
    add('_bucket', { ...labels, le: '+Inf' }, all.avgcount)
    add('_sum', labels, all.sum)
    add('_count', labels, all.avgcount)
  }

  /** @param hasAllNames includes the names that promtool rejects. */
  text(hasAllNames: boolean): string {
    return [...this.#families]
      .filter(([name]) => hasAllNames || !ABBREVIATED_UNIT.test(name))
      .flatMap(([, { head, samples }]) => [head, ...[...samples].map(([series, value]) => `${series} ${value}\n`)])
      .join('')
  }

  /** Non-finite values are omitted, because one invalid line would fail the whole scrape. */
  #family(name: string, type: Type, help: string): (suffix: string, labels: Labels, value: number) => void {
    const family = this.#families.get(name) ?? { head: `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n`, samples: new Map() }
    this.#families.set(name, family)
    return (suffix, labels, value) => {
      const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text)}"`)
      if (Number.isFinite(value)) family.samples.set(`${name}${suffix}${pairs.length > 0 ? `{${pairs.join()}}` : ''}`, value)
    }
  }
}
