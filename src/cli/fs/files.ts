// ShellFiles: the file system calls that the `fs` commands use. They match node:fs/promises, so tests can run the commands on node:fs. The
// calls for extended attributes are additions.
import type { FileStats, FileSystemStats, OpenDirectory, OpenFile } from '../../cephfs/sftp/files.ts'
import { UsageError } from '../common/io.ts'

export interface Stats extends FileStats {
  readonly ino: number
  readonly ctimeMs: number
  readonly birthtimeMs: number
}
export interface Entry {
  readonly name: string
  isDirectory(): boolean
  isSymbolicLink(): boolean
  isFile(): boolean
}
export interface ShellFiles {
  open(path: string, flags: string, mode?: number): Promise<OpenFile>
  opendir(path: string): Promise<OpenDirectory>
  readdir(path: string, options: { withFileTypes: true }): Promise<Entry[]>
  stat(path: string): Promise<Stats>
  lstat(path: string): Promise<Stats>
  statfs(path: string): Promise<FileSystemStats>
  mkdir(path: string, options: { recursive?: boolean; mode?: number }): Promise<unknown>
  rmdir(path: string): Promise<void>
  unlink(path: string): Promise<void>
  rm(path: string, options: { recursive?: boolean; force?: boolean }): Promise<void>
  rename(from: string, to: string): Promise<void>
  link(existing: string, path: string): Promise<void>
  symlink(target: string, path: string): Promise<void>
  readlink(path: string): Promise<string>
  truncate(path: string, length: number): Promise<void>
  chmod(path: string, mode: number): Promise<void>
  chown(path: string, uid: number, gid: number): Promise<void>
  utimes(path: string, atime: number | Date, mtime: number | Date): Promise<void>
  lutimes(path: string, atime: number | Date, mtime: number | Date): Promise<void>
  getxattr(path: string, name: string): Promise<Uint8Array>
  setxattr(path: string, name: string, value: Uint8Array): Promise<void>
  removexattr(path: string, name: string): Promise<void>
  listxattr(path: string): Promise<string[]>
}

/** Appends a name to a normalised absolute path. */
export const join = (directory: string, name: string): string => (directory === '/' ? `/${name}` : `${directory}/${name}`)
export const basename = (path: string): string => path.slice(path.lastIndexOf('/') + 1)

/**
 * Normalises an absolute path by resolving dots and removing repeated and trailing slashes. @throws UsageError if the path is not absolute.
 */
export function remotePath(text: string): string {
  if (!text.startsWith('/')) throw new UsageError(`invalid path '${text}': a path in the file system must begin with '/'`)
  const names: string[] = []
  for (const name of text.split('/')) {
    if (name === '' || name === '.') continue
    if (name === '..') names.pop()
    else names.push(name)
  }
  return `/${names.join('/')}`
}
