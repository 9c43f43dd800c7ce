// Uploads a file atomically: writes it under a hidden name in the same directory, syncs it, and renames it into place.
import { randomUUID } from 'node:crypto'
import { posix } from 'node:path'
import { logFailure, processLog } from '../../../../src/base/mod.ts'
import type { FileSystem, Stats } from '../../../../src/cephfs/mod.ts'
import { HttpError } from '../../http/route.ts'
import { answerWithin, READ_MS, WRITE_MS } from '../../timeouts.ts'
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

export async function putFile(fs: FileSystem, given: string, upload: Upload): Promise<void> {
  // A step that has started is never cancelled, so the cleanup always runs after it.
  const step = <T>(work: () => Promise<T>): Promise<T> => {
    upload.signal.throwIfAborted()
    return answerWithin(WRITE_MS, TIMEOUT_MESSAGE, undefined, work)
  }
  const path = (await step(() => fs.realpath(given).catch(unlessMissing))) ?? given
  const folder = posix.dirname(path)
  const hidden = `${folder}/.upload-${randomUUID()}`
  const old = await step(() => replaced(fs, path, upload.mayReplace))
  await step(() => fs.mkdir(folder, { recursive: true }))
  const file = await step(() => fs.open(hidden, 'wx', old ? 0o600 : 0o644))
  try {
    for await (const piece of upload.pieces(PIECE_BYTES)) await step(() => file.writeFile(piece))
    await step(async () => {
      if (old) {
        await file.chown(old.uid, old.gid)
        await file.chmod(old.mode & 0o777)
        for (const name of await fs.listxattr(path)) await fs.setxattr(hidden, name, await fs.getxattr(path, name))
      }
      await file.sync()
      await file.close()
      await replaced(fs, path, upload.mayReplace)
    })
    await step(async () => {
      await using directory = await fs.open(folder, 'r')
      await fs.rename(hidden, path)
      await directory.sync()
    })
  } catch (error) {
    const leftBehind = logFailure(processLog, 'cannot remove the file of a failed upload', 'ENOENT')
    await answerWithin(READ_MS, TIMEOUT_MESSAGE, undefined, () =>
      Promise.all([file.close().catch(leftBehind), fs.unlink(hidden).catch(leftBehind)]),
    ).catch(leftBehind)
    throw error
  }
}
