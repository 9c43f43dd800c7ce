// The options of one process: what each is now, and who said so. The last of these that names an option counts, by Ceph's words:
//   default      the options table
//   file         start-up arguments
//   mon          the monitors' central configuration
//   override     what this process was told by itself (`tell DAEMON config set`); gone with it
import { type OptionName, optionNames, optionSpecs, parseOption, parseStoredOption, type ValueOf } from './options.ts'

type Value = number | string | boolean
export type OptionSource = 'file' | 'mon' | 'override'
const sources: readonly OptionSource[] = ['file', 'mon', 'override']

const defaults: readonly (readonly [OptionName, Value])[] = optionNames.map((name) => [name, optionSpecs[name].default])

export class Options {
  readonly #bySource: Readonly<Record<OptionSource, Map<OptionName, Value>>> = { file: new Map(), mon: new Map(), override: new Map() }
  /** What counts, of all: `get` is on the way of every operation. */
  readonly #values = new Map<OptionName, Value>(defaults)
  readonly #watchers = new Set<(name: OptionName) => void>()

  constructor(initial: Readonly<Record<string, unknown>> = {}) {
    for (const [name, value] of Object.entries(initial)) this.set(name, value)
  }

  get<N extends OptionName>(name: N): ValueOf<N> {
    return this.#values.get(name) as ValueOf<N>
  }

  /** Sets from a value or its text. @throws OptionError for an unknown name or a value out of type or bounds. */
  set(name: string, value: unknown, source: OptionSource = 'file'): void {
    const parsed = source === 'override' ? parseOption(name, value) : parseStoredOption(name, value)
    this.#bySource[source].set(name as OptionName, parsed)
    this.#recompute(name as OptionName)
  }
  /** Takes back what a source said. */
  unset(name: string, source: OptionSource = 'file'): void {
    if (this.#bySource[source].delete(name as OptionName)) this.#recompute(name as OptionName)
  }

  /** The central configuration as it is now: what it no longer names is as it was without it. `refused` hears of what is not valid here. */
  configure(values: Readonly<Record<string, string>>, refused: (name: string, why: string) => void): void {
    for (const name of [...this.#bySource.mon.keys()]) if (!Object.hasOwn(values, name)) this.unset(name, 'mon')
    for (const [name, value] of Object.entries(values)) {
      try {
        this.set(name, value, 'mon')
      } catch (error) {
        refused(name, (error as Error).message)
      }
    }
  }

  /** Each option that some source names: what they say, and what counts. */
  diff(): Record<string, Partial<Record<OptionSource | 'default' | 'final', Value>>> {
    const named = optionNames.filter((name) => sources.some((source) => this.#bySource[source].has(name)))
    return Object.fromEntries(
      named.map((name) => {
        const said = sources.flatMap((source) => (this.#bySource[source].has(name) ? [[source, this.#bySource[source].get(name)]] : []))
        return [name, { default: optionSpecs[name].default, ...Object.fromEntries(said), final: this.get(name) }]
      }),
    )
  }

  #recompute(name: OptionName): void {
    const before = this.get(name)
    const source = sources.findLast((one) => this.#bySource[one].has(name))
    this.#values.set(name, source === undefined ? optionSpecs[name].default : (this.#bySource[source].get(name) as Value))
    if (this.get(name) !== before) for (const watcher of this.#watchers) watcher(name)
  }

  onChange(watcher: (name: OptionName) => void): () => void {
    this.#watchers.add(watcher)
    return () => this.#watchers.delete(watcher)
  }
}
