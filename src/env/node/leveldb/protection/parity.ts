// The parity of a table, from which damaged pages are rebuilt. FORMATS.md describes the file.
// Page i belongs to group i modulo the number of groups, so adjacent pages are in different groups. Each group can rebuild one page.
import { crc32c, hashPieces } from '../../../../base/mod.ts'
import { PAGE_BYTES } from '../sectors.ts'

const MAGIC = 0x31525053 // "SPR1"
const HEADER_BYTES = 16
const PAGES_IN_GROUP = 32
/** Damage of a page's length may straddle two pages. */
const GROUPS_MIN = 2

const pagesOf = (size: number): number => Math.ceil(size / PAGE_BYTES)
const groupsOf = (pages: number): number => Math.min(pages, Math.max(GROUPS_MIN, Math.ceil(pages / PAGES_IN_GROUP)))
const lengthFor = (size: number): number => HEADER_BYTES + 4 * pagesOf(size) + PAGE_BYTES * groupsOf(pagesOf(size))

/** Adds each page of a table to its group. */
function addPages(groups: Uint8Array, table: Uint8Array): void {
  const sums = new Int32Array(groups.buffer, groups.byteOffset, groups.length / 4)
  const aligned = table.byteOffset % 4 === 0 ? table : Uint8Array.from(table)
  const words = new Int32Array(aligned.buffer, aligned.byteOffset, aligned.length >>> 2)
  for (let at = 0; at < words.length; at += sums.length) {
    const count = Math.min(sums.length, words.length - at)
    for (let i = 0; i < count; i++) sums[i] = (sums[i] as number) ^ (words[at + i] as number)
  }
  for (let at = words.length * 4; at < table.length; at++)
    groups[at % groups.length] = (groups[at % groups.length] as number) ^ (table[at] as number)
}

export function encodeParity(table: Uint8Array): Buffer {
  const file = Buffer.alloc(lengthFor(table.length))
  const sums = hashPieces(table)
  file.writeUInt32LE(MAGIC, 4)
  file.writeBigUInt64LE(BigInt(table.length), 8)
  sums.forEach((sum, page) => void file.writeUInt32LE(sum, HEADER_BYTES + 4 * page))
  addPages(file.subarray(HEADER_BYTES + 4 * sums.length), table)
  file.writeUInt32LE(crc32c(file.subarray(4)), 0)
  return file
}

/** Whether a parity file is intact, and belongs to a table of this size. */
export const isParityIntact = (file: Buffer, size: number): boolean =>
  file.length === lengthFor(size) &&
  file.readUInt32LE(0) === crc32c(file.subarray(4)) &&
  file.readUInt32LE(4) === MAGIC &&
  file.readBigUInt64LE(8) === BigInt(size)

/** Returns a table with its damaged pages rebuilt. The caller must verify it, because a group with two damaged pages yields garbage. */
export function rebuildPages(damaged: Uint8Array, size: number, parity: Buffer): Buffer {
  const table = Buffer.alloc(size)
  table.set(damaged.subarray(0, size))
  const sums = hashPieces(table)
  const bad = [...sums.keys()].filter((page) => sums[page] !== parity.readUInt32LE(HEADER_BYTES + 4 * page))
  for (const page of bad) table.subarray(page * PAGE_BYTES, (page + 1) * PAGE_BYTES).fill(0)
  const groups = Buffer.alloc(groupsOf(sums.length) * PAGE_BYTES)
  parity.copy(groups, 0, HEADER_BYTES + 4 * sums.length)
  addPages(groups, table)
  for (const page of bad) {
    const from = (page * PAGE_BYTES) % groups.length
    groups.copy(table, page * PAGE_BYTES, from, from + PAGE_BYTES)
  }
  return table
}
