// `fs put`, `fs get`, `fs cat` and `fs cp`: copy data between local files and the file system, several chunks at a time.

import * as local from 'node:fs/promises'
import { basename as localBasename, join as localJoin, resolve as localResolve } from 'node:path'
import {
  allEnded,
  forEachLimit,
  isInterruption,
  isMissingPath,
  logFailure,
  nameOfBytes,
  processLog,
  SepiolaError,
  unless,
  utimeOf,
} from '../../base/mod.ts'
import type { OpenFile } from '../../cephfs/sftp/files.ts'
import { localName, unlinkFile } from '../../env/node/mod.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { fileCommand, PATH } from './command.ts'
import { DEST, destinationOf, RECURSIVE } from './commands.ts'
import { basename, type Entry, join, remotePath, type ShellFiles } from './files.ts'
import { humanSize } from './print.ts'

const PIECE_BYTES = 4 << 20
const PIECES_AT_A_TIME = 4
const FILES_AT_A_TIME = 8

/** The calls that node:fs and the file system have in common. */
type Side = Pick<
  ShellFiles,
  'readdir' | 'lstat' | 'stat' | 'mkdir' | 'readlink' | 'symlink' | 'unlink' | 'chmod' | 'utimes' | 'lutimes'
> & {
  open(path: string, flags: string, mode?: number): Promise<OpenFile>
}

class Progress {
  private readonly io: CliIo
  private bytes = 0
  private files = 0
  private shownAt = 0
  private readonly startedAt = performance.now()
  constructor(io: CliIo) {
    this.io = io
  }
  moved(bytes: number): void {
    this.bytes += bytes
    this.show()
  }
  file(): void {
    this.files++
    this.show()
  }
  private show(): void {
    const now = performance.now()
    if (!this.io.interactive || now - this.shownAt < 100) return
    this.shownAt = now
    const rate = this.bytes / Math.max(0.001, (now - this.startedAt) / 1000)
    this.io.progress(`${this.files} file${this.files === 1 ? '' : 's'}, ${humanSize(this.bytes)}B, ${humanSize(rate)}B/s`)
  }
  done(): void {
    if (this.io.interactive) this.io.progress('')
  }
}

async function readFully(file: OpenFile, buffer: Uint8Array, position: number): Promise<number> {
  let got = 0
  while (got < buffer.byteLength) {
    const { bytesRead } = await file.read(buffer, got, buffer.byteLength - got, position + got)
    if (bytesRead === 0) break
    got += bytesRead
  }
  return got
}
async function writeFully(file: OpenFile, data: Uint8Array, position: number): Promise<void> {
  for (let done = 0; done < data.byteLength; ) done += (await file.write(data, done, data.byteLength - done, position + done)).bytesWritten
}

/** Runs the action and always closes the file. If only the close fails, that error is thrown, because written data may be lost. */
async function using<T>(file: OpenFile, action: () => Promise<T>): Promise<T> {
  let result: T
  try {
    result = await action()
  } catch (error) {
    await file.close().catch(logFailure(processLog, 'cannot close a file after a failed transfer', isInterruption))
    throw error
  }
  await file.close()
  return result
}

interface Job {
  readonly from: Side
  readonly to: Side
  readonly preserve: boolean
  readonly progress: Progress
  readonly signal: AbortSignal
}

/** Resolves when the copy is durable. */
async function copyFile(job: Job, source: string, target: string): Promise<void> {
  const stats = await job.from.stat(source)
  const reader = await job.from.open(source, 'r')
  await using(reader, async () => {
    const writer = await job.to.open(target, 'w', stats.mode & 0o777)
    await using(writer, async () => {
      // The size may change during the copy, so read chunks until a short read.
      let ended = false
      function* pieces(): Generator<number> {
        for (let at = 0; !ended; at += PIECE_BYTES) yield at
      }
      await forEachLimit(pieces(), stats.size > PIECE_BYTES ? PIECES_AT_A_TIME : 1, async (at) => {
        job.signal.throwIfAborted()
        const expected = Math.max(1, Math.min(PIECE_BYTES, stats.size - at + 1))
        const buffer = Buffer.allocUnsafeSlow(expected)
        const got = await readFully(reader, buffer, at)
        if (got < PIECE_BYTES) ended = true
        await writeFully(writer, buffer.subarray(0, got), at)
        job.progress.moved(got)
      })
      if (job.preserve) {
        await writer.chmod(stats.mode & 0o7777)
        await writer.utimes(utimeOf(stats.atimeMs), utimeOf(stats.mtimeMs))
      }
      await writer.sync()
    })
  })
  job.progress.file()
}

async function copyLink(job: Job, source: string, target: string): Promise<void> {
  const text = await job.from.readlink(source)
  await unless(job.to.unlink(target), 'ENOENT')
  await job.to.symlink(text, target)
}

