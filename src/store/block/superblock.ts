// The superblock identifies the block file and its store. This file encodes it, and superblock-copies.ts reads and writes its copies.

import { pb } from '../../../proto/mod.ts'
import { SepiolaError, xxh64 } from '../../base/mod.ts'
import type { Run } from './allocator.ts'
import { BLOCK_BYTES, FIRST_DATA_BLOCK, MAX_LOG_BYTES, MAX_STORE_BYTES, MIN_LOG_BYTES, SUPERBLOCK_VERSION } from './layout.ts'

const MAGIC = Buffer.from('SEPIOLA-STORE\n\0\0', 'latin1')
/** The number of copies in the block file. Each occupies one block at its start. */
export const SUPERBLOCK_COPIES = 2

export interface Superblock {
  readonly uuid: Uint8Array
  readonly sizeBytes: number
  readonly logBytes: number
  /** The first block of the log. 0 means a format 1 store, whose log is a separate file (upgrade/). */
  readonly logStart: number
}
export const totalBlocks = ({ sizeBytes, logBytes, logStart }: Superblock): number =>
  (sizeBytes + (logStart > 0 ? logBytes : 0)) / BLOCK_BYTES
export const logRun = ({ logStart, logBytes }: Superblock): Run => ({ start: logStart, count: logStart > 0 ? logBytes / BLOCK_BYTES : 0 })

/** magic[16] length:u32 XXH64(record):u64 record, zeros to the end of the block. */
export function encodeSuperblock(superblock: Superblock): Uint8Array {
  const version = superblock.logStart > 0 ? SUPERBLOCK_VERSION : 1
  const record = pb.StoreSuperblock.encode({ ...superblock, version, compat: version, blockBytes: BLOCK_BYTES })
  const block = Buffer.alloc(BLOCK_BYTES)
  MAGIC.copy(block)
  block.writeUInt32LE(record.length, 16)
  block.writeBigUInt64LE(xxh64(record), 20)
  block.set(record, 28)
  return block
}

/** @throws SepiolaError EIO (missing or damaged), EINVAL (a newer format). */
export function decodeSuperblock(bytes: Uint8Array): Superblock {
  const block = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  if (block.length < BLOCK_BYTES || !block.subarray(0, 16).equals(MAGIC)) throw new SepiolaError('EIO', 'the superblock is missing')
  const length = block.readUInt32LE(16)
  if (length > BLOCK_BYTES - 28 || block.readBigUInt64LE(20) !== xxh64(block.subarray(28, 28 + length))) {
    throw new SepiolaError('EIO', 'the superblock is damaged')
  }
  if (block.subarray(28 + length).some((byte) => byte !== 0))
    throw new SepiolaError('EIO', 'the superblock is damaged: its padding is not zero')
  const record = pb.StoreSuperblock.decode(block.subarray(28, 28 + length))
  if (record.compat > SUPERBLOCK_VERSION)
    throw new SepiolaError(
      'EINVAL',
      `the store has format ${record.version}, which is too new for this version of Sepiola; upgrade Sepiola`,
    )
  const { uuid, sizeBytes, logBytes, logStart } = record
  const sane =
    uuid.length === 16 &&
    record.blockBytes === BLOCK_BYTES &&
    sizeBytes > FIRST_DATA_BLOCK * BLOCK_BYTES &&
    sizeBytes <= MAX_STORE_BYTES &&
    logBytes >= MIN_LOG_BYTES &&
    logBytes <= MAX_LOG_BYTES &&
    (record.version === 1 ? logStart === 0 : logStart >= FIRST_DATA_BLOCK && logStart * BLOCK_BYTES <= sizeBytes)
  if (!sane) throw new SepiolaError('EIO', 'the superblock is damaged: it contains invalid values')
  return { uuid, sizeBytes, logBytes, logStart }
}
