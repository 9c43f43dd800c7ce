// The snapshot file format (proto/FORMATS.md). A file is written atomically and read as a stream, so it may be larger than memory.
import { randomUUID } from 'node:crypto'
import { createReadStream, createWriteStream, openSync, statSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { createGunzip, createGzip } from 'node:zlib'
import { pb } from '../../proto/mod.ts'
import {
  type ErrorCode,
  isMissingPath,
  logFailure,
  processLog,
  reportedElsewhere,
  SepiolaError,
  unlessMalformed,
} from '../../src/base/mod.ts'
import { makeFolderDurably, syncAll, syncFolder } from '../../src/datadir/files.ts'
import { renameOverSync, replaceablePath, unlinkFile } from '../../src/env/node/mod.ts'
import { type Records, record } from './records.ts'

const VERSION = 1
const FIRST_LINE = /^sepiola state (\d{1,4})(\r?)\n/
/** Larger than the largest value that an OSD accepts. */
const RECORD_BYTES_MAX = 512 << 20
const CHUNK_BYTES = 256 << 10

const reasons: Readonly<Record<string, readonly [ErrorCode, string]>> = {
  ENOENT: ['ENOENT', 'no such file or directory'],
  EISDIR: ['EISDIR', 'it is a directory'],
  ENOTDIR: ['ENOTDIR', 'a component of its path is a file'],
  EACCES: ['EACCES', 'permission denied'],
  EROFS: ['EROFS', 'its file system is read-only'],
  ENOSPC: ['ENOSPC', 'its file system is full'],
  Z_BUF_ERROR: ['EIO', 'it is truncated'],
  Z_DATA_ERROR: ['EIO', 'it is damaged'],
}
function failure(what: string, cause: unknown): unknown {
  if (cause instanceof SepiolaError || (cause as Error).name === 'AbortError') return cause
  const [code, why] = reasons[String((cause as { code?: unknown }).code)] ?? ['EIO', (cause as Error).message]
  return new SepiolaError(code, `${what}: ${why}`, { cause })
}

async function* framesOf(records: Records): AsyncGenerator<Buffer> {
  let parts: Uint8Array[] = []
  let bytes = 0
  const add = (body: Uint8Array): void => {
    const length = Buffer.alloc(4)
    length.writeUInt32LE(body.length)
    parts.push(length, body)
    bytes += 4 + body.length
  }
  for await (const one of records) {
    add(pb.StateRecord.encode(one))
    if (bytes < CHUNK_BYTES) continue
    yield Buffer.concat(parts)
    parts = []
    bytes = 0
  }
  add(pb.StateRecord.encode(record({ end: true })))
  yield Buffer.concat(parts)
}

/** Checks that saving would overwrite only an earlier snapshot or an empty file. @throws SepiolaError EEXIST, EISDIR. */
export async function assertMayHoldState(file: string): Promise<void> {
  try {
    const found = statSync(file, { throwIfNoEntry: false })
    if (!found?.isDirectory()) replaceablePath(file)
    if (!found || (found.isFile() && found.size === 0) || /^(sepiola state \d|version https:\/\/git-lfs)/.test(await firstBytes(file)))
      return
    throw new SepiolaError(
      'EEXIST',
      `${file} exists and is not a snapshot, so it is not overwritten. Choose another file, or delete it first.`,
    )
  } catch (cause) {
    throw failure(`cannot save the snapshot to ${file}`, cause)
  }
}

/**
 * Writes a file that only its owner can read, because it contains the cluster's keys. @throws SepiolaError; an existing file is then
 * unchanged.
 */
export async function writeRecords(file: string, records: Records, signal?: AbortSignal): Promise<void> {
  await assertMayHoldState(file)
  const path = replaceablePath(resolve(file))
  const temporary = `${path}.${randomUUID()}`
  try {
    makeFolderDurably(dirname(path))
    // The stream's own asynchronous open could create the file after a failure has removed it.
    const out = createWriteStream(temporary, { fd: openSync(temporary, 'wx', 0o600) })
    out.write(`sepiola state ${VERSION}\n`)
    await pipeline(framesOf(records), createGzip({ level: 1, chunkSize: CHUNK_BYTES }), out, signal ? { signal } : {})
    await syncAll([temporary])
    renameOverSync(temporary, path)
    syncFolder(dirname(path))
  } catch (cause) {
    await unlinkFile(temporary).catch(logFailure(processLog, `cannot remove ${temporary}`, isMissingPath))
    throw failure(`cannot save the snapshot to ${file}`, cause)
  }
}

async function firstBytes(file: string): Promise<string> {
  const handle = await open(file)
  const { buffer } = await handle.read(Buffer.alloc(48), 0, 48, 0).finally(() => handle.close())
  return buffer.toString('latin1')
}

/** @returns the offset of the first record. */
async function checkFirstLine(file: string): Promise<number> {
  const text = await firstBytes(file)
  const [line, version, carriageReturn] = FIRST_LINE.exec(text) ?? []
  if (text.startsWith('version https://git-lfs'))
    throw new SepiolaError('EINVAL', `${file} is a Git LFS pointer: fetch the snapshot with 'git lfs pull'`)
  if (!line)
    throw new SepiolaError(
      'EINVAL',
      `${file} is not a cluster snapshot: create one with 'sepiola cluster snapshot FILE' or state.save(FILE)`,
    )
  if (carriageReturn)
    throw new SepiolaError(
      'EIO',
      `${file} is damaged: its line endings were converted. Mark the file as binary in version control, then save the snapshot again`,
    )
  if (Number(version) > VERSION)
    throw new SepiolaError(
      'EINVAL',
      `${file} has snapshot format ${version}, but this release supports only formats up to ${VERSION}: upgrade Sepiola`,
    )
  return line.length
}

/** @throws SepiolaError ENOENT, EINVAL (not a snapshot), EIO (damaged, which may be detected only at the last record). */
export async function* readRecords(file: string): Records {
  const damaged = new SepiolaError('EIO', `cannot read the snapshot ${file}: it is damaged; use another copy, or take a new snapshot`)
  try {
    const start = await checkFirstLine(file)
    const bytes = createGunzip({ chunkSize: CHUNK_BYTES })
    pipeline(createReadStream(file, { start }), bytes).catch(reportedElsewhere) // the reader of `bytes` gets the error
    let parts: Buffer[] = []
    let [held, needed, hasEnded] = [0, 4, false]
    for await (const chunk of bytes as AsyncIterable<Buffer>) {
      parts.push(chunk)
      held += chunk.length
      if (held < needed) continue
      let rest = Buffer.concat(parts)
      for (; ; rest = rest.subarray(needed)) {
        needed = rest.length < 4 ? 4 : 4 + rest.readUInt32LE()
        if (needed > RECORD_BYTES_MAX) throw damaged
        if (rest.length < needed) break
        const one = decoded(rest.subarray(4, needed))
        if (!one || hasEnded) throw damaged
        hasEnded = one.end
        if (!hasEnded) yield one
      }
      parts = [rest]
      held = rest.length
    }
    if (!hasEnded || held > 0) throw damaged
  } catch (cause) {
    throw failure(`cannot read the snapshot ${file}`, cause)
  }
}

function decoded(bytes: Uint8Array): pb.StateRecord | undefined {
  return unlessMalformed(() => pb.StateRecord.decode(bytes))
}

/** Reads a file to its end, where the checksum is. Before that point, damage can cause any kind of error. @throws as `readRecords` does. */
export async function checkFile(file: string): Promise<void> {
  for await (const _ of readRecords(file));
}
