// File I/O through the page cache. Writes use pwritev. `sync` is fdatasync, which libuv maps to F_FULLFSYNC on macOS and FlushFileBuffers
// on Windows.
import { close, fdatasync, fdatasyncSync, fstat, ftruncate, read, readSync, writev, writevSync } from 'node:fs'
import { performance } from 'node:perf_hooks'
import { promisify } from 'node:util'
import { allocateForDisk, chunksLength, isShared } from '../../../base/mod.ts'
import type { DiskFile } from '../../types.ts'
import { fileError, guard } from '../errors.ts'
import { thisRuntime } from '../runtime.ts'
import { CacheHits } from './cache-hits.ts'
import { PathCheck } from './detached.ts'
import { LatencyEstimator } from './latency-estimator.ts'

const fs = { close: promisify(close), fdatasync: promisify(fdatasync), fstat: promisify(fstat), ftruncate: promisify(ftruncate) }

/** The maximum number of buffers per writev on Linux (IOV_MAX). */
const IOV_MAX = 1024
/** A write up to this size is just a copy into the page cache, which is cheaper on this thread than through the thread pool. */
const COPY_BYTES = 128 << 10
/** If reads or syncs are slower than these limits, they go to the thread pool. */
const QUICK_READ_MS = 0.2
const QUICK_SYNC_MS = 1

/** For the reads into slots. Only Linux is known to count a process's reads from the disk. */
const slotReads = process.platform === 'linux' && thisRuntime.name === 'Node' ? new CacheHits() : undefined

export class CachedFile implements DiskFile {
  readonly #fd: number
  readonly #path: string
  readonly #reads = new LatencyEstimator(QUICK_READ_MS)
  readonly #syncs = new LatencyEstimator(QUICK_SYNC_MS)
  readonly #pathCheck: PathCheck
  #unsyncedBytes = 0
  constructor(fd: number, path: string) {
    this.#fd = fd
    this.#path = path
    this.#pathCheck = new PathCheck(fd, path)
  }

  read(offset: number, length: number, into?: Uint8Array): Promise<Uint8Array> {
    // The buffer is uninitialised, so only the part that was read is returned.
    const buffer = into ?? allocateForDisk(length)
    const reads = isShared(buffer) ? slotReads : length <= COPY_BYTES ? this.#reads : undefined
    if (reads?.shouldRunInline()) {
      const begun = performance.now()
      try {
        const bytes = readSync(this.#fd, buffer, 0, length, offset)
        reads.record(performance.now() - begun)
        if (bytes === length) return Promise.resolve(buffer)
      } catch (cause) {
        return Promise.reject(fileError(`cannot read ${this.#path}`, cause))
      }
    }
    return new Promise((resolve, reject) => {
      const step = (done: number): void => {
        read(this.#fd, buffer, done, length - done, offset + done, (error, bytes) => {
          if (error) reject(fileError(`cannot read ${this.#path}`, error))
          else if (bytes === 0 || done + bytes === length) resolve(done + bytes === length ? buffer : buffer.subarray(0, done + bytes))
          else step(done + bytes)
        })
      }
      if (length === 0) resolve(buffer)
      else step(0)
    })
  }

  async write(offset: number, chunks: readonly Uint8Array[]): Promise<void> {
    let rest = chunks.filter((chunk) => chunk.byteLength > 0)
    for (let at = offset; rest.length > 0; ) {
      const batch = rest.slice(0, IOV_MAX)
      const bytes = chunksLength(batch)
      this.#unsyncedBytes += bytes
      const written = bytes <= COPY_BYTES ? this.#copy(batch, at) : await this.#writev(batch, at)
      at += written
      rest = written === bytes ? rest.slice(batch.length) : dropBytes(rest, written)
    }
  }
  #copy(batch: Uint8Array[], at: number): number {
    try {
      return writevSync(this.#fd, batch, at)
    } catch (cause) {
      throw fileError(`cannot write ${this.#path}`, cause)
    }
  }
  #writev(batch: Uint8Array[], at: number): Promise<number> {
    return new Promise((resolve, reject) => {
      writev(this.#fd, batch, at, (error, written) => (error ? reject(fileError(`cannot write ${this.#path}`, error)) : resolve(written)))
    })
  }
  /** Records bytes that were written through another descriptor, so that the next sync is not assumed to be fast. */
  noteWritten(bytes: number): void {
    this.#unsyncedBytes += bytes
  }
  async sync(): Promise<void> {
    const bytes = this.#unsyncedBytes
    this.#unsyncedBytes = 0
    if (bytes > COPY_BYTES || !this.#syncs.shouldRunInline()) return guard(`cannot sync ${this.#path}`, fs.fdatasync(this.#fd))
    const begun = performance.now()
    try {
      fdatasyncSync(this.#fd)
    } catch (cause) {
      throw fileError(`cannot sync ${this.#path}`, cause)
    }
    this.#syncs.record(performance.now() - begun)
  }
  truncate(size: number): Promise<void> {
    return guard(`cannot truncate ${this.#path}`, fs.ftruncate(this.#fd, size))
  }
  async size(): Promise<number> {
    return (await guard(`cannot check the size of ${this.#path}`, fs.fstat(this.#fd))).size
  }
  async isDetached(): Promise<boolean> {
    return ['other', 'nowhere'].includes(await this.#pathCheck.destination())
  }
  close(): Promise<void> {
    return guard(`cannot close ${this.#path}`, fs.close(this.#fd))
  }
}

/** Returns the rest of the chunks after a short write. */
function dropBytes(chunks: Uint8Array[], count: number): Uint8Array[] {
  let left = count
  let i = 0
  while (i < chunks.length && left >= (chunks[i] as Uint8Array).byteLength) left -= (chunks[i++] as Uint8Array).byteLength
  const rest = chunks.slice(i)
  if (left > 0 && rest[0]) rest[0] = rest[0].subarray(left)
  return rest
}
