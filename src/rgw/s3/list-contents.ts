// Writes the Contents elements of an object listing as bytes. A page has up to 1,000 of them, so no string is built for an ordinary entry:
// its key, time, ETag and size are copied between pieces of markup that are encoded once per run of similar entries.
import { allocateBytes, decodeNameAt, markExclusive, utf8 } from '../../base/mod.ts'
import type { DirEntry } from '../bucket/layout.ts'
import type { ScannedEntry } from '../bucket/scan-entries.ts'
import { STANDARD } from '../bucket/storage-classes.ts'
import { escapeXml, xmlElements } from '../xml/mod.ts'
import { encodeKey } from './operation.ts'

/** All texts are markup. */
export interface ContentsStyle {
  readonly before: string
  readonly after: string
  readonly encoding: string | undefined
  ownerOf(entry: DirEntry): string
  restoreStatusOf(entry: DirEntry): string
  /** Further elements, by the position of their entry. */
  readonly more: readonly (string | undefined)[]
}

const DAY_MS = 86_400_000
/** Buffers have few distinct sizes, so that the pool can reuse them. */
const SIZE_STEP = 64 << 10
const ENTRY_BYTES = 256
const ZERO = '0'.charCodeAt(0)

const tableOf = (allowed: RegExp): Uint8Array => Uint8Array.from({ length: 128 }, (_, code) => +allowed.test(String.fromCharCode(code)))
/** The ASCII characters that need no escape. */
const PLAIN_IN_XML = tableOf(/[ !#-%'-;=?-~]/)
const PLAIN_IN_URL = tableOf(/[\w./~-]/)

const OPEN = utf8('<Contents><Key>')
const CLOSE = utf8('</Contents>')

class Output {
  bytes: Uint8Array
  at = 0

  constructor(size: number) {
    this.bytes = allocateBytes(size < SIZE_STEP ? size : SIZE_STEP * Math.ceil(size / SIZE_STEP))
  }
  #reserve(length: number): Uint8Array {
    if (this.at + length > this.bytes.length) {
      const larger = allocateBytes(SIZE_STEP * Math.ceil((1.5 * (this.at + length)) / SIZE_STEP))
      larger.set(this.bytes.subarray(0, this.at))
      this.bytes = larger
    }
    return this.bytes
  }
  add(piece: Uint8Array): void {
    this.#reserve(piece.length).set(piece, this.at)
    this.at += piece.length
  }
  /** @returns false, and adds nothing, unless the table allows all characters. */
  addPlainText(text: string, plain: Uint8Array): boolean {
    const [bytes, at] = [this.#reserve(text.length), this.at]
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i)
      if (code > 127 || plain[code] === 0) return false
      bytes[at + i] = code
    }
    this.at += text.length
    return true
  }
  /** Adds the text that is encoded in a range of bytes, with escapes. */
  addEscaped(source: Uint8Array, from: number, to: number): void {
    const [bytes, shift] = [this.#reserve(to - from), this.at - from]
    for (let i = from; i < to; i++) {
      const code = source[i] as number
      if (code > 127 || PLAIN_IN_XML[code] === 0) {
        this.add(utf8(escapeXml(decodeNameAt(source, from, to))))
        return
      }
      bytes[shift + i] = code
    }
    this.at += to - from
  }
  addNumber(value: number): void {
    this.addPlainText(String(value), PLAIN_IN_XML)
  }
  /** Overwrites the digits before `end`. */
  setDigits(end: number, digits: number, value: number): void {
    for (let i = 1, rest = value | 0; i <= digits; i++, rest = (rest / 10) | 0) this.bytes[end - i] = ZERO + (rest % 10)
  }
}

const AFTER_TIME = 'Z</LastModified><ETag>&quot;'
/** The markup between the key and the ETag, with the time at midnight. */
const dayPiece = (day: number): Uint8Array => utf8(`</Key><LastModified>${new Date(day * DAY_MS).toISOString().slice(0, -1)}${AFTER_TIME}`)

/** The markup before and after the size. */
function runPieces(entry: DirEntry, style: ContentsStyle): { common: DirEntry; beforeSize: Uint8Array; afterSize: Uint8Array } {
  const checksum = xmlElements({ ChecksumAlgorithm: entry.checksumAlgorithm || undefined, ChecksumType: entry.checksumType || undefined })
  const storageClass = xmlElements({ StorageClass: entry.storageClass || STANDARD })
  const restoreStatus = entry.restoredUntilMs > 0 ? style.restoreStatusOf(entry) : ''
  return {
    common: entry,
    beforeSize: utf8(`&quot;</ETag>${checksum}<Size>`),
    afterSize: utf8(`</Size>${style.ownerOf(entry)}${storageClass}${restoreStatus}`),
  }
}

/** Returns the whole document. Its buffer may be released. */
export function writeContents(entries: readonly ScannedEntry[], style: ContentsStyle): Uint8Array {
  const { encoding, more } = style
  const [before, after] = [utf8(style.before), utf8(style.after)]
  const out = new Output(entries.reduce((sum, { item }) => sum + ENTRY_BYTES + item.key.length, before.length + after.length))
  const plainInKey = encoding === 'url' ? PLAIN_IN_URL : PLAIN_IN_XML
  const days = new Map<number, Uint8Array>()
  let run: ReturnType<typeof runPieces> | undefined
  out.add(before)
  entries.forEach(({ item, size, mtimeMs, etagFrom, etagTo, common }, n) => {
    if (run?.common !== common) run = runPieces(common, style)
    out.add(OPEN)
    if (!out.addPlainText(item.key, plainInKey)) out.add(utf8(escapeXml(encodeKey(item.key, encoding))))
    const day = Math.floor(mtimeMs / DAY_MS)
    out.add(days.get(day) ?? (days.set(day, dayPiece(day)).get(day) as Uint8Array))
    // The time ends as in HH:MM:SS.mmm. Only an imported object is listed with its milliseconds.
    const [end, ms] = [out.at - AFTER_TIME.length, mtimeMs - day * DAY_MS]
    out.setDigits(end - 10, 2, ms / 3_600_000)
    out.setDigits(end - 7, 2, Math.floor(ms / 60_000) % 60)
    out.setDigits(end - 4, 2, Math.floor(ms / 1000) % 60)
    if (common.origin) out.setDigits(end, 3, ms % 1000)
    out.addEscaped(item.bytes, etagFrom, etagTo)
    out.add(run.beforeSize)
    out.addNumber(size)
    out.add(run.afterSize)
    if (more[n]) out.add(utf8(more[n]))
    out.add(CLOSE)
  })
  out.add(after)
  return markExclusive(out.bytes.subarray(0, out.at))
}
