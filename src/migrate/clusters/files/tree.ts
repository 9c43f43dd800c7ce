// Tree: a directory tree on either side of a migration. It is a file system of Sepiola, or a directory on which CephFS is mounted.
import type { BigIntStats } from 'node:fs'
import type * as nodeFs from 'node:fs/promises'
import { isBackupSnapshot } from '../../../backup/shared.ts'
import { decodeName, mapAhead, nameBytes } from '../../../base/mod.ts'
import type { Snapshot, SnapshotTree } from '../../../cephfs/node/snapshot-tree.ts'

export const SNAP_DIRECTORY = '.snap'
export const SUBVOLUME = 'ceph.dir.subvolume'
/** A directory's quotas and settings, with the value that unsets each. They are treated as xattrs that are absent unless they are set. */
export const SETTINGS: ReadonlyMap<string, string> = new Map([
  ['ceph.quota.max_bytes', '0'],
  ['ceph.quota.max_files', '0'],
  [SUBVOLUME, '0'],
  ['ceph.dir.pin', '-1'],
  ['ceph.dir.pin.distributed', '0'],
  ['ceph.dir.pin.random', '0'],
])
export const FILE_LAYOUT = 'ceph.file.layout'
export const DIRECTORY_LAYOUT = 'ceph.dir.layout'
export const FILES_AT_A_TIME = 16

export type Xattrs = ReadonlyMap<string, Uint8Array>
type Call =
  | 'lstat'
  | 'readdir'
  | 'readlink'
  | 'open'
  | 'mkdir'
  | 'symlink'
  | 'link'
  | 'rename'
  | 'unlink'
  | 'rmdir'
  | 'lchown'
  | 'chmod'
  | 'lutimes'

/** Paths begin with a slash, except for the root, which is ''. They are decoded with `decodeName`. */
export interface Tree {
  /** The tree's name in messages. */
  readonly label: string
  /** Tells the tree from the other trees of its cluster, whose inodes can have the same numbers. */
  readonly identity: string
  /** The prefix of the paths that `fs` takes. */
  readonly root: string
  readonly fs: Pick<typeof nodeFs, Call>
  /** What only Sepiola's own client can do. Node's calls on a mount cannot. */
  readonly exact?: Pick<SnapshotTree, 'lsetattr' | 'mknod' | 'copySnapshot' | 'listsSettings'> | undefined
  /** Why the tree has no access to xattrs and quotas. */
  readonly lacksXattrs?: string | undefined
  /**
   * Returns the xattrs of each path, including the settings of directories. A path that does not exist has none.
   * @param isExact adds the layouts, and the settings in snapshots.
   */
  xattrsOf(entries: readonly { readonly path: string; readonly isDirectory: boolean }[], isExact: boolean): Promise<Xattrs[]>
  /** `undefined` removes the xattr. */
  setXattr(path: string, name: string, value: Uint8Array | undefined): Promise<void>
  /** Returns the snapshots that were taken of this directory itself. `takenMs` is 0 if the tree does not reveal it. */
  snapshotsOf(path: string): Promise<Omit<DirectorySnapshot, 'path'>[]>
  /** Makes the changes of attributes durable. */
  flush(): Promise<void>
}

export const locate = ({ root }: Tree, path: string): Buffer => Buffer.from(nameBytes(root + path || '/'))
export const snapshotPath = (path: string, name: string): string => `${path}/${SNAP_DIRECTORY}/${name}`

/** Resolves with undefined if the path does not exist. */
export const ifPresent = <T>(call: Promise<T>): Promise<T | undefined> =>
  call.catch((error: { code?: string }) => (error.code === 'ENOENT' || error.code === 'ENOTDIR' ? undefined : Promise.reject(error)))

export const statOf = (tree: Tree, path: string): Promise<BigIntStats | undefined> =>
  ifPresent(tree.fs.lstat(locate(tree, path), { bigint: true }))
export const targetOf = (tree: Tree, path: string): Promise<Buffer> => tree.fs.readlink(locate(tree, path), 'buffer')

