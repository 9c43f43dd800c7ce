// Paged directory listings and file details. A small directory is sorted; a large one is read only as far as the requested page.
import { posix } from 'node:path'
import type { Dir, Dirent, FileSystem, Stats } from '../../../../src/cephfs/mod.ts'
import { type Entry, type FileDetails, PAGE_ENTRIES, type Page } from '../../../contract/browse.ts'
import { shownValue } from '../values.ts'

const SORTED_MAX = 1000
/** The maximum number of names that one request reads, in addition to the first SORTED_MAX. */
const READ_MAX = 5000
const PAUSED_MAX = 8
const collator = new Intl.Collator('en', { numeric: true })

interface Reader {
  readonly dir: Dir
  /** Entries that have been read but not yet consumed. */
  readonly ahead: Dirent[]
  position: number
}
/** Paused readers, keyed by cursor and path. They hold no cluster resources and are collected with their mount. */
const pausedOf = new WeakMap<FileSystem, Map<string, Reader>>()

export function unlessMissing(error: NodeJS.ErrnoException): undefined {
  if (!['ENOENT', 'ENOTDIR', 'ELOOP', 'ENAMETOOLONG'].includes(error.code ?? '')) throw error
}

async function openReader(fs: FileSystem, path: string): Promise<Reader> {
  const dir = await fs.opendir(path, { bufferSize: SORTED_MAX })
  const ahead: Dirent[] = []
  for (let one = await dir.read(); one; one = await dir.read()) if (ahead.push(one) > SORTED_MAX) return { dir, ahead, position: 0 }
  ahead.sort((a, b) => Number(b.isDirectory()) - Number(a.isDirectory()) || collator.compare(a.name, b.name))
  return { dir, ahead, position: 0 }
}

async function peek({ dir, ahead }: Reader): Promise<Dirent | undefined> {
  const one = ahead.length === 0 && (await dir.read())
  if (one) ahead.push(one)
  return ahead[0]
}

async function entryOf(fs: FileSystem, path: string, stats: Stats): Promise<Entry> {
  const common = { name: posix.basename(path), modifiedMs: stats.mtimeMs }
  if (stats.isSymbolicLink()) return { ...common, kind: 'link', target: await fs.readlink(path) }
  return stats.isDirectory() ? { ...common, kind: 'folder' } : { ...common, kind: 'file', size: stats.size }
}

/** @param from the number of directory entries to skip. */
export async function listDirectory(fs: FileSystem, path: string, search: string, from: number): Promise<Page<Entry>> {
  const paused = pausedOf.get(fs) ?? new Map<string, Reader>()
  pausedOf.set(fs, paused)
  const kept = paused.get(`${from} ${path}`)
  paused.delete(`${from} ${path}`)
  const reader = kept ?? (await openReader(fs, path))
  // Look up an exact match directly, wherever it is in the directory.
  const names = from === 0 && !/^\.{0,2}$|[/\0]/.test(search) ? [search] : []
  for (const end = reader.position + READ_MAX; reader.position < end && names.length < PAGE_ENTRIES && (await peek(reader)); ) {
    const { name } = reader.ahead.shift() as Dirent
    if (reader.position++ >= from && name !== search && name.startsWith(search)) names.push(name)
  }
  const next = (await peek(reader)) && String(Math.max(from, reader.position))
  if (next) paused.set(`${next} ${path}`, reader)
  if (paused.size > PAUSED_MAX) paused.delete(paused.keys().next().value as string)
  const describe = async (child: string): Promise<Entry> => entryOf(fs, child, await fs.lstat(child))
  const entries = await Promise.all(names.map((name) => describe(`${path}/${name}`).catch(unlessMissing)))
  return { entries: entries.filter((entry) => entry !== undefined), next }
}

export async function fileDetails(fs: FileSystem, path: string): Promise<FileDetails> {
  const stats = await fs.lstat(path)
  const { ino, mode, uid, gid, nlink: links } = stats
  const common = { ...(await entryOf(fs, path, stats)), ino, mode: mode & 0o7777, uid, gid, links }
  if (stats.isSymbolicLink()) return { ...common, xattrs: [], leadsTo: await fs.realpath(path).catch(unlessMissing) }
  const names = posix.basename(path) === '.snap' ? [] : (await fs.listxattr(path)).slice(0, PAGE_ENTRIES)
  return { ...common, xattrs: await Promise.all(names.map(async (name) => shownValue(name, await fs.getxattr(path, name)))) }
}
