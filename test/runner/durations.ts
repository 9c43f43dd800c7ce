// The record of how long each test file and each variant took, at each size. It orders and shards the runs, and `--record` updates it.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { type BySize, SIZES, type Size } from '../support/size.ts'

const FILE = 'test/runner/durations.json'

/** Whole seconds, by the unit's name. */
export type Durations = BySize<Readonly<Record<string, number>>>

export interface Measured {
  readonly name: string
  readonly size: Size
  readonly seconds: number
}

export const readDurations = (): Durations => (existsSync(FILE) ? JSON.parse(readFileSync(FILE, 'utf8')) : {})

/** Adds new measurements to the record, and removes the units that `names` lacks. */
export function recordDurations(measured: readonly Measured[], names: readonly string[]): void {
  const before = readDurations()
  const after = SIZES.map((size) => {
    const added = measured.filter((unit) => unit.size === size).map(({ name, seconds }) => [name, Math.round(seconds)])
    const all = { ...before[size], ...Object.fromEntries(added) }
    return [size, Object.fromEntries(names.filter((name) => name in all).map((name) => [name, all[name]]))]
  })
  writeFileSync(FILE, `${JSON.stringify(Object.fromEntries(after), undefined, 2)}\n`)
}
