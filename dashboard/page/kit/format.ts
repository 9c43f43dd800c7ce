// Formats numbers, sizes and times for display.
import { texts } from './texts.ts'

const units = texts({ s: 's', min: 'min', h: 'h', d: 'd' }, { s: '秒', min: '分钟', h: '小时', d: '天' })
const numbers = new Intl.NumberFormat('en', { maximumFractionDigits: 2 })
const two = (n: number): string => String(n).padStart(2, '0')

/** Rounds to an integer from 100 upwards, and otherwise to three significant digits. */
export const formatNumber = (n: number): string => numbers.format(Math.abs(n) >= 100 ? Math.round(n) : Number(n.toPrecision(3)))

export function formatBytes(bytes: number): string {
  const names = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB', 'EiB']
  const power = Math.min(names.length - 1, Math.floor(Math.log2(Math.max(1, Math.abs(bytes))) / 10))
  return `${formatNumber(bytes / 1024 ** power)} ${names[power]}`
}

export function formatDuration(ms: number): string {
  if (ms < 1000) return `${formatNumber(ms)} ms`
  if (ms < 120_000) return `${ms < 10_000 ? formatNumber(ms / 1000) : Math.floor(ms / 1000)} ${units.s}`
  if (ms < 7_200_000) return `${Math.floor(ms / 60_000)} ${units.min}`
  return ms < 172_800_000 ? `${Math.floor(ms / 3_600_000)} ${units.h}` : `${Math.floor(ms / 86_400_000)} ${units.d}`
}

/** Formats the time of day in the user's time zone. */
export function formatTime(at: number | string): string {
  const date = new Date(at)
  return `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}`
}

export function formatDate(at: number | string): string {
  const date = new Date(at)
  return `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())} ${formatTime(at)}`
}
