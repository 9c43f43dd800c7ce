// The `loans` workload on a few seeds. A failure prints the command that replays it.
import { test } from 'vitest'
import { sized } from '../../../support/size.ts'
import { pass } from '../../pass.ts'

test.for(Array.from({ length: sized({ long: 2, release: 40 }) }, (_, n) => n + 1))(
  'seed %i of staged uploads and leased downloads survives lost replies, crashes and a second OSD',
  async (seed) => void (await pass({ workload: 'loans', seed })),
)
