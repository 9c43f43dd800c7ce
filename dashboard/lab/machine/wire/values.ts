// Formats decoded values for display: PGs and versions in Ceph's notation, bytes as text or hex. Omits empty values and truncates long
// ones.
import { errorCodeOf, fromUtf8 } from '../../../../src/base/mod.ts'
import type { LabValue } from '../../../../src/lab-contract/types.ts'

const BYTES_MAX = 64
const TEXT_MAX = 400
const ITEMS_MAX = 16

type Numbers<Field extends string> = { readonly [F in Field]?: number | null } | null | undefined

export const pgText = (pg: Numbers<'pool' | 'seed'>): string => `${pg?.pool ?? 0}.${(pg?.seed ?? 0).toString(16)}`
export const versionText = (at: Numbers<'epoch' | 'version'>): string => `${at?.epoch ?? 0}'${at?.version ?? 0}`
export const resultText = (result: number): string => (result < 0 ? errorCodeOf(result) : 'ok')
export const cutShort = (text: string): string => (text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX)}…` : text)

/** The name of a number in a table of the protocol. */
export function nameIn(table: Readonly<Record<string, number>>, code: number | null | undefined): string {
  return Object.keys(table).find((name) => table[name] === code) ?? String(code)
}

export function bytesText(bytes: Uint8Array): string {
  if (bytes.length === 0) return ''
  const isCut = bytes.length > BYTES_MAX
  const first = bytes.subarray(0, BYTES_MAX)
  // Truncation may split a character.
  const text = isCut ? fromUtf8(first).slice(0, -1) : fromUtf8(first)
  const shown = /[\p{Cc}\ufffd]/u.test(text) ? `0x${Buffer.from(first).toString('hex')}` : text
  return isCut ? `${shown}… (${bytes.length} B)` : shown
}

export function fieldsOf(body: object): Record<string, LabValue> {
  const entries = body instanceof Map ? [...body] : Object.entries(body)
  const isEmpty = (value: LabValue): boolean => value === '' || (typeof value === 'object' && Object.keys(value).length === 0)
  return Object.fromEntries(entries.map(([name, value]) => [name, shown(value)] as const).filter(([, value]) => !isEmpty(value)))
}

function shown(value: unknown): LabValue {
  if (typeof value === 'number' || typeof value === 'boolean') return value
  if (typeof value !== 'object' || value === null) return cutShort(String(value ?? ''))
  if (value instanceof Uint8Array) return bytesText(value)
  if (Array.isArray(value)) {
    const more = value.length - ITEMS_MAX
    return [...value.slice(0, ITEMS_MAX).map(shown), ...(more > 0 ? [`… +${more}`] : [])]
  }
  const fields = fieldsOf(value)
  const shape = Object.keys(fields).join()
  return shape === 'pool,seed' ? pgText(value) : shape === 'epoch,version' ? versionText(value) : fields
}
