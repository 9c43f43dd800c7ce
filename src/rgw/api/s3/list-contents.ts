// Writes the Contents elements of an object listing as bytes. A page has up to 1,000 of them, so no string is built for an ordinary entry:
// its key, time, ETag and size are copied between pieces of markup that are encoded once per run of similar entries.
import { allocateBytes, decodeNameAt, markExclusive, utf8 } from '../../../base/mod.ts'
import { encodeKey } from '../../http/response.ts'
import { escapeXml, xmlElements } from '../../http/xml/mod.ts'
import type { ScannedEntry } from '../../storage/buckets/index/scan-entries.ts'
import type { DirEntry } from '../../storage/buckets/layout.ts'
import { STANDARD } from '../../storage/buckets/storage-classes.ts'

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

const OPEN = '<Contents><Key>'
const CLOSE = '</Contents>'

/** Whether each of four bytes is a character from '-' to '~', other than '<' and '>'. */
function isPlainWord(word: number): boolean {
  const brackets = (word | 0x02020202) ^ 0x3e3e3e3e
  return ((word | (word - 0x2d2d2d2d) | (word + 0x01010101) | (brackets - 0x01010101)) & 0x80808080) === 0
}
const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length)

class Output {
  bytes: Uint8Array
  #view: DataView
  at = 0

  constructor(size: number) {
    this.bytes = allocateBytes(size < SIZE_STEP ? size : SIZE_STEP * Math.ceil(size / SIZE_STEP))
    this.#view = viewOf(this.bytes)
  }
  #reserve(length: number): Uint8Array {
    if (this.at + length > this.bytes.length) this.#grow(this.at + length)
    return this.bytes
  }
  #grow(size: number): void {
    const larger = allocateBytes(SIZE_STEP * Math.ceil((1.5 * size) / SIZE_STEP))
    larger.set(this.bytes.subarray(0, this.at))
    this.bytes = larger
    this.#view = viewOf(larger)
  }
  add(piece: Uint8Array): void {
    this.#reserve(piece.length).set(piece, this.at)
    this.at += piece.length
  }
  /** @returns false, and adds nothing, unless the table allows all characters. */
  addPlainText(text: string, plain: Uint8Array): boolean {
    const bytes = this.#reserve(text.length)
    const { at } = this
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i)
      if (code > 127 || plain[code] === 0) return false
      bytes[at + i] = code
    }
    this.at += text.length
    return true
  }
  /** Copies four bytes at a time. @returns false, and adds nothing, if the range is shorter or may need an escape. */
  addPlainBytes(source: DataView, from: number, to: number): boolean {
    if (to - from < 4) return false
    this.#reserve(to - from)
    const view = this.#view
    const shift = this.at - from
    for (let next = from; next < to; next += 4) {
      const at = Math.min(next, to - 4)
      const word = source.getInt32(at, true)
      if (!isPlainWord(word)) return false
      view.setInt32(shift + at, word, true)
    }
    this.at += to - from
    return true
  }
  /** Overwrites two digits. */
  setDigits(at: number, value: number): void {
    const tens = (value / 10) | 0
    this.bytes[at] = ZERO + tens
    this.bytes[at + 1] = ZERO + value - 10 * tens
  }
}

const AFTER_TIME = 'Z</LastModified><ETag>&quot;'
/** The markup between the key and the ETag, with the time at midnight. */
const dayPiece = (day: number): Uint8Array => utf8(`</Key><LastModified>${new Date(day * DAY_MS).toISOString().slice(0, -1)}${AFTER_TIME}`)

/** The markup that a run of similar entries shares. */
interface RunPieces {
  readonly common: DirEntry
  readonly beforeSize: Uint8Array
  readonly afterSize: string
  /** `afterSize`, and the markup up to the next key. */
  readonly untilNextKey: Uint8Array
}
function runPieces(entry: DirEntry, style: ContentsStyle): RunPieces {
  const checksum = xmlElements({ ChecksumAlgorithm: entry.checksumAlgorithm || undefined, ChecksumType: entry.checksumType || undefined })
  const storageClass = xmlElements({ StorageClass: entry.storageClass || STANDARD })
  const afterSize = `</Size>${style.ownerOf(entry)}${storageClass}${entry.restoredUntilMs > 0 ? style.restoreStatusOf(entry) : ''}`
  return { common: entry, beforeSize: utf8(`&quot;</ETag>${checksum}<Size>`), afterSize, untilNextKey: utf8(afterSize + CLOSE + OPEN) }
}

/** Adds the markup from the key to the ETag. Only an imported object is listed with its milliseconds. */
function addTime(out: Output, days: Map<number, Uint8Array>, { mtimeMs, common }: ScannedEntry): void {
  const day = Math.floor(mtimeMs / DAY_MS)
  out.add(days.get(day) ?? (days.set(day, dayPiece(day)).get(day) as Uint8Array))
  const at = out.at - AFTER_TIME.length - 'HH:MM:SS.mmm'.length
  const ms = (mtimeMs - day * DAY_MS) | 0
  const seconds = (ms / 1000) | 0
  out.setDigits(at, (seconds / 3600) | 0)
  out.setDigits(at + 3, ((seconds / 60) | 0) % 60)
  out.setDigits(at + 6, seconds % 60)
  if (common.origin) out.bytes.set(utf8(String(ms % 1000).padStart(3, '0')), at + 9)
}

/** Returns the whole document. Its buffer may be released. */
export function writeContents(entries: readonly ScannedEntry[], style: ContentsStyle): Uint8Array {
  const { encoding, more } = style
  const [before, after] = [utf8(entries.length > 0 ? style.before + OPEN : style.before), utf8(style.after)]
  const out = new Output(before.length + after.length + entries.length * (ENTRY_BYTES + (entries[0]?.item.key.length ?? 0)))
  const plainInKey = encoding === 'url' ? PLAIN_IN_URL : PLAIN_IN_XML
  const days = new Map<number, Uint8Array>()
  let run: RunPieces | undefined
  let page: { bytes: Uint8Array; view: DataView } | undefined
  out.add(before)
  for (let n = 0; n < entries.length; n++) {
    const entry = entries[n] as ScannedEntry
    const { item, etagFrom, etagTo } = entry
    if (run?.common !== entry.common) run = runPieces(entry.common, style)
    if (page?.bytes !== item.bytes) page = { bytes: item.bytes, view: viewOf(item.bytes) }
    if (!out.addPlainText(item.key, plainInKey)) out.add(utf8(escapeXml(encodeKey(item.key, encoding))))
    addTime(out, days, entry)
    if (!out.addPlainBytes(page.view, etagFrom, etagTo)) out.add(utf8(escapeXml(decodeNameAt(item.bytes, etagFrom, etagTo))))
    out.add(run.beforeSize)
    out.addPlainText(String(entry.size), PLAIN_IN_XML)
    const isLast = n === entries.length - 1
    out.add(more[n] || isLast ? utf8(run.afterSize + (more[n] ?? '') + CLOSE + (isLast ? '' : OPEN)) : run.untilNextKey)
  }
  out.add(after)
  return markExclusive(out.bytes.subarray(0, out.at))
}
