// Prometheus' text format, version 0.0.4. Samples come in any order, and are written family by family.
import type { PerfLatency } from '../../../src/base/mod.ts'

export const CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8'

export type Labels = Readonly<Record<string, string | number | undefined>>
type Type = 'gauge' | 'counter' | 'untyped' | 'summary' | 'histogram'

/** `promtool check metrics` refuses these endings of Ceph's names, whatever their type. */
const ABBREVIATED_UNIT = /_(b|ms|sec)$/

const escaped = (value: Labels[string]): string => String(value ?? '').replace(/[\\"\n]/g, (one) => (one === '\n' ? '\\n' : `\\${one}`))

export class Exposition {
  readonly #families = new Map<string, { readonly head: string; readonly samples: Map<string, number> }>()

  /** It is declared untyped where Ceph's name ends as only that of a counter or a summary may. */
  gauge(name: string, help: string, labels: Labels, value: number): void {
    this.#family(name, /_(total|count)$/.test(name) ? 'untyped' : 'gauge', help)('', labels, value)
  }
  /** It is declared untyped where Ceph's name lacks the ending of a counter. */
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

  /** @param hasAllNames with those that the linter refuses. */
  text(hasAllNames: boolean): string {
    return [...this.#families]
      .filter(([name]) => hasAllNames || !ABBREVIATED_UNIT.test(name))
      .flatMap(([, { head, samples }]) => [head, ...[...samples].map(([series, value]) => `${series} ${value}\n`)])
      .join('')
  }

  /** One bad line would cost the whole scrape, so what is no number is left out. */
  #family(name: string, type: Type, help: string): (suffix: string, labels: Labels, value: number) => void {
    const family = this.#families.get(name) ?? { head: `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n`, samples: new Map() }
    this.#families.set(name, family)
    return (suffix, labels, value) => {
      const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text)}"`)
      if (Number.isFinite(value)) family.samples.set(`${name}${suffix}${pairs.length > 0 ? `{${pairs.join()}}` : ''}`, value)
    }
  }
}
