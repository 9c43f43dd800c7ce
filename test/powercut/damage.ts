// Adds a fault of the disk to a power cut: a run of bad, lost or misplaced sectors in one file of a KV store. The block file is left out,
// because damage to its data costs objects, and a crash together with damage to its log is the exception of the guarantee.
import { closeSync, openSync, readFileSync, statSync, writeSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { SimRandom } from '../../src/env/sim/mod.ts'
import { filesIn } from '../damage/folders.ts'
import { alignmentOf, isKvFile, kindOf, RUN_BYTES_MAX, SECTOR_BYTES } from '../damage/kinds.ts'

/** @returns a description of the damage. */
export function damageStore(dir: string, random: SimRandom): string {
  const sizeOf = (file: string): number => statSync(join(dir, file)).size
  const placeIn = (file: string, alignment: number): number => alignment * random.below(Math.ceil(sizeOf(file) / alignment))
  const files = filesIn(dir).filter((file) => (isKvFile(file) || file.endsWith('.parity')) && sizeOf(file) > 0)
  const file = random.pick(random.pick([...Map.groupBy(files, kindOf).values()]))
  const how = random.pick(['bad', 'lost', 'misplaced'] as const)
  const offset = placeIn(file, how === 'misplaced' ? alignmentOf(file) : SECTOR_BYTES)
  const length = Math.min(SECTOR_BYTES * (1 + random.below(RUN_BYTES_MAX / SECTOR_BYTES)), sizeOf(file) - offset)
  // These files only grow, so a lost write leaves zeros.
  const bytes = how === 'bad' ? Buffer.from(random.bytes(length)) : Buffer.alloc(length)
  let origin = ''
  if (how === 'misplaced') {
    const source = random.pick(files.filter((other) => basename(kindOf(other)) === basename(kindOf(file))))
    const from = placeIn(source, alignmentOf(file))
    readFileSync(join(dir, source)).copy(bytes, 0, from)
    origin = ` from ${source} at ${from}`
  }
  const fd = openSync(join(dir, file), 'r+')
  writeSync(fd, bytes, 0, length, offset)
  closeSync(fd)
  return `${length} ${how} bytes at ${offset} of the ${sizeOf(file)} in ${file}${origin}`
}
