// The steps of the comparison with Ceph, parsed by Ceph's own parser from Sepiola's descriptions and sent through librados.
import { expect, test } from 'vitest'
import { findingsOf, unlisted } from '../ceph-shapes/compare.ts'
import { libradosSender } from '../ceph-shapes/librados.ts'
import { readRecording } from '../ceph-shapes/recordings.ts'
import { describedCommands, startSepiola } from '../ceph-shapes/sepiola.ts'
import { runSteps } from '../ceph-shapes/session.ts'
import { lacks } from '../support/ceph-programs.ts'

test.skipIf(await lacks('ceph'))("command lines for Ceph 20 get Ceph's results, except for the listed differences", async () => {
  const recorded = readRecording(20)
  await using cluster = await startSepiola()
  await using sender = libradosSender(cluster.ceph.conf)
  const prefixes = (await describedCommands(sender)).map(({ prefix }) => prefix)
  const results = await runSteps(sender, { commandOf: ({ id, line }) => (recorded.get(id) ? line : undefined) })
  expect(unlisted(findingsOf(20, recorded, results, prefixes))).toEqual([])
})
