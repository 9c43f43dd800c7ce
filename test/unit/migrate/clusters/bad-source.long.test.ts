// A migration between clusters from a source that is damaged or hides objects, and to a target in which a copy could gain rights.
import { expect, test, vi } from 'vitest'
import { pb } from '../../../../proto/mod.ts'
import { filesKind } from '../../../../src/backup/files/mod.ts'
import { createBackup, Repository } from '../../../../src/backup/mod.ts'
import { utf8 } from '../../../../src/base/mod.ts'
import { FileSystem } from '../../../../src/cephfs/mod.ts'
import { objectName } from '../../../../src/cephfs/node/snapshot-tree.ts'
import { type IoCtx, Rados, RadosError } from '../../../../src/librados/mod.ts'
import { Objecter } from '../../../../src/librados/objecter/objecter.ts'
import { RadosPoolIoCtx } from '../../../../src/librados/pool/rados-ioctx.ts'
import { memoryTarget } from '../../../support/memory-target.ts'
import * as world from '../../../support/migration-world.ts'
import { CLEAN, kinds, migrate, migrated, type Site, startSite, versionsIn } from './harness.ts'

const DENY = JSON.stringify({ Version: '2012-10-17', Statement: [{ Effect: 'Deny', Action: 's3:*', Resource: '*' }] })

async function objectsIn({ rados }: Site, pool: string): Promise<{ io: IoCtx; oid: string }[]> {
  const io = await rados.openPool(pool)
  const listed = await Array.fromAsync(io.list({ allNamespaces: true }))
  return listed.map(({ oid, namespace }) => ({ io: io.withNamespace(namespace), oid }))
}

/** Makes a migration's reads of one object of the source fail. */
function unreadable({ rados }: Site, { io, oid }: { io: IoCtx; oid: string }) {
  const { submit } = Objecter.prototype
  return vi.spyOn(Objecter.prototype, 'submit').mockImplementation(function (this: Objecter, request) {
    const { pool, namespace, name } = request.target
    const fails = this.map?.fsid === rados.fsid && pool === io.poolId && namespace === io.namespace && name === oid
    return fails ? Promise.reject(new RadosError('EIO', 'bad sector')) : submit.call(this, request)
  })
}

const small = {
  ...kinds.buckets,
  async fill(site: Site) {
    await (await site.store()).users.create({
      uid: 'alice',
      displayName: 'a',
      accessKey: 'ALICEKEY',
      secretKey: world.ALICE.secretAccessKey,
    })
    const s3 = site.s3()
    for (const Bucket of ['flat', 'kept', 'empty']) await s3.createBucket({ Bucket })
    await s3.putObject({ Bucket: 'flat', Key: 'a', Body: 'a' })
    await s3.putObject({ Bucket: 'kept', Key: 'doc', Body: 'before versioning' })
    await s3.putBucketVersioning({ Bucket: 'kept', VersioningConfiguration: { Status: 'Enabled' } })
    await s3.putObject({ Bucket: 'kept', Key: 'doc', Body: 'a version' })
    await site.cluster.stopDaemon('rgw.a')
  },
}
async function migratedWithoutGateways(): Promise<[Site, Site]> {
  const [source, target] = await migrated(small)
  await target.cluster.stopDaemon('rgw.a')
  return [source, target]
}
const isOfS3 = (name: string): boolean => name.includes('rgw')

test('each unreadable object of the gateway costs only its own item, and nothing at the target changes', async () => {
  const [source, target] = await migratedWithoutGateways()
  const before = (await versionsIn(target)).filter(isOfS3)
  const [meta, data, index] = await Promise.all(
    ['meta', 'buckets.data', 'buckets.index'].map((name) => objectsIn(source, `default.rgw.${name}`)),
  )
  const needed = [
    ...(meta ?? []).filter(({ oid }) => !oid.endsWith('/buckets')),
    ...(data ?? []),
    ...(index ?? []).filter(({ oid }) => oid.startsWith('.ver.')),
  ]
  expect(needed.length).toBeGreaterThan(10)
  // The target has an administrator of its own, which cannot be told from a stranger without the source's record.
  for (const object of needed.filter(({ oid }) => oid !== 'admin')) {
    using _ = unreadable(source, object)
    const { leftBehind, differences, totals } = await migrate(source, target, { only: 'buckets' })
    expect([...leftBehind, ...differences], object.oid).toEqual([expect.stringMatching(/^(S3 |bucket ).*bad sector/)])
    expect(totals.deleted).toBe(0)
  }
  expect((await versionsIn(target)).filter(isOfS3)).toEqual(before)
})

