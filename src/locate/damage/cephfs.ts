// Names damaged RADOS objects by their file and range. An object's name holds only the inode number. The metadata server knows the paths of
// the inodes in its cache, and the tree is searched for the others.
import { ROOT_INO } from '../../../proto/mod.ts'
import { fromUtf8, isError, isInterruption, logFailure, processLog } from '../../base/mod.ts'
import type { FileSystem } from '../../cephfs/mod.ts'
import { unmountOnAbort } from '../../cephfs/unmount-on-abort.ts'
import { objectBytes, objectToFile, type Rados } from '../../librados/mod.ts'
import type { DamagedObject, Search } from './types.ts'

/** Inodes between the root and this number hold the metadata server's journal and tables. */
const FIRST_USER_INO = 0x1000

function parseName(oid: string): { ino: number; index: number } | undefined {
  const [ino = Number.NaN, index = Number.NaN, ...rest] = oid.split('.').map((word) => Number(`0x${word}`))
  const isValid = rest.length === 0 && Number.isSafeInteger(ino) && Number.isSafeInteger(index)
  return isValid && (ino === ROOT_INO || ino >= FIRST_USER_INO) ? { ino, index } : undefined
}
const joined = (directory: string, name: string): string => `${directory === '/' ? '' : directory}/${name}`
/** A path that has vanished or cannot be read is skipped. */
const orNothing = <T>(call: Promise<T>): Promise<T | undefined> =>
  call.catch((error: unknown) => (isError(error) && 'code' in error ? undefined : Promise.reject(error)))

export async function searchCephfs(rados: Rados, objects: readonly DamagedObject[], search: Search): Promise<void> {
  const named = objects.filter(({ oid }) => parseName(oid))
  if (named.length === 0) return
  const { currentFsMap, FileSystem, tellMds } = await import('../../cephfs/mod.ts')
  for (const { name: fs, metadataPool, dataPools } of (await currentFsMap(rados)).filesystems) {
    const pools = [metadataPool, ...dataPools].map((id) => rados.osdMap.pools.get(id)?.name)
    const own = named.filter(({ pool }) => pools.includes(pool))
    if (own.length === 0) continue
    const mounted = await FileSystem.mount(rados, { fs, signal: search.signal })
    unmountOnAbort(mounted, search.signal)
    try {
      const tree = new TreeSearch(mounted, fs, own, search)
      for (const ino of tree.wanted.keys()) {
        const { code, data } = await tellMds(rados, `${fs}:0`, { prefix: 'dump inode', number: String(ino) }, search.signal)
        if (code >= 0) await tree.visit((JSON.parse(fromUtf8(data)) as { path: string }).path)
      }
      await tree.walk()
    } finally {
      await mounted.unmount().catch(logFailure(processLog, 'cannot unmount the file system', isInterruption))
    }
  }
}

class TreeSearch {
  /** The objects that have not been named yet, by inode number. */
  readonly wanted: Map<number, DamagedObject[]>
  readonly #mounted: FileSystem
  readonly #fs: string
  readonly #search: Search

  constructor(mounted: FileSystem, fs: string, objects: readonly DamagedObject[], search: Search) {
    this.wanted = Map.groupBy(objects, ({ oid }) => parseName(oid)?.ino ?? 0)
    this.#mounted = mounted
    this.#fs = fs
    this.#search = search
  }

  /** Searches the current tree, and then the snapshots for the files that exist only there. */
  async walk(): Promise<void> {
    const directories = await this.#walkFrom('/')
    for (const directory of directories) {
      // The names that begin with an underscore repeat the snapshots of the directories above.
      for (const name of this.wanted.size > 0 ? await this.#snapshotsOf(directory) : [])
        if (!name.startsWith('_')) await this.#walkFrom(joined(directory, `.snap/${name}`))
    }
  }
  async #snapshotsOf(directory: string): Promise<string[]> {
    const names = await orNothing(this.#mounted.readdir(joined(directory, '.snap')))
    this.#search.progress()
    return names ?? []
  }
  /** @returns the directories that it has found. */
  async #walkFrom(top: string): Promise<string[]> {
    const directories = [top]
    for (const directory of directories) {
      if (this.wanted.size === 0) break
      await orNothing(this.#list(directory, directories))
    }
    return directories
  }
  async #list(directory: string, directories: string[]): Promise<void> {
    for await (const { name } of await this.#mounted.opendir(directory)) {
      if (await this.visit(joined(directory, name))) directories.push(joined(directory, name))
      if (this.wanted.size === 0) return
    }
  }

  /** Names the objects of a path's inode, if it has any. @returns whether the path is a directory. */
  async visit(path: string): Promise<boolean> {
    this.#search.signal.throwIfAborted()
    const stats = await orNothing(this.#mounted.lstat(path))
    this.#search.progress()
    const objects = stats && this.wanted.get(stats.ino)
    if (objects) {
      this.wanted.delete(stats.ino)
      for (const object of objects) await this.#name(object, object.snap === 0 ? path : await this.#inSnapshot(path, object.snap))
    }
    return stats?.isDirectory() ?? false
  }
  /** Returns the path of a file in the newest snapshot that reads from a clone, or the path itself if there is no such snapshot. */
  async #inSnapshot(path: string, clone: number): Promise<string> {
    const names = path.split('/').slice(1)
    let best = { path, snapid: 0 }
    for (let depth = 0; depth < names.length && !names.includes('.snap'); depth++) {
      const directory = `/${names.slice(0, depth).join('/')}`
      for (const snapshot of await this.#snapshotsOf(directory)) {
        const candidate = joined(directory, ['.snap', snapshot, ...names.slice(depth)].join('/'))
        const { snapid = 0 } = (await orNothing(this.#mounted.whereIs(candidate, { length: 0 }))) ?? {}
        if (snapid > best.snapid && snapid <= clone) best = { path: candidate, snapid }
      }
    }
    return best.path
  }
  async #name(object: DamagedObject, path: string): Promise<void> {
    const { kind, layout, size = 0, snapid } = (await orNothing(this.#mounted.whereIs(path, { length: 0 }))) ?? {}
    const index = parseName(object.oid)?.index ?? 0
    const bytes = layout && kind === 'file' && (object.length || objectBytes(layout, index, size))
    const ranges = bytes ? objectToFile(layout, index, object.offset, bytes).map(({ at: _, ...range }) => range) : undefined
    const part = kind === 'directory' ? 'directory' : object.snap !== 0 && !snapid ? 'in a snapshot' : undefined
    this.#search.found(object, { name: `cephfs:${path}`, type: 'cephfs', fs: this.#fs, path, ...(part ? { part } : {}) }, ranges)
  }
}
