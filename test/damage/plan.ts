// Chooses the trials of a sweep: every file with every kind of damage, and sampled sectors with every kind of bad sector. Each large object
// has at least one such sector.
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { SimRandom } from '../../src/env/sim/mod.ts'
import { SECTOR_DAMAGES } from '../support/sector-damage.ts'
import { ownersOf } from './objects.ts'

export const SECTOR_BYTES = 512
/** An OSD checksums blocks of this size, and the kernel reads pages of this size. */
export const BLOCK_BYTES = 4096

const LEASED_SECTORS_MIN = (1 << 20) / SECTOR_BYTES
const BAD_SECTORS = [...SECTOR_DAMAGES, 'unreadable'] as const
export interface Trial {
  /** The path within the server's folder. */
  readonly file: string
  readonly how: (typeof BAD_SECTORS)[number] | 'truncated' | 'deleted'
  /** The start of the sector, or the length after a truncation. */
  readonly offset: number
  /** The sector belongs to an object that was staged, and that the gateway reads under a lease. */
  readonly isLeased?: boolean
}
type Sector = Pick<Trial, 'file' | 'offset'>

export const isBlockFile = (file: string): boolean => basename(file) === 'block'

/**
 * Groups the sectors, so that a sample is not spent on the large objects: the sectors of each kind of file, and in the block file the
 * sectors of each object and the sectors that hold anything else.
 */
function groupsOf(dir: string, files: readonly string[]): Record<'files' | 'objects' | 'records', Sector[][]> {
  const groups = { files: new Map<string, Sector[]>(), objects: new Map<string, Sector[]>(), records: new Map<string, Sector[]>() }
  for (const file of files.filter((name) => basename(name) !== 'reserve')) {
    const bytes = readFileSync(join(dir, file))
    for (let offset = 0; offset < bytes.length; offset += SECTOR_BYTES) {
      const sector = bytes.subarray(offset, offset + SECTOR_BYTES)
      if (isBlockFile(file) && !sector.some((byte) => byte !== 0)) continue
      const [owner] = isBlockFile(file) ? ownersOf(sector) : []
      const [group, name] = !isBlockFile(file)
        ? [groups.files, `${file} ${offset >> 13}`]
        : owner === undefined
          ? [groups.records, String(offset >> 12)]
          : [groups.objects, String(owner)]
      if (!group.get(name)?.push({ file, offset })) group.set(name, [{ file, offset }])
    }
  }
  return { files: [...groups.files.values()], objects: [...groups.objects.values()], records: [...groups.records.values()] }
}

export function planTrials(dir: string, sectors: number, random: SimRandom): Trial[] {
  const files = readdirSync(dir, { recursive: true, encoding: 'utf8' })
    .filter((file) => statSync(join(dir, file)).isFile())
    .sort()
  const trials: Trial[] = []
  for (const file of files) {
    const { size } = statSync(join(dir, file))
    const offset = SECTOR_BYTES * random.below(Math.ceil(size / SECTOR_BYTES))
    if (size > 0) for (const how of BAD_SECTORS) trials.push({ file, how, offset })
    if (size > 0) trials.push({ file, how: 'truncated', offset: Math.floor(size / 2) })
    trials.push({ file, how: 'deleted', offset: 0 })
  }
  const byKind = groupsOf(dir, files)
  for (const sector of byKind.objects.filter(({ length }) => length >= LEASED_SECTORS_MIN).map((all) => random.pick(all)))
    for (const how of BAD_SECTORS) trials.push({ ...sector, how, isLeased: true })
  const groups = Object.values(byKind)
  const chosen = new Set<Sector>()
  const available = groups.flat(2).length
  for (let draw = 0; chosen.size < Math.min(sectors, available); draw++)
    chosen.add(random.pick(random.pick(groups[draw % groups.length] as Sector[][])))
  for (const sector of chosen) for (const how of BAD_SECTORS) trials.push({ ...sector, how })
  return trials
}
