// The ways in which tests damage a real file in place. An unreadable sector is not among them, because it needs the reader's help.
import { closeSync, openSync, readSync, statSync, writeSync } from 'node:fs'
import type { SimRandom } from '../../src/env/sim/mod.ts'

export const SECTOR_DAMAGES = ['garbage', 'zeros', 'flip'] as const
export type SectorDamage = (typeof SECTOR_DAMAGES)[number]

/** Damages a range of a file, as far as the file reaches. @returns whether a byte has changed. */
export function damageSector(path: string, offset: number, length: number, how: SectorDamage, random: SimRandom): boolean {
  const before = Buffer.alloc(Math.max(0, Math.min(length, statSync(path).size - offset)))
  if (before.length === 0) return false
  const fd = openSync(path, 'r+')
  try {
    readSync(fd, before, 0, before.length, offset)
    const after =
      how === 'flip' ? Buffer.from(before) : how === 'zeros' ? Buffer.alloc(before.length) : Buffer.from(random.bytes(before.length))
    const at = random.below(before.length)
    if (how === 'flip') after[at] = (after[at] as number) ^ (1 << random.below(8))
    writeSync(fd, after, 0, after.length, offset)
    return !after.equals(before)
  } finally {
    closeSync(fd)
  }
}
