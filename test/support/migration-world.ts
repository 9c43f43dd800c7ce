// The data with which migrations between clusters are tested. Each kind is filled, changed, and described through the public interfaces only.
import { hash } from 'node:crypto'
import type { S3 } from '@aws-sdk/client-s3'
import { fromUtf8, range, utf8 } from '../../src/base/mod.ts'
import type { FileSystem } from '../../src/cephfs/mod.ts'
import { SimRandom } from '../../src/env/sim/mod.ts'
import { absent, type IoCtx, type Rados, type RadosIoCtx } from '../../src/librados/mod.ts'
import { Image, RBD } from '../../src/rbd/mod.ts'

export const bytes = (seed: number, length: number): Uint8Array => new SimRandom(seed, 'data').bytes(length)
const md5 = (data: Uint8Array): string => hash('md5', data)
const KIB = 1024

export async function command(rados: Rados, args: Record<string, unknown>): Promise<string> {
  const { rc, outs, out } = await rados.monCommand(args)
  if (rc < 0) throw new Error(outs)
  await rados.waitForLatestOsdMap()
  return fromUtf8(out)
}
async function poolOf(rados: Rados, name: string, application: string): Promise<RadosIoCtx> {
  await rados.createPool(name, { pgNum: 1, application })
  return rados.openPool(name)
}

// --- the plain pool 'plain', and the client 'client.app' ---

export async function fillPool(rados: Rados): Promise<void> {
  const io = await poolOf(rados, 'plain', 'app')
  await io.applicationMetadataSet('app', 'owner', 'team')
  await command(rados, { prefix: 'osd pool set', pool: 'plain', var: 'recovery_priority', val: '3' })
  await command(rados, { prefix: 'osd pool set-quota', pool: 'plain', field: 'max_objects', val: '5000' })
  await io.operate(
    'full',
    (op) =>
      op
        .writeFull(utf8('first'))
        .setXattr('a', '1')
        .omapSetHeader(utf8('h'))
        .omapSet([['k', 'v']]),
    { mtime: new Date(1e12) },
  )
  await io.writeFull('short-lived', utf8('only in the first snapshot'))
  await io.snapCreate('first')
  await io.remove('short-lived')
  await io.operate('full', (op) => op.append(utf8(', second')).setXattr('b', ''))
  await io.withNamespace('inner').writeFull('full', utf8('in a namespace'))
  await io.withLocatorKey('near').writeFull('placed', utf8('by its key'))
  await io.operate('empty', (op) => op.create())
  await io.snapCreate('second')
  await io.operate('sparse', (op) =>
    op
      .write(bytes(1, 100), 0)
      .write(bytes(2, 100), 5 << 20)
      .truncate(6 << 20),
  )
  await io.omapSet(
    'table',
    [...range(0, 1100)].map((n) => [`key ${n}`, `value ${n}`] as const),
  )
}
export async function changePool(rados: Rados): Promise<void> {
  const io = await rados.openPool('plain')
  await io.operate('full', (op) => op.rmXattr('a').omapRmKeys(['k']))
  await io.snapRemove('second')
  await io.snapCreate('second')
  await io.remove('empty')
  await io.writeFull('new', utf8('new'))
  await command(rados, { prefix: 'osd pool set-quota', pool: 'plain', field: 'max_objects', val: '6000' })
}
export async function describePool(rados: Rados): Promise<unknown> {
  await rados.waitForLatestOsdMap()
  const pool = await rados.openPool('plain')
  const places = ['full', 'short-lived', 'empty', 'sparse', 'table', 'new'].map((oid) => [pool, oid] as const)
  places.push([pool.withNamespace('inner'), 'full'], [pool.withLocatorKey('near'), 'placed'])
  const states = [{ id: 0, name: 'head' }, ...pool.snapList()].map(async ({ id, name }) => {
    const objects = places.map(async ([head, oid]) => {
      const io = head.withSnap(id)
      const found = await absent(io.operateRead(oid, (op) => op.stat().read().getXattrs().omapGetHeader()))
      if (!found) return undefined
      const omap = (await Array.fromAsync(io.omapEntries(oid))).map(([key, value]) => `${key}=${fromUtf8(value)}`)
      return [
        oid,
        found[0].mtime,
        md5(found[1]),
        [...found[2]].map(([key, value]) => `${key}=${fromUtf8(value)}`).sort(),
        fromUtf8(found[3]),
        md5(utf8(omap.join())),
      ]
    })
    return [name, await Promise.all(objects)]
  })
  const { quotaMaxObjects, options } = rados.osdMap.poolByName('plain') ?? {}
  return [pool.applicationMetadata('app'), quotaMaxObjects, options?.['recovery_priority'], await Promise.all(states)]
}

