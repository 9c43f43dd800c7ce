// The entries of a schedule, in Ceph's text forms, and the times at which they are due. Times without an offset are in UTC.
import { SepiolaError } from '../../base/mod.ts'

export interface ScheduleEntry {
  readonly interval: string
  readonly start_time: string | null
}

const MINUTE_MS = 60_000
const MINUTES_OF = { d: 1440, h: 60, m: 1 } as const
const TIME = /^(?:\d{4}-\d\d-\d\d[T ])?([01]?\d|2[0-3]):([0-5]\d)(?::[0-5]\d)?(Z|[+-](?:[01]\d|2[0-3]):?[0-5]\d)?$/

function intervalMinutes(text: string): number {
  const [, count, unit] = /^(\d{1,7})([dhm]?)$/.exec(text) ?? []
  if (!Number(count)) throw new SepiolaError('EINVAL', `Invalid interval (${text}): expected a positive number with the unit d, h or m`)
  return Number(count) * MINUTES_OF[(unit || 'm') as keyof typeof MINUTES_OF]
}

/** @returns the canonical text, and the minutes after midnight in UTC. */
function parseStart(text: string): { text: string; minutes: number } {
  const [, hour, minute, zone] = TIME.exec(text) ?? []
  if (hour === undefined) throw new SepiolaError('EINVAL', `Invalid start time ${text}: expected HH:MM or HH:MM+HH:MM`)
  const offset = zone === 'Z' ? '+00:00' : zone && `${zone.slice(0, 3)}:${zone.slice(-2)}`
  const offsetMinutes = offset ? Number(`${offset[0]}1`) * (Number(offset.slice(1, 3)) * 60 + Number(offset.slice(4))) : 0
  return { text: `${hour.padStart(2, '0')}:${minute}:00${offset ?? ''}`, minutes: Number(hour) * 60 + Number(minute) - offsetMinutes }
}

/** Returns the canonical form, in which equal entries have equal texts. @throws SepiolaError EINVAL. */
export function parseEntry(interval: string, startTime: string | null | undefined): ScheduleEntry {
  const minutes = intervalMinutes(interval)
  const [unit, size] = Object.entries(MINUTES_OF).find(([, one]) => minutes % one === 0) as [string, number]
  return { interval: `${minutes / size}${unit}`, start_time: startTime ? parseStart(startTime).text : null }
}

export const isSameEntry = (a: ScheduleEntry, b: ScheduleEntry): boolean => a.interval === b.interval && a.start_time === b.start_time

/** Returns the first time after `afterMs` at which an entry is due. Intervals count from the start time on 1 January 1970, as in Ceph. */
export function nextDueMs(entries: readonly ScheduleEntry[], afterMs: number): number {
  const times = entries.map(({ interval, start_time }) => {
    const periodMs = intervalMinutes(interval) * MINUTE_MS
    const startMs = start_time === null ? 0 : parseStart(start_time).minutes * MINUTE_MS
    return startMs + (Math.floor((afterMs - startMs) / periodMs) + 1) * periodMs
  })
  return Math.min(...times)
}