/** Returns a directory's entries, sorted by name. */
export async function entriesOf(tree: Tree, path: string): Promise<Map<string, BigIntStats>> {
  const names = (await tree.fs.readdir(locate(tree, path), 'buffer')).map((name) => decodeName(name)).sort()
  const entries = new Map<string, BigIntStats>()
  for await (const [name, stats] of mapAhead(
    names,
    FILES_AT_A_TIME,
    async (name) => [name, await statOf(tree, `${path}/${name}`)] as const,
  ))
    if (stats) entries.set(name, stats)
  return entries
}

/** Whether both trees are Sepiola's, so that the copy can have every attribute. */
export const areExact = (a: Tree, b: Tree): boolean => a.exact !== undefined && b.exact !== undefined

/** Returns the time that differs. In a mount, Node sets times with less precision than it reads them, and reading changes the access time. */
export function differingTime(a: BigIntStats, b: BigIntStats, isExact: boolean): string | undefined {
  if (Math.abs(Number(a.mtimeNs - b.mtimeNs)) >= (isExact ? 1 : 1e6)) return 'modification time'
  if (!isExact) return undefined
  return a.atimeNs !== b.atimeNs ? 'access time' : a.birthtimeNs !== b.birthtimeNs ? 'birth time' : undefined
}
export const permissionsOf = ({ mode }: BigIntStats): number => Number(mode) & 0o7777

/** Returns the names of the xattrs that differ. */
export const differingXattrs = (a: Xattrs, b: Xattrs): string[] =>
  [...new Set([...a.keys(), ...b.keys()])].filter((name) => {
    const [ours, theirs] = [a.get(name), b.get(name)]
    return !ours || !theirs || Buffer.compare(ours, theirs) !== 0
  })

export const withoutSubvolumeMark = (xattrs: Xattrs): Xattrs => new Map([...xattrs].filter(([name]) => name !== SUBVOLUME))

/** Returns the xattrs of a directory's entries by name. Both sides have none unless both can reach them. */
export async function xattrsIn(
  tree: Tree,
  other: Tree,
  directory: string,
  entries: ReadonlyMap<string, BigIntStats>,
  isExact = areExact(tree, other),
): Promise<Map<string, Xattrs>> {
  if (tree.lacksXattrs || other.lacksXattrs) return new Map()
  const all = await tree.xattrsOf(
    [...entries].map(([name, stats]) => ({ path: name === '' ? directory : `${directory}/${name}`, isDirectory: stats.isDirectory() })),
    isExact,
  )
  // Most Ceph releases accept the subvolume mark but do not return it, so a mount could neither supply it nor confirm its copy.
  const carried = (xattrs: Xattrs = new Map()): Xattrs => (areExact(tree, other) ? xattrs : withoutSubvolumeMark(xattrs))
  return new Map([...entries.keys()].map((name, n) => [name, carried(all[n])]))
}

/** Reads until the buffer is full or the file ends. */
export async function readAt(file: nodeFs.FileHandle, position: number, length: number): Promise<Buffer> {
  const buffer = Buffer.allocUnsafe(length)
  let filled = 0
  for (let bytesRead = 1; filled < length && bytesRead > 0; filled += bytesRead)
    ({ bytesRead } = await file.read(buffer, filled, length - filled, position + filled))
  return buffer.subarray(0, filled)
}
export const CHUNK_BYTES = 4 << 20

export interface DirectorySnapshot {
  readonly path: string
  readonly name: string
  readonly takenMs: number
  readonly exact?: Pick<Snapshot, 'stamp' | 'metadata'>
}

/** Returns the snapshots of all directories, oldest first. */
export async function allSnapshots(tree: Tree, signal: AbortSignal): Promise<DirectorySnapshot[]> {
  const found: DirectorySnapshot[] = []
  const visit = async (path: string): Promise<void> => {
    signal.throwIfAborted()
    for (const snapshot of (await ifPresent(tree.snapshotsOf(path))) ?? [])
      if (!isBackupSnapshot(snapshot.name)) found.push({ path, ...snapshot })
    for (const [name, stats] of (await ifPresent(entriesOf(tree, path))) ?? []) if (stats.isDirectory()) await visit(`${path}/${name}`)
  }
  await visit('')
  return found.sort((a, b) => a.takenMs - b.takenMs)
}