// --- images in the pools 'disks' and 'clones' ---

export async function withImage<T>(io: IoCtx, name: string, act: (image: Image) => Promise<T>): Promise<T> {
  await using image = await Image.open(io, name)
  return await act(image)
}
export async function fillImages(rados: Rados): Promise<void> {
  const [io, clones] = [await poolOf(rados, 'disks', 'rbd'), await poolOf(rados, 'clones', 'rbd')]
  await RBD.create(io, 'base', 256 * KIB, { order: 16 })
  await withImage(io, 'base', async (image) => {
    await image.write(0, bytes(1, 100 * KIB))
    await image.createSnapshot('gold')
    await image.protectSnapshot('gold')
    await image.discard(0, 64 * KIB)
    await image.createSnapshot('doomed')
    await RBD.clone(io, 'base', 'doomed', io, 'orphan', { cloneFormat: 2 })
    await image.removeSnapshot('doomed')
    await image.resize(300 * KIB)
    await image.write(290 * KIB, bytes(2, 100))
    await image.setMetadata('note', 'kept')
  })
  await RBD.clone(io, 'base', 'gold', clones, 'child')
  await withImage(clones, 'child', async (image) => {
    await image.write(KIB, bytes(3, KIB))
    await image.createSnapshot('early')
    await image.resize(70 * KIB)
    await image.resize(200 * KIB)
  })
  await RBD.namespace.create(io, 'tenant')
  const tenant = io.withNamespace('tenant')
  await RBD.create(tenant, 'striped', 200 * KIB, {
    order: 16,
    stripeUnit: 4096,
    stripeCount: 2,
    features: ['layering'],
    dataPool: 'clones',
  })
  await withImage(tenant, 'striped', (image) => image.write(5000, bytes(4, 9000)))
  await RBD.create(io, 'binned', 64 * KIB, { order: 16 })
  await withImage(io, 'binned', (image) => image.write(0, bytes(5, 10)))
  await RBD.trash.move(io, 'binned', 86_400_000)
}
export async function changeImages(rados: Rados): Promise<void> {
  const [io, clones] = [await rados.openPool('disks'), await rados.openPool('clones')]
  await RBD.remove(io, 'orphan')
  await withImage(clones, 'child', async (image) => {
    await image.flatten()
    await image.removeSnapshot('early')
    await image.write(100 * KIB, bytes(6, 100))
    await image.createSnapshot('early')
  })
  await withImage(io, 'base', async (image) => {
    await image.unprotectSnapshot('gold')
    await image.renameSnapshot('gold', 'silver')
    await image.rollback('silver')
    await image.disableFeatures(['fast-diff'])
    await image.removeMetadata('note')
  })
  await RBD.rename(io, 'base', 'renamed')
  await RBD.trash.restore(io, (await RBD.trash.list(io))[0]?.id as string, 'base')
  await RBD.trash.move(io.withNamespace('tenant'), 'striped')
}
export async function describeImages(rados: Rados): Promise<unknown> {
  const all = []
  for (const [pool, namespace] of [
    ['disks', ''],
    ['disks', 'tenant'],
    ['clones', ''],
  ] as const) {
    const io = await rados.openPool(pool, { namespace })
    const trash = await RBD.trash.list(io)
    all.push(trash.map(({ id: _, ...entry }) => entry))
    for (const { name, id } of [...(await RBD.list(io)), ...trash]) {
      await using head = await Image.open(io, name, { id, readOnly: true })
      const { order, stripeUnit, stripeCount, dataPoolId } = head.session.header
      all.push([
        name,
        head.features,
        head.opFeatures,
        head.metadata,
        order,
        stripeUnit,
        stripeCount,
        rados.osdMap.pools.get(dataPoolId ?? -1)?.name,
      ])
      all.push((await head.children()).map((child) => [child.pool, child.image]))
      for (const snap of [undefined, ...head.snapshots()]) {
        await using image = await Image.open(io, name, { id, snapshot: snap?.name, readOnly: true })
        all.push([snap?.name, snap?.protected, snap?.timestamp, image.session.view.overlap, md5(await image.read(0, image.size))])
      }
    }
  }
  return all
}

