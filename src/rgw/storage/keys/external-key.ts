// The key in MINIO_KMS_SECRET_KEY, which encrypts (wraps) the stored master keys. It is never stored, so every process that decrypts objects
// takes it from its own environment: a gateway, a restore of single objects, a migration and a salvage.
import { existsSync, readFileSync } from 'node:fs'
import { SepiolaError, textOf, unlessMalformed } from '../../../base/mod.ts'
import type { Random } from '../../../env/mod.ts'
import { sealKey, unsealKey } from './sealing.ts'

export interface ExternalKey {
  readonly name: string
  readonly key: Uint8Array
}

/** In the order of their precedence. */
const EXTERNAL_KEY_VARIABLES = ['SEPIOLA_', 'MINIO_'].flatMap((prefix) => [`${prefix}KMS_SECRET_KEY_FILE`, `${prefix}KMS_SECRET_KEY`])
const CONTEXT = 'master key'

function readKeyFile(variable: string, path: string): string {
  try {
    return textOf(readFileSync([`/run/secrets/${path}`].find(existsSync) ?? path))
  } catch (cause) {
    throw new SepiolaError('EINVAL', `cannot read ${path}, which ${variable} names: ${(cause as Error).message}`, { cause })
  }
}

/** @throws SepiolaError EINVAL. */
export function externalKey(environment: Readonly<Record<string, string | undefined>> = process.env): ExternalKey | undefined {
  const variable = EXTERNAL_KEY_VARIABLES.find((name) => environment[name])
  if (variable === undefined) return undefined
  const value = environment[variable] as string
  const [, name, key] =
    /^([^:\s]{1,128}):([A-Za-z0-9+/]{43})=?$/.exec((variable.endsWith('_FILE') ? readKeyFile(variable, value) : value).trim()) ?? []
  if (name && key) return { name, key: Buffer.from(key, 'base64') }
  throw new SepiolaError('EINVAL', `invalid key in ${variable}: expected NAME:KEY, where KEY is the output of 'openssl rand -base64 32'`)
}

/** Returns the stored form of a master key: base64, or NAME:base64 if it is wrapped. */
export const storedMasterKey = (random: Random, master: Uint8Array, external: ExternalKey | undefined): string =>
  external
    ? `${external.name}:${sealKey(random, external.key, master, CONTEXT).toString('base64')}`
    : Buffer.from(master).toString('base64')

/** Returns the name of the external key that has wrapped a stored master key, if it is wrapped. */
export const wrapperOf = (stored: string): string | undefined => (stored.includes(':') ? stored.split(':')[0] : undefined)

/** Returns undefined unless the master key is wrapped with exactly this key, or is not wrapped and no key is given. */
export function unwrapWith(external: ExternalKey | undefined, stored: string): Uint8Array | undefined {
  const bytes = Buffer.from(stored.slice(stored.indexOf(':') + 1), 'base64')
  if (stored.includes(':') !== (external !== undefined)) return undefined
  return external ? unlessMalformed(() => unsealKey(external.key, bytes, CONTEXT)) : bytes
}

/** Returns the master key for its stored form. @throws SepiolaError `code` if it is wrapped with a key that this process lacks. */
export function masterKeyOf(stored: string, code: 'EIO' | 'EBADMSG' = 'EIO'): Uint8Array {
  const external = stored.includes(':') ? externalKey() : undefined
  const master = unwrapWith(external, stored)
  if (master) return master
  const state = external ? 'holds another key' : 'is not set'
  throw new SepiolaError(code, `encrypted objects need the key '${wrapperOf(stored)}', but MINIO_KMS_SECRET_KEY ${state}`)
}
