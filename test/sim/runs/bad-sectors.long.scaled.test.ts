// A cluster with one OSD and one replica, with one bad sector in its block file at a time. Every S3 object consists of its own byte value,
// so the contents of a block show which object, if any, may be lost with it.
import { beforeAll, expect, test } from 'vitest'
import { DATA, SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { Options, silentLogger } from '../../../src/base/mod.ts'
import { FileSystem } from '../../../src/cephfs/mod.ts'
import { SimRandom, type SimStorage } from '../../../src/env/sim/mod.ts'
import type { Rados } from '../../../src/librados/mod.ts'
import { Image, RBD } from '../../../src/rbd/mod.ts'
import { ensurePools } from '../../../src/rgw/common/rados.ts'
import { uploadOfBytes } from '../../../src/rgw/http/verified-body.ts'
import { Store } from '../../../src/rgw/service/store.ts'
import { defaultLimits } from '../../../src/rgw/storage/buckets/context.ts'
import { allVersions } from '../../../src/rgw/storage/buckets/versions/list.ts'
import { logPlace } from '../../../src/store/mod.ts'
import { damageBlock, SECTOR_FAULTS, type SectorFault, writtenBlocks } from '../../support/bad-sectors.ts'
import { atLeast } from '../../support/size.ts'
import { readData, STRIPE_BYTES } from '../clients/s3-gateway.ts'
import { boot, step } from '../scenario.ts'

const OSD = 'osd.0'
const BLOCKS = `${DATA}/block`
const LOG_BYTES = 128 << 10
const DAY_MS = 86_400_000
const USERS = ['alice', 'bob']
const TRUST = JSON.stringify({
  Version: '2012-10-17',
  Statement: [{ Effect: 'Allow', Principal: { AWS: 'arn:aws:iam:::user/alice' }, Action: 'sts:AssumeRole' }],
})

interface S3Object {
  readonly bucket: string
  readonly key: string
  readonly size: number
  readonly isMultipart?: boolean
  versionId?: string | undefined
}
const objects: S3Object[] = USERS.flatMap((bucket) => [
  { bucket, key: 'small', size: 100 },
  { bucket, key: 'small', size: 5000 },
  { bucket, key: 'striped', size: STRIPE_BYTES + 100 },
  { bucket, key: 'parts', size: 5000, isMultipart: true },
])
  // Only Alice's bucket has versions.
  .filter(({ bucket, size }) => bucket === 'alice' || size !== 100)
const byteOf = (object: S3Object): number => 0xe0 + objects.indexOf(object)
const contentOf = (object: S3Object): Buffer => Buffer.alloc(object.size, byteOf(object))

async function newCluster(mdss = 0): Promise<SimCluster> {
  const options = { osd_pool_default_size: 1, osd_pool_default_min_size: 1 }
  const cluster = new SimCluster({ seed: 1, mons: 1, osds: 1, mdss, store: 'block', commitMs: 1, logBytes: LOG_BYTES, options })
  await cluster.mkfs()
  return cluster
}
async function openStore(rados: Rados): Promise<Store> {
  const pools = await ensurePools({
    createPool: (name, shape) => rados.createPool(name, { ...shape, pgNum: 1 }),
    openPool: (name) => rados.openPool(name),
    monCommand: (args) => rados.monCommand(args),
  })
  const options = new Options({ rgw_obj_stripe_size_bytes: STRIPE_BYTES })
  return new Store({ env: rados.env, pools, options, log: silentLogger, limits: defaultLimits })
}
async function put(store: Store, object: S3Object): Promise<string | undefined> {
  const bucket = await store.buckets.get(object.bucket)
  const [upload, options] = [uploadOfBytes(contentOf(object)), { metadata: {}, owner: bucket.owner }]
  if (!object.isMultipart) return (await store.objects.put(bucket, object.key, upload, options)).versionId
  const uploadId = await store.multipart.create(bucket, object.key, options)
  const { etag } = await store.multipart.putPart(bucket, object.key, uploadId, 1, upload, undefined)
  return (await store.multipart.complete(bucket, object.key, uploadId, [{ number: 1, etag, checksums: new Map() }], {})).versionId
}

let swiftSignature = ''
async function fill(rados: Rados): Promise<void> {
  const store = await openStore(rados)
  await store.checkZone()
  swiftSignature = await store.sessions.signForSwift('text')
  await store.roles.create({ name: 'reader', trust: TRUST })
  for (const uid of USERS) {
    await store.users.create({ uid, displayName: uid, accessKey: `KEY${uid}`, secretKey: `secret-of-${uid}` })
    await store.buckets.create(uid, uid, 0, '', uid === 'alice' ? { versioning: 'Enabled' } : {})
  }
  for (const object of objects) object.versionId = await put(store, object)
  await store.stop()
}

async function checkRecords(store: Store): Promise<void> {
  await store.checkZone()
  expect(await store.sessions.signForSwift('text')).toBe(swiftSignature)
  expect((await store.roles.info('reader')).name).toBe('reader')
  for (const uid of USERS) {
    expect((await store.users.byAccessKey(`KEY${uid}`))?.uid).toBe(uid)
    const listed: string[] = []
    for await (const { key } of allVersions(store.context, store.index, await store.buckets.get(uid))) listed.push(key)
    expect(listed).toEqual(objects.flatMap(({ bucket, key }) => (bucket === uid ? [key] : [])).sort())
  }
}
async function unreadableObjects(store: Store): Promise<S3Object[]> {
  const failed: S3Object[] = []
  for (const object of objects) {
    const read = await readData(store, await store.buckets.get(object.bucket), object.key, object.versionId).catch((error) => error.code)
    if (read === 'EIO') failed.push(object)
    else expect(contentOf(object).equals(read)).toBe(true)
  }
  return failed
}
/** Overwrites the damaged object, deletes everything, and expects an empty data pool. */
async function checkRemoval(store: Store, damaged: S3Object | undefined): Promise<void> {
  const replacement = damaged && { ...damaged, versionId: await put(store, damaged) }
  if (damaged) expect(await readData(store, await store.buckets.get(damaged.bucket), damaged.key)).toEqual(contentOf(damaged))
  for (const { bucket, key, versionId } of replacement ? [...objects, replacement] : objects)
    await store.objects.remove(await store.buckets.get(bucket), key, undefined, { versionId })
  await store.index.flush()
  await store.gc.process(store.context.env.clock.now() + DAY_MS)
  expect((await store.context.pools.data.listPage({})).objects).toEqual([])
}

type Disks = ReadonlyMap<string, SimStorage>
const disksOf = ({ world, daemons }: SimCluster): Disks => new Map(daemons.map((name) => [name, world.machine(name).storage.copy()]))

/** Starts a cluster from copies of its disks with one bad block, and runs `check` as a gateway. */
async function withDamage(
  disks: Disks,
  block: number,
  fault: SectorFault,
  check: (store: Store, rados: Rados) => Promise<void>,
): Promise<void> {
  const cluster = await newCluster()
  const { world } = cluster
  for (const [name, storage] of disks) world.setStorage(name, storage.copy())
  damageBlock(world.machine(OSD).storage, BLOCKS, block, fault, new SimRandom(block, fault))
  await world.run(60_000)
  cluster.startAll()
  try {
    await step(cluster, 'the start', () => cluster.unconverged === undefined, 60_000)
    await world.run(
      cluster.connect('client.gateway').then(async (rados) => check(await openStore(rados), rados)),
      120_000,
    )
    expect(cluster.violations).toEqual([])
  } catch (cause) {
    throw new Error(`block ${block}, ${fault}: ${cause}\n${JSON.stringify(cluster.violations)}\n${cluster.describe()}`, { cause })
  }
}
const answerOf = async (rados: Rados, command: object): Promise<string> =>
  Buffer.from((await rados.monCommand({ ...command, format: 'json' })).out).toString()

const log = logPlace(LOG_BYTES)
const isInLog = (block: number): boolean => block * 4096 >= log.from && block * 4096 < log.to
let stopped: Disks
let crashed: Disks
beforeAll(async () => {
  const cluster = await newCluster()
  const { world } = cluster
  await boot(cluster, 'objects', fill)
  await world.run(cluster.stop(OSD))
  stopped = disksOf(cluster)
  cluster.start(OSD)
  await step(cluster, 'the restart', () => cluster.unconverged === undefined, 60_000)
  await world.run(5000)
  const lastWrites = async (rados: Rados): Promise<void> => {
    const store = await openStore(rados)
    await store.buckets.create('late', 'bob', 0)
    for (const key of ['a', 'b']) await put(store, { bucket: 'late', key, size: 10 })
  }
  await world.run(cluster.connect('client.late').then(lastWrites))
  cluster.kill(OSD)
  crashed = disksOf(cluster)
})

test('a bad sector costs exactly the S3 object whose data it holds', async () => {
  const seen = new Map<string, number>()
  let repairs = 0
  for (const [block, bytes] of writtenBlocks(stopped.get(OSD) as SimStorage, BLOCKS)) {
    const owner = isInLog(block) ? undefined : objects.find((object) => bytes[0] === byteOf(object))
    if (owner) expect(new Set([...bytes, 0]), 'an object has its blocks to itself').toEqual(new Set([byteOf(owner), 0]))
    const kind = isInLog(block) ? 'log' : owner ? `object ${byteOf(owner)}` : `block ${block}`
    seen.set(kind, (seen.get(kind) ?? 0) + 1)
    if (!atLeast('release') && (seen.get(kind) as number) > 1) continue
    for (const fault of atLeast('release') ? SECTOR_FAULTS : [SECTOR_FAULTS[seen.size % SECTOR_FAULTS.length] as SectorFault]) {
      await withDamage(stopped, block, fault, async (store, rados) => {
        await checkRecords(store)
        expect(await unreadableObjects(store)).toEqual(owner ? [owner] : [])
        await checkRemoval(store, owner)
        await new Promise<void>((resolve) => rados.env.timers.after(2000, resolve))
        if ((await answerOf(rados, { prefix: 'log last', num: 100 })).includes('the store repaired')) repairs++
        expect(await answerOf(rados, { prefix: 'health' })).not.toContain('OSD_RECORDS_LOST')
      })
    }
  }
  expect(objects.every((object) => seen.has(`object ${byteOf(object)}`))).toBe(true)
  // Two superblocks, the zone, the signing key, the role, and for each user its record, key, bucket and manifest.
  expect(repairs).toBeGreaterThanOrEqual(13)
})

test('after a crash, a bad sector in the log costs at most the last writes, and health reports it', async () => {
  const blocks = [...writtenBlocks(crashed.get(OSD) as SimStorage, BLOCKS).keys()].filter(isInLog)
  let reported = 0
  for (const block of blocks.filter((_, i) => atLeast('release') || i % 3 === 0)) {
    await withDamage(crashed, block, SECTOR_FAULTS[block % SECTOR_FAULTS.length] as SectorFault, async (store, rados) => {
      await checkRecords(store)
      expect(await unreadableObjects(store)).toEqual([])
      await store.buckets.create('after', 'bob', 0)
      await put(store, { bucket: 'after', key: 'a', size: 10 })
      await new Promise<void>((resolve) => rados.env.timers.after(10_000, resolve))
      if ((await answerOf(rados, { prefix: 'health' })).includes('OSD_RECORDS_LOST')) reported++
    })
  }
  expect(reported).toBeGreaterThan(0)
})

test('a file system and an image survive damage to every block except those of their data', async () => {
  const cluster = await newCluster(1)
  const { world } = cluster
  const content = Buffer.alloc(5000, 0xee)
  const names = Array.from({ length: 30 }, (_, i) => `/file${i}`)
  await boot(cluster, 'file system', (rados) => rados.monCommand({ prefix: 'fs volume create', name: 'cephfs' }))
  const write = async (rados: Rados): Promise<void> => {
    const fs = await FileSystem.mount(rados)
    for (const name of names) await fs.writeFile(name, content)
    await fs.unmount()
    await rados.createPool('rbd', { pgNum: 1 })
    const io = await rados.openPool('rbd')
    await RBD.create(io, 'disk', 1 << 20, { features: ['layering', 'exclusive-lock', 'object-map'] })
    await using image = await Image.open(io, 'disk')
    await image.write(0, content)
  }
  await world.run(cluster.connect('client.writer').then(write))
  cluster.kill('mds.a')
  await world.run(cluster.stop(OSD))
  const { storage } = world.machine(OSD)
  for (const [block, bytes] of writtenBlocks(storage, BLOCKS))
    if (block > 0 && bytes[0] !== content[0]) damageBlock(storage, BLOCKS, block, 'garbage', world.random)
  cluster.startAll()
  await step(cluster, 'the restart', () => cluster.unconverged === undefined, 120_000)
  const read = async (rados: Rados): Promise<string> => {
    const fs = await FileSystem.mount(rados)
    for (const name of names) expect(content.equals(await fs.readFile(name))).toBe(true)
    await using image = await Image.open(await rados.openPool('rbd'), 'disk')
    expect(content.equals(await image.read(0, content.length))).toBe(true)
    await image.write(0, content)
    await world.sleep(2000)
    return answerOf(rados, { prefix: 'log last', num: 200 })
  }
  const clusterLog = await world.run(cluster.connect('client.reader').then(read))
  for (const name of ['200.00000000', '200.00000001', 'rbd_id.disk', 'rbd_object_map.'])
    expect(clusterLog).toContain(`of /data/block (object ${name}`)
})
