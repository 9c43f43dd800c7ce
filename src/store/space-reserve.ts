// A reserve file holds file system space for a daemon's LevelDB. LevelDB must write in order to delete anything, and even in order to open, so
// without a reserve a file system that another program has filled would block both. The content of the file has no meaning.
//
// - A store creates its reserve when the file system is low on space, so short-lived clusters pay nothing. The daemons of a persistent
//   cluster create it in advance, because another program can take any amount of space at any time.
// - A running daemon releases at most three quarters of it, and only as needed, since the other program may take what is released. The
//   rest is for opening LevelDB, which first writes its log into a table.
// - It grows back as soon as there is space, before the block file may grow again.
import { isError, SepiolaError, unless } from '../base/mod.ts'
import { type Disk, type DiskFile, type Env, Lock } from '../env/mod.ts'

const RESERVE_FILE = 'reserve'
export const MON_RESERVE_BYTES = 4 << 20
/** The minimum reserve of an OSD. A large store has a larger reserve. */
export const OSD_RESERVE_BYTES = 8 << 20
/** A file system with less free space than this is low on space. */
export const LOW_SPACE_BYTES = 2 ** 31
/** Space is released to keep this much free. */
const WANTED_FREE_BYTES = 2 << 20
/** The reserve grows only into free space beyond this. */
const REGROW_ABOVE_BYTES = 10 << 20
const PIECE_BYTES = 256 << 10

/** Whether the error, or one of its causes, says that a file system or the user's quota on it is full. */
export function isOutOfSpace(error: unknown): boolean {
  for (let cause = error; isError(cause); cause = cause.cause) {
    if (cause instanceof SepiolaError && (cause.code === 'ENOSPC' || cause.code === 'EDQUOT')) return true
  }
  return false
}

/** Returns the size of the reserve file. A link with that name is removed, because the daemon must not fill or truncate its target. */
async function reserveSize(disk: Disk, path: string): Promise<number> {
  const found = await disk.stat(path)
  if (!found?.isLink) return found?.size ?? 0
  await disk.unlink(path)
  return 0
}

/** Creates the reserve file. An empty file is replaced, and so is a dangling link, which looks like a missing file. */
async function openEmpty(disk: Disk, path: string): Promise<DiskFile> {
  const file = await unless(disk.open(path, 'exclusive'), 'EEXIST')
  if (file) return file
  await disk.unlink(path)
  return disk.open(path, 'exclusive')
}

/** Releases up to `bytes` of the reserve in a directory. @returns how many bytes were released. */
export async function releaseReserve(disk: Disk, directory: string, bytes: number, keepBytes = 0): Promise<number> {
  const path = `${directory}/${RESERVE_FILE}`
  const size = await reserveSize(disk, path)
  const released = Math.min(size - keepBytes, Math.ceil(bytes / PIECE_BYTES) * PIECE_BYTES)
  if (released <= 0) return 0
  const file = await disk.open(path, 'create')
  try {
    await file.truncate(size - released)
    // ext4 and XFS reuse freed blocks only after their journal has committed.
    await file.sync()
  } finally {
    await file.close()
  }
  return released
}

/** Runs `open`. While it fails for lack of space, releases a part of the directory's reserve and runs it again. */
export async function openWithReserve<T>(disk: Disk, directory: string, open: () => Promise<T>): Promise<T> {
  for (let bytes = 1 << 20; ; bytes *= 2) {
    try {
      return await open()
    } catch (error) {
      if (!isOutOfSpace(error) || (await releaseReserve(disk, directory, bytes)) === 0) throw error
    }
  }
}

export class SpaceReserve {
  readonly #env: Pick<Env, 'disk' | 'random'>
  readonly #directory: string
  readonly #lock = new Lock()
  #isClosed = false

  constructor(env: Pick<Env, 'disk' | 'random'>, directory: string) {
    this.#env = env
    this.#directory = directory
  }

  /**
   * Releases space if the file system is nearly full, or grows the reserve towards `targetBytes` if there is space.
   * @param comingBytes the number of bytes that the caller is about to write.
   * @returns the file system's space afterwards.
   */
  adjust(targetBytes: number, comingBytes = 0): ReturnType<Disk['space']> {
    return this.#lock.run(() => this.#adjust(targetBytes, comingBytes))
  }

  /** Releases the part of the reserve beyond `targetBytes`. */
  async trim(targetBytes: number): Promise<void> {
    await this.#lock.run(() => releaseReserve(this.#env.disk, this.#directory, Number.POSITIVE_INFINITY, targetBytes))
  }

  /** Creates the reserve on a file system with ample space, where `adjust` leaves it alone. */
  async createInAdvance(targetBytes: number): Promise<void> {
    const { freeBytes } = await this.#env.disk.space(this.#directory)
    if (freeBytes >= LOW_SPACE_BYTES) await this.#grow(targetBytes, targetBytes)
  }

  /** Resolves when the file is no longer being changed. */
  async close(): Promise<void> {
    this.#isClosed = true
    await this.#lock.idle
  }

  async #adjust(targetBytes: number, comingBytes: number): ReturnType<Disk['space']> {
    const { disk } = this.#env
    const space = await disk.space(this.#directory)
    if (space.freeBytes >= LOW_SPACE_BYTES || this.#isClosed) return space
    const freeBytes = space.freeBytes - comingBytes
    try {
      const changedBytes =
        freeBytes < WANTED_FREE_BYTES
          ? await releaseReserve(disk, this.#directory, WANTED_FREE_BYTES - freeBytes, targetBytes / 4)
          : await this.#grow(targetBytes, freeBytes - REGROW_ABOVE_BYTES)
      if (changedBytes === 0) return space
    } catch (error) {
      if (!isOutOfSpace(error)) throw error
    }
    return disk.space(this.#directory)
  }

  /** @returns how many bytes were added. */
  async #grow(targetBytes: number, availableBytes: number): Promise<number> {
    const { disk, random } = this.#env
    if (availableBytes < PIECE_BYTES) return 0
    const path = `${this.#directory}/${RESERVE_FILE}`
    const size = await reserveSize(disk, path)
    const pieces = Math.floor(Math.min(targetBytes - size, availableBytes) / PIECE_BYTES)
    if (pieces <= 0) return 0
    // Zeros would take no space on a file system that compresses.
    const piece = random.bytes(PIECE_BYTES)
    const file = await (size > 0 ? disk.open(path, 'create') : openEmpty(disk, path))
    try {
      await file.write(
        size,
        Array.from({ length: pieces }, () => piece),
      )
    } finally {
      await file.close()
    }
    return pieces * PIECE_BYTES
  }
}
