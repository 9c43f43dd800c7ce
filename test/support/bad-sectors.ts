// The ways in which a sector of a simulated file goes bad.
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