// --- buckets ---

export const ALICE = { accessKeyId: 'ALICEKEY', secretAccessKey: 'alice-secret' }
/** The gateway's stripe size with which the larger objects have stripes. */
export const S3_OPTIONS = { rgw_obj_stripe_size_bytes: 1 << 20 }

export async function fillBuckets(s3: S3): Promise<void> {
  const [Bucket, Key] = ['kept', 'doc']
  await s3.createBucket({ Bucket })
  await s3.putObject({ Bucket, Key, Body: 'before versioning' })
  await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
  await s3.putObject({ Bucket, Key, Body: bytes(1, 1100 * KIB), Tagging: 'a=b', Metadata: { note: 'x' } })
  await s3.deleteObject({ Bucket, Key })
  await s3.putObject({ Bucket, Key: 'cold/é😀', Body: 'cold', StorageClass: 'STANDARD_IA' })
  const upload = {
    Bucket,
    Key: '_parts',
    UploadId: (await s3.createMultipartUpload({ Bucket, Key: '_parts', ServerSideEncryption: 'AES256' })).UploadId,
  }
  const { ETag } = await s3.uploadPart({ ...upload, PartNumber: 1, Body: bytes(2, KIB) })
  await s3.completeMultipartUpload({ ...upload, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } })
  await s3.putBucketTagging({ Bucket, Tagging: { TagSet: [{ Key: 'team', Value: 'a' }] } })
  await s3.createBucket({ Bucket: 'locked', ObjectLockEnabledForBucket: true })
  await s3.putObject({
    Bucket: 'locked',
    Key,
    Body: 'held',
    ObjectLockMode: 'COMPLIANCE',
    ObjectLockRetainUntilDate: new Date('2040-01-01'),
  })
  for (const name of ['flat', 'brief']) {
    await s3.createBucket({ Bucket: name })
    for (const key of ['a', 'b']) await s3.putObject({ Bucket: name, Key: key, Body: key })
  }
}
export async function changeBuckets(s3: S3): Promise<void> {
  const { Versions = [] } = await s3.listObjectVersions({ Bucket: 'kept', Prefix: 'doc' })
  await s3.deleteObject({ Bucket: 'kept', Key: 'doc', VersionId: Versions[0]?.VersionId })
  await s3.putObjectTagging({ Bucket: 'kept', Key: '_parts', Tagging: { TagSet: [{ Key: 'late', Value: 'tag' }] } })
  await s3.deleteBucketTagging({ Bucket: 'kept' })
  await s3.deleteObject({ Bucket: 'flat', Key: 'a' })
  await s3.putBucketVersioning({ Bucket: 'flat', VersioningConfiguration: { Status: 'Enabled' } })
  await s3.putObject({ Bucket: 'flat', Key: 'b', Body: 'secret', ServerSideEncryption: 'aws:kms', SSEKMSKeyId: 'mine' })
  for (const Key of ['a', 'b']) await s3.deleteObject({ Bucket: 'brief', Key })
  await s3.deleteBucket({ Bucket: 'brief' })
}
export async function describeBuckets(s3: S3): Promise<unknown> {
  const plain = ({ $metadata: _, ...rest }: { $metadata: unknown }) => rest
  const { Buckets = [] } = await s3.listBuckets()
  const all: unknown[] = [Buckets]
  for (const { Name: Bucket } of Buckets) {
    const { Versions = [], DeleteMarkers } = await s3.listObjectVersions({ Bucket })
    all.push(
      Versions,
      DeleteMarkers,
      (await s3.listObjectsV2({ Bucket })).Contents,
      await s3.getBucketTagging({ Bucket }).then(plain, ({ name }) => name),
    )
    for (const { Key, VersionId } of Versions) {
      const { Body, ...headers } = await s3.getObject({ Bucket, Key, VersionId })
      all.push(
        md5((await Body?.transformToByteArray()) as Uint8Array),
        plain(headers),
        plain(await s3.getObjectTagging({ Bucket, Key, VersionId })),
      )
    }
  }
  return all
}

