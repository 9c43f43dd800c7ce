// Images in a backup on a bad day: damaged chunks, and records that the cluster cannot read. Also what is kept beside an image's data.
import { expect, test } from 'vitest'
import { imagesKind } from '../../../src/backup/images/mod.ts'
import { Repository, visitContents } from '../../../src/backup/mod.ts'
import type { DataKind } from '../../../src/backup/section.ts'
import { range } from '../../../src/base/mod.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { type IoCtx, RadosError } from '../../../src/librados/mod.ts'
import { Image, RBD } from '../../../src/rbd/mod.ts'
import { readHeader, setSnapLimit } from '../../../src/rbd/stored.ts'
import { ImageModel } from '../../support/image-model.ts'
import { memoryTarget } from '../../support/memory-target.ts'
import { seedsFor } from '../../support/seeds.ts'
import { describeImage, type Files, simulated } from './clusters.ts'
import { chunksRead, restoreDamaged } from './damaged-chunks.ts'

const kinds = [imagesKind]
const poolAs = (as: string) => ({ type: 'pool', name: 'rbd', as }) as const
async function start(seed = 1) {
  const cluster = await simulated({ seed, rgw: 0 })
  await cluster.rados.createPool('rbd', { pgNum: 1 })
  return { cluster, io: await cluster.rados.openPool('rbd'), files: new Map() as Files }
}

/** Returns the content of each image and snapshot by its name in reports, with the ranges that its metadata lists as lost. */
async function statesIn(io: IoCtx) {
  const states = new Map<string, { data: Buffer; lost: string | undefined }>()
  for (const { name } of await RBD.list(io)) {
    await using head = await Image.open(io, name, { readOnly: true })
    for (const snapshot of [undefined, ...head.snapshots().map((snap) => snap.name)]) {
      await using image = await Image.open(io, name, { snapshot, readOnly: true })
      const at = snapshot === undefined ? '' : `@${snapshot}`
      states.set(`rbd:rbd/${name}${at}`, {
        data: Buffer.from(await image.read(0, image.size)),
        lost: head.metadata.get(`sepiola.lost${at}`),
      })
    }
  }
  return states
}

test.each(seedsFor({ long: 3, campaign: 30 }))(
  'seed %i: after damage to a chunk, every wrong byte of a random history is in a range that the report and the image name',
  async (seed) => {
    const { cluster, io, files } = await start(seed)
    const random = new SimRandom(seed, 'images')
    const model = new ImageModel(io, random, { sizeMax: 400_000 })
    while (model.steps < 70) await model.step()
    await model.close()
    await cluster.backUp(files, kinds)
    const expected = await statesIn(io)
    const chunks = await chunksRead(cluster, files, imagesKind, poolAs('whole'))
    for (const n of range(0, 5)) {
      const report = await restoreDamaged(cluster, files, imagesKind, poolAs(`copy${n}`), random.pick(chunks))
      const restored = await statesIn(await cluster.rados.openPool(`copy${n}`))
      expect([...restored.keys()]).toEqual([...expected.keys()])
      for (const [name, { data, lost }] of restored) {
        const original = Buffer.from(expected.get(name)?.data ?? [])
        for (const [first, last = 0] of lost?.split(',').map((bounds) => bounds.split('-').map(Number)) ?? [])
          original.fill(0, first, last + 1)
        expect([name, data.equals(original), lost !== undefined]).toEqual([name, true, report.lost.some((item) => item.name === name)])
      }
    }

    const extracted = new Map<string, Buffer>()
    await visitContents(await Repository.open(cluster.rados.env, memoryTarget(files), 'test'), {
      kinds,
      signal: new AbortController().signal,
      async visit({ name, size, data }) {
        const content = Buffer.alloc(size)
        for await (const piece of data()) content.set(piece.data, piece.offset)
        extracted.set(name, content)
      },
    })
    for (const [name, { data }] of expected) if (!name.includes('@')) expect(extracted.get(name)?.equals(data)).toBe(true)
  },
)

async function createFamily(io: IoCtx): Promise<string> {
  await RBD.create(io, 'parent', 1 << 20)
  await using parent = await Image.open(io, 'parent')
  await parent.write(5, Buffer.from('inherited'))
  await parent.createSnapshot('base')
  await RBD.clone(io, 'parent', 'base', io, 'child', { cloneFormat: 2 })
  return parent.session.id
}

test.each([
  ['rbd_header.', ['rbd:rbd/child', 'rbd:rbd/parent']],
  ['rbd_data.', ['rbd:rbd/child', 'rbd:rbd/parent', 'rbd:rbd/parent@base']],
  ['rbd_directory', ['rados:rbd/rbd_directory']],
])('if %s cannot be read, the images come from the previous backup, and a restore says so', async (prefix, names) => {
  const { cluster, io, files } = await start()
  const id = await createFamily(io)
  const oid = prefix.endsWith('.') ? prefix + id : prefix
  const refuseUnfound = (_: IoCtx, name: string): void => {
    if (name.startsWith(oid)) throw new RadosError('EIO', `no running OSD has ${name}`)
  }
  const unfound: DataKind = { ...imagesKind, capture: (context) => imagesKind.capture({ ...context, refuseUnfound }) }
  expect((await cluster.backUp(files, [unfound])).unreadable?.lacking).toBeGreaterThan(0)
  await cluster.backUp(files, kinds)
  for (const _ of [1, 2]) await cluster.backUp(files, [unfound])
  const target = await simulated({ rgw: 0 })
  expect((await restoreDamaged(target, files, imagesKind)).lost.map(({ name }) => name).sort()).toEqual(names)
  const [original, restored] = [await statesIn(io), await statesIn(await target.rados.openPool('rbd'))]
  for (const [name, { data }] of original) expect(restored.get(name)?.data.subarray(0, 4096)).toEqual(data.subarray(0, 4096))
})

test('an image keeps its ID, dates and snapshot limit, and a pool its image settings; the objects of a lost image keep their ID', async () => {
  const { cluster, io, files } = await start()
  const id = await createFamily(io)
  await io.operate(`rbd_header.${id}`, (op) => setSnapLimit(op, 9))
  await io.omapSet('rbd_info', [['metadata_conf_rbd_qos_iops_limit', '5000']])
  await cluster.backUp(files, kinds)
  await cluster.restore(files, { kinds, selection: poolAs('copy') })
  const copy = await cluster.rados.openPool('copy')
  const factsOf = async (pool: IoCtx) => {
    const { createdMs, modifiedMs, accessedMs, snapLimit, snaps } = await readHeader(pool, id)
    const dates = [createdMs, modifiedMs, accessedMs, snaps.map(({ timestampMs }) => timestampMs)]
    return [await RBD.list(pool), dates, snapLimit, (await pool.omapGet('rbd_info')).entries.join()]
  }
  expect(await factsOf(copy)).toEqual(await factsOf(io))

  await cluster.rados.createPool('used', { pgNum: 1 })
  const used = await cluster.rados.openPool('used')
  await used.writeFull(`rbd_data.${id}.0000000000000000`, Buffer.alloc(9000, 'stale'))
  await cluster.restore(files, { kinds, selection: poolAs('used') })
  expect(await describeImage(used, 'parent')).toEqual(await describeImage(io, 'parent'))
})
