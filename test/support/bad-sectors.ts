// The ways in which a sector of a simulated file, or a run of sectors, goes bad.
import type { SimRandom, SimStorage } from '../../src/env/sim/mod.ts'

const BLOCK = 4096
export const SECTOR_FAULTS = ['garbage', 'small garbage', 'zeros', 'bit', 'unreadable'] as const
export type SectorFault = (typeof SECTOR_FAULTS)[number]

/** Damages the 4 KiB block with this number. The damage begins at its first byte, which every used block has. */
export function damageBlock(storage: SimStorage, path: string, block: number, fault: SectorFault, random: SimRandom): void {
  const inode = storage.inode(path)
  const offset = block * BLOCK
  if (fault === 'unreadable') inode.makeUnreadable(offset)
  else if (fault === 'bit') inode.corrupt(offset)
  else
    inode.write(offset, [
      Uint8Array.from({ length: fault === 'small garbage' ? 512 : BLOCK }, () => (fault === 'zeros' ? 0 : random.below(256))),
    ])
  inode.synced(inode.mark())
}

/** Returns the blocks of a file that are not all zeros, by number. */
export function writtenBlocks(storage: SimStorage, path: string): Map<number, Uint8Array> {
  const inode = storage.inode(path)
  const blocks = Array.from({ length: inode.size / BLOCK }, (_, block) => [block, inode.read(block * BLOCK, BLOCK)] as const)
  return new Map(blocks.filter(([, bytes]) => bytes.some((byte) => byte !== 0)))
}

/** `stale` is what a lost write leaves, and `misplaced` what a misdirected write leaves. The checksums within their sectors are valid. */
export const RUN_FAULTS = ['garbage', 'zeros', 'unreadable', 'stale', 'misplaced'] as const
export type RunFault = (typeof RUN_FAULTS)[number]
export type Inode = ReturnType<SimStorage['inode']>

/**
 * Damages adjacent 4 KiB sectors on the medium.
 * @param earlier the file at an earlier time, for `stale`.
 * @param source the first sector that `misplaced` copies. By default it is a random sector of the same file that is not all zeros.
 */
export function damageRun(
  file: Inode,
  { start, count }: { readonly start: number; readonly count: number },
  fault: RunFault,
  random: SimRandom,
  earlier: Inode,
  source = { file, start: writtenBlock(file, random) },
): void {
  const bytes = new Uint8Array(count * BLOCK)
  if (fault === 'garbage') bytes.set(random.bytes(bytes.length))
  else if (fault === 'stale') bytes.set(earlier.peek(start * BLOCK, bytes.length))
  else if (fault === 'misplaced') bytes.set(source.file.peek(source.start * BLOCK, bytes.length))
  if (fault === 'unreadable') for (let i = 0; i < count; i++) file.makeUnreadable((start + i) * BLOCK)
  else file.replace(start * BLOCK, bytes)
}

function writtenBlock(file: Inode, random: SimRandom): number {
  const blocks = random.shuffle(Array.from({ length: Math.floor(file.size / BLOCK) }, (_, block) => block))
  return blocks.find((block) => file.peek(block * BLOCK, 64).some(Boolean)) ?? 0
}
