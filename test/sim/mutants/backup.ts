// Mutants of a backup's consistent cut.
import { type Mutant, where } from './plant.ts'

const ofBackups = where({ tests: 'test/unit/backup/cut.test.ts' })

export const backupMutants: readonly Mutant[] = [
  ofBackups('OSDs hold no writes after the snapshots of a backup', 'src/osd/pg/ops.ts', 'pg.host.holds.delay(core.pg.pool) ??', ''),
  ofBackups(
    'a listing at a snapshot omits the objects that were deleted since',
    'src/osd/clients/listing.ts',
    "'any' : body.snap",
    "'any' : 0",
  ),
]
