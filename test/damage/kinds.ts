// The kinds of files in a server's folder, and the parts of its block file.
import { basename } from 'node:path'
import { KV_FILE } from '../../src/env/mod.ts'
import { logPlace } from '../../src/store/block/layout.ts'

export const SECTOR_BYTES = 512
/** An OSD checksums blocks of this size, and the kernel reads pages of this size. */
export const BLOCK_BYTES = 4096
/** The longest run that the guarantee covers. */
export const RUN_BYTES_MAX = 256 * SECTOR_BYTES
const SUPERBLOCK_MAGIC = 'SEPIOLA-STORE'

export const isBlockFile = (file: string): boolean => basename(file) === 'block'
export const isKvFile = (file: string): boolean => KV_FILE.test(basename(file)) && !isTransient(file)
/** Files of one kind differ only in the number that LevelDB has given them. */
export const kindOf = (file: string): string => file.replace(/(?<=\/|MANIFEST-)\d{6,}/, 'N')

/** Sectors keep their valid checksums if they move by a multiple of this. LevelDB divides its logs and manifests into blocks of 32 KiB. */
export const alignmentOf = (file: string): number => (/\.log$|MANIFEST/.test(file) ? 32 << 10 : BLOCK_BYTES)

/**
 * Whether a file holds no data: a lock, LevelDB's diagnostic log, the space that a daemon reserves, or anything in the folders `run` and
 * `log`, which describe the running processes.
 */
export const isTransient = (file: string): boolean =>
  ['lock', 'LOCK', 'LOG', 'LOG.old', 'reserve'].includes(basename(file)) || /^\.sepiola\/(run|log)\//.test(file)

export function partOf(blockFile: Buffer, offset: number): 'superblock' | 'log' | 'data' {
  const block = offset - (offset % BLOCK_BYTES)
  if (blockFile.toString('latin1', block, block + SUPERBLOCK_MAGIC.length) === SUPERBLOCK_MAGIC) return 'superblock'
  return touchesLog(offset, 1) ? 'log' : 'data'
}

/** Whether a range of the block file overlaps the write-ahead log. */
export const touchesLog = (offset: number, length: number): boolean => offset < logPlace().to && offset + length > logPlace().from
