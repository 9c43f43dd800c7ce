// The simulated Disk of one process, on its machine's storage (kv.ts has the Kv). The driver decides how long each operation takes and
// whether it fails.
import { type Chunks, chunksLength, SepiolaError, sliceChunks } from '../../base/mod.ts'
import type { Disk, DiskFile } from '../types.ts'
import type { SimRandom } from './random.ts'
import { Inode, normalize, parentOf, type SimStorage } from './storage.ts'

export type StorageOp =
  | 'open'
  | 'read'
  | 'write'
  | 'sync'
  | 'truncate'
  | 'create'
  | 'rename'
  | 'unlink'
  | 'mkdir'
  | 'syncDirectory'
  | 'look'
  | 'kvRead'
  | 'kvWrite'
  | 'kvSync'

/** The operations that may change the medium, which are the points at which a power loss is worth testing. */
const writeOps: ReadonlySet<StorageOp> = new Set([
  'write',
  'sync',
  'truncate',
  'create',
  'rename',
  'unlink',
  'syncDirectory',
  'kvWrite',
  'kvSync',
])
export const isSync = (op: StorageOp): boolean => op === 'sync' || op === 'kvSync' || op === 'syncDirectory'
export const isWritePoint = (op: StorageOp): boolean => writeOps.has(op)

export interface StorageDriver {
  /**
   * @param begin runs immediately, and returns the function to run on completion.
   * @param onSyncError runs instead if the operation is a sync that the disk fails. It applies what such a sync leaves behind.
   */
  perform<T>(op: StorageOp, bytes: number, begin: () => () => T, onSyncError?: (random: SimRandom) => void): Promise<T>
  /** Runs an operation that takes no time. @throws SepiolaError EIO if the machine's disk fails. */
  now<T>(op: StorageOp, action: () => T): T
  /** The random stream that decides the capacity of the ordered stores' logs, and when they become tables. */
  readonly logs: SimRandom
}

export function createSimDisk(storage: SimStorage, driver: StorageDriver, locks: Set<string>): Disk {
  const now = <T>(op: StorageOp, action: () => T): Promise<T> =>
    driver.perform(op, 0, () => {
      const result = action()
      return () => result
    })
  const mustHaveDirectory = (path: string): void => {
    if (!storage.directories.has(path)) throw new SepiolaError('ENOENT', `directory ${path} does not exist`)
  }
  return {
    open: (given, mode) => {
      const path = normalize(given)
      const make = (mode === 'create' || mode === 'exclusive') && !storage.files.has(path)
      return now(make ? 'create' : 'open', () => {
        if (storage.directories.has(path)) throw new SepiolaError('EISDIR', `${path} is a directory`)
        let inode = storage.files.get(path)
        if (inode && mode === 'exclusive') throw new SepiolaError('EEXIST', `${path} exists`)
        if (!inode) {
          if (!make) throw new SepiolaError('ENOENT', `${path} does not exist`)
          mustHaveDirectory(parentOf(path))
          inode = new Inode()
          storage.changeNames([[path, inode]])
        }
        return new SimFile(inode, path, storage, driver, mode !== 'r')
      })
    },
    mkdir: (given) =>
      now('mkdir', () => {
        for (let path = normalize(given); !storage.directories.has(path); path = parentOf(path)) {
          if (storage.files.has(path)) throw new SepiolaError('EEXIST', `${path} is a file`)
          storage.directories.add(path)
        }
      }),
    list: (given) =>
      now('look', () => {
        const path = normalize(given)
        // An ordered store is a directory whose files are not simulated.
        if (!storage.stores.has(path)) mustHaveDirectory(path)
        const inside = [...storage.files.keys(), ...storage.directories, ...storage.stores.keys()]
        return [...new Set(inside.filter((p) => p !== '/' && parentOf(p) === path).map((p) => p.slice(p.lastIndexOf('/') + 1)))].sort()
      }),
    stat: (given) =>
      now('look', () => {
        const path = normalize(given)
        if (storage.directories.has(path) || storage.stores.has(path)) return { size: PAGE_SIZE, isDirectory: true }
        const inode = storage.files.get(path)
        return inode && { size: inode.size, isDirectory: false }
      }),
    rename: (givenFrom, givenTo) =>
      now('rename', () => {
        const from = normalize(givenFrom)
        const to = normalize(givenTo)
        mustHaveDirectory(parentOf(to))
        if (storage.directories.has(from)) renameDirectory(storage, from, to)
        else if (from !== to) {
          storage.changeNames([
            [from, undefined],
            [to, storage.inode(from)],
          ])
        }
      }),
    unlink: (given) =>
      now('unlink', () => {
        const path = normalize(given)
        storage.inode(path)
        storage.changeNames([[path, undefined]])
      }),
    removeTree: (given) => now('unlink', () => storage.removeTree(normalize(given))),
    syncDirectory: (given) =>
      driver.perform('syncDirectory', 0, () => {
        const path = normalize(given)
        mustHaveDirectory(path)
        const covered = [...storage.unsyncedNames]
        return () => storage.syncedNames(path, covered)
      }),
    space: () =>
      now('look', () => {
        const { capacityBytes, freeBytes, name } = storage.volume
        return { totalBytes: capacityBytes, freeBytes, ...(name === undefined ? {} : { fileSystem: name }) }
      }),
    lock: (given) =>
      now('look', () => {
        const path = normalize(given)
        mustHaveDirectory(parentOf(path))
        if (locks.has(path)) throw new SepiolaError('EBUSY', `${path} is locked`, { retriable: false })
        locks.add(path)
        return {
          release: async () => {
            locks.delete(path)
          },
        }
      }),
  }
}

