// The recorded results in test/corpus/mon/shapes. A file has one line for each step: its id, the arguments that were sent, and the outcome.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Result, Results } from './session.ts'

/** The releases of Ceph that Sepiola is compared with, oldest first. */
export const RELEASES = [16, 20] as const
export type Release = (typeof RELEASES)[number]
/** 'sepiola' has the shapes that Sepiola's own clients have been given so far. */
type Source = Release | 'sepiola'

const fileOf = (source: Source): string =>
  join(import.meta.dirname, '../corpus/mon/shapes', source === 'sepiola' ? 'sepiola.jsonl' : `ceph-${source}.jsonl`)

export function readRecording(source: Source): Results {
  const lines = readFileSync(fileOf(source), 'utf8').trimEnd().split('\n')
  return new Map(lines.map((line) => JSON.parse(line) as [string, Result | null]))
}
export function writeRecording(source: Source, results: Results): void {
  writeFileSync(fileOf(source), [...results].map((entry) => `${JSON.stringify(entry)}\n`).join(''))
}
