// The data phase of fsck. It reads the blocks of an object and verifies their checksums.
import { xxh32 } from '../../../base/mod.ts'
import type { DiskFile } from '../../../env/mod.ts'
import type { Allocator } from '../allocator.ts'
import { isReadError, readAround } from '../bad-sectors.ts'
import type { BadBlock } from '../copies.ts'
import type { BlocksByNumber } from '../deferred-blocks.ts'
import { BLOCK_BYTES } from '../layout.ts'
import type { Onode } from '../onode.ts'

const READ_BLOCKS_MAX = 256

/** Yields the runs of an object that are contiguous in the file. `first` counts the object's blocks. */
function* runsOf({ map, mapped }: Onode): Generator<{ first: number; start: number; count: number }> {
  for (let first = 0, count = 1; first < mapped; first += count, count = 1) {
    const start = map[first] as number
    if (start === 0) continue
    while (count < READ_BLOCKS_MAX && first + count < mapped && map[first + count] === start + count) count++
    yield { first, start, count }
  }
}

export interface DataDamage {
  readonly detail: string
  /** Only the object's last block has its bytes. */
  readonly blocks: readonly BadBlock[]
}

/** Reads a run, and adds its unreadable blocks to `unreadable`. @throws SepiolaError if the disk as a whole cannot be read. */
async function readRun(file: DiskFile, start: number, count: number, unreadable: Set<number>): Promise<Uint8Array> {
  try {
    return await file.read(start * BLOCK_BYTES, count * BLOCK_BYTES)
  } catch (error) {
    if (!isReadError(error)) throw error
    return readAround(file, start, count, (block) => void unreadable.add(block))
  }
}

/** Finds the damage of an object's data, if there is any. @param logged the blocks that are only in the log. */
export async function damageOf(
  onode: Onode,
  file: DiskFile,
  logged: BlocksByNumber,
  allocator: Allocator,
): Promise<DataDamage | undefined> {
  let description: string | undefined
  const indexes: number[] = []
  let lastBlock: Uint8Array | undefined
  const lastIndex = Math.ceil(onode.size / BLOCK_BYTES) - 1
  const note = (index: number, what: string, blocks = 1): void => {
    description ??= `offset ${index * BLOCK_BYTES}: ${what}`
    for (let i = 0; i < blocks; i++) indexes.push(index + i)
  }
  const unreadable = new Set<number>()
  for (const { first, start, count } of runsOf(onode)) {
    if (!allocator.isValid(start) || !allocator.isValid(start + count - 1)) continue
    const bytes = await readRun(file, start, count, unreadable).catch((error: Error) => note(first, error.message, count))
    for (let i = 0; bytes && i < count; i++) {
      const pending = logged.get(start + i)?.bytes
      const block = pending ?? bytes.subarray(i * BLOCK_BYTES, (i + 1) * BLOCK_BYTES)
      if (first + i === lastIndex && !unreadable.has(start + i) && block.length === BLOCK_BYTES) lastBlock = block
      if (!pending && unreadable.has(start + i)) note(first + i, `the disk cannot read block ${start + i}`)
      else if (block.length < BLOCK_BYTES) note(first + i, `block ${start + i} is beyond the end of the block file`)
      else if (xxh32(block) !== onode.checksums[first + i]) note(first + i, `checksum mismatch in block ${start + i}`)
      // A write that extends the object would expose these bytes.
      else if (block.subarray(Math.max(0, onode.size - (first + i) * BLOCK_BYTES)).some((byte) => byte !== 0))
        note(first + i, 'the last block is not zero past the end of the object')
    }
  }
  if (description === undefined) return undefined
  return {
    detail: indexes.length > 1 ? `${description}, and ${indexes.length - 1} more blocks are damaged` : description,
    blocks: indexes.map((index) => ({ index, found: index === lastIndex ? lastBlock : undefined })),
  }
}