test('an unreadable file leaves no truncated copy, and does not cost the copy of the file that it has replaced', async () => {
  const [source, target] = [await startSite({ mds: 1 }), await startSite({ mds: 1 })]
  await using ours = await FileSystem.mount(source.rados)
  await ours.writeFile('/replaced', 'old')
  expect(await migrate(source, target, { only: 'files' })).toMatchObject(CLEAN)
  await ours.unlink('/replaced')
  for (const path of ['/new', '/replaced']) {
    await ours.writeFile(path, 'new', { flush: true })
    const objname = objectName((await ours.stat(path)).ino, 0)
    await source.rados.tellOsd(0, { prefix: 'injectdataerr', pool: 'cephfs.cephfs.data', objname })
  }
  expect((await migrate(source, target, { only: 'files' })).leftBehind.sort()).toEqual([
    expect.stringMatching(/^file cephfs:\/new: EIO/),
    expect.stringMatching(/^file cephfs:\/replaced: EIO/),
  ])
  await using theirs = await FileSystem.mount(target.rados)
  expect([await theirs.readdir('/'), await theirs.readFile('/replaced', 'utf8')]).toEqual([['replaced'], 'old'])
})

test('a head or a history that has vanished at the source is damage, and its copy stays', async () => {
  const [source, target] = await migratedWithoutGateways()
  const before = (await versionsIn(target)).filter(isOfS3)
  const histories = (await objectsIn(source, 'default.rgw.buckets.index')).filter(({ oid }) => oid.startsWith('.ver.'))
  const objects = [...(await objectsIn(source, 'default.rgw.buckets.data')), ...histories]
  expect(objects).toHaveLength(4)
  for (const { io, oid } of objects) {
    const [data, xattrs, { entries }] = await io.operateRead(oid, (op) => op.read().getXattrs().omapGet())
    await io.remove(oid)
    const damaged = [expect.stringMatching(/^S3 object (flat\/a|kept\/doc): .*damaged at the source/)]
    expect((await migrate(source, target, { only: 'buckets' })).leftBehind, oid).toEqual(damaged)
    expect((await migrate(source, target, { only: 'buckets', mode: 'compare' })).differences, oid).toEqual(damaged)
    expect((await versionsIn(target)).filter(isOfS3), oid).toEqual(before)
    await io.operate(oid, (op) => {
      op.writeFull(data).omapSet(entries)
      for (const [name, value] of xattrs) op.setXattr(name, value)
    })
    await migrate(source, target, { only: 'buckets' })
    before.splice(0, before.length, ...(await versionsIn(target)).filter(isOfS3))
  }
})

