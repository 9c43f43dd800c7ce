// The acknowledged writes with their times, which determine the data that must survive a power cut.
import { readFileSync } from 'node:fs'
import type { Change } from './content.ts'

export interface AcknowledgedChange extends Change {
  readonly begunAt: number
  readonly at: number
}

/** Nanoseconds of the clock that record.c reads. */
export const now = (): number => Number(process.hrtime.bigint())

export function readAcknowledged(file: string): AcknowledgedChange[] {
  const lines = readFileSync(file, 'utf8').split('\n')
  return lines.filter((line) => line.endsWith('}')).map((line) => JSON.parse(line) as AcknowledgedChange)
}

/** The last change of each key that was acknowledged by then. The next change may have been in flight. */
export function promisedAt(acknowledged: readonly AcknowledgedChange[], moment: number): Change[] {
  const last = new Map<string, Change>()
  for (const { at, api, key, version } of acknowledged) if (at <= moment) last.set(key, { api, key, version })
  return [...last.values()]
}
