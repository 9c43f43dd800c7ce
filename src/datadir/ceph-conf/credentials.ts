// Finds a client's key for a ceph.conf. As in Ceph, `key` applies before `keyfile`, and that before the first readable file of `keyring`.
import { dirname, resolve } from 'node:path'
import { parseConf, SepiolaError, textOf } from '../../base/mod.ts'
import { parseKey } from '../../msg/mod.ts'
import { authorityIn } from '../tls.ts'
import type { ConfSettings } from './settings.ts'
import { parseConfFile } from './syntax.ts'
import type { ConfSystem } from './system.ts'

export interface Credentials {
  readonly key: Uint8Array
  /** The path of the keyring from which the key was read. */
  readonly keyring?: string
  /** The CA certificate (PEM) in the keyring of a Sepiola cluster that uses TLS. */
  readonly ca?: string | undefined
}
/** A sentence that lists the files that were tried. */
export interface MissingFile {
  readonly missing: string
}

function keyOf(text: string, source: string): Uint8Array {
  try {
    return parseKey(text)
  } catch (cause) {
    throw new SepiolaError('EINVAL', `${source}: ${(cause as Error).message}`, { cause })
  }
}

function firstReadable(paths: readonly string[], system: ConfSystem): { path: string; text: string } | { tried: string } {
  const tried: string[] = []
  for (const path of new Set(paths)) {
    try {
      return { path, text: textOf(system.readFile(path)) }
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException
      tried.push(code === 'ENOENT' ? path : `${path} (${code})`)
    }
  }
  return { tried: tried.join(', ') }
}

/** Ceph resolves a relative path against the working directory. Sepiola looks beside the configuration file first. */
const placesOf = (settings: ConfSettings, path: string): string[] => [resolve(dirname(settings.path), path), resolve(path)]

function keyringPaths(settings: ConfSettings, chooseDefaults: (paths: string[]) => string[]): string[] {
  const listed = (settings.get('keyring').match(/[^;,]+/g) ?? []).flatMap((path) => placesOf(settings, path.trim()))
  // Ceph's syntax splits a path at commas, and removes the backslashes of a Windows path. So the text is also tried as one literal path.
  const sections = parseConf(settings.text)
  const literal = settings.sections.map((section) => sections.get(section)?.get('keyring')).find(Boolean)
  const path = literal?.replaceAll('$cluster', 'ceph').replaceAll('$name', () => settings.name)
  if (path !== undefined) return [resolve(dirname(settings.path), path), ...listed]
  return listed.length > 0 && settings.has('keyring') ? listed : chooseDefaults(listed)
}

/** Reads the first readable keyring. @throws SepiolaError ENOENT if it has no key for the client, EINVAL if the key is invalid. */
export function readKeyring(paths: readonly string[], name: string, system: ConfSystem): Credentials | MissingFile {
  const file = firstReadable(paths, system)
  if ('tried' in file) return { missing: `cannot read a keyring for ${name}${file.tried && ` (tried ${file.tried})`}` }
  const key = parseConfFile(file.text).sections.get(name)?.get('key')
  if (key === undefined) throw new SepiolaError('ENOENT', `keyring ${file.path} has no key for ${name}`)
  return { key: keyOf(key, `keyring ${file.path}, [${name}]`), keyring: file.path, ca: authorityIn(file.text) }
}

/** @throws SepiolaError ENOENT or EINVAL. */
export function findCredentials(
  settings: ConfSettings,
  system: ConfSystem,
  chooseDefaults: (paths: string[]) => string[],
): Credentials | MissingFile {
  const key = settings.get('key')
  if (key !== '') return { key: keyOf(key, `${settings.path}, option 'key'`) }
  const keyfile = settings.get('keyfile')
  if (keyfile === '') return readKeyring(keyringPaths(settings, chooseDefaults), settings.name, system)
  const file = firstReadable(placesOf(settings, keyfile), system)
  if ('tried' in file) throw new SepiolaError('ENOENT', `${settings.path}: cannot read the keyfile (tried ${file.tried})`)
  return { key: keyOf(file.text.trim(), `keyfile ${file.path}`) }
}
