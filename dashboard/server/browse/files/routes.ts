// The routes of the file browser. Changes other than uploads run as commands.
import { randomUUID } from 'node:crypto'
import { isInterruption, logFailure, processLog } from '../../../../src/base/mod.ts'
import type { FileSystem } from '../../../../src/cephfs/mod.ts'
import type { ClusterHost } from '../../host.ts'
import { type Call, HttpError, type Routes } from '../../http/route.ts'
import { count, nonEmpty, optional } from '../../parameters.ts'
import { answerWithin, READ_MS, WRITE_MS } from '../../timeouts.ts'
import { download } from '../download.ts'
import { mayReplaceIn, partOf, uploadOf } from '../upload.ts'
import { fileDetails, listDirectory, unlessMissing } from './listing.ts'
import { Mounts, TIMEOUT_MESSAGE } from './mounts.ts'
import { FileUpload, putFile } from './put.ts'

function pathOf(call: Call): string {
  const path = nonEmpty(call, 'path')
  if (!path.startsWith('/') || path.includes('\0'))
    throw new HttpError(400, `invalid path ${JSON.stringify(path)}: it must start with / and must not contain NUL`)
  return path
}

async function sendFile(call: Call, fs: FileSystem, path: string): Promise<void> {
  const file = await answerWithin(READ_MS, TIMEOUT_MESSAGE, undefined, () => fs.open(path, 'r'))
  const read = async (position: number, length: number): Promise<Uint8Array> => {
    const { buffer, bytesRead } = await answerWithin(WRITE_MS, TIMEOUT_MESSAGE, undefined, () =>
      file.read(Buffer.allocUnsafe(length), 0, length, position),
    )
    return buffer.subarray(0, bytesRead)
  }
  try {
    const stats = await answerWithin(READ_MS, TIMEOUT_MESSAGE, undefined, () => file.stat())
    if (!stats.isFile()) throw new HttpError(400, `cannot download ${path}: it is not a regular file`)
    await download(call, { name: path, size: stats.size, etag: `"${stats.ino}-${stats.size}-${stats.mtimeMs}"`, read })
  } finally {
    // Not awaited, because closing waits for any read that has timed out.
    file.close().catch(logFailure(processLog, 'cannot close a downloaded file', isInterruption))
  }
}

export function fileRoutes(host: ClusterHost): Routes {
  const mounts = new Mounts(host)
  // Not cancelled with the request, because the mount must detect a call that times out.
  const look = <T>(work: (fs: FileSystem) => Promise<T>): Promise<T> =>
    mounts.use((fs) => answerWithin(READ_MS, TIMEOUT_MESSAGE, undefined, () => work(fs)))
  const inUpload = <T>(call: Call, id: string, work: (upload: FileUpload) => Promise<T>): Promise<T> =>
    mounts.use(async (fs) => work(await FileUpload.at(fs, pathOf(call), id)))
  return {
    'GET files/list': (call) => look((fs) => listDirectory(fs, pathOf(call), optional(call, 'search'), count(call, 'cursor'))),
    'GET files/exists': (call) => look(async (fs) => (await fs.lstat(pathOf(call)).catch(unlessMissing)) !== undefined),
    'GET files/details': (call) => look((fs) => fileDetails(fs, pathOf(call))),
    'GET files/content': (call) => mounts.use((fs) => sendFile(call, fs, pathOf(call))),
    'PUT files/content': (call) => mounts.use((fs) => putFile(fs, pathOf(call), uploadOf(call))),
    'POST files/upload': (call) => inUpload(call, randomUUID(), (upload) => upload.begin(mayReplaceIn(call)).then(() => upload.id)),
    'PUT files/part': (call) => {
      const part = partOf(call)
      return inUpload(call, nonEmpty(call, 'id'), (upload) => upload.write(part, part.offset))
    },
    'PUT files/upload': (call) =>
      inUpload(call, nonEmpty(call, 'id'), (upload) => upload.complete(count(call, 'size'), mayReplaceIn(call))),
    'DELETE files/upload': (call) => inUpload(call, nonEmpty(call, 'id'), (upload) => upload.abort()),
  }
}
