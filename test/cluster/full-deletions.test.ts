// Every way to delete works on a cluster that refuses writes, and releases the data.
import { S3 } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { Cluster } from '../../cluster/mod.ts'
import { FileSystem } from '../../src/cephfs/mod.ts'
import type { IoCtx, Rados } from '../../src/librados/mod.ts'
import { Image, RBD } from '../../src/rbd/mod.ts'
import { openStore } from '../../src/rgw/mod.ts'

const KIB = 1 << 10
/** Several stripes or objects of every interface. */
const DATA = Buffer.alloc(256 * KIB, 7)
const STRIPE_BYTES = 64 * KIB
const DAY_MS = 86_400_000

interface Clients {
  readonly cluster: Cluster
  readonly rados: Rados
  readonly io: IoCtx
  readonly s3: S3
  readonly fs: FileSystem
}
/** Stores `DATA` under a name, and returns what deletes it. */
type Deletion = (clients: Clients, name: string) => Promise<() => Promise<unknown>>

async function bucketWithObject({ s3 }: Clients, Bucket: string, versioning?: 'Enabled'): Promise<string | undefined> {
  await s3.createBucket({ Bucket })
  if (versioning) await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: versioning } })
  return (await s3.putObject({ Bucket, Key: 'k', Body: DATA })).VersionId
}
async function bucketWithUpload({ s3 }: Clients, Bucket: string): Promise<string | undefined> {
  await s3.createBucket({ Bucket })
  const { UploadId } = await s3.createMultipartUpload({ Bucket, Key: 'k' })
  await s3.uploadPart({ Bucket, Key: 'k', UploadId, PartNumber: 1, Body: DATA })
  return UploadId
}
async function swift({ cluster }: Clients, method: string, path: string, body?: string): Promise<void> {
  const { headers } = await fetch(`${cluster.s3.endpoint}/auth/1.0`, {
    headers: { 'x-auth-user': swiftUser, 'x-auth-key': 'swift-secret' },
  })
  const token = { 'x-auth-token': headers.get('x-auth-token') ?? '' }
  const response = await fetch(`${headers.get('x-storage-url')}${path}`, { method, headers: token, body: body ?? null })
  const text = await response.text()
  expect(response.ok && !text.includes('400 Bad Request'), text).toBe(true)
}
let swiftUser = ''
async function withImage(io: IoCtx, name: string, use: (image: Image) => Promise<unknown>): Promise<void> {
  await using image = await Image.open(io, name)
  await use(image)
}
async function imageWithData({ io }: Clients, name: string): Promise<void> {
  await RBD.create(io, name, 4 * DATA.length)
  await withImage(io, name, (image) => image.write(0, DATA))
}

