// Damage to each part of a RADOS object, in each kind of pool: a backup succeeds, and a repair either restores the part or says why not.
import { expect, onTestFinished, test, vi } from 'vitest'
import { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { imagesKind } from '../../../src/backup/images/mod.ts'
import { Repository, repairFromBackups } from '../../../src/backup/mod.ts'
import { poolsKind } from '../../../src/backup/pools/mod.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { listDamage } from '../../../src/locate/mod.ts'
import { Image, RBD } from '../../../src/rbd/mod.ts'
import { headerObject, setSnapLimit } from '../../../src/rbd/stored.ts'
import type { RotPart } from '../../../src/store/memory/disk.ts'
import { memoryTarget } from '../../support/memory-target.ts'
import { describeImage, type Files, simulated } from './clusters.ts'

const kinds = [poolsKind, imagesKind]
const DATA = new SimRandom(1, 'data').bytes(100_000)

async function start(osds: number) {
  // A simulation does not expose its disks.
  const starts = vi.spyOn(SimCluster.prototype, 'start')
  onTestFinished(() => starts.mockRestore())
  const cluster = await simulated({ rgw: 0, osds })
  const owner = starts.mock.contexts[0] as SimCluster
  const { rados } = cluster
  const files: Files = new Map()
  const scan = async () => (await rados.awaited.during(listDamage(rados, { scan: true }))).damage.map(({ name }) => name)
  return {
    ...cluster,
    scan,
    lacking: async () => (await cluster.backUp(files, kinds)).unreadable?.lacking ?? 0,
    /** Damages all replicas. The OSDs restart, so that they have nothing in their caches. */
    async rot(prefix: string, part: RotPart, isClone = false): Promise<void> {
      await cluster.sim.sleep(2000)
      for (const id of owner.osdIds) {
        const disk = owner.memoryDisk(id)
        owner.kill(`osd.${id}`)
        for (const [cid, collection] of disk.collections.from())
          for (const [oid] of [...collection.from()]) if (oid.name.startsWith(prefix) && oid.snap > 0 === isClone) disk.rot(cid, oid, part)
        owner.start(`osd.${id}`)
      }
      await cluster.sim.sleep(20_000)
    },
    async repair(allowOlder = false) {
      await scan()
      // The monitors learn of the damage with the next reports.
      await cluster.sim.sleep(6000)
      const repository = await Repository.open(rados.env, memoryTarget(files), 'test')
      return (await repairFromBackups(repository, rados, { kinds, allowOlder, signal: new AbortController().signal })).left
    },
  }
}

test.each([
  ['replicated', 'data'],
  ['replicated', 'omap'],
  ['replicated', 'record'],
  ['erasure', 'data'],
] as const)('a plain object (%s) is repaired after damage to its %s', async (type, part) => {
  const { rados, command, lacking, rot, repair, scan } = await start(type === 'erasure' ? 4 : 1)
  await command({ prefix: 'osd pool create', pool: 'p', pg_num: 1, pool_type: type })
  const io = await rados.openPool('p')
  await io.operate('object', (op) => op.writeFull(DATA).setXattr('a', 'b'))
  if (type === 'replicated') await io.omapSet('object', [['key', 'value']])
  const read = () => io.operateRead('object', (op) => op.read().getXattrs().omapGet()).then((parts) => JSON.stringify(parts, listed))
  const listed = (_: string, value: unknown) => (value instanceof Map ? [...value] : value instanceof Uint8Array ? value.join() : value)
  const expected = await read()
  await lacking()
  await rot('object', part)
  // Without its record, the object's version is unknown.
  expect(await lacking()).toBe(part === 'record' ? 1 : 0)
  expect(await repair(part === 'record')).toEqual([])
  expect([await read(), await scan()]).toEqual([expected, []])
})

test.each([
  ['rbd_data.', 'data', false, []],
  ['rbd_object_map.', 'data', false, []],
  ['rbd_data.', 'data', true, [{ name: 'rbd:p/vm@base', reason: expect.stringContaining('belongs to a snapshot') }]],
  ['rbd_header.', 'omap', false, [{ name: 'rbd:p/vm', reason: expect.stringContaining('header cannot be replaced') }]],
] as const)('an image is backed up whole after damage to %s (%s, in a clone: %s)', async (prefix, part, isClone, left) => {
  const { rados, lacking, rot, repair, scan } = await start(1)
  await rados.createPool('p', { pgNum: 1 })
  const io = await rados.openPool('p')
  await RBD.create(io, 'vm', 1 << 20)
  {
    await using image = await Image.open(io, 'vm')
    await image.write(0, DATA)
    await image.createSnapshot('base')
    await image.write(0, DATA.subarray(1))
  }
  const expected = await describeImage(io, 'vm')
  await lacking()
  await rot(prefix, part, isClone)
  expect(await lacking()).toBe(prefix === 'rbd_header.' ? 1 : 0)
  expect(await repair()).toEqual(left)
  if (left.length === 0) expect([await describeImage(io, 'vm'), await scan()]).toEqual([expected, []])
})

test.each([false, true])(
  'a pool with the flag eio and an image at its snapshot limit cost only themselves (earlier backup: %s)',
  async (hasEarlier) => {
    const [cluster, files] = [await simulated({ rgw: 0 }), new Map() as Files]
    const { rados, command } = cluster
    for (const name of ['failing', 'intact']) await rados.createPool(name, { pgNum: 1 })
    for (const name of ['failing', 'intact']) await (await rados.openPool(name)).writeFull('object', DATA)
    const io = await rados.openPool('intact')
    const id = await RBD.create(io, 'vm', 1 << 20)
    if (hasEarlier) await cluster.backUp(files, kinds)
    await io.operate(headerObject(id), (op) => setSnapLimit(op, 0))
    await command({ prefix: 'osd pool set', pool: 'failing', var: 'eio', val: 'true' })
    expect((await cluster.backUp(files, kinds)).unreadable?.lacking).toBeGreaterThanOrEqual(2)
    const target = await simulated({ rgw: 0, seed: 2 })
    await target.restore(files, { kinds })
    for (const name of hasEarlier ? ['failing', 'intact'] : ['intact'])
      expect(Buffer.compare(await (await target.rados.openPool(name)).read('object'), DATA)).toBe(0)
    expect(await RBD.list(await target.rados.openPool('intact'))).toHaveLength(hasEarlier ? 1 : 0)
  },
)
