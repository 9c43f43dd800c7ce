// Mutants of the code that restores a saved cluster state.
import { type Mutant, where } from './plant.ts'

const mutant = where({ workload: 'states' })

export const statesMutants: readonly Mutant[] = [
  mutant('a restored PG keeps its log', 'src/osd/daemon/rewind.ts', 'pg.core.trimLog(info.lastUpdate)', ''),
  mutant(
    'a restored PG keeps its object table',
    'src/osd/daemon/rewind.ts',
    'pg.objects = new ObjectTable(pg.host.cachedObjectsPerPg)',
    '',
  ),
  mutant(
    'an object changes in the image that shares it',
    'src/store/memory/disk.ts',
    'if (!object?.isShared) return object',
    'if (object || !object) return object',
  ),
  mutant('a client keeps its map across a restore', 'src/librados/client.ts', 'this.#isMapStale = true', ''),
]
