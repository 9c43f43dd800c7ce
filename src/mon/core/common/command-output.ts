// Helpers for command results and arguments. Output is plain text in Ceph's format, or JSON with Ceph's field names.
import { type ErrorCode, negativeErrno } from '../../../base/mod.ts'
import type { CommandRequest, CommandResult } from './service.ts'

/**
 * The commands whose output must be written byte for byte, without a trailing newline: `osd getcrushmap > map`, `auth get-key client.x |
 * base64`.
 */
export const verbatimCommands: ReadonlySet<string> = new Set([
  'osd getcrushmap',
  'osd getmap',
  'mon getmap',
  'config-key get',
  'auth get-key',
  'auth print-key',
  'auth print_key',
])

export const wantsJson = (request: CommandRequest): boolean => request.args.format === 'json' || request.args.format === 'json-pretty'

export function answer(request: CommandRequest, json: unknown, plain: string | (() => string), outs = ''): CommandResult {
  if (request.args.format === 'json-pretty') return { rc: 0, outs, out: JSON.stringify(json, undefined, 4) }
  if (request.args.format === 'json') return { rc: 0, outs, out: JSON.stringify(json) }
  return { rc: 0, outs, out: typeof plain === 'string' ? plain : plain() }
}

export const failure = (code: ErrorCode, outs: string): CommandResult => ({ rc: negativeErrno(code), outs, out: '' })
/** Returns a successful result that is sent once the pending changes are committed. */
export const committed = (outs: string, out: string | Uint8Array = ''): CommandResult => ({ rc: 0, outs, out, afterCommit: true })

/** A string argument; undefined when it is not given. */
export function textArg(request: CommandRequest, name: string): string | undefined {
  const value = request.args[name]
  return value === undefined || value === null ? undefined : String(value)
}
/** A list argument ("rest*"), given as a list or as one word. */
export function listArg(request: CommandRequest, name: string): string[] {
  const value = request.args[name]
  if (value === undefined || value === null) return []
  return Array.isArray(value) ? value.map(String) : [String(value)]
}
/** Returns a non-negative integer argument: undefined if it is missing, NaN if it is invalid. */
export function countArg(request: CommandRequest, name: string): number | undefined {
  const text = textArg(request, name)
  if (text === undefined) return undefined
  return /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN
}

const SECONDS_OF: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400, w: 604_800 }
/** Parses a duration such as 90 (seconds), 10m or 2h. Returns undefined if the text is invalid. */
export function durationMs(text: string): number | undefined {
  const found = /^(\d{1,6})([smhdw]?)$/.exec(text)
  return found ? Number(found[1]) * (SECONDS_OF[found[2] || 's'] as number) * 1000 : undefined
}

/** Columns as wide as their widest cell; the last one is not padded. */
export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const all = [header, ...rows]
  const widths = header.map((_, column) => Math.max(...all.map((row) => (row[column] ?? '').length)))
  return all.map((row) => row.map((cell, i) => (i === row.length - 1 ? cell : cell.padEnd(widths[i] as number))).join('  ')).join('\n')
}
