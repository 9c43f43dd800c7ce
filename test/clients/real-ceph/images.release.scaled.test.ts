// `sepiola/rbd` and `sepiola rbd serve` on real Ceph: against the model, in turns with librbd, with restricted keys, and while an OSD dies.
import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { type IoCtx, Rados } from '../../../src/librados/mod.ts'
import { Image, RBD } from '../../../src/rbd/mod.ts'
import { useHostOfCeph } from '../../support/ceph-host.ts'
import { describeEachCeph, useCeph } from '../../support/ceph-peer/describe.ts'
import { lacks } from '../../support/ceph-programs.ts'
import { deadOwner, resizeAcross, snapshotsAcross, takeTurns } from '../../support/image-clients.ts'
import { ImageModel } from '../../support/image-model.ts'
import { expectBytes } from '../../support/image-turns.ts'
import { Librbd } from '../../support/librbd.ts'
import { MIB, ServeProcess } from '../../support/nbd-serve.ts'
import { run } from '../../support/program.ts'
import { seedsFor } from '../../support/seeds.ts'
import { defineSharedImages } from '../../support/shared-images.ts'
import { sized } from '../../support/size.ts'

const lacksQemu = await lacks('qemu-img', 'qemu-io')
const BLOCK = 4096

describeEachCeph('images', (release) => {
  const ceph = useCeph(release, { osds: 2, store: 'bluestore', pools: ['rbd', 'data'], settings: { osd_client_watch_timeout: 15 } })
  const host = useHostOfCeph(ceph)
  const theirs = (line: string): Promise<string> => ceph().ok('rbd', ...line.split(' '))
  const connectAs = async (name: string, osd: string): Promise<Rados> =>
    Rados.connect({ conf: ceph().conf, name, key: (await ceph().createUser(name, { mon: 'profile rbd', osd })).key })
  let rados: Rados
  let io: IoCtx
  let librbd: Librbd
  beforeAll(async () => {
    rados = await Rados.connect({ conf: ceph().conf })
    io = await rados.openPool('rbd')
    librbd = new Librbd(host())
  })
  afterAll(() => rados?.close())

  /** Ceph's check marks a wrong map as invalid, and succeeds. */
  async function expectValidMap(spec: string): Promise<void> {
    await theirs(`object-map check --no-progress ${spec}`)
    expect(JSON.parse(await theirs(`info --format json ${spec}`)), spec).toMatchObject({ flags: [] })
  }

  describe.skipIf(lacksQemu)('shared with librbd', () => defineSharedImages('ceph', () => ({ host: host(), rados })))

  test.each(seedsFor({ release: 1, campaign: 4 }))(
    'random operations agree with the model, and librbd reads the same (seed %i)',
    async (seed) => {
      await using user = await connectAs(`client.model-${seed}`, 'profile rbd pool=rbd')
      const model = new ImageModel(await user.openPool('rbd'), new SimRandom(seed, 'images'), { prefix: `model-${seed}-` })
      try {
        while (model.steps < sized({ release: 200, campaign: 1000 })) await model.step()
        await model.checkAll()
      } catch (cause) {
        throw new Error(`step ${model.steps}: ${(cause as Error).message}\n${model.log.join('\n')}`, { cause })
      }
      const mapped = model.images.filter(({ handle }) => handle?.features.includes('object-map'))
      await model.close()
      for (const { name, bytes, snaps } of model.images) {
        expectBytes(await librbd.read(name), bytes, name)
        for (const snap of snaps) expectBytes(await librbd.read(name, snap.name), snap.bytes, `${name}@${snap.name}`)
        await librbd.close(name)
      }
      for (const { name } of mapped) await expectValidMap(name)
    },
  )

  test("two clients with 'profile rbd' share an image, and one blocklists the other after it has died", async () => {
    await using first = await connectAs('client.first', 'profile rbd pool=rbd')
    await using second = await connectAs('client.second', 'profile rbd pool=rbd')
    const both = [await first.openPool('rbd'), await second.openPool('rbd')] as const
    await takeTurns(...both)
    await resizeAcross(...both)
    await snapshotsAcross(...both, ['layering', 'exclusive-lock', 'object-map', 'fast-diff'])
    await deadOwner(...both, () => first.close())
  })

  test('a pool is validated as by librbd, and an erasure-coded pool with overwrites holds data', async () => {
    const command = ceph().command.bind(ceph())
    await command({ prefix: 'osd erasure-code-profile set', name: 'small', profile: ['k=2', 'm=1', 'crush-failure-domain=osd'] })
    await command({ prefix: 'osd pool create', pool: 'coded', pg_num: 1, pool_type: 'erasure', erasure_code_profile: 'small' })
    for (const pool of ['snapped', 'fresh']) await command({ prefix: 'osd pool create', pool, pg_num: 1 })
    await command({ prefix: 'osd pool mksnap', pool: 'snapped', snap: 's' })
    await expect(RBD.create(await rados.openPool('snapped'), 'disk', BLOCK)).rejects.toThrow(/snapped .* uses pool snapshots/)
    await RBD.create(await rados.openPool('fresh'), 'disk', BLOCK)
    await expect(command({ prefix: 'osd pool mksnap', pool: 'fresh', snap: 's' })).rejects.toThrow(/unmanaged snaps mode/)
    await expect(RBD.create(io, 'coded', MIB, { dataPool: 'coded' })).rejects.toThrow(/set allow_ec_overwrites/)

    await command({ prefix: 'osd pool set', pool: 'coded', var: 'allow_ec_overwrites', val: 'true' })
    await rados.waitForLatestOsdMap()
    await RBD.create(io, 'coded', 100_000, { dataPool: 'coded', order: 14 })
    const model = new ImageModel(io, new SimRandom(5, 'images'), { prefix: 'coded-' })
    await model.adopt('coded', 100_000)
    while (model.steps < 60) await model.step()
    await model.checkAll()
    await model.close()
    await rados.deletePool('coded')
  })

  test('a mirrored image can be written, but not removed behind the mirror daemon', async () => {
    await RBD.create(await rados.openPool('data'), 'mirrored', BLOCK)
    await theirs('mirror pool enable data image')
    await theirs('mirror image enable data/mirrored snapshot')
    const data = await rados.openPool('data')
    {
      await using image = await Image.open(data, 'mirrored')
      await image.write(0, Uint8Array.of(1))
      await image.createSnapshot('s')
      await image.removeSnapshot('s')
      expect(image.snapshots({ all: true })).toMatchObject([{ namespace: 'mirror' }])
    }
    await expect(RBD.trash.move(data, 'mirrored')).rejects.toThrow(/it is mirrored/)
    await expect(RBD.remove(data, 'mirrored')).rejects.toMatchObject({ code: 'ENOTEMPTY' })
    await theirs('mirror image disable data/mirrored')
    await RBD.remove(data, 'mirrored')
  })

  test.skipIf(lacksQemu)('librbd reads what qemu wrote through rbd serve', async () => {
    const [bytes, file] = [randomBytes(6 * MIB).fill(0, MIB, 3 * MIB), join(ceph().dir, 'disk.raw')]
    writeFileSync(file, bytes)
    await RBD.create(io, 'served', bytes.length, { order: 20 })
    const server = await ServeProcess.start(host(), ['served', '--port', '0'])
    const uri = server.uri('rbd/served')
    expect(await run('qemu-img', ['convert', '-n', '-f', 'raw', '-O', 'raw', file, uri])).toMatchObject({ code: 0 })
    const steps = ['discard 512k 64k', 'write -z 3968k 1M', 'write -P 7 1536k 4k', 'write -z -u 6140k 4k']
    expect(await run('qemu-io', ['-f', 'raw', '-d', 'unmap', ...steps.flatMap((step) => ['-c', step]), uri])).toMatchObject({ code: 0 })
    for (const [byte, kib, length] of [
      [0, 512, 64],
      [0, 3968, 1024],
      [7, 1536, 4],
      [0, 6140, 4],
    ] as const)
      bytes.fill(byte, kib << 10, (kib + length) << 10)
    expect(await server.stop()).toBe(0)
    expect((await librbd.read('served')).equals(bytes)).toBe(true)
    await expectValidMap('served')
  })

  test('no acknowledged write is lost while the OSD of the header is killed and restarted', async () => {
    const blocks = 64
    await RBD.create(io, 'survivor', blocks * BLOCK, { order: 13 })
    await using image = await Image.open(io, 'survivor')
    const expected = Buffer.alloc(blocks * BLOCK)
    let [written, isStopping] = [0, false]
    const writers = Array.from({ length: 4 }, async (_, lane) => {
      const random = new SimRandom(lane, 'writes')
      while (!isStopping) {
        const [offset, data] = [BLOCK * (lane + 4 * random.below(blocks / 4)), random.bytes(BLOCK)]
        await image.write(offset, data)
        expected.set(data, offset)
        written++
      }
    })
    const moreWrites = (from = written): Promise<void> => ceph().waitFor('more writes', async () => written > from + 50)
    const faults = async (): Promise<void> => {
      const { acting_primary } = await ceph().command<{ acting_primary: number }>({
        prefix: 'osd map',
        pool: 'rbd',
        object: image.session.oid,
      })
      await moreWrites()
      await ceph().kill(`osd.${acting_primary}`)
      await ceph().command({ prefix: 'osd down', ids: [String(acting_primary)] })
      await moreWrites()
      await ceph().restart(`osd.${acting_primary}`)
      await moreWrites()
    }
    await Promise.all([faults().finally(() => (isStopping = true)), ...writers])
    expectBytes(await librbd.read('survivor'), expected)
    await librbd.fill('survivor', 0, BLOCK, 1)
    expectBytes(await image.read(0, image.size), expected.fill(1, 0, BLOCK))
    await expectValidMap('survivor')
  })
})
