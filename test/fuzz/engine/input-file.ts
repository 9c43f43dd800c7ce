// An input as a file: JSON with bytes in base64, compressed if its name ends with .gz.
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'

export function formatInput(input: unknown): string {
  return JSON.stringify(input, function (this: Record<string, unknown>, key, value: unknown) {
    const original = this[key]
    return original instanceof Uint8Array ? { $bytes: Buffer.from(original).toString('base64') } : value
  })
}

export function readInput(file: string): unknown {
  const bytes = readFileSync(file)
  return JSON.parse(String(file.endsWith('.gz') ? gunzipSync(bytes) : bytes), (_key, value) =>
    typeof value?.$bytes === 'string' ? Buffer.from(value.$bytes, 'base64') : value,
  )
}
