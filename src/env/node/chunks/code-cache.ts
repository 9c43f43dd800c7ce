// A cache of the code that V8 has compiled for chunks, for the next process of the same kind. Node's own cache is created at load time,
// when few functions have been compiled. This cache is written after they have run. A cache that is missing, damaged or outdated only costs
// time.
//
// File format:  CRC-32 of the rest, length of the index (4 bytes each) | index, JSON: [chunk, CRC-32 of its source, length of its code][] |
// the code
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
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
type Index = readonly (readonly [chunk: string, sourceSum: number, length: number])[]
const HEAD_BYTES = 8

function readCodes(path: string): Map<string, Code> {
  const codes = new Map<string, Code>()
  try {
    const file = readFileSync(path)
    if (file.readUInt32LE(0) !== crc32(file.subarray(4))) return codes
    let at = HEAD_BYTES + file.readUInt32LE(4)
    for (const [chunk, sourceSum, length] of JSON.parse(file.toString('utf8', HEAD_BYTES, at)) as Index) {
      codes.set(chunk, { sourceSum, bytes: file.subarray(at, at + length) })
      at += length
    }
  } catch (error) {
    logUnless(error, processLog, `cannot read ${path}`, 'ENOENT')
  }
  return codes
}

function writeCodes(path: string, codes: readonly (readonly [string, Code])[]): void {
  const index = Buffer.from(JSON.stringify(codes.map(([chunk, { sourceSum, bytes }]) => [chunk, sourceSum, bytes.length]) satisfies Index))
  const file = Buffer.concat([Buffer.alloc(HEAD_BYTES), index, ...codes.map(([, { bytes }]) => bytes)])
  file.writeUInt32LE(index.length, 4)
  file.writeUInt32LE(crc32(file.subarray(4)), 0)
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
  #path: string | undefined
  #codes = new Map<string, Code>()
  readonly #compiled = new Map<string, { readonly sourceSum: number; readonly script: Script }>()
  #hasMissed = false

  open(path: string): void {
    this.#path = path
    this.#codes = readCodes(path)
  }

  /** Returns a script whose value is the chunk in CommonJS's usual wrapper function. */
  compile(chunk: string): Script {
    const source = readFileSync(chunk)
    const sourceSum = crc32(source)
    const code = this.#codes.get(chunk)
    const cachedData = code?.sourceSum === sourceSum ? code.bytes : undefined
    const wrapped = `(function (exports, require, module, __filename, __dirname) {${source}\n})`
    const script = new Script(wrapped, { filename: chunk, ...(cachedData && { cachedData }) })
    if (this.#path === undefined) return script
    if (!cachedData || script.cachedDataRejected) this.#hasMissed = true
    this.#compiled.set(chunk, { sourceSum, script })
    return script
  }

  /** Rewrites the file with everything compiled so far, if any chunk was missing from it. */
  close(): void {
    if (this.#path !== undefined && this.#hasMissed) {
      for (const [chunk, { sourceSum, script }] of this.#compiled) this.#codes.set(chunk, { sourceSum, bytes: script.createCachedData() })
      const ofThisBuild = [...this.#codes].filter(([chunk]) => existsSync(chunk))
      writeCodes(this.#path, ofThisBuild)
    }
    this.#path = undefined
    this.#codes.clear()
    this.#compiled.clear()
  }
}
