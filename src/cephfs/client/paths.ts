// Path parsing: splits a path into components and enforces the length limits of Linux.
import { Buffer } from 'node:buffer'
import { NAME_BYTES_MAX, PATH_BYTES_MAX } from './constants.ts'
import { Errno } from './errors.ts'

/** A path's components in order. '.' is dropped. '..' is kept and resolved during the walk. */
export interface ParsedPath {
  readonly names: string[]
  /** The path ends in a slash, '.' or '..', so the last component must be a directory. */
  readonly directory: boolean
  /** The last component is '.'. */
  readonly dot: boolean
  readonly absolute: boolean
}
/**
 * @throws Errno ENOENT for an empty path, ENAMETOOLONG, or EILSEQ for a path that is not valid Unicode and would be stored as a different
 * name.
 */
export function parsePath(path: string): ParsedPath {
  if (path === '') throw new Errno('ENOENT')
  if (!path.isWellFormed()) throw new Errno('EILSEQ')
  if (path.length * 3 >= PATH_BYTES_MAX && Buffer.byteLength(path) >= PATH_BYTES_MAX) throw new Errno('ENAMETOOLONG')
  const names = path.split('/').filter((name) => name !== '' && name !== '.')
  return { names, directory: /(?:^|\/)\.{0,2}$/.test(path), dot: /(?:^|\/)\.\/*$/.test(path), absolute: path.startsWith('/') }
}
export function checkName(name: string): void {
  if (name.length * 3 > NAME_BYTES_MAX && Buffer.byteLength(name) > NAME_BYTES_MAX) throw new Errno('ENAMETOOLONG')
}