const deletions: Readonly<Record<string, Deletion>> = {
  'rados-remove': async ({ io }, name) => {
    await io.writeFull(name, DATA)
    return () => io.remove(name)
  },
  's3-delete': async (clients, Bucket) => {
    await bucketWithObject(clients, Bucket)
    return () => clients.s3.deleteObject({ Bucket, Key: 'k' })
  },
  's3-delete-many-and-bucket': async (clients, Bucket) => {
    await bucketWithObject(clients, Bucket)
    return async () => {
      expect((await clients.s3.deleteObjects({ Bucket, Delete: { Objects: [{ Key: 'k' }, { Key: 'absent' }] } })).Errors).toBeUndefined()
      await clients.s3.deleteBucket({ Bucket })
    }
  },
  's3-marker-and-versions': async (clients, Bucket) => {
    const first = await bucketWithObject(clients, Bucket, 'Enabled')
    return async () => {
      const marker = await clients.s3.deleteObject({ Bucket, Key: 'k' })
      for (const VersionId of [first, marker.VersionId]) await clients.s3.deleteObject({ Bucket, Key: 'k', VersionId })
      await clients.s3.deleteBucket({ Bucket })
    }
  },
  's3-after-removing-a-policy': async (clients, Bucket) => {
    await bucketWithObject(clients, Bucket)
    const Statement = [{ Effect: 'Deny', Principal: '*', Action: 's3:DeleteObject', Resource: `arn:aws:s3:::${Bucket}/*` }]
    await clients.s3.putBucketPolicy({ Bucket, Policy: JSON.stringify({ Version: '2012-10-17', Statement }) })
    return async () => {
      await clients.s3.deleteBucketPolicy({ Bucket })
      await clients.s3.deleteObject({ Bucket, Key: 'k' })
    }
  },
  's3-after-lifting-a-hold': async ({ s3 }, Bucket) => {
    await s3.createBucket({ Bucket, ObjectLockEnabledForBucket: true })
    const { VersionId } = await s3.putObject({ Bucket, Key: 'k', Body: DATA, ObjectLockLegalHoldStatus: 'ON' })
    return async () => {
      await s3.putObjectLegalHold({ Bucket, Key: 'k', VersionId, LegalHold: { Status: 'OFF' } })
      await s3.deleteObject({ Bucket, Key: 'k', VersionId })
    }
  },
  's3-abort': async (clients, Bucket) => {
    const UploadId = await bucketWithUpload(clients, Bucket)
    return () => clients.s3.abortMultipartUpload({ Bucket, Key: 'k', UploadId })
  },
  's3-bucket-with-upload': async (clients, Bucket) => {
    await bucketWithUpload(clients, Bucket)
    return () => clients.s3.deleteBucket({ Bucket })
  },
  'swift-delete': async (clients, name) => {
    await bucketWithObject(clients, name)
    return async () => {
      await swift(clients, 'DELETE', `/${name}/k`)
      await swift(clients, 'DELETE', `/${name}`)
    }
  },
  'swift-bulk-delete': async (clients, name) => {
    await bucketWithObject(clients, name)
    return () => swift(clients, 'POST', '?bulk-delete', `/${name}/k\n/${name}`)
  },
  'image-remove': async (clients, name) => {
    await imageWithData(clients, name)
    return () => RBD.remove(clients.io, name)
  },
  'image-trash': async (clients, name) => {
    await imageWithData(clients, name)
    return async () => RBD.trash.remove(clients.io, await RBD.trash.move(clients.io, name))
  },
  'image-discard': async (clients, name) => {
    await imageWithData(clients, name)
    return () => withImage(clients.io, name, (image) => image.discard(0, DATA.length))
  },
  'image-shrink': async (clients, name) => {
    await imageWithData(clients, name)
    return () => withImage(clients.io, name, (image) => image.resize(0, { allowShrink: true }))
  },
  'image-snapshot-and-clones': async (clients, name) => {
    const { io } = clients
    await imageWithData(clients, name)
    await withImage(io, name, async (image) => {
      await image.createSnapshot('s')
      await image.protectSnapshot('s')
      await image.discard(0, image.size)
    })
    for (const clone of ['a', 'b']) await RBD.clone(io, name, 's', io, `${name}-${clone}`)
    return async () => {
      for (const clone of ['a', 'b']) await RBD.remove(io, `${name}-${clone}`)
      await withImage(io, name, async (image) => {
        await image.unprotectSnapshot('s')
        await image.removeSnapshot('s')
      })
    }
  },
  'file-tree': async ({ fs }, name) => {
    await fs.mkdir(`/${name}/below`, { recursive: true })
    await fs.writeFile(`/${name}/below/file`, DATA, { flush: true })
    return () => fs.rm(`/${name}`, { recursive: true })
  },
  'file-truncate': async ({ fs }, name) => {
    await fs.writeFile(`/${name}`, DATA, { flush: true })
    return () => fs.truncate(`/${name}`, 0)
  },
  'file-snapshot': async ({ fs }, name) => {
    await fs.mkdir(`/${name}`)
    await fs.writeFile(`/${name}/file`, DATA, { flush: true })
    await fs.mkdir(`/${name}/.snap/s`)
    return async () => {
      await fs.unlink(`/${name}/file`)
      await fs.rmdir(`/${name}/.snap/s`)
    }
  },
  // Last, because it moves the clock.
  's3-lifecycle': async (clients, Bucket) => {
    await bucketWithObject(clients, Bucket)
    const Rules = [{ Status: 'Enabled' as const, Filter: {}, Expiration: { Days: 1 } }]
    return async () => {
      await clients.s3.putBucketLifecycleConfiguration({ Bucket, LifecycleConfiguration: { Rules } })
      await clients.cluster.clock.advance(3 * DAY_MS)
    }
  },
}

async function connect(cluster: Cluster): Promise<Clients> {
  const rados = await cluster.connect()
  await rados.createPool('data', { pgNum: 2 })
  const { users } = await openStore(rados.env, rados)
  const { uid } = (await users.byAccessKey(cluster.s3.accessKeyId)) as { uid: string }
  await users.update(uid, (user) => ({ ...user, subusers: [{ name: 'swift', value: 'full' }] }))
  await users.setSwiftKey(uid, 'swift', 'swift-secret')
  swiftUser = `${uid}:swift`
  const s3 = new S3({ ...cluster.s3.client, maxAttempts: 1 })
  return { cluster, rados, io: await rados.openPool('data'), s3, fs: await FileSystem.mount(rados) }
}

