// The names of LevelDB's numbered files (db/filename.cc in its source). Logs, tables and manifests share one sequence of numbers.
import { readdirSync } from 'node:fs'

const padded = (number: number): string => String(number).padStart(6, '0')

export const logName = (log: number): string => `${padded(log)}.log`
export const tableName = (table: number): string => `${padded(table)}.ldb`
export const manifestName = (manifest: number): string => `MANIFEST-${padded(manifest)}`

/** Returns the numbers of the names that `nameOf` can produce, in ascending order. */
export function numbersIn(names: readonly string[], nameOf: (number: number) => string): number[] {
  const numbers: number[] = []
  for (const name of names) {
    const number = Number.parseInt(name.replace('MANIFEST-', ''), 10)
    if (nameOf(number) === name) numbers.push(number)
  }
  return numbers.sort((a, b) => a - b)
}

/** Returns the numbers of the logs in a store's folder, with the active log last. */
export const logNumbers = (path: string): number[] => numbersIn(readdirSync(path), logName)
