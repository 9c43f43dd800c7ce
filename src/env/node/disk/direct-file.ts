// Direct file I/O (O_DIRECT), which bypasses the page cache. It needs page-aligned memory, which ordinary buffers are not, so data outside
// an arena is copied through a few aligned buffers that all files share.
import { close, constants, open, readv, statfs, writev } from 'node:fs'
import { promisify } from 'node:util'
import type { Chunks } from '../../../base/mod.ts'
import { logFailure, processLog } from '../../../base/mod.ts'
import { fileError, guard } from '../errors.ts'
import { thisRuntime } from '../runtime.ts'

const fs = { close: promisify(close), open: promisify(open), statfs: promisify(statfs) }

/** Offsets and lengths must be multiples of this. */
export const DIRECT_UNIT = 4096
/** The size of an aligned buffer. */
export const ALIGNED_BYTES = 1 << 20
/** One of libuv's four threads stays free for syncs and LevelDB. */
export const ALIGNED_BUFFERS = 3
/** The statfs types of ext4 and XFS. Both invalidate the cached pages of a range before and after a direct write to it. */
const FILE_SYSTEMS = new Set([0xef53, 0x58465342])

/** `read` and `write` need aligned memory. They return the number of bytes transferred, or 0 if the system rejects the alignment. */
export interface DirectFile {
  read(offset: number, into: Uint8Array): Promise<number>
  write(offset: number, from: Chunks): Promise<number>
  close(): Promise<void>
}

const idle: Uint8Array[] = []
const waiting: ((buffer: Uint8Array) => void)[] = []
let made = 0

/** Lends an aligned buffer. Callers are served in order. */
export async function withAlignedBuffer<T>(use: (buffer: Uint8Array) => Promise<T>): Promise<T> {
  if (idle.length === 0 && made < ALIGNED_BUFFERS) {
    // V8 maps whole pages for a resizable buffer.
    idle.push(new Uint8Array(new ArrayBuffer(ALIGNED_BYTES, { maxByteLength: ALIGNED_BYTES })))
    made++
  }
  const buffer = idle.pop() ?? (await new Promise<Uint8Array>((resolve) => waiting.push(resolve)))
  try {
    return await use(buffer)
  } finally {
    const next = waiting.shift()
    if (next) next(buffer)
    else idle.push(buffer)
  }
}

/** Returns undefined if the system, the runtime or the file system does not support direct I/O. */
export async function openDirect(path: string): Promise<DirectFile | undefined> {
  if (thisRuntime.name !== 'Node' || !constants.O_DIRECT) return undefined
  const found = await fs.statfs(path).catch(logFailure(processLog, `cannot identify the file system of ${path}`, 'ENOSYS'))
  if (!found || !FILE_SYSTEMS.has(found.type)) return undefined
  const fd = await fs
    .open(path, constants.O_RDWR | constants.O_DIRECT)
    .catch(logFailure(processLog, `cannot open ${path} for direct I/O`, 'EINVAL'))
  if (fd === undefined) return undefined
  const moving = (move: typeof readv | typeof writev, what: string, offset: number, chunks: Chunks) =>
    new Promise<number>((resolve, reject) => {
      move(fd, chunks, offset, (error, moved) => {
        if (error && error.code !== 'EINVAL') reject(fileError(`${what} ${path}`, error))
        else resolve(error ? 0 : moved)
      })
    })
  return {
    read: (offset, into) => moving(readv, 'cannot read', offset, [into]),
    write: (offset, from) => moving(writev, 'cannot write', offset, from),
    close: () => guard(`cannot close ${path}`, fs.close(fd)),
  }
}
