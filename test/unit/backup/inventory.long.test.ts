// The inventory is true. A cluster receives every kind in turn, and is then restored from a backup and migrated. Whatever the copy lacks must
// belong to a kind that the inventory leaves out, and the run must name that kind. A run names nothing that its source lacks.
import { expect, test } from 'vitest'
import { pb } from '../../../proto/mod.ts'
import { INVENTORY, type KindId } from '../../../src/backup/inventory/kinds.ts'
import { allKinds, createBackup, Repository, restoreBackup } from '../../../src/backup/mod.ts'
import { utf8 } from '../../../src/base/mod.ts'
import { RBD } from '../../../src/rbd/mod.ts'
import { HEAD_XATTR, headName } from '../../../src/rgw/stored-format.ts'
import { factsOf } from '../../support/cluster-facts.ts'
import { memoryTarget } from '../../support/memory-target.ts'
import * as world from '../../support/migration-world.ts'
import { kinds, migrate, type Site, startSite } from '../migrate/clusters/harness.ts'

const SLOW = { timeout: 600_000 }
const start = () => startSite({ rgw: 1, mds: 1, options: world.S3_OPTIONS })

/** Its job fails before it reads the cluster, because the passphrase's file does not exist. */
const SCHEDULE = { target: '/nonexistent/backups', 'passphrase-file': '/nonexistent/passphrase', every: '1w' }

type Plant = (site: Site) => Promise<unknown>
const commands =
  (...all: Record<string, unknown>[]): Plant =>
  async ({ rados }) => {
    for (const args of all) await world.command(rados, args)
  }
const poolWith = (pool: string, app: string) => [
  { prefix: 'osd pool create', pool, pg_num: 1 },
  { prefix: 'osd pool application enable', pool, app },
]
const inPool =
  (pool: string, oid: string, entries: Record<string, string | Uint8Array> = {}, namespace = ''): Plant =>
  async ({ rados }) =>
    (await rados.openPool(pool, { namespace })).operate(oid, (op) => op.create().omapSet(Object.entries(entries)))
const inTurn =
  (...plants: Plant[]): Plant =>
  async (site) => {
    for (const plant of plants) await plant(site)
  }
const withFs =
  (act: (fs: Awaited<ReturnType<Site['fs']>>) => Promise<unknown>): Plant =>
  async (site) =>
    act(await site.fs())
async function flatBucket(site: Site) {
  const store = await site.store()
  return { store, pools: store.context.pools, bucket: await store.buckets.get('flat') }
}

