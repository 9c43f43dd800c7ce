// Copies that share their data, in the damage list, in a repair from a backup, and after a restore.
import { randomBytes } from 'node:crypto'
import type { S3 } from '@aws-sdk/client-s3'
import { expect, test } from 'vitest'
import { Repository, repairFromBackups } from '../../../src/backup/mod.ts'
import { s3Kind } from '../../../src/backup/s3/mod.ts'
import { listDamage } from '../../../src/locate/mod.ts'
import { openStore } from '../../../src/rgw/mod.ts'
import { checkBucket } from '../../../src/rgw/service/admin/check.ts'
import { collectEarly } from '../../../src/rgw/storage/buckets/gc/early.ts'
import { memoryTarget } from '../../support/memory-target.ts'
import { namesIn } from './buckets.ts'
import { type Files, PASSPHRASE, type Simulated, simulated } from './clusters.ts'

const SLOW = { timeout: 120_000 }
const DATA = 'default.rgw.buckets.data'
const STRIPE = 64 << 10
const BODY = randomBytes(2.5 * STRIPE)
const options = { rgw_obj_stripe_size_bytes: STRIPE, rgw_copy_share_above_bytes: 0 }
const kinds = [s3Kind]

const stripesOf = async (cluster: Simulated): Promise<string[]> => (await namesIn(cluster, DATA)).filter((oid) => oid.includes('__shadow_'))
const read = async (s3: S3, Bucket: string, Key: string): Promise<Buffer> =>
  Buffer.from((await (await s3.getObject({ Bucket, Key })).Body?.transformToByteArray()) ?? [])
async function collect({ sim, rados }: Simulated): Promise<void> {
  await sim.sleep(1000)
  const store = await openStore(rados.env, rados)
  await rados.awaited.during(collectEarly(store.context, store.gc).finally(() => store.stop()))
}

/** An object in one part, which has no data in its head, and three copies of it. Its own bucket has been deleted. */
async function withCopies(seed = 1) {
  const cluster = await simulated({ seed, store: 'block', mds: 0, options })
  const s3 = cluster.s3()
  for (const Bucket of ['gone', 'plain', 'kept']) await s3.createBucket({ Bucket })
  await s3.putBucketVersioning({ Bucket: 'kept', VersioningConfiguration: { Status: 'Enabled' } })
  const source = { Bucket: 'gone', Key: 'source' }
  const { UploadId } = await s3.createMultipartUpload(source)
  const { ETag } = await s3.uploadPart({ ...source, UploadId, PartNumber: 1, Body: BODY })
  await s3.completeMultipartUpload({ ...source, UploadId, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } })
  for (const Key of ['a', 'b']) await s3.copyObject({ Bucket: 'plain', Key, CopySource: 'gone/source' })
  const { VersionId } = await s3.copyObject({ Bucket: 'kept', Key: 'c', CopySource: 'plain/a' })
  await s3.deleteObject(source)
  await s3.deleteBucket({ Bucket: 'gone' })
  const stripes = (await stripesOf(cluster)).sort()
  expect(stripes).toHaveLength(3)
  const names = [`s3://kept/c?versionId=${VersionId}`, 's3://plain/a', 's3://plain/b']
  const scan = async () => (await cluster.rados.awaited.during(listDamage(cluster.rados, { scan: true }))).damage
  return { cluster, s3, stripes, names, scan }
}

test('damage names every object that shares the data, and one repair restores them all', SLOW, async () => {
  const { cluster, s3, stripes, names, scan } = await withCopies()
  const { rados } = cluster
  const files: Files = new Map()
  await cluster.backUp(files, kinds)
  const upload = { Bucket: 'plain', Key: 'open' }
  const { UploadId } = await s3.createMultipartUpload(upload)
  await s3.uploadPartCopy({ ...upload, UploadId, PartNumber: 7, CopySource: 'plain/b' })
  await rados.tellOsd(0, { prefix: 'injectdataerr', pool: DATA, objname: stripes[1] })
  const damage = await scan()
  expect(damage.map(({ name }) => name)).toEqual([...names, `s3://plain/open?uploadId=${UploadId}`])
  expect(damage.slice(0, 3).map(({ ranges }) => Math.floor((ranges[0]?.offset ?? 0) / STRIPE))).toEqual([1, 1, 1])
  await cluster.sim.sleep(6000)
  const store = await openStore(rados.env, rados)
  const checked = await rados.awaited.during(checkBucket(store, 'plain', { fix: false, heads: true }).finally(() => store.stop()))
  expect(checked).toMatchObject({ damaged_objects: [{ name: 'a' }, { name: 'b' }, { name: 'open' }] })

  // The deletion of some owners must not pass for the end of the damage.
  await s3.abortMultipartUpload({ ...upload, UploadId })
  await s3.deleteObject({ Bucket: 'plain', Key: 'b' })
  await collect(cluster)
  expect((await scan()).map(({ name }) => name)).toEqual(names.slice(0, 2))
  const repository = await Repository.open(rados.env, memoryTarget(files), PASSPHRASE)
  await repairFromBackups(repository, rados, { kinds, signal: new AbortController().signal })
  expect(await scan()).toEqual([])
  expect([await read(s3, 'plain', 'a'), await read(s3, 'kept', 'c')]).toEqual([BODY, BODY])
  expect((await stripesOf(cluster)).sort()).toEqual(stripes)
})

test('a read that misses a shared stripe lists all objects that share it', SLOW, async () => {
  const { cluster, s3, stripes, names, scan } = await withCopies()
  await (await cluster.rados.openPool(DATA)).remove(stripes[0] ?? '')
  await expect(read(s3, 'plain', 'a')).rejects.toThrow()
  await cluster.sim.sleep(6000)
  expect((await scan()).map(({ name, part }) => `${name} ${part}`)).toEqual(names.map((name) => `${name} missing data`))
})

test('a restore gives each copy its own data', SLOW, async () => {
  const { cluster } = await withCopies()
  const files: Files = new Map()
  await cluster.backUp(files, kinds)
  const target = await simulated({ seed: 2, mds: 0, options })
  await target.restore(files, { kinds })
  const s3 = target.s3()
  expect(await stripesOf(target)).toHaveLength(9)
  await s3.copyObject({ Bucket: 'plain', Key: 'd', CopySource: 'plain/a' })
  for (const Key of ['a', 'b']) await s3.deleteObject({ Bucket: 'plain', Key })
  await collect(target)
  expect(await stripesOf(target)).toHaveLength(6)
  expect([await read(s3, 'plain', 'd'), await read(s3, 'kept', 'c')]).toEqual([BODY, BODY])
})