test('objects that an index or a missing bucket record hides are named, and their copies stay', async () => {
  const [source, target] = await migratedWithoutGateways()
  for (const { io, oid } of await objectsIn(source, 'default.rgw.buckets.index'))
    if (oid.startsWith('.dir.')) await io.omapRmKeys(oid, ['ka', 'kdoc'])
  const { leftBehind, differences, totals } = await migrate(source, target)
  expect(leftBehind).toEqual([expect.stringMatching(/index does not list \(.*flat\/a.*\): run 'sepiola bucket check/)])
  expect(leftBehind[0]).toContain('kept/doc')
  expect(differences).toEqual(['flat/a', 'kept/doc'].map((key) => `S3 object ${key}: the source's index does not list it; keep the copy`))
  await (await source.store()).context.pools.buckets.remove('flat')
  const later = await migrate(source, target)
  expect(later.leftBehind).toContainEqual(expect.stringContaining('which has no record'))
  await target.cluster.start('rgw.a')
  expect([totals.deleted, (await target.s3().headObject({ Bucket: 'flat', Key: 'a' })).ContentLength]).toEqual([0, 1])
})

test("a listing that omits an object is noticed from the pool's statistics", async () => {
  const [source, target] = [await startSite(), await startSite()]
  await source.rados.createPool('p', { pgNum: 2, application: 'app' })
  const io = await source.rados.openPool('p')
  for (const oid of ['shown', 'hidden', 'deleted']) await io.writeFull(oid, utf8(oid))
  await vi.waitFor(async () => expect((await source.rados.stats()).pools[0]?.objects).toBe(3), { timeout: 120_000, interval: 100 })
  await io.remove('deleted')
  expect(await migrate(source, target)).toMatchObject({ ...CLEAN, notes: [] })
  const { list } = RadosPoolIoCtx.prototype
  vi.spyOn(RadosPoolIoCtx.prototype, 'list').mockImplementation(async function* (this: RadosPoolIoCtx, options) {
    for await (const object of list.call(this, options)) if (object.oid !== 'hidden') yield object
  })
  expect((await migrate(source, target)).notes).toEqual([expect.stringContaining("counts 2 objects in pool 'p', but lists only 1")])
})

test('an unfound object is left behind instead of blocking the run', async () => {
  const [source, target] = await migrated(kinds.pools)
  const { poolId } = await source.rados.openPool('plain')
  const { monCommand } = Rados.prototype
  const reply = (json: object) => ({ rc: 0, outs: '', out: utf8(JSON.stringify(json)) })
  vi.spyOn(source.rados, 'monCommand').mockImplementation(async function (this: Rados, ...args) {
    return args[0]['prefix'] === 'pg ls-unreadable' ? reply({ pgs: [{ pgid: `${poolId}.0` }] }) : monCommand.apply(this, args)
  })
  const objects = [{ namespace: '', oid: 'table', snap: 0, state: 'unfound' }]
  vi.spyOn(source.rados, 'tellPg').mockResolvedValue({ text: '', json: { objects } })
  const { leftBehind, totals } = await migrate(source, target, { from: source.rados, only: 'pools', mode: 'copy-only' })
  expect([leftBehind, totals.deleted]).toEqual([["object plain/table: no running OSD has the RADOS object 'table'"], 0])
})

test('a file system with unfound metadata is left behind instead of blocking the run, and a backup stops', async () => {
  const [source, target] = [await startSite({ mds: 1 }), await startSite({ mds: 1 })]
  const { rados } = source
  const { poolId } = await rados.openPool('cephfs.cephfs.meta')
  const { monCommand } = Rados.prototype
  const out = utf8(JSON.stringify({ pgs: [{ pgid: `${poolId}.0` }] }))
  /** It lasts until the end of the next migration. */
  const lose = (oid: string): void => {
    vi.spyOn(rados, 'monCommand').mockImplementation(async function (this: Rados, ...args) {
      return args[0]['prefix'] === 'pg ls-unreadable' ? { rc: 0, outs: '', out } : monCommand.apply(this, args)
    })
    vi.spyOn(rados, 'tellPg').mockResolvedValue({ text: '', json: { objects: [{ namespace: '', oid, snap: 0, state: 'unfound' }] } })
  }
  const repository = await Repository.create(rados.env, memoryTarget(new Map()), 'test', 4)
  const backUp = () => createBackup(repository, rados, { kinds: [filesKind], signal: new AbortController().signal })
  const leftBehind = async () => (await migrate(source, target, { from: rados, only: 'files' })).leftBehind
  const reason = "no running OSD has the metadata object '200.00000001'"
  lose('200.00000001')
  await expect(backUp()).rejects.toThrow(reason)
  expect(await leftBehind()).toEqual([expect.stringContaining(reason)])
  // No request waits for the journal's header.
  lose('200.00000000')
  await backUp()
  expect(await leftBehind()).toEqual([])
})

test('users and roles are held back while the groups or policies that restrict them are left behind', async () => {
  const [source, target] = [await startSite({ rgw: 1 }), await startSite({ rgw: 1 })]
  const { users, groups, policies, roles, context } = await source.store()
  const group = await groups.create({ name: 'banned' })
  await policies.create({ name: 'limit', document: DENY })
  const boundary = 'arn:aws:iam:::policy/limit'
  for (const [uid, change] of Object.entries({ member: { groups: [group.id] }, bounded: { boundary }, free: {} })) {
    await users.create({ uid, displayName: uid })
    await users.update(uid, (user) => ({ ...user, ...change }))
  }
  const trust = JSON.stringify({ Statement: [{ Effect: 'Allow', Principal: { AWS: '*' }, Action: 'sts:AssumeRole' }] })
  await roles.create({ name: 'role', trust, boundary })
  const theirs = await target.store()
  await theirs.policies.create({ name: 'limit', document: DENY.replace('Deny', 'Allow') })
  const namesOf = ({ leftBehind }: { leftBehind: string[] }) => leftBehind.map((line) => line.split(':')[0])
  unreadable(source, { io: context.pools.iam, oid: 'groups/' })
  const held = ['S3 record iam/groups/', 'S3 record iam/policies/', 'S3 record roles/role', 'S3 user bounded', 'S3 user member']
  expect(namesOf(await migrate(source, target))).toEqual(held)
  expect(await theirs.users.ls()).toEqual(['admin', 'free'])
})

test.each([
  ['is suspended at the source', { suspended: true, admin: true }],
  ['is an administrator only at the target', { admin: false }],
])("the keys of a user that %s are not added to the target's user", async (_, change) => {
  const [source, target] = [await startSite({ rgw: 1 }), await startSite({ rgw: 1 })]
  const [ours, theirs] = [await source.store(), await target.store()]
  const { keys } = await theirs.users.info('admin')
  await ours.users.update('admin', (user) => ({ ...user, ...change, keys: [...user.keys, ...keys] }))
  expect((await migrate(source, target)).leftBehind).toEqual([expect.stringMatching(/^S3 user admin: .* more rights/)])
  expect(pb.RgwUser.decode(await theirs.context.pools.users.read('admin')).keys).toHaveLength(keys.length)
})

test('a copied key is removed when its replacement cannot be stored as it is', async () => {
  const [source, target] = await migrated(kinds.keys)
  await world.command(source.rados, { prefix: 'auth caps', entity: 'client.app', caps: ['mon', 'allow r', 'osd', 'allow r pool=plain'] })
  const { monCommand } = Rados.prototype
  vi.spyOn(target.rados, 'monCommand').mockImplementation(function (this: Rados, args, data, options) {
    const misread = args['prefix'] === 'auth import' ? utf8(String(Buffer.from(data ?? [])).replace(' pool=plain', '')) : data
    return monCommand.call(this, args, misread, options)
  })
  expect((await migrate(source, target, { to: target.rados })).leftBehind).toEqual([
    'key client.app: the target would give it other capabilities',
  ])
  expect(await kinds.keys.describe(target)).toEqual(['absent', expect.stringContaining('client.brief')])
})

test("a server's root user does not receive the source's root key", async () => {
  const [source, target] = [await startSite({ rgw: 1 }), await startSite({ rgw: 1 })]
  const stores = [await source.store(), await target.store()]
  for (const [n, { users }] of stores.entries())
    await users.create({ uid: 'sepiola-root', displayName: 'Root', admin: true, accessKey: `ROOT${n}`, secretKey: 'password' })
  expect(await migrate(source, target)).toMatchObject({ leftBehind: [], differences: [] })
  expect([await stores[1]?.users.byAccessKey('ROOT0'), (await stores[1]?.users.byAccessKey('ROOT1'))?.uid]).toEqual([
    undefined,
    'sepiola-root',
  ])
})

test('a source that answers as a Ceph cluster without any key is migrated', async () => {
  const [source, target] = [await startSite(), await startSite()]
  const { monCommand } = Rados.prototype
  vi.spyOn(source.rados, 'monCommand').mockImplementation(async function (this: Rados, ...args) {
    return args[0]['prefix'] === 'auth ls' ? { rc: 0, outs: '', out: utf8('{}') } : monCommand.apply(this, args)
  })
  expect(await migrate(source, target, { from: source.rados })).toMatchObject(CLEAN)
})
