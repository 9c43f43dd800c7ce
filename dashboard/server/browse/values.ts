// Formats attribute and omap values for display: truncated, as text if possible and otherwise as hex.
import { isUtf8 } from 'node:buffer'
import type { Value } from '../../contract/browse.ts'

const TEXT_MAX = 1024
const HEX_BYTES_MAX = 48

export function shownValue(name: string, value: Uint8Array): Value {
  const size = value.length
  const head = Buffer.from(value.subarray(0, 4 * TEXT_MAX + 4))
  const text = head.toString()
  if (isUtf8(value) && !/[^\P{Cc}\t\r\n]/u.test(text))
    return { name, size, isText: true, shown: text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX).toWellFormed()}…` : text }
  const hex = head.toString('hex', 0, HEX_BYTES_MAX).replace(/..(?!$)/g, '$& ')
  return { name, size, isText: false, shown: size > HEX_BYTES_MAX ? `${hex} …` : hex }
}
