// The command sequences of ceph-csi, Rook and Manila, sent by Ceph's own clients with the capabilities that those drivers have.
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { CephPrograms, lacks, PYTHON } from '../support/ceph-programs.ts'
import { commandsInside } from '../support/commands-inside.ts'
import { run, UpCluster } from '../support/program.ts'

const lacksModules = async (): Promise<boolean> => (await run(PYTHON, ['-c', 'import cephfs, rbd'])).code !== 0

describe.skipIf((await lacks('ceph', 'rbd')) || (await lacksModules()))('storage drivers', () => {
  let cluster: UpCluster
  let programs: CephPrograms
  beforeAll(async () => {
    cluster = await UpCluster.start(['--mons', '3', '--osds', '1', '--rgw', '0'], commandsInside)
    programs = new CephPrograms(cluster.dir)
    await cluster.ok('dashboard')
    await cluster.ok('osd', 'pool', 'create', 'csi', '4')
    await cluster.ok('rbd', 'pool', 'init', 'csi')
  })
  afterAll(() => cluster?.stop())

  const driver = (name: string) => programs.ok(PYTHON, join(import.meta.dirname, 'programs/ceph-drivers.py'), name)

  test('Rook connects to the cluster as an external one', () => driver('rook'))
  test('ceph-csi provisions, snapshots, clones, expands, fences and deletes images', () => driver('csi_rbd'))
  test('ceph-csi provisions, snapshots, clones, expands, fences and deletes subvolumes', () => driver('csi_cephfs'))
  test('Manila provisions, shares, snapshots, clones, resizes, evicts and deletes shares', () => driver('manila'))

  test("sepiola and Ceph's programs see the same schedule, and each sees the version in its own form", async () => {
    await cluster.ok('rbd', 'trash', 'purge', 'schedule', 'add', '-p', 'csi', '6h')
    const list = ['trash', 'purge', 'schedule', 'ls', '-R', '--format', 'json']
    expect(JSON.parse(await cluster.ok('rbd', ...list))).toEqual(JSON.parse(await programs.ok('rbd', ...list)))
    expect(await cluster.ok('version')).toMatch(/^sepiola version /)
    expect(await programs.ok('ceph', 'osd', 'metadata')).toMatch(/"ceph_version": ?"ceph version 19\.2\.\d+ \(sepiola-/)
  })
})