describe('on a disk without any free space', () => {
  let clients: Clients
  let store: Awaited<ReturnType<typeof openStore>>
  const trustPolicy = (Effect: string): string => JSON.stringify({ Statement: { Effect, Principal: '*', Action: 'sts:AssumeRole' } })
  const prepared = new Map<string, () => Promise<unknown>>()
  const storedBytes = async (): Promise<number> => {
    const { out } = await clients.rados.monCommand({ prefix: 'osd df', format: 'json' })
    return (JSON.parse(Buffer.from(out).toString()) as { summary: { total_kb_used_data: number } }).summary.total_kb_used_data * KIB
  }
  beforeAll(async () => {
    const options = { osd_stats_interval_ms: 100, rgw_obj_stripe_size_bytes: STRIPE_BYTES }
    clients = await connect(await Cluster.start({ osds: 1, mds: 1, options }))
    for (const [name, prepare] of Object.entries(deletions)) prepared.set(name, await prepare(clients, name))
    await clients.s3.createBucket({ Bucket: 'shared' })
    await clients.s3.putObject({ Bucket: 'shared', Key: 'k', Body: 'x', ACL: 'public-read', Tagging: 'public=yes' })
    store = await openStore(clients.rados.env, clients.rados)
    await store.users.create({ uid: 'leaving', displayName: 'Leaving', accessKey: 'LEAKED', secretKey: 'secret' })
    await store.roles.create({ name: 'closing', trust: trustPolicy('Allow') })
    await clients.cluster.inject('osd.0', { diskFull: true })
    await vi.waitUntil(async () => 'OSD_FULL' in (await clients.cluster.status()).health.checks, { timeout: 60_000 })
  })
  afterAll(async () => {
    clients.s3.destroy()
    await clients.fs.unmount()
    await clients.rados.close()
    await clients.cluster.stop()
  })

  test('writes are refused', async () => {
    await expect(clients.io.writeFull('more', DATA)).rejects.toMatchObject({ code: 'ENOSPC' })
    await expect(clients.s3.putObject({ Bucket: 's3-delete', Key: 'more', Body: 'x' })).rejects.toMatchObject({
      name: 'ServiceUnavailable',
    })
  })
  test('access can still be revoked', async () => {
    expect(await store.users.modify('leaving', { suspended: true })).toMatchObject({ suspended: true })
    await store.users.removeKey('leaving', 'LEAKED')
    expect(await store.users.byAccessKey('LEAKED')).toBeUndefined()
    await store.roles.update('closing', (role) => ({ ...role, trust: trustPolicy('Deny') }))
    expect((await store.roles.info('closing')).trust).toContain('Deny')
    const object = { Bucket: 'shared', Key: 'k' }
    await clients.s3.putObjectAcl({ ...object, ACL: 'private' })
    await clients.s3.deleteObjectTagging(object)
    expect((await clients.s3.getObjectAcl(object)).Grants).toHaveLength(1)
    expect((await clients.s3.getObjectTagging(object)).TagSet).toEqual([])
  })
  test.for(Object.keys(deletions))('%s releases its data', async (name) => {
    const before = await storedBytes()
    await prepared.get(name)?.()
    await expect.poll(storedBytes).toBeLessThan(before - 0.8 * DATA.length)
  })
})

test('S3 can store as much again right after large objects were deleted from a full cluster', async () => {
  await using cluster = await Cluster.start({
    osds: 1,
    buckets: ['films'],
    options: { memstore_device_bytes: 16 << 20, rgw_obj_stripe_size_bytes: STRIPE_BYTES },
  })
  const s3 = new S3({ ...cluster.s3.client, maxAttempts: 1 })
  const keys: string[] = []
  const fill = async (): Promise<number> => {
    for (;;) {
      const Key = `k${keys.length}`
      const error = await s3.putObject({ Bucket: 'films', Key, Body: Buffer.alloc(1 << 20) }).then(
        () => undefined,
        (cause: Error) => cause,
      )
      if (error?.name === 'ServiceUnavailable') return keys.length
      if (error) throw error
      keys.push(Key)
    }
  }
  await expect.poll(fill).toBeGreaterThan(12)
  for (const Key of keys.splice(0)) await s3.deleteObject({ Bucket: 'films', Key })
  await expect.poll(fill).toBeGreaterThan(12)
  s3.destroy()
})
