// The open files and directories of an SFTP session. Handle numbers are not reused within a session.
import { isInterruption, logFailure, processLog } from '../../base/mod.ts'
import type { OpenDirectory, OpenFile } from './files.ts'

export interface FileHandle {
  readonly kind: 'file'
  readonly file: OpenFile
  readonly append: boolean
  /** Whether the file was written, and must therefore be synced on close. */
  written: boolean
  /** The current path, updated by this session's renames. */
  path: string
}
export interface DirectoryHandle {
  readonly kind: 'directory'
  readonly directory: OpenDirectory
  path: string
  /** Whether "." and ".." have been returned. */
  begun: boolean
  ended: boolean
}
export type Handle = FileHandle | DirectoryHandle

export class Handles {
  readonly max: number
  private readonly open = new Map<number, Handle>()
  private next = 0
  /** The number of slots reserved for opens in progress. */
  private reserved = 0
  constructor(max: number) {
    this.max = max
  }
  get size(): number {
    return this.open.size
  }
  get(handle: number): Handle | undefined {
    return this.open.get(handle)
  }
  /** Calls `opener` and registers its handle. @throws an error with code EMFILE if the limit is reached. */
  async add(opener: () => Promise<Handle>): Promise<number> {
    if (this.open.size + this.reserved >= this.max)
      throw Object.assign(new Error(`EMFILE: too many open files (the limit is ${this.max})`), { code: 'EMFILE' })
    this.reserved++
    try {
      const handle = await opener()
      const number = this.next++ & 0x7fff_ffff
      this.open.set(number, handle)
      return number
    } finally {
      this.reserved--
    }
  }
  /** Removes the handle from the table. The caller must close it. */
  remove(number: number): Handle | undefined {
    const handle = this.open.get(number)
    this.open.delete(number)
    return handle
  }
  /** Updates the paths of handles at or below `from` after a rename. */
  moved(from: string, to: string): void {
    for (const handle of this.open.values()) {
      if (handle.path === from) handle.path = to
      else if (handle.path.startsWith(`${from}/`)) handle.path = to + handle.path.slice(from.length)
    }
  }
  all(): Handle[] {
    const all = [...this.open.values()]
    this.open.clear()
    return all
  }
}

/** Closes a handle. A written file is synced first, so its data and size are durable. The handle is closed even if the sync fails. */
export async function closeHandle(handle: Handle): Promise<void> {
  if (handle.kind === 'directory') return handle.directory.close()
  const { file, written } = handle
  try {
    if (written) await file.sync()
  } catch (error) {
    await file.close().catch(logFailure(processLog, 'cannot close a file after a failed sync', isInterruption))
    throw error
  }
  await file.close()
}
