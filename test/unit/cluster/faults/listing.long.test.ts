// Which daemons have faults, as a cluster and the command line report it.
import { writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { readFaults } from '../../../../cluster/faults/injected.ts'
import { Cluster } from '../../../../cluster/mod.ts'
import { paths } from '../../../../src/datadir/layout.ts'
import { runCommandInside } from '../../../support/run-command.ts'

test('a new OSD has none of the faults of a purged OSD with its id, and partitions are listed', async () => {
  await using cluster = await Cluster.start({ mons: 1, osds: 2, size: 1, rgw: 0, mds: 0 })
  const { dir } = cluster
  const typed = (line: string) => runCommandInside([...line.split(' '), '--dir', dir])
  await cluster.inject('osd.1', { diskSlowMs: 5 })
  // Daemons in separate processes keep their faults here.
  writeFileSync(paths.faults(dir), JSON.stringify({ 'osd.0': ['disk-full'], 'osd.1': ['disk-error'] }))
  await cluster.stopDaemon('osd.1')
  await expect.poll(() => typed('osd purge 1 --yes-i-really-mean-it')).toMatchObject({ code: 0 })
  expect(await cluster.addOsd()).toBe('osd.1')
  expect([cluster.faults('osd.1'), readFaults(paths.faults(dir))]).toEqual([{}, { 'osd.0': { diskFull: true } }])

  writeFileSync(paths.partition(dir), JSON.stringify([['osd.0'], ['osd.1', 'mon.a']]))
  expect((await typed('cluster inject ls')).stdout).toBe(
    'osd.0    disk-full, partitioned from osd.1+mon.a\nosd.1    partitioned from osd.0\nmon.a    partitioned from osd.0\n',
  )
  expect((await typed('cluster ls')).stderr).toContain('the network is partitioned')
})
