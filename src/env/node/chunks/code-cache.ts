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

/** A cache file. It stays open, so that its index remains valid if another process replaces the file. */
class CacheFile {
  readonly path: string
  readonly #places = new Map<string, { sourceSum: number; position: number; length: number; codeSum: number }>()
  #fd: number | undefined
  #size = 0

  constructor(path: string) {
    this.path = path
    try {
      this.#fd = openSync(path, 'r')
      this.#size = fstatSync(this.#fd).size
      this.#readIndex()
    } catch (error) {
      logUnless(error, processLog, `cannot read ${path}`, 'ENOENT')
    }
  }

  get chunks(): string[] {
    return [...this.#places.keys()]
  }

  /** Returns undefined if the file lacks the chunk, or if its code is damaged. */
  codeOf(chunk: string): Code | undefined {
    const place = this.#places.get(chunk)
    try {
      const bytes = place && this.#read(place.position, place.length)
      return bytes && crc32(bytes) === place.codeSum ? { sourceSum: place.sourceSum, bytes } : undefined
    } catch (error) {
      logUnless(error, processLog, `cannot read ${this.path}`)
      return undefined
    }
  }

  close(): void {
    if (this.#fd !== undefined) closeSync(this.#fd)
  }

  #readIndex(): void {
    const head = this.#read(0, HEAD_BYTES)
    const index = head && this.#read(HEAD_BYTES, head.readUInt32LE(4))
    if (!index?.length || crc32(index) !== head?.readUInt32LE(0)) return
    let position = HEAD_BYTES + index.length
    for (const [chunk, sourceSum, length, codeSum] of JSON.parse(index.toString()) as Index) {
      this.#places.set(chunk, { sourceSum, position, length, codeSum })
      position += length
    }
  }

  /** Returns undefined if the file ends earlier. */
  #read(position: number, length: number): Buffer | undefined {
    if (this.#fd === undefined || position + length > this.#size) return undefined
    const bytes = Buffer.allocUnsafeSlow(length)
    return readSync(this.#fd, bytes, 0, length, position) === length ? bytes : undefined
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
    const codes = this.#hasMissed ? this.#codesToKeep(file) : undefined
    // Windows cannot replace an open file.
    file.close()
    if (codes) writeCodes(file.path, codes)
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
