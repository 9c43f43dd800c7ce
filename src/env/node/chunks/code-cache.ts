// A cache of the code that V8 has compiled for chunks, for the next process of the same kind. Node's own cache is created at load time,
// when few functions have been compiled. This cache is written after they have run. A cache that is missing, damaged or outdated only costs
// time.
//
// All commands share one file, and each needs only a part of it. The code of a chunk is therefore read and checked when the chunk is loaded.
//
// File format:  CRC-32 of the index, length of the index (4 bytes each) | index, JSON: [chunk, CRC-32 of its source, length of its code,
// CRC-32 of its code][] | the code
import { closeSync, existsSync, fstatSync, openSync, readFileSync, readSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { Script } from 'node:vm'
import { crc32 } from 'node:zlib'
import { logUnless } from '../../../base/expected-errors.ts'
import { processLog } from '../../../base/log.ts'
import { removeFile, renameOverSync } from '../removal.ts'
import { removeOld } from './cache-folder.ts'

interface Code {
  /** V8 itself compares only the length of the source, and does not check the code at all. */
  readonly sourceSum: number
  readonly bytes: Buffer
}
type Index = readonly (readonly [chunk: string, sourceSum: number, length: number, codeSum: number])[]
const HEAD_BYTES = 8

interface Place {
  readonly sourceSum: number
  readonly position: number
  readonly length: number
  readonly codeSum: number
}
/** Returns undefined if the file ends earlier. */
type Read = (position: number, length: number) => Buffer | undefined

function readIndex(read: Read): Map<string, Place> {
  const places = new Map<string, Place>()
  const head = read(0, HEAD_BYTES)
  const index = head && read(HEAD_BYTES, head.readUInt32LE(4))
  if (!index?.length || crc32(index) !== head?.readUInt32LE(0)) return places
  let position = HEAD_BYTES + index.length
  for (const [chunk, sourceSum, length, codeSum] of JSON.parse(index.toString()) as Index) {
    places.set(chunk, { sourceSum, position, length, codeSum })
    position += length
  }
  return places
}

/**
 * A cache file, which another process may replace at any time. It is open only during a read, because a server that holds an unknown
 * descriptor does not restart with its memory settings (memory-settings.ts).
 */
class CacheFile {
  readonly path: string
  #places = new Map<string, Place>()
  /** Identifies the file that `#places` describes. */
  #identity = ''
  #isUnreadable = false

  constructor(path: string) {
    this.path = path
  }

  get chunks(): string[] {
    return this.#reading(() => [...this.#places.keys()]) ?? []
  }

  /** Returns undefined if the file lacks the chunk, or if its code is damaged. */
  codeOf(chunk: string): Code | undefined {
    return this.#reading((read) => {
      const place = this.#places.get(chunk)
      const bytes = place && read(place.position, place.length)
      return bytes && crc32(bytes) === place.codeSum ? { sourceSum: place.sourceSum, bytes } : undefined
    })
  }

  /** Calls `work` with a current index. Returns undefined if the file cannot be read, and then does not try again. */
  #reading<T>(work: (read: Read) => T): T | undefined {
    if (this.#isUnreadable) return undefined
    try {
      const fd = openSync(this.path, 'r')
      try {
        const { ino, size, mtimeMs } = fstatSync(fd)
        const read: Read = (position, length) => {
          if (position + length > size) return undefined
          const bytes = Buffer.allocUnsafeSlow(length)
          return readSync(fd, bytes, 0, length, position) === length ? bytes : undefined
        }
        const identity = `${ino} ${size} ${mtimeMs}`
        if (identity !== this.#identity) this.#places = readIndex(read)
        this.#identity = identity
        return work(read)
      } finally {
        closeSync(fd)
      }
    } catch (error) {
      this.#isUnreadable = true
      return logUnless(error, processLog, `cannot read ${this.path}`, 'ENOENT')
    }
  }
}

function writeCodes(path: string, codes: readonly (readonly [string, Code])[]): void {
  const entries: Index = codes.map(([chunk, { sourceSum, bytes }]) => [chunk, sourceSum, bytes.length, crc32(bytes)])
  const index = Buffer.from(JSON.stringify(entries))
  const file = Buffer.concat([Buffer.alloc(HEAD_BYTES), index, ...codes.map(([, { bytes }]) => bytes)])
  file.writeUInt32LE(crc32(index), 0)
  file.writeUInt32LE(index.length, 4)
  // Other processes of the same kind may be writing it concurrently.
  const own = `${path}.${process.pid}.${process.hrtime.bigint()}`
  try {
    try {
      writeFileSync(own, file, { mode: 0o600, flag: 'wx' })
      renameOverSync(own, path)
    } finally {
      removeFile(own)
    }
    removeOld(dirname(path))
  } catch (error) {
    // The next process compiles again.
    logUnless(error, processLog, `cannot write ${path}`, 'ENOSPC', 'EDQUOT', 'EROFS', 'EACCES', 'EPERM', 'ENOENT')
  }
}

export class CodeCache {
  /** Undefined while the cache is closed, in which case chunks are compiled from source. */
  #file: CacheFile | undefined
  readonly #compiled = new Map<string, { readonly sourceSum: number; readonly script: Script }>()
  #hasMissed = false

  open(path: string): void {
    this.#file = new CacheFile(path)
  }

  /** Returns a script whose value is the chunk in CommonJS's usual wrapper function. */
  compile(chunk: string): Script {
    const source = readFileSync(chunk)
    const sourceSum = crc32(source)
    const code = this.#file?.codeOf(chunk)
    const cachedData = code?.sourceSum === sourceSum ? code.bytes : undefined
    const wrapped = `(function (exports, require, module, __filename, __dirname) {${source}\n})`
    const script = new Script(wrapped, { filename: chunk, ...(cachedData && { cachedData }) })
    if (!this.#file) return script
    if (!cachedData || script.cachedDataRejected) this.#hasMissed = true
    this.#compiled.set(chunk, { sourceSum, script })
    return script
  }

  /** Rewrites the file with everything compiled so far, if any chunk was missing from it. */
  close(): void {
    const file = this.#file
    if (!file) return
    if (this.#hasMissed) writeCodes(file.path, this.#codesToKeep(file))
    this.#file = undefined
    this.#compiled.clear()
  }

  /** Returns the code that this process has compiled, and the file's code for the other chunks of this build. */
  #codesToKeep(file: CacheFile): [string, Code][] {
    const codes = new Map<string, Code>()
    for (const chunk of file.chunks) {
      const code = !this.#compiled.has(chunk) && existsSync(chunk) && file.codeOf(chunk)
      if (code) codes.set(chunk, code)
    }
    for (const [chunk, { sourceSum, script }] of this.#compiled) codes.set(chunk, { sourceSum, bytes: script.createCachedData() })
    return [...codes]
  }
}
