// Path arguments (strings, bytes and file URLs), and string operations equivalent to node:path. Relative paths start at the mount's root.
import { fileURLToPath } from 'node:url'
import { decodeName, isBytes, trimTrailing } from '../../base/mod.ts'
import { invalidArgType, invalidArgValue } from './errors.ts'

/** A path as a string, bytes or a file URL. A relative path starts at the mount's root. */
export type PathLike = string | Buffer | URL

const isUrl = (value: unknown): value is URL => typeof value === 'object' && value !== null && 'href' in value && 'protocol' in value

/**
 * Converts a path argument to a string. Bytes that are not valid UTF-8 are escaped (`byte-names.ts`).
 * @throws TypeError as Node does.
 */
export function pathText(path: unknown, name = 'path'): string {
  const given = isUrl(path) ? fileURLToPath(path) : path
  if (typeof given !== 'string' && !isBytes(given)) {
    throw invalidArgType(name, 'of type string or an instance of Buffer or URL', given)
  }
  if (typeof given === 'string' ? given.includes('\0') : given.includes(0)) {
    throw invalidArgValue(name, given, 'must be a string, Uint8Array, or URL without null bytes')
  }
  return typeof given === 'string' ? given : decodeName(given)
}

/** Joins and normalises like path.posix.join. */
export function joinPath(...parts: readonly string[]): string {
  const joined = parts.filter((part) => part !== '').join('/')
  if (joined === '') return '.'
  const names: string[] = []
  const absolute = joined.startsWith('/')
  for (const name of joined.split('/')) {
    if (name === '' || name === '.') continue
    if (name === '..' && names.length > 0 && names.at(-1) !== '..') names.pop()
    else if (name !== '..' || !absolute) names.push(name)
  }
  const tail = joined.endsWith('/') && names.length > 0 ? '/' : ''
  return `${absolute ? '/' : ''}${names.join('/')}${tail}` || (absolute ? '/' : '.')
}
export const absolutePath = (path: string): string => {
  const joined = joinPath('/', path)
  return joined.length > 1 && joined.endsWith('/') ? joined.slice(0, -1) : joined
}
export function dirname(path: string): string {
  const at = trimTrailing(path, '/').lastIndexOf('/')
  return at < 0 ? '.' : at === 0 ? '/' : path.slice(0, at)
}
export function basename(path: string): string {
  const trimmed = trimTrailing(path, '/')
  return trimmed.slice(trimmed.lastIndexOf('/') + 1)
}
