// Images in a backup: random histories with snapshots, clones and resizes, restored whole and singly, and the cost of a change.
import { expect, test, vi } from 'vitest'
import { imagesKind } from '../../../src/backup/images/mod.ts'
import { range } from '../../../src/base/mod.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import type { IoCtx } from '../../../src/librados/types.ts'
import { Image, RBD } from '../../../src/rbd/mod.ts'
import { lookUpId, renameInDirectory, takeName } from '../../../src/rbd/records/directory.ts'
import { ImageModel } from '../../support/image-model.ts'
import { seedsFor } from '../../support/seeds.ts'
import { describeImage, type Files, type Simulated, simulated } from './clusters.ts'

const kinds = [imagesKind]
async function poolIn({ rados }: Simulated): Promise<IoCtx> {
  await rados.createPool('rbd', { pgNum: 1 })
  return rados.openPool('rbd')
}
const describeAll = async (io: IoCtx) => Promise.all((await RBD.list(io)).map(async ({ name }) => [name, await describeImage(io, name)]))

test.each(seedsFor({ long: 4, campaign: 20 }))(
  'seed %i: every backup of a random history restores each image and snapshot',
  async (seed) => {
    const [source, files] = [await simulated({ seed, rgw: 0 }), new Map() as Files]
    const io = await poolIn(source)
    const model = new ImageModel(io, new SimRandom(seed, 'images'), { sizeMax: 400_000 })
    for (const round of [1, 2]) {
      while (model.steps < round * 50) await model.step()
      await model.close()
      const expected = await describeAll(io)
      await source.backUp(files, kinds)
      expect(await describeAll(io)).toEqual(expected)

      const target = await simulated({ rgw: 0 })
      const restored = await poolIn(target)
      await target.restoreToEnd(files, { kinds, chunksMax: seed % 16 })
      expect(await describeAll(restored)).toEqual(expected)
      for (const [name, description] of expected) {
        await expect(target.restore(files, { kinds, selection: { type: 'image', name: `rbd/${name}` } })).rejects.toThrow('already has')
        await target.restore(files, { kinds, selection: { type: 'image', name: `rbd/${name}`, as: `rbd/copy-${name}` } })
        expect(await describeImage(restored, `copy-${name}`)).toEqual(description)
      }
    }
  },
)

test('a clone in a namespace is restored as a clone, also after an abandoned restore of its parent', async () => {
  const [source, target, files] = [await simulated({ rgw: 0 }), await simulated({ rgw: 0 }), new Map() as Files]
  const [io, restored] = [await poolIn(source), await poolIn(target)]
  await RBD.create(io, 'parent', 1 << 20)
  await using parent = await Image.open(io, 'parent')
  await parent.write(5, Buffer.from('inherited'))
  await parent.createSnapshot('base')
  await RBD.namespace.create(io, 'team')
  await RBD.clone(io, 'parent', 'base', io.withNamespace('team'), 'child')
  await source.backUp(files, kinds)
  const abandoned = { type: 'image', name: 'rbd/parent', as: 'rbd/abandoned' } as const
  await expect(target.restore(files, { kinds, selection: abandoned, chunksMax: 0 })).rejects.toThrow('interrupted')
  await target.restore(files, { kinds })
  expect(await RBD.list(restored)).toMatchObject([{ name: 'parent' }])
  await using copy = await Image.open(restored, 'parent')
  expect(await copy.children('base')).toMatchObject([{ namespace: 'team', image: 'child' }])
  expect(await describeImage(restored.withNamespace('team'), 'child')).toEqual(await describeImage(io.withNamespace('team'), 'child'))
})

test('a partly removed image is omitted with a note, and is not restored with zeros', async () => {
  const [source, target, files] = [await simulated({ rgw: 0 }), await simulated({ rgw: 0 }), new Map() as Files]
  const [io, restored] = [await poolIn(source), await poolIn(target)]
  for (const name of ['intact', 'removed']) await RBD.create(io, name, 1 << 20, { features: ['layering'] })
  const onProgress = (): never => {
    throw new Error('interrupted')
  }
  await expect(RBD.remove(io, 'removed', { onProgress })).rejects.toThrow('interrupted')
  expect(JSON.stringify(await source.backUp(files, kinds))).toContain('image rbd/removed is partly removed')
  await target.restore(files, { kinds })
  expect(await RBD.list(restored)).toMatchObject([{ name: 'intact' }])
})

test('a restore that is killed at either point of its rename loses no image', async () => {
  const [cluster, files] = [await simulated({ rgw: 0 }), new Map() as Files]
  const io = await poolIn(cluster)
  await RBD.create(io, 'disk', 4096)
  await cluster.backUp(files, kinds)
  const restoreAs = (name: string) => cluster.restore(files, { kinds, selection: { type: 'image', name: 'rbd/disk', as: `rbd/${name}` } })
  for (const name of ['reserved', 'listed']) {
    vi.spyOn(RBD, 'rename').mockImplementationOnce(async (_io, from, to) => {
      const id = (await lookUpId(io, from)) as string
      await takeName(io, to, id)
      if (name === 'listed') await renameInDirectory(io, from, to, id)
      throw new Error('killed')
    })
    await expect(restoreAs(name)).rejects.toThrow('killed')
    await restoreAs(name === 'listed' ? 'other' : name)
  }
  const original = await describeImage(io, 'disk')
  expect(await describeAll(io)).toEqual(['disk', 'listed', 'other', 'reserved'].map((name) => [name, original]))
})

test('after scattered 4 KiB writes to 1 % of an image, a backup reads and writes at most 5 %, each time', async () => {
  const [source, target, files] = [await simulated({ rgw: 0 }), await simulated({ rgw: 0 }), new Map() as Files]
  const [io, random, size] = [await poolIn(source), new SimRandom(1, 'writes'), 4 << 20]
  await RBD.create(io, 'disk', size)
  await using image = await Image.open(io, 'disk')
  await image.write(0, random.bytes(size))
  await source.backUp(files, kinds)
  for (const _ of range(0, 40)) {
    for (const _ of range(0, 10)) await image.write(random.below(size / 4096) * 4096, random.bytes(4096))
    const { bytesRead, bytesWritten } = await source.backUp(files, kinds)
    expect(Math.max(bytesRead, bytesWritten)).toBeLessThan(size * 0.05)
  }
  const restored = await poolIn(target)
  await target.restore(files, { kinds })
  expect(await describeImage(restored, 'disk')).toEqual(await describeImage(io, 'disk'))
})

test("a killed backup's request that arrives late neither fails the next backup nor supplies its snapshot", async () => {
  const [cluster, files] = [await simulated({ rgw: 0 }), new Map() as Files]
  const io = await poolIn(cluster)
  await RBD.create(io, 'disk', 4096)
  using _late = vi.spyOn(Image.prototype, 'createSnapshot').mockImplementationOnce(async function (this: Image, name) {
    await using owner = await Image.open(io, 'disk')
    await owner.createSnapshot(name)
    await owner.write(0, Uint8Array.of(1))
    return await this.createSnapshot(name)
  })
  await cluster.backUp(files, kinds)
  await cluster.restore(files, { kinds, selection: { type: 'image', name: 'rbd/disk', as: 'rbd/copy' } })
  expect(await describeImage(io, 'copy')).toEqual(await describeImage(io, 'disk'))
})
