// Reads around bad sectors. An I/O error alone does not show that data is lost, because the whole disk may be failing for a while. A block
// counts as unreadable only if it fails repeatedly while other blocks of the file can be read.
// The store keeps no list of bad sectors. It relies on the disk to replace a sector that is overwritten.
import { SepiolaError } from '../../base/mod.ts'
import type { DiskFile } from '../../env/mod.ts'
import { BLOCK_BYTES } from './layout.ts'

const ATTEMPTS = 4
/** The number of other blocks that are read after each failed attempt. */
const PROBE_BLOCKS = 8

export function isReadError(error: unknown): boolean {
  return error instanceof SepiolaError && ['EIO', 'ENODATA', 'EBADMSG', 'EILSEQ'].includes(error.code)
}

/**
 * Reads a range in which a read has failed, by halving it until the unreadable blocks are found. Those blocks are returned as zeros.
 * @param onUnreadable is called for each of them, and may throw to end the read.
 * @throws the disk's error if other blocks cannot be read either.
 */
export async function readAround(
  file: Pick<DiskFile, 'read' | 'size'>,
  start: number,
  count: number,
  onUnreadable: (block: number) => void,
): Promise<Uint8Array> {
  const bytes = new Uint8Array(count * BLOCK_BYTES)
  let length = 0
  const readInto = async (first: number, blocks: number): Promise<boolean> => {
    try {
      const piece = await file.read(first * BLOCK_BYTES, blocks * BLOCK_BYTES)
      bytes.set(piece, (first - start) * BLOCK_BYTES)
      if (piece.length > 0) length = (first - start) * BLOCK_BYTES + piece.length
      return true
    } catch (error) {
      if (!isReadError(error)) throw error
      return false
    }
  }
  /** Where the probes begin. Bad sectors come in runs, so a run that covers one end of the file moves them to the other end. */
  let probed = 0
  const readProbes = async (except: number): Promise<void> => {
    for (let other = probed; other < probed + PROBE_BLOCKS; other++) if (other !== except) await file.read(other * BLOCK_BYTES, BLOCK_BYTES)
  }
  const probe = async (except: number): Promise<void> => {
    try {
      await readProbes(except)
    } catch (error) {
      if (!isReadError(error)) throw error
      probed = probed > 0 ? 0 : Math.max(0, Math.floor((await file.size()) / BLOCK_BYTES) - PROBE_BLOCKS)
      await readProbes(except)
    }
  }
  const retry = async (block: number): Promise<void> => {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      if (await readInto(block, 1)) return
      await probe(block)
    }
    length = (block + 1 - start) * BLOCK_BYTES
    onUnreadable(block)
  }
  const search = async (first: number, blocks: number): Promise<void> => {
    if (blocks === 1) return retry(first)
    const half = blocks >> 1
    if (!(await readInto(first, half))) await search(first, half)
    if (!(await readInto(first + half, blocks - half))) await search(first + half, blocks - half)
  }
  await search(start, count)
  return bytes.subarray(0, length)
}
