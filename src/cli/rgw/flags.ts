// The flags that several `radosgw-admin` commands have.
import type { Flag } from '../common/declaration.ts'

export type Range = readonly [min: number, max: number]
type AdminFlag = Flag & {
  /** The value is an integer in this range. */
  readonly range?: Range
  /** The value is true or false. */
  readonly isBoolean?: boolean
}
export type AdminFlags = Readonly<Record<string, AdminFlag>>

export const LIMIT: Range = [-1, 1_000_000]
export const CONCURRENCY_RANGE: Range = [1, 1000]

export const UID = { value: 'UID', help: 'the user ID' }
export const ACCESS_KEY = { value: 'A', help: 'the access key ID (default: a random key)' }
export const SECRET_KEY = { value: 'S', help: 'the secret key (default: a random key)' }
export const MAX_BUCKETS = {
  value: 'N',
  range: LIMIT,
  help: 'the maximum number of buckets that it can own; 0 means no limit, and -1 allows no new bucket',
}
export const CAPS = { value: 'CAPS', help: 'the capabilities, such as "users=read; roles=*"' }
export const ACCOUNT_ID = { value: 'ID', help: 'the account ID: 12 digits, or RGW and 17 digits' }
export const PATH = { value: 'PATH', help: 'the path in the ARN (default: /)' }
export const ACCOUNT_NAME = { value: 'NAME', help: 'the account name' }
export const TENANT = {
  value: 'TENANT',
  help: 'the tenant of the user or bucket; --uid TENANT$UID and --bucket TENANT/BUCKET also name it',
}
export const PATH_PREFIX = { value: 'PATH', help: 'list only the entries whose path begins with this prefix' }
export const FIX = { help: 'repair the problems that are found' }
export const SYNC_STATS = { help: 'ignored; the statistics are always current' }
export const BUCKET = { value: 'BUCKET', help: 'the bucket name' }
export const MAX_ENTRIES = { value: 'N', range: [1, 1_000_000], help: 'the maximum number of objects to list (default: 1000)' } as const
export const OBJECT = { value: 'KEY', help: 'the object key' }

/** Adds to the help of a flag how it relates to another flag. */
export const withNote = <F extends { readonly help: string }>(flag: F, note: string): F => ({ ...flag, help: `${flag.help}; ${note}` })
