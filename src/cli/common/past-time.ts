// Parses a flag that names a past time.
import { UsageError } from './io.ts'

const UNIT_SECONDS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400, w: 604_800 }
const AGO = /^(\d{1,9}) ?(s|m|h|d|w|(?:sec|second|min|minute|hour|day|week)s?) ago$/

function isoMs(text: string): number {
  const iso = text.replace(' ', 'T')
  if (!/^\d{4}-\d\d-\d\d(?:T|$)/.test(iso)) return Number.NaN
  // Date.parse reads February 30 as a day in March.
  if (new Date(iso.slice(0, 10)).getUTCDate() !== Number(iso.slice(8, 10))) return Number.NaN
  return Date.parse(iso.length <= 10 || /(?:Z|[+-]\d\d:?\d\d)$/.test(iso) ? iso : `${iso}Z`)
}

/** A time without a zone is in UTC, as are the times that the commands print. @throws UsageError. */
export function pastTimeOf(flag: string, text: string, nowMs = Date.now()): number {
  const [, count, unit = ''] = AGO.exec(text) ?? []
  const ms = count ? Math.max(0, nowMs - Number(count) * (UNIT_SECONDS[unit.charAt(0)] ?? Number.NaN) * 1000) : isoMs(text)
  if (!Number.isNaN(ms)) return ms
  throw new UsageError(`invalid value '${text}' for --${flag}: expected a time such as 2027-01-31T02:30:00Z or '10m ago'`)
}
