// The parity of a table, from which damaged pages are rebuilt. FORMATS.md describes the file.
// Page i belongs to group i modulo the number of groups, so adjacent pages are in different groups. Each group can rebuild one page.
import { crc32c, hashPieces } from '../../../../base/mod.ts'
import { PAGE_BYTES } from '../sectors.ts'

const HEADER_BYTES = 16
const PAGES_IN_GROUP = 32

interface Layout {
  readonly magic: number
  readonly groupsMin: number
}
/** A run of 128 KiB touches 33 pages unless it begins with a page. The parity of a smaller table is a full copy. */
const LAYOUT: Layout = { magic: 0x32525053, groupsMin: 33 } // "SPR2"
const LAYOUT_OF_0_2_0: Layout = { magic: 0x31525053, groupsMin: 2 } // "SPR1"

export interface Parity {
  readonly file: Buffer
  /** The size and the digest of the table. */
  readonly size: number
  readonly digest: number
  /** Whether it covers only the shorter runs of release 0.2.0. */
  readonly isWeak: boolean
}

const pagesOf = (size: number): number => Math.ceil(size / PAGE_BYTES)
const groupsAt = (size: number): number => HEADER_BYTES + 4 * pagesOf(size)
function lengthFor(size: number, { groupsMin }: Layout): number {
  const pages = pagesOf(size)
  return groupsAt(size) + PAGE_BYTES * Math.min(pages, Math.max(groupsMin, Math.ceil(pages / PAGES_IN_GROUP)))
}

/** Identifies the content of a table. Unlike the table's own checksums, it changes if a valid block comes from another place. */
export const digestOf = (table: Uint8Array): number => crc32c(new Uint8Array(hashPieces(table).buffer))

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

const parityIn = (file: Buffer, size: number, layout: Layout): Parity => ({
  file,
  size,
  digest: crc32c(file.subarray(HEADER_BYTES, groupsAt(size))),
  isWeak: layout !== LAYOUT,
})

export function encodeParity(table: Uint8Array): Parity {
  const file = Buffer.alloc(lengthFor(table.length, LAYOUT))
  file.writeUInt32LE(LAYOUT.magic, 4)
  file.writeBigUInt64LE(BigInt(table.length), 8)
  hashPieces(table).forEach((sum, page) => void file.writeUInt32LE(sum, HEADER_BYTES + 4 * page))
  addPages(file.subarray(groupsAt(table.length)), table)
  file.writeUInt32LE(crc32c(file.subarray(4)), 0)
  return parityIn(file, table.length, LAYOUT)
}

/** @returns undefined unless the file is intact, and belongs to a table of this size. */
export function decodeParity(file: Buffer, size: number): Parity | undefined {
  const layout = [LAYOUT, LAYOUT_OF_0_2_0].find((one) => file.length === lengthFor(size, one) && file.readUInt32LE(4) === one.magic)
  if (!layout || file.readUInt32LE(0) !== crc32c(file.subarray(4)) || file.readBigUInt64LE(8) !== BigInt(size)) return undefined
  return parityIn(file, size, layout)
}

/** Returns a table with its damaged pages rebuilt. The caller must verify it, because a group with two damaged pages yields garbage. */
export function rebuildPages(damaged: Uint8Array, { file, size }: Parity): Buffer {
  const table = Buffer.alloc(size)
  table.set(damaged.subarray(0, size))
  const sums = hashPieces(table)
  const bad = [...sums.keys()].filter((page) => sums[page] !== file.readUInt32LE(HEADER_BYTES + 4 * page))
  for (const page of bad) table.subarray(page * PAGE_BYTES, (page + 1) * PAGE_BYTES).fill(0)
  const groups = Buffer.alloc(file.length - groupsAt(size))
  file.copy(groups, 0, groupsAt(size))
  addPages(groups, table)
  for (const page of bad) {
    const from = (page * PAGE_BYTES) % groups.length
    groups.copy(table, page * PAGE_BYTES, from, from + PAGE_BYTES)
  }
  return table
}
