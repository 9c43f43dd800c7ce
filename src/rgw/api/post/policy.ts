// The POST policy of a form, which limits what a browser can upload and until when. A condition must allow every field.

import { jsonOrUndefined } from '../../../base/mod.ts'
import { S3Error } from '../../common/errors.ts'

/** The fields that need no condition: the signature fields and the file. */
const free = new Set(['policy', 'signature', 'x-amz-signature', 'awsaccesskeyid', 'file'])

/** Escapes that a POST policy allows and JSON does not. */
const ownEscapes: Readonly<Record<string, string>> = { '\\$': '$', '\\v': '\\u000b' }

const isRecord = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null && !Array.isArray(value)

const invalid = (reason: string): S3Error => new S3Error('InvalidPolicyDocument', `Invalid Policy: ${reason}`)
/** @param logged replaces `cause` in the log. */
const refused = (cause: string, logged = cause): S3Error =>
  new S3Error('AccessDenied', `Invalid according to Policy: ${cause}`, {}, { reason: `the form violates its POST policy: ${logged}` })

type Condition =
  | { readonly kind: 'eq' | 'starts-with'; readonly field: string; readonly value: string; readonly shown: string }
  | { readonly kind: 'range'; readonly min: number; readonly max: number }

/** The allowed range of the file size. */
export interface SizeRange {
  readonly min: number
  readonly max: number
}

function conditionOf(given: unknown): Condition[] {
  if (Array.isArray(given)) {
    if (given.some((item) => typeof item === 'object' && item !== null))
      throw invalid('Invalid Condition: arguments must be strings or numbers.')
    const [operator, field, value] = given as unknown[]
    const kind = String(operator).toLowerCase()
    if (given.length !== 3) throw invalid('Invalid Condition: wrong number of arguments.')
    if (kind === 'content-length-range') {
      const [min, max] = [Number(field), Number(value)]
      if (!Number.isSafeInteger(min) || !Number.isSafeInteger(max) || min < 0 || max < min) throw invalid('Invalid content-length-range.')
      return [{ kind: 'range', min, max }]
    }
    if (kind !== 'eq' && kind !== 'starts-with') throw invalid(`Invalid Condition: unknown operation '${String(operator)}'.`)
    if (typeof field !== 'string' || typeof value !== 'string' || !field.startsWith('$')) throw invalid('Invalid Condition.')
    return [{ kind, field: field.slice(1).toLowerCase(), value, shown: JSON.stringify(given) }]
  }
  if (!isRecord(given)) throw invalid('Invalid Simple-Condition: must be an object or an array.')
  const entries = Object.entries(given)
  if (entries.length !== 1) throw invalid('Invalid Simple-Condition: Simple-Conditions must have exactly one property specified.')
  return entries.map(([field, value]) => {
    if (typeof value !== 'string') throw invalid('Invalid Simple-Condition: value must be a string.')
    return { kind: 'eq', field: field.toLowerCase(), value, shown: JSON.stringify(['eq', `$${field}`, value]) }
  })
}

/**
 * Checks a form's fields against its policy. @param fields with `bucket` and `key` as they will be used.
 * @throws S3Error InvalidPolicyDocument, AccessDenied.
 */
export function checkPolicy(encoded: string, fields: ReadonlyMap<string, string>, nowMs: number): SizeRange {
  const text = Buffer.from(encoded, 'base64').toString('utf8')
  const document = jsonOrUndefined(text.replace(/\\./g, (pair) => ownEscapes[pair] ?? pair))
  if (!isRecord(document)) throw invalid('Invalid JSON.')
  const { expiration, conditions } = document
  if (typeof expiration !== 'string') throw invalid('Policy missing expiration.')
  const until = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/.test(expiration) ? Date.parse(expiration) : Number.NaN
  if (Number.isNaN(until)) throw invalid(`Invalid 'expiration' value: '${expiration}'`)
  if (!Array.isArray(conditions)) throw invalid('Policy missing conditions.')
  const parsed = conditions.flatMap(conditionOf)
  if (nowMs > until) throw refused('Policy expired.')

  const named = new Set<string>()
  let range: SizeRange = { min: 0, max: Number.POSITIVE_INFINITY }
  for (const condition of parsed) {
    if (condition.kind === 'range') {
      range = { min: Math.max(range.min, condition.min), max: Math.min(range.max, condition.max) }
      continue
    }
    const { kind, field, value, shown } = condition
    named.add(field)
    const given = fields.get(field) ?? ''
    // A list of types is allowed when each of them is.
    const parts = field === 'content-type' && kind === 'starts-with' ? given.split(',') : [given]
    // The value is not logged, because it can be a session token or an encryption key.
    if (!parts.every((part) => (kind === 'eq' ? part === value : part.startsWith(value))))
      throw refused(`Policy Condition failed: ${shown}`, `the field ${field} does not meet its condition`)
  }
  // The bucket is treated as a field, because a policy without it would open all of the signer's buckets. Checksums can only reject an
  // upload.
  const extra = [...fields.keys()].filter((name) => !free.has(name) && !/^x-(ignore|amz-checksum)-/.test(name) && !named.has(name))
  if (extra.length > 0) throw refused(`Extra input fields: ${extra.join(', ')}`)
  return range
}