/** Adds one sample of each kind. The pattern is how a copier words the kind if it does not use the inventory's words. */
const SAMPLES: { readonly [id in KindId]?: readonly [Plant, RegExp?] } = {
  options: [commands({ prefix: 'config set', who: 'osd', name: 'osd_max_backfills', value: '3' })],
  crush: [
    commands(
      { prefix: 'osd crush rule create-replicated', name: 'fast', root: 'default', type: 'osd' },
      { prefix: 'osd crush add-bucket', name: 'r1', type: 'rack' },
    ),
  ],
  profiles: [commands({ prefix: 'osd erasure-code-profile set', name: 'wide', profile: ['k=4', 'm=2'] })],
  flags: [commands({ prefix: 'osd set', key: 'noout' }, { prefix: 'osd set-nearfull-ratio', ratio: 0.7 })],
  health: [commands({ prefix: 'health mute', code: 'OSDMAP_FLAGS', sticky: true })],
  manager: [commands({ prefix: 'config-key set', key: 'mgr/dashboard/motd', val: 'hello' })],
  schedules: [commands({ prefix: 'backup-schedule update', change: JSON.stringify({ op: 'set', name: 'nightly', settings: SCHEDULE }) })],
  configKeys: [kinds.configKeys.fill],
  clientKeys: [kinds.keys.fill],
  pendingKeys: [commands({ prefix: 'auth get-or-create-pending', entity: 'client.app' })],

  pools: [
    commands(
      ...poolWith('tuned', 'app'),
      ...['nodelete', 'noscrub', 'bulk'].map((name) => ({ prefix: 'osd pool set', pool: 'tuned', var: name, val: 'true' })),
      { prefix: 'osd pool set', pool: 'tuned', var: 'scrub_min_interval', val: '100' },
      { prefix: 'osd pool set-quota', pool: 'tuned', field: 'max_bytes', val: '100000000' },
    ),
  ],
  objects: [inPool('tuned', 'table', { key: 'value' }, 'inner')],
  poolSnapshots: [kinds.pools.fill],
  objectSnapshots: [
    async ({ rados }) => {
      const io = await rados.openPool('tuned')
      await io.writeFull('cloned', utf8('before'))
      const snap = await io.createSelfManagedSnap()
      await io.withSnapContext({ seq: snap, snaps: [snap] }).writeFull('cloned', utf8('after'))
    },
  ],
  reservedNames: [inPool('tuned', 'rbd_header.mine'), /reserved for images/],
  servicePools: [inTurn(commands(...poolWith('former', 'cephfs')), inPool('former', '1.00000000'))],
  gatewayPools: [commands({ prefix: 'osd pool set-quota', pool: 'default.rgw.buckets.data', field: 'max_objects', val: '9000' })],
  filePools: [commands({ prefix: 'osd pool set-quota', pool: 'cephfs.cephfs.data', field: 'max_objects', val: '9000' })],
  servicePoolSnapshots: [commands({ prefix: 'osd pool mksnap', pool: 'default.rgw.buckets.non-ec', snap: 'mine' })],
  strayObjects: [inTurn(...['default.rgw.buckets.data', 'default.rgw.log', 'cephfs.cephfs.data'].map((pool) => inPool(pool, 'stray')))],

  images: [
    async (site) => {
      await commands(...poolWith('disks', 'rbd'))(site)
      const io = await site.rados.openPool('disks')
      await RBD.namespace.create(io, 'tenant')
      await RBD.create(io.withNamespace('tenant'), 'striped', 1 << 18, { order: 16, stripeUnit: 4096, stripeCount: 2 })
      await RBD.create(io, 'base', 1 << 18, { order: 16 })
      await world.withImage(io, 'base', async (image) => {
        await image.write(0, world.bytes(1, 5000))
        await image.setMetadata('note', 'kept')
        await image.createSnapshot('gold')
      })
      await RBD.clone(io, 'base', 'gold', io, 'child', { cloneFormat: 2 })
    },
  ],
  imageDefaults: [inPool('disks', 'rbd_info', { metadata_conf_rbd_qos_iops_limit: '100' })],
  snapshotLimits: [
    async ({ rados }) => {
      const io = await rados.openPool('disks')
      const { id } = (await RBD.list(io)).find(({ name }) => name === 'child') ?? {}
      await io.omapSet(`rbd_header.${id}`, [['snap_limit', Uint8Array.of(9, 0, 0, 0, 0, 0, 0, 0)]])
    },
  ],
  trash: [
    async ({ rados }) => {
      const io = await rados.openPool('disks')
      await RBD.create(io, 'binned', 1 << 16, { order: 16 })
      await RBD.trash.move(io, 'binned')
    },
    /in the trash/,
  ],
  groups: [inPool('disks', 'rbd_group_directory', { name_team: 'x' }), /image group/],
  mirroring: [inPool('disks', 'rbd_mirroring', { mirror_mode: Uint8Array.of(2, 0, 0, 0) })],
  oldImages: [async ({ rados }) => (await rados.openPool('disks')).write('rbd_directory', new Uint8Array(20), 0), /format 1 images/],

  files: [
    withFs(async (fs) => {
      await fs.mkdir('/home')
      await fs.writeFile('/home/tool', world.bytes(1, 5000), { mode: 0o750 })
      await fs.setxattr('/home/tool', 'user.a', 'b')
      await fs.link('/home/tool', '/home/linked')
      await fs.symlink('tool', '/home/pointer')
      await fs.utimes('/home/tool', 1e9, 1e9 + 0.123456)
      await fs.setxattr('/home', 'ceph.quota.max_files', '1000')
      for (const name of ['volume', 'narrow', 'past']) await fs.mkdir(`/${name}`)
    }),
  ],
  fileSystemSettings: [commands({ prefix: 'fs set', fs_name: 'cephfs', var: 'max_file_size', val: String(2 ** 41) })],
  directorySettings: [
    withFs((fs) => Promise.all(['subvolume', 'pin.distributed'].map((name) => fs.setxattr('/volume', `ceph.dir.${name}`, '1')))),
  ],
  layouts: [withFs((fs) => fs.setxattr('/narrow', 'ceph.dir.layout.stripe_unit', '65536'))],
  dataPools: [
    commands({ prefix: 'osd pool create', pool: 'more', pg_num: 1 }, { prefix: 'fs add_data_pool', fs_name: 'cephfs', pool: 'more' }),
    /data pool/,
  ],
  directorySnapshots: [withFs((fs) => fs.mkdir('/past/.snap/then'))],

  identities: [
    async (site) => {
      const { groups, providers } = await site.store()
      await groups.create({ name: 'staff' })
      await providers.create({ url: 'https://id.example.com', clientIds: ['app'], thumbprints: ['0'.repeat(40)] })
    },
  ],
  buckets: [kinds.buckets.fill],
  uploads: [(site) => site.s3().createMultipartUpload({ Bucket: 'flat', Key: 'unfinished' })],
  replication: [
    async (site) => {
      const setting = { name: 'replication', document: utf8('<ReplicationConfiguration/>') }
      await (await site.store()).buckets.update('brief', (bucket) => ({ ...bucket, settings: [setting] }))
    },
    /replication (of bucket|configuration)/,
  ],
  events: [inPool('default.rgw.log', 'records.0', { 'bucket/1': 'a line' }, 'journal')],
  unlinked: [async (site) => (await site.store()).buckets.unlist('locked', 'alice')],
  vaultKeys: [
    async (site) => {
      const { pools, bucket } = await flatBucket(site)
      const oid = headName(bucket.id, 'a')
      const head = pb.RgwHead.decode(await pools.data.getXattr(oid, HEAD_XATTR))
      await pools.data.setXattr(oid, HEAD_XATTR, pb.RgwHead.encode({ ...head, crypt: { mode: 'aws:kms', vault: true, master: 'far' } }))
    },
    /Vault/,
  ],
  unlistedKeys: [
    async (site) => {
      const { pools, bucket } = await flatBucket(site)
      const [data, xattrs] = await pools.data.operateRead(headName(bucket.id, 'b'), (op) => op.read().getXattrs())
      await pools.data.operate(headName(bucket.id, 'hidden'), (op) => {
        op.writeFull(data)
        for (const [name, value] of xattrs) op.setXattr(name, value)
      })
    },
  ],
}
/** The samples of other kinds contain these. */
const INCLUDED: readonly KindId[] = ['imageDates']
/** Only Ceph's clients create special files, and nothing can be read from a pool with the flag. */
const NOT_SAMPLED: readonly KindId[] = ['specialFiles', 'eio']
/** Vault is outside the cluster, so no fact shows its keys. */
const INVISIBLE: readonly KindId[] = ['vaultKeys']

