// Swift response formats: content negotiation between plain text, JSON and XML, and the two timestamp formats.
import type { S3Response } from '../../http/response.ts'
import type { SwiftCall } from './call.ts'
import { SwiftError } from './errors.ts'

const types = ['text/plain', 'application/json', 'application/xml', 'text/xml'] as const
export type Format = (typeof types)[number]

/** Selects the format by the `format` parameter, or by the Accept header without it. @throws SwiftError 400, 406. */
export function formatOf({ query, headers }: SwiftCall): Format {
  const named = query.get('format')?.toLowerCase()
  if (named) {
    const type = types.find((one) => one.endsWith(`/${named}`))
    if (!type) throw new SwiftError(400, 'The format parameter must be plain, json or xml.')
    return type
  }
  const weights = new Map<string, number>()
  for (const part of (headers.get('accept') || '*/*').toLowerCase().split(',')) {
    const [range = '', ...parameters] = part.split(';').map((one) => one.trim())
    weights.set(range, Number(parameters.find((one) => one.startsWith('q='))?.slice(2) ?? 1))
  }
  const weight = (type: Format): number => weights.get(type) ?? weights.get(type.replace(/\/.*/, '/*')) ?? weights.get('*/*') ?? 0
  const [best] = types
    .filter((type) => weight(type) > 0)
    .sort((a, b) => weight(b) - weight(a) || Number(weights.has(b)) - Number(weights.has(a)))
  if (!best) throw new SwiftError(406, `The Accept header must allow one of ${types.join(', ')}.`)
  return best
}

export const textResponse = (status: number, format: Format, body: string, headers: S3Response['headers'] = {}): S3Response => ({
  status,
  headers: { ...headers, 'content-type': `${format}; charset=utf-8`, 'x-content-type-options': 'nosniff' },
  body,
})

/** Formats a time for X-Timestamp. */
export const timestamp = (ms: number): string => (ms / 1000).toFixed(5)
/** Formats a time for listings: UTC with microseconds, without a zone. */
export const listedTime = (ms: number): string => new Date(ms).toISOString().replace('Z', '000')
