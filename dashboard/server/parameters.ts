// Validation of route parameters.
import { type Call, HttpError, required } from './http/route.ts'

export const optional = ({ query }: Call, name: string): string => query.get(name) ?? ''

/** Rejects an empty value: an empty key would address the bucket, and an empty prefix all keys. @throws HttpError 400. */
export function nonEmpty(call: Call, name: string): string {
  const value = required(call, name)
  if (value === '') throw new HttpError(400, `the parameter '${name}' must not be empty`)
  return value
}

/** Parses a non-negative integer, which defaults to 0. @throws HttpError 400. */
export function count(call: Call, name: string): number {
  const text = optional(call, name)
  if (!/^\d*$/.test(text) || !Number.isSafeInteger(Number(text)))
    throw new HttpError(400, `invalid value '${text}' for the parameter '${name}': expected a non-negative integer`)
  return Number(text)
}

/** @throws HttpError 400. */
export function bucketOf(call: Call): string {
  const bucket = nonEmpty(call, 'bucket')
  // The gateway would parse the rest as a key.
  if (bucket.includes('/')) throw new HttpError(400, `invalid bucket name '${bucket}': it must not contain a slash`)
  return bucket
}