// --- files ---

export async function fillFiles(fs: FileSystem): Promise<void> {
  await fs.writeFile('/note', 'first')
  await fs.mkdir('/.snap/oldest')
  await fs.mkdir('/home/ü', { recursive: true, mode: 0o750 })
  await fs.writeFile('/home/ü/tool', bytes(1, 5000))
  await fs.chown('/home/ü/tool', 1000, 100)
  await fs.chmod('/home/ü/tool', 0o4755)
  await fs.setxattr('/home/ü/tool', 'user.a=b', bytes(2, 9))
  await fs.utimes('/home/ü/tool', 1e9, 1e9 + 0.5)
  await fs.mkdir('/home/.snap/middle')
  await fs.link('/home/ü/tool', '/linked')
  await fs.symlink('home/ü', '/pointer')
  await fs.writeFile('/note', 'second')
  await using sparse = await fs.open('/sparse', 'w')
  await sparse.write(bytes(3, 10), 0, 10, 1 << 20)
  await sparse.truncate(2 << 20)
  await fs.setxattr('/home', 'ceph.quota.max_files', '1000')
}
export async function changeFiles(fs: FileSystem): Promise<void> {
  await fs.rmdir('/.snap/oldest')
  await fs.unlink('/linked')
  await fs.writeFile('/linked', 'a file of its own')
  await fs.removexattr('/home/ü/tool', 'user.a=b')
  await fs.mkdir('/.snap/newest')
  await fs.rename('/home', '/moved')
  await fs.unlink('/pointer')
  await fs.mkdir('/pointer')
  await fs.truncate('/sparse', 100)
}
export async function describeFiles(fs: FileSystem, path = ''): Promise<unknown> {
  const stats = await fs.lstat(path || '/')
  const isInSnapshot = path.includes('/.snap/')
  const common = [path, stats.mode, stats.uid, stats.gid, /\/\.snap\/[^/]+$/.test(path) ? 0 : Math.round(stats.mtimeMs)]
  if (stats.isSymbolicLink()) return [common, await fs.readlink(path)]
  const names = [...(await fs.listxattr(path || '/')), ...(isInSnapshot ? [] : ['ceph.quota'])]
  const xattrs = await Promise.all(names.sort().map(async (name) => [name, await fs.getxattr(path || '/', name).catch(() => undefined)]))
  if (stats.isFile()) return [common, xattrs, isInSnapshot ? 0 : stats.nlink, md5(await fs.readFile(path))]
  const snapshots = isInSnapshot
    ? []
    : (await fs.readdir(`${path}/.snap`)).filter((name) => !name.startsWith('_')).map((name) => `.snap/${name}`)
  const entries = [...(await fs.readdir(path || '/')), ...snapshots].sort().map((name) => describeFiles(fs, `${path}/${name}`))
  return [common, xattrs, await Promise.all(entries)]
}
