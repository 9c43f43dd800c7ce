// Path parsing: splits a path into components and enforces the length limits of Linux.
import { isName, isNameLonger } from '../../base/mod.ts'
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
 * @throws Errno ENOENT for an empty path, ENAMETOOLONG, or EILSEQ for a path that has no encoding as bytes and would be stored as a different
 * name.
 */
export function parsePath(path: string): ParsedPath {
  if (path === '') throw new Errno('ENOENT')
  if (!isName(path)) throw new Errno('EILSEQ')
  if (isNameLonger(path, PATH_BYTES_MAX - 1)) throw new Errno('ENAMETOOLONG')
  const names = path.split('/').filter((name) => name !== '' && name !== '.')
  return { names, directory: /(?:^|\/)\.{0,2}$/.test(path), dot: /(?:^|\/)\.\/*$/.test(path), absolute: path.startsWith('/') }
}
export function checkName(name: string): void {
  if (isNameLonger(name, NAME_BYTES_MAX)) throw new Errno('ENAMETOOLONG')
}
