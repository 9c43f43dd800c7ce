// Streaming access to files and pipes, for commands that hold only one chunk in memory at a time.
import { createReadStream } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { logFailure, processLog, textOrBytes } from '../../base/mod.ts'
import { unlinkFile } from '../../env/node/mod.ts'
import { RadosError } from '../../librados/mod.ts'
import type { CliIo } from './io.ts'

export const fileError = (path: string, error: unknown): never => {
  const { code, message } = error as NodeJS.ErrnoException
  throw new RadosError(code === 'EEXIST' ? 'EEXIST' : code === 'ENOENT' ? 'ENOENT' : 'EIO', `${path}: ${message}`, { cause: error })
}

export async function* readAll(path: string, io: CliIo): AsyncGenerator<Uint8Array> {
  if (path === '-') yield* io.readStream()
  else {
    try {
      yield* createReadStream(textOrBytes(path), { highWaterMark: 1 << 20 }) as AsyncIterable<Uint8Array>
    } catch (error) {
      if (error instanceof Error && 'code' in error && !(error instanceof RadosError)) fileError(path, error)
      throw error
    }
  }
}

/** Writes to a new file or to standard output. An incomplete file is deleted. */
export async function intoFile(
  path: string,
  io: CliIo,
  fill: (write: (data: Uint8Array) => Promise<void>, file: FileHandle | undefined) => Promise<void>,
): Promise<void> {
  if (path === '-') return fill((data) => io.writeFile('-', data), undefined)
  const file = await open(textOrBytes(path), 'wx', 0o644).catch((error) => fileError(path, error))
  try {
    await fill((data) => writeFully(file, data), file)
    await file.close()
  } catch (error) {
    await file.close().catch(logFailure(processLog, `cannot close ${path}`))
    await unlinkFile(textOrBytes(path)).catch(logFailure(processLog, `cannot remove the incomplete file ${path}`, 'ENOENT'))
    throw error
  }
}
export async function writeFully(file: FileHandle, data: Uint8Array, position?: number): Promise<void> {
  for (let at = 0; at < data.byteLength; ) {
    const { bytesWritten } = await file.write(data, at, data.byteLength - at, position === undefined ? undefined : position + at)
    at += bytesWritten
  }
}
