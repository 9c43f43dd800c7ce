// Checked parameters of routes.
import { type Call, HttpError, required } from './http/route.ts'

export const optional = ({ query }: Call, name: string): string => query.get(name) ?? ''

/** An empty key would mean its bucket, and an empty prefix all keys. @throws HttpError 400. */
export function nonEmpty(call: Call, name: string): string {
  const value = required(call, name)
  if (value === '') throw new HttpError(400, `the parameter '${name}' is empty`)
  return value
}

/** 0 where it is absent. @throws HttpError 400. */
export function count(call: Call, name: string): number {
  const text = optional(call, name)
  if (!/^\d*$/.test(text) || !Number.isSafeInteger(Number(text))) throw new HttpError(400, `${name} is a whole number, not '${text}'`)
  return Number(text)
}
