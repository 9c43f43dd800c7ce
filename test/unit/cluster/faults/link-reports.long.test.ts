// What the command line says about a change of a link, and about a fault that can have no effect.
import { expect, test } from 'vitest'
import { Cluster } from '../../../../cluster/mod.ts'
import { runCommandInside } from '../../../support/run-command.ts'

test('heal-link reports only the directions that it has restored', async () => {
  await using cluster = await Cluster.start({ mode: 'processes', mons: 1, osds: 1, mds: 1, rgw: 0 })
  const said = async (line: string) => (await runCommandInside(['cluster', ...line.split(' '), '--dir', cluster.dir])).stderr
  await said('cut-link mds.a osd.0 --one-way')
  expect(await said('heal-link osd.0 mds.a --one-way')).toMatch(/^nothing changed: .*'sepiola cluster heal-link mds.a osd.0 --one-way'/)
  expect(await said('heal-link osd.0 mds.a')).toBe('restored the link mds.a -> osd.0\n')
  expect(await said('heal-link osd.0 mds.a')).toBe('nothing changed: the link osd.0 <-> mds.a was not cut\n')
  expect(await said('heal --name client.other --keyring missing')).toContain('warning: --name, --keyring had no effect')
  expect(await said('inject mds.a disk-full')).toContain('no disk of its own')
})
