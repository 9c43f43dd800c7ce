// The content of the written data, derived from a key and a version so that the checker can recompute it.
import { createHash } from 'node:crypto'
import { largeVersion, VERSIONS_PER_LIFE, versionedContent } from './large.ts'

export const smallApis = ['rados', 'ec', 's3', 'fs', 'rbd', 'mon'] as const
/** Objects of 1 to 16 MiB: in a pool with a single copy, in an erasure-coded pool, and in a versioned bucket. */
export const largeApis = ['large', 'large-ec', 'versions'] as const
export const apiNames = [...smallApis, ...largeApis] as const
/** A server has one OSD and no metadata server. */
export const serverApis = ['rados', 's3', 'rbd', 'mon', 'large', 'versions'] as const
export type ApiName = (typeof apiNames)[number]
export const isLarge = (api: ApiName): api is (typeof largeApis)[number] => (largeApis as readonly string[]).includes(api)

/** A key's change: to the content of this version, or away. */
export interface Change {
  readonly api: ApiName
  readonly key: string
  readonly version: number
}
/** Every fifth version of a key is that it is gone. Blocks of an image, and files (whose removal nothing makes durable), only ever change. */
export const isRemoval = ({ api, version }: Change): boolean =>
  version % VERSIONS_PER_LIFE === VERSIONS_PER_LIFE - 1 && api !== 'rbd' && api !== 'fs'

export const BLOCK_BYTES = 4096
const sizes: Readonly<Record<(typeof smallApis)[number], readonly number[]>> = {
  rados: [100, 3000, 40_000],
  ec: [100, 9000, 50_000],
  s3: [50, 5000, 100_000],
  fs: [10, 4096, 70_000],
  rbd: [BLOCK_BYTES],
  mon: [3000, 50_000],
}
/** Two keys of the unversioned bucket, of which one changes, are large enough for a server to stage and lease them. */
const STAGED = { keys: ['s3-0-0', 's3-0-n0'], sizes: [600_000, 1_100_000] }
const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex')

export function contentOf({ api, key, version }: Change): Buffer {
  if (isLarge(api)) return api === 'versions' ? versionedContent(key, version) : largeVersion(key, version).content
  const own = STAGED.keys.includes(key) ? STAGED.sizes : sizes[api]
  const hash = sha256(`${key} ${version}`)
  const size = own[(version + key.charCodeAt(key.length - 1)) % own.length] as number
  return Buffer.from(`${key} ${version} `.padEnd(40, '.') + hash.repeat(Math.ceil(size / 64))).subarray(0, Math.max(size, 40))
}
/** How a report calls what was found. */
export const describe = (bytes: Uint8Array): string =>
  `${Buffer.from(bytes.subarray(0, 40)).toString('latin1').replace(/\.+$/, '').trim()} (${bytes.length} bytes)`
