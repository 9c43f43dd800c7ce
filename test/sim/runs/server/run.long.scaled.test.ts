// The `server` workload on a few seeds. A failure prints the command that replays it.
import { test } from 'vitest'
import { sized } from '../../../support/size.ts'
import { pass } from '../../pass.ts'

test.for(sized({ long: [1, 2, 45, 256], release: [1, 2, 3, 4, 5, 6, 7, 8, 45, 256] }))(
  'seed %i of a server survives crashes, a full disk and bad sectors',
  async (seed) => void (await pass({ workload: 'server', seed })),
)
