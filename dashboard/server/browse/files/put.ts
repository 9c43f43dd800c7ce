// Uploads a file atomically: writes it under a hidden name in the same directory, syncs it, and renames it into place.
import { randomUUID } from 'node:crypto'
import { posix } from 'node:path'
import { logFailure, processLog } from '../../../../src/base/mod.ts'
import type { FileSystem, Stats } from '../../../../src/cephfs/mod.ts'
import { HttpError } from '../../http/route.ts'
import { answerWithin, WRITE_MS } from '../../timeouts.ts'
import { alreadyExists, type Upload } from '../upload.ts'
import { unlessMissing } from './listing.ts'
import { TIMEOUT_MESSAGE } from './mounts.ts'

const PIECE_BYTES = 4 << 20

/** Returns the file that an upload would replace. @throws HttpError if it must not be replaced. */
async function replaced(fs: FileSystem, path: string, mayReplace: boolean): Promise<Stats | undefined> {
  const stats = await fs.lstat(path).catch(unlessMissing)
  if (stats?.isDirectory()) throw new HttpError(409, `cannot upload to ${path}: it is a directory`)
  if (stats && !mayReplace) throw alreadyExists(path)
  return stats?.isFile() ? stats : undefined
}

/** A step that has started is never cancelled, so a cleanup always runs after it. */
const step = <T>(work: () => Promise<T>): Promise<T> => answerWithin(WRITE_MS, TIMEOUT_MESSAGE, undefined, work)

/** The hidden file is the whole state of an upload, so each step can be a request of its own. */
export class FileUpload {
  readonly id: string
  readonly #fs: FileSystem
  readonly #path: string
  readonly #folder: string
  readonly #hidden: string

  private constructor(fs: FileSystem, path: string, id: string) {
    this.id = id
    this.#fs = fs
    this.#path = path
    this.#folder = posix.dirname(path)
    this.#hidden = `${this.#folder}/.upload-${id}`
  }

  /** An upload to a symbolic link replaces the link's target. @throws HttpError 400. */
  static async at(fs: FileSystem, given: string, id: string): Promise<FileUpload> {
    if (!/^[0-9a-f-]{36}$/.test(id)) throw new HttpError(400, `invalid upload ID '${id}': expected the UUID with which the upload began`)
    return new FileUpload(fs, (await step(() => fs.realpath(given).catch(unlessMissing))) ?? given, id)
  }

  begin(mayReplace: boolean): Promise<void> {
    return step(async () => {
      const old = await replaced(this.#fs, this.#path, mayReplace)
      await this.#fs.mkdir(this.#folder, { recursive: true })
      const file = await this.#fs.open(this.#hidden, 'wx', old ? 0o600 : 0o644)
      await file.close()
    })
  }

  async write({ pieces, signal }: Upload, offset: number): Promise<void> {
    const file = await step(() => this.#fs.open(this.#hidden, 'r+'))
    try {
      let position = offset
      for await (const piece of pieces(PIECE_BYTES)) {
        signal.throwIfAborted()
        await step(() => file.write(piece, 0, piece.length, position))
        position += piece.length
      }
      await step(() => file.sync())
    } finally {
      await step(() => file.close())
    }
  }

  async complete(size: number, mayReplace: boolean): Promise<void> {
    const fs = this.#fs
    await step(async () => {
      await using file = await fs.open(this.#hidden, 'r+')
      const { size: written } = await file.stat()
      if (written !== size) throw new HttpError(409, `cannot complete the upload to ${this.#path}: it has ${written} of ${size} bytes`)
      const old = await replaced(fs, this.#path, mayReplace)
      if (!old) return
      await file.chown(old.uid, old.gid)
      await file.chmod(old.mode & 0o777)
      for (const name of await fs.listxattr(this.#path)) await fs.setxattr(this.#hidden, name, await fs.getxattr(this.#path, name))
      await file.sync()
    })
    await step(async () => {
      await using directory = await fs.open(this.#folder, 'r')
      await fs.rename(this.#hidden, this.#path)
      await directory.sync()
    })
  }

  abort(): Promise<void> {
    return step(() => this.#fs.unlink(this.#hidden))
  }
}

export async function putFile(fs: FileSystem, path: string, content: Upload): Promise<void> {
  const upload = await FileUpload.at(fs, path, randomUUID())
  await upload.begin(content.mayReplace)
  try {
    await upload.write(content, 0)
    content.signal.throwIfAborted()
    await upload.complete(content.size, content.mayReplace)
  } catch (error) {
    await upload.abort().catch(logFailure(processLog, 'cannot remove the file of a failed upload', 'ENOENT'))
    throw error
  }
}