async function restored(source: Site, target: Site): Promise<string[]> {
  const [notes, { signal }] = [[] as string[], new AbortController()]
  const repository = await Repository.create(source.rados.env, memoryTarget(new Map()), 'test', 4)
  await createBackup(repository, source.rados, { kinds: allKinds, signal })
  await restoreBackup(repository, target.rados, { kinds: allKinds, signal, onNote: (note) => notes.push(note) })
  return notes
}
async function migratedTo(source: Site, target: Site): Promise<string[]> {
  const { leftBehind, differences, notes } = await migrate(source, target)
  expect(differences).toEqual([])
  return [...leftBehind, ...notes]
}
const FEATURES = { backup: restored, migration: migratedTo }

test('every kind that is copied or left out has a sample', () => {
  const needed = Object.entries(INVENTORY).filter(
    ([, { backup, migration }]) => typeof backup === 'string' || typeof migration === 'string',
  )
  expect([...Object.keys(SAMPLES), ...INCLUDED, ...NOT_SAMPLED].sort()).toEqual(needed.map(([id]) => id).sort())
})

test('a run over a server that has only its defaults, buckets and files names nothing', SLOW, async () => {
  const source = await startSite({ rgw: 1, mds: 1 })
  const s3 = source.s3(source.cluster.s3.client.credentials)
  await s3.createBucket({ Bucket: 'photos' })
  await s3.putObject({ Bucket: 'photos', Key: 'a', Body: 'a' })
  await (await source.fs()).writeFile('/note', 'text')
  await commands({ prefix: 'config set', who: 'global', name: 'rbd_config_pool_override_update_timestamp', value: '1' })(source)
  for (const run of Object.values(FEATURES))
    expect(await run(source, await startSite({ rgw: 1, mds: 1 }))).toEqual([expect.stringContaining('admin')])
})

test('whatever a restore or a migration lacks is of a kind that is left out, and is named', SLOW, async () => {
  const source = await start()
  const describe = async ({ rados, fs }: Site) => factsOf(rados, await fs())
  const origins = new Map<string, KindId | undefined>()
  const record = async (id?: KindId): Promise<Set<string>> => {
    const facts = await describe(source)
    // The history of a sample's requests is written in the background.
    for (const fact of facts) if (!origins.has(fact)) origins.set(fact, fact.includes('.log@/activity/') ? 'activity' : id)
    return facts
  }
  let facts = await record()
  const samples = Object.entries(SAMPLES) as [KindId, readonly [Plant, RegExp?]][]
  for (const [id, [plant]] of samples) {
    await plant(source)
    // Its background work would be taken for a part of the later samples.
    if (id === 'uploads') await source.cluster.stopDaemon('rgw.a')
    facts = await record(id)
  }
  for (const feature of ['migration', 'backup'] as const) {
    const target = await start()
    const output = await FEATURES[feature](source, target)
    const copy = await describe(target)
    const lost = Map.groupBy(
      [...facts].filter((fact) => !copy.has(fact)),
      (fact) => origins.get(fact),
    )
    const wrong = samples.flatMap(([id, [, pattern]]) => {
      const { what, [feature]: fate } = INVENTORY[id]
      const isNamed = output.some((line) => line.includes(what) || pattern?.test(line))
      if (fate === 'copied') return (lost.get(id) ?? []).map((fact) => `${id} is said to be copied, but the copy lacks: ${fact}`)
      return [
        ...(isNamed ? [] : [`${id} is not named`]),
        ...(lost.has(id) || INVISIBLE.includes(id) ? [] : [`${id} is said to be left out, but was copied`]),
      ]
    })
    expect.soft(wrong, feature).toEqual([])
  }
})
