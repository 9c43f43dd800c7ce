// A file system that the manager has mounted, and the few file operations on which subvolumes are built.
import { SepiolaError, unless } from '../../base/mod.ts'
import { FileSystem } from '../../cephfs/mod.ts'
import { type SnapshotTree, snapshotTree } from '../../cephfs/node/snapshot-tree.ts'
import { Lock } from '../../env/mod.ts'
import type { Rados } from '../../librados/mod.ts'
import type { MdsMap } from '../../maps/mod.ts'
import { hasCode, NO_SPACE } from '../results.ts'
import { randomUuid } from '../uuid.ts'
import { TEMPORARY_FILE, TRASH } from './paths.ts'

/** The limit for a `.meta` file, which is read and written whole. */
const SMALL_FILE_BYTES_MAX = 1 << 20

export class Volume {
  readonly name: string
  readonly rados: Rados
  readonly fs: FileSystem
  readonly tree: SnapshotTree
  readonly #defaultPool: number
  readonly #lock = new Lock()

  constructor({ name, dataPools }: MdsMap, rados: Rados, fs: FileSystem) {
    this.name = name
    this.rados = rados
    this.fs = fs
    this.tree = snapshotTree(fs)
    this.#defaultPool = dataPools[0] as number
  }

  /** Runs an action that reads or changes the state of subvolumes. Such actions run one at a time, and resolve when they are durable. */
  locked<T>(action: () => Promise<T>): Promise<T> {
    return this.#lock.run(async () => {
      const result = await action()
      await this.sync()
      return result
    })
  }
  sync(): Promise<void> {
    return FileSystem.mountOf(this.fs).client.flush()
  }

  uuid(): string {
    return randomUuid(this.rados.env)
  }
  /** @param id defaults to the file system's first data pool. */
  poolName(id = this.#defaultPool): string {
    return this.rados.osdMap.pools.get(id)?.name ?? String(id)
  }

  /** Returns undefined unless the path is a directory. Links are not followed. */
  async directory(path: string) {
    const stats = await unless(this.fs.lstat(path), 'ENOENT', 'ENOTDIR')
    return stats?.isDirectory() ? stats : undefined
  }
  /** Returns the names in a directory, or none if it does not exist. */
  async names(path: string): Promise<string[]> {
    return (await unless(this.fs.readdir(path), 'ENOENT')) ?? []
  }
  async subdirectories(path: string): Promise<string[]> {
    const entries = (await unless(this.fs.readdir(path, { withFileTypes: true }), 'ENOENT')) ?? []
    return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name)
  }
  async xattr(path: string, name: string): Promise<string | undefined> {
    return (await unless(this.fs.getxattr(path, name), 'ENODATA'))?.toString()
  }
  /** Creates one of the manager's own directories, with the missing directories above it. */
  async ensureDirectory(path: string, mode: number): Promise<void> {
    if (await this.directory(path)) return
    await this.fs.mkdir(path.slice(0, path.lastIndexOf('/')) || '/', { recursive: true, mode: 0o755 })
    await this.fs.mkdir(path, { mode })
  }

  /** Returns an unused path in the trash. Whatever is left there when the lock is released will be purged. */
  async trashPath(): Promise<string> {
    await this.ensureDirectory(TRASH, 0o700)
    return `${TRASH}/${this.uuid()}`
  }

  /** Returns undefined if the file does not exist. @throws SepiolaError EINVAL if it is not a small regular file. */
  async readSmallFile(path: string): Promise<string | undefined> {
    const stats = await unless(this.fs.lstat(path), 'ENOENT')
    if (stats && (!stats.isFile() || stats.size > SMALL_FILE_BYTES_MAX))
      throw new SepiolaError('EINVAL', `${path} is not a regular file of at most ${SMALL_FILE_BYTES_MAX} bytes`)
    return stats && this.fs.readFile(path, 'utf8')
  }

  /** Replaces a file atomically. This works even in a group that has used up its quota. */
  async writeSmallFile(path: string, text: string): Promise<void> {
    if (Buffer.byteLength(text) > SMALL_FILE_BYTES_MAX)
      throw new SepiolaError('ENOSPC', `${path} would exceed its limit of ${SMALL_FILE_BYTES_MAX} bytes; remove some of its entries`)
    const replaceWith = async (temporary: string): Promise<void> => {
      try {
        await this.fs.writeFile(temporary, text, { mode: 0o640, flush: true })
        await this.fs.rename(temporary, path)
      } catch (error) {
        if (hasCode(error, ...NO_SPACE)) await unless(this.fs.unlink(temporary), 'ENOENT')
        throw error
      }
    }
    const beside = `${path.slice(0, path.lastIndexOf('/'))}/${TEMPORARY_FILE}`
    try {
      await replaceWith(beside)
    } catch (error) {
      if (!hasCode(error, 'EDQUOT')) throw error
      await replaceWith(await this.trashPath())
    }
  }
}
