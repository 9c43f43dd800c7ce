// Cut links between the daemons of different machines.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { StartedSepiolaContainerCluster } from '../../../../cluster/containers/mod.ts'
import { Cluster, joinCluster } from '../../../../cluster/mod.ts'
import { containerOf } from '../../../support/fault-interfaces.ts'

test('either machine cuts either direction, and a partition refuses the daemon of the other machine', { timeout: 180_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-links-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  await using first = await Cluster.start({ mode: 'processes', mons: 1, osds: 1, rgw: 0, dir: join(folder, 'first'), machine: 'first' })
  const invitation = () => ({ keyring: join(first.dir, 'keyring'), name: 'client.admin', monHosts: first.monHosts })
  await using second = await joinCluster({ dir: join(folder, 'second'), machine: 'second', osds: 1, portBase: 0, invitation })
  await using rados = await first.connect()
  await rados.createPool('data', { pgNum: 2, size: 2 })
  await rados.monCommand({ prefix: 'osd pool set', pool: 'data', var: 'min_size', val: '2' })
  const io = await rados.openPool('data')
  const write = (timeoutMs: number) => io.writeFull('object', Buffer.from('x'), { timeoutMs })

  // The first machine may not have recorded the second machine yet.
  rmSync(join(first.dir, 'others.json'), { force: true })
  for (const machine of [first, second]) {
    await write(60_000)
    await machine.cutLink('osd.0', 'osd.1', { oneWay: true })
    await expect(write(200)).rejects.toMatchObject({ code: 'ETIMEDOUT' })
    await machine.healLink('osd.0', 'osd.1')
  }
  await write(60_000)
  await expect(first.partition([['osd.0'], ['osd.1']])).rejects.toThrow('osd.1 does not exist on this machine')
  await expect(first.cutLink('osd.0', 'osd.9')).rejects.toThrow('osd.9 does not exist in this cluster')

  const empty = { exec: async () => ({ exitCode: 0, stdout: '[]' }) } as never
  const containers = { one: containerOf(first.dir), two: containerOf(second.dir), three: empty }
  const machines = new StartedSepiolaContainerCluster(containers, empty, { s3: () => ({}) } as never)
  await machines.cutLink('two', 'one')
  await expect(write(200)).rejects.toMatchObject({ code: 'ETIMEDOUT' })
  await machines.waitForHealth('OSD_DOWN')
  expect((await machines.status()).injected_faults).toContainEqual({ id: 'osd.1', faults: ['cut off from mon.a', 'cut off from osd.0'] })
  await machines.healLink('one', 'two')
  expect(await machines.status()).not.toHaveProperty('injected_faults')
  await write(60_000)
})

test('a machine starts while its OSD stays down for a link, and the OSD returns after the repair', { timeout: 180_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-links-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const options = { osd_link_settle_ms: 1000 }
  await using first = await Cluster.start({ mons: 1, osds: 1, rgw: 0, dir: join(folder, 'first'), machine: 'first', options })
  const invitation = () => ({ keyring: join(first.dir, 'keyring'), name: 'client.admin', monHosts: first.monHosts })
  const dir = join(folder, 'second')
  {
    await using _second = await joinCluster({ dir, machine: 'second', osds: 1, portBase: 0, invitation })
    await using rados = await first.connect()
    await rados.createPool('data', { pgNum: 2, size: 2 })
    await first.waitForClean()
    await first.cutLink('osd.0', 'osd.1')
    await first.waitForHealth({ with: ['OSD_NETSPLIT', 'OSD_DOWN'] })
  }
  await using second = await Cluster.start({ dir })
  expect((await second.status()).osdmap.num_up_osds).toBe(1)
  await first.heal()
  await first.waitForHealth()
})