const PAGE_SIZE = 4096
/** A larger write takes effect only on completion. Node runs it on a thread, so a concurrent sync need not cover it. */
const IMMEDIATE_BYTES_MAX = 32 << 10

function renameDirectory(storage: SimStorage, from: string, to: string): void {
  if (storage.directories.has(to) || storage.files.has(to)) throw new SepiolaError('EEXIST', `${to} exists`)
  const moved = (path: string): string => to + path.slice(from.length)
  const within = (path: string): boolean => path === from || path.startsWith(`${from}/`)
  const files = [...storage.files].filter(([path]) => within(path))
  if (files.length > 0) {
    storage.changeNames(files.flatMap(([path, inode]) => [[path, undefined] as const, [moved(path), inode] as const]))
  }
  for (const directory of [...storage.directories].filter(within)) {
    storage.directories.delete(directory)
    storage.directories.add(moved(directory))
  }
  for (const [path, store] of [...storage.stores].filter(([path]) => within(path))) {
    storage.stores.delete(path)
    storage.stores.set(moved(path), store)
  }
}

class SimFile implements DiskFile {
  readonly #inode: Inode
  readonly #path: string
  readonly #storage: SimStorage
  readonly #driver: StorageDriver
  readonly #writable: boolean
  #closed = false

  constructor(inode: Inode, path: string, storage: SimStorage, driver: StorageDriver, writable: boolean) {
    this.#inode = inode
    this.#path = path
    this.#storage = storage
    this.#driver = driver
    this.#writable = writable
  }

  read(offset: number, length: number): Promise<Uint8Array> {
    return this.#perform('read', length, () => {
      const bytes = this.#inode.read(offset, length)
      return () => bytes
    })
  }
  write(offset: number, chunks: Chunks): Promise<void> {
    const bytes = chunksLength(chunks)
    return this.#perform('write', bytes, () => {
      this.#mustBeWritable()
      const storage = this.#storage
      const more = this.#inode.unallocatedBytes(offset, bytes)
      if (more > 0 && more > storage.volume.freeBytes) {
        const fitting = this.#inode.fittingBytes(offset, bytes, storage.volume.freeBytes)
        if (fitting > 0) this.#inode.write(offset, sliceChunks(chunks, 0, fitting))
        throw new SepiolaError('ENOSPC', `no space for ${this.#path}`)
      }
      if (bytes > IMMEDIATE_BYTES_MAX) {
        storage.claimedBytes += more
        return () => {
          storage.claimedBytes -= more
          this.#inode.write(offset, chunks)
        }
      }
      this.#inode.write(offset, chunks)
      return () => {}
    })
  }
  sync(): Promise<void> {
    const begin = () => {
      const mark = this.#inode.mark()
      return () => this.#inode.synced(mark)
    }
    return this.#perform('sync', 0, begin, (random) => this.#inode.failSync(random))
  }
  truncate(size: number): Promise<void> {
    return this.#perform('truncate', 0, () => {
      this.#mustBeWritable()
      this.#inode.truncate(size)
      return () => {}
    })
  }
  size(): Promise<number> {
    return this.#perform('look', 0, () => {
      const { size } = this.#inode
      return () => size
    })
  }
  close(): Promise<void> {
    return this.#perform('look', 0, () => {
      this.#closed = true
      return () => {}
    })
  }
  readonly #perform: StorageDriver['perform'] = (op, bytes, begin, onSyncError) => {
    const beginIfOpen = () => {
      if (this.#closed) throw new SepiolaError('EINVAL', `${this.#path} is closed`)
      return begin()
    }
    return this.#driver.perform(op, bytes, beginIfOpen, onSyncError)
  }
  #mustBeWritable(): void {
    if (!this.#writable) throw new SepiolaError('EINVAL', `${this.#path} is open for reading`)
  }
}
