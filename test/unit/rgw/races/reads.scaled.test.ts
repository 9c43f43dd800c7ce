// A read returns one whole version, whatever another client does to its object between two of the gateway's reads. The pools are in memory
// and have no leases, like Ceph's. test/cluster/races.release.scaled.test.ts has the same table on real OSDs.
import { test } from 'vitest'
import { MemoryRados } from '../../../support/memory-ioctx.ts'
import { RACES, runRace, startLocalSite } from '../../../support/races/between-reads.ts'
import { CHANGES } from '../../../support/races/objects.ts'
import { READS } from '../../../support/races/reads.ts'
import { sampled, sized } from '../../../support/size.ts'

const overwrites = RACES.filter(({ change }) => change === CHANGES['an overwrite by PUT'])
const chosen = [...new Set([...overwrites, ...sampled(RACES, 23)])]

test.for(Object.entries(READS).filter(([, read]) => !read.needsConsole))(
  '%s returns one whole version',
  { timeout: 300_000 },
  async ([, read]) => {
    const rados = new MemoryRados()
    await using site = await startLocalSite(rados, rados.another())
    for (const race of chosen) if (race.read === read) await runRace(site, race, sized({ short: 2, release: 4 }))
  },
)