async function copyTree(job: Job, source: string, target: string, sourceJoin: typeof join, targetJoin: typeof join): Promise<void> {
  const directories: [source: string, target: string][] = []
  async function* walk(from: string, to: string): AsyncGenerator<[kind: 'file' | 'link', source: string, target: string]> {
    job.signal.throwIfAborted()
    await job.to.mkdir(to, { recursive: true, mode: 0o755 })
    directories.push([from, to])
    for (const entry of await job.from.readdir(from, { withFileTypes: true })) {
      const [inner, outer] = [sourceJoin(from, entry.name), targetJoin(to, entry.name)]
      if (entry.isDirectory()) yield* walk(inner, outer)
      else if (entry.isSymbolicLink()) yield ['link', inner, outer]
      else if (entry.isFile()) yield ['file', inner, outer]
    }
  }
  await forEachLimit(walk(source, target), FILES_AT_A_TIME, ([kind, from, to]) =>
    kind === 'file' ? copyFile(job, from, to) : copyLink(job, from, to),
  )
  if (!job.preserve) return
  // Process the deepest directories first, because changes inside a directory update its times.
  for (const [from, to] of directories.reverse()) {
    const stats = await job.from.stat(from)
    await job.to.chmod(to, stats.mode & 0o7777)
    await job.to.utimes(to, utimeOf(stats.atimeMs), utimeOf(stats.mtimeMs))
  }
}

async function transfer(
  job: Job,
  source: string,
  target: string,
  recursive: boolean,
  [from, to]: readonly [typeof join, typeof join],
): Promise<void> {
  const stats = await job.from.stat(source)
  if (!stats.isDirectory()) return copyFile(job, source, target)
  if (!recursive) throw new SepiolaError('EISDIR', `${source} is a directory; use -r to copy it and its contents`)
  await copyTree(job, source, target, from, to)
}

async function isDirectory(side: Pick<Side, 'stat'>, path: string): Promise<boolean> {
  return (await unless(side.stat(path), isMissingPath, 'ELOOP'))?.isDirectory() === true
}

async function putStandardInput(files: ShellFiles, io: CliIo, target: string): Promise<void> {
  const writer = await files.open(target, 'w', 0o644)
  await using(writer, async () => {
    let at = 0
    for await (const chunk of io.readStream()) {
      io.signal.throwIfAborted()
      await writeFully(writer, chunk, at)
      at += chunk.byteLength
    }
    await writer.sync()
  })
}

const LOCAL = 'a local path; - means standard input or output'
const PRESERVE = { short: 'p', help: 'preserve permissions and timestamps' }
const IGNORED_FORCE = { short: 'f', isHidden: true } as const

/** `put LOCAL... [PATH]`: copies into PATH if it is a directory, otherwise to PATH itself. `-` means standard input. */
const put = fileCommand({
  name: 'put',
  summary: 'Uploads local files to the file system.',
  arguments: { 'LOCAL...': LOCAL, '[PATH]': PATH },
  paths: 'none',
  flags: { recursive: RECURSIVE, preserve: PRESERVE, force: IGNORED_FORCE },
  async run({ files, io, args: paths, flags }) {
    const many = paths.length > 2
    const destination = remotePath(paths.length === 1 ? '/' : (paths.at(-1) as string))
    const sources = paths.length === 1 ? paths : paths.slice(0, -1)
    const job: Job = { from: localSide, to: files, preserve: flags.preserve === true, progress: new Progress(io), signal: io.signal }
    try {
      for (const source of sources) {
        if (source === '-') {
          if (paths.length === 1 || (await isDirectory(files, destination)))
            throw new UsageError("put: when reading standard input, specify the destination file, such as 'put - /file.txt'")
          await putStandardInput(files, io, destination)
          continue
        }
        const name = localBasename(localResolve(source))
        const intoIt = await isDirectory(files, destination)
        if (!intoIt && many)
          throw new SepiolaError('ENOTDIR', `${destination} is not a directory; with several sources, the destination must be a directory`)
        await transfer(job, source, intoIt ? join(destination, name) : destination, flags.recursive === true, [localJoin, join])
      }
    } finally {
      job.progress.done()
    }
  },
})

/** @throws SepiolaError EILSEQ for a name with other bytes, which Node would store as a different name. */
function checkedUtf8(name: string): string {
  if (name.isWellFormed()) return name
  throw new SepiolaError('EILSEQ', `cannot copy ${JSON.stringify(name)}: the name is not valid UTF-8; copy it with SFTP or through a mount`)
}
const intoLocal = (folder: string, name: string): string => localJoin(folder, localName(checkedUtf8(name)))

/**
 * `get PATH... [LOCAL]`: copies into LOCAL (default: the working directory) if it is a directory, otherwise to LOCAL itself. `-` means
 * standard output.
 */
const get = fileCommand({
  name: 'get',
  summary: 'Downloads files from the file system.',
  arguments: { 'PATH...': PATH, '[LOCAL]': LOCAL },
  paths: 'none',
  flags: { recursive: RECURSIVE, preserve: PRESERVE, force: IGNORED_FORCE },
  async run({ files, io, args: paths, flags }) {
    const destination = paths.length === 1 ? '.' : (paths.at(-1) as string)
    const sources = (paths.length === 1 ? paths : paths.slice(0, -1)).map(remotePath)
    if (destination === '-') return catPaths(files, io, sources)
    const job: Job = { from: files, to: localSide, preserve: flags.preserve === true, progress: new Progress(io), signal: io.signal }
    try {
      for (const source of sources) {
        const intoIt = await isDirectory(localSide, destination)
        if (!intoIt && sources.length > 1)
          throw new SepiolaError('ENOTDIR', `${destination} is not a directory; with several sources, the destination must be a directory`)
        const target = intoIt && source !== '/' ? intoLocal(destination, basename(source)) : destination
        await transfer(job, source, target, flags.recursive === true, [join, intoLocal])
      }
    } finally {
      job.progress.done()
    }
  },
})

const cp = fileCommand({
  name: 'cp',
  summary: 'Copies files within the file system.',
  arguments: { 'PATH...': PATH, DEST },
  flags: { recursive: RECURSIVE, preserve: PRESERVE },
  async run({ files, io, args: paths, flags }) {
    const destination = paths.at(-1) as string
    const sources = paths.slice(0, -1)
    const job: Job = { from: files, to: files, preserve: flags.preserve === true, progress: new Progress(io), signal: io.signal }
    try {
      for (const source of sources) {
        const target = await destinationOf(files, source, destination, sources.length > 1)
        if (target === source || source === '/' || target.startsWith(`${source}/`))
          throw new SepiolaError('EINVAL', `cannot copy ${source} into itself`)
        await transfer(job, source, target, flags.recursive === true, [join, join])
      }
    } finally {
      job.progress.done()
    }
  },
})

async function catPaths(files: ShellFiles, io: CliIo, paths: readonly string[]): Promise<void> {
  for (const path of paths) {
    const file = await files.open(path, 'r')
    await using(file, async () => {
      const { size } = await file.stat()
      // Read ahead while earlier chunks are written in order. A short read marks the end of the file.
      const coming: { length: number; data: Promise<Uint8Array> }[] = []
      const read = async (at: number, length: number): Promise<Uint8Array> => {
        const buffer = Buffer.allocUnsafeSlow(length)
        return buffer.subarray(0, await readFully(file, buffer, at))
      }
      try {
        for (let next = 0; ; ) {
          io.signal.throwIfAborted()
          while (coming.length === 0 || (coming.length < PIECES_AT_A_TIME && next <= size)) {
            const length = Math.min(PIECE_BYTES, Math.max(4096, size - next + 1))
            coming.push({ length, data: read(next, length) })
            next += length
          }
          const { length, data } = coming.shift() as (typeof coming)[number]
          const piece = await data
          if (piece.byteLength > 0) await io.writeFile('-', piece)
          if (piece.byteLength < length) break
        }
      } finally {
        // These reads are beyond the end of the file, or follow a read whose error is being thrown.
        await allEnded(coming.map(({ data }) => data))
      }
    })
  }
}
const cat = fileCommand({
  name: 'cat',
  summary: 'Writes files to standard output.',
  arguments: { 'PATH...': PATH },
  run: ({ files, io, args }) => catPaths(files, io, args),
})

/** @throws SepiolaError EILSEQ for a name that is not valid UTF-8, which Node reads as a different name. */
async function localEntries(path: string): Promise<Entry[]> {
  const entries = await local.readdir(path, { withFileTypes: true })
  // U+FFFD may replace bytes that are not valid UTF-8. Bun cannot return raw names and file types in one call.
  if (entries.some(({ name }) => name.includes('\ufffd'))) {
    const odd = (await local.readdir(path, 'buffer')).find((name) => nameOfBytes(name) === undefined)
    if (odd) throw new SepiolaError('EILSEQ', `cannot copy ${localJoin(path, String(odd))}: its name is not valid UTF-8; rename it first`)
  }
  return entries
}

const localSide: Side = {
  open: (path, flags, mode) => local.open(path, flags, mode),
  readdir: localEntries,
  lstat: (path) => local.lstat(path),
  stat: (path) => local.stat(path),
  mkdir: (path, options) => local.mkdir(path, options),
  readlink: (path) => local.readlink(path),
  symlink: (target, path) => local.symlink(checkedUtf8(target), path),
  unlink: (path) => unlinkFile(path),
  chmod: (path, mode) => local.chmod(path, mode),
  utimes: (path, atime, mtime) => local.utimes(path, atime, mtime),
  lutimes: (path, atime, mtime) => local.lutimes(path, atime, mtime),
}

export const TRANSFER_COMMANDS = [cat, put, get, cp]
