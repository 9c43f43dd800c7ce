// The actions that a test may perform on a cluster between two restores. Each action works in any state, and `n` varies its effect.

import { FileSystem } from '../../../../src/cephfs/mod.ts'
import { Image, RBD } from '../../../../src/rbd/mod.ts'
import { NAMESPACES, STRAY, type World } from './world.ts'

export type Action = (world: World, n: number) => Promise<unknown>

const pick = <T>(from: readonly T[], n: number): T => from[n % from.length] as T
const bytesOf = (n: number): Buffer => Buffer.alloc(1 + ((n * 997) % 9000), `${n};`)
const dataPool = async (world: World, n: number) => (await world.pool(`data${n % 2}`)).withNamespace(pick(NAMESPACES, n >> 1))
async function bucket({ s3 }: World, n: number): Promise<string> {
  const Bucket = pick(['first', 'second'], n)
  await s3.headBucket({ Bucket }).catch(() => s3.createBucket({ Bucket }))
  return Bucket
}
async function withImage(world: World, n: number, work: (image: Image) => Promise<unknown>): Promise<void> {
  const io = await world.pool('images', 'rbd')
  const name = `disk${n % 2}`
  if (!(await RBD.list(io)).some((image) => image.name === name)) await RBD.create(io, name, 1 << 20)
  await using image = await Image.open(io, name)
  await work(image)
}

/** These change data, which a restore can undo while the daemons run. */
export const changesOfData: Readonly<Record<string, Action>> = {
  'write an object': async (world, n) =>
    (await dataPool(world, n)).operate(`o${n % 3}`, (op) =>
      op
        .append(bytesOf(n))
        .setXattr(`x${n % 2}`, `${n}`)
        .omapSet([[`k${n}`, 'v']]),
    ),
  'remove an object': async (world, n) => (await dataPool(world, n)).remove(`o${n % 3}`).catch(() => {}),
  'lock an object': async (world, n) => (await dataPool(world, n)).lockShared(`o${n % 3}`, 'l', { cookie: `${n}` }).catch(() => {}),
  "write into the file system's metadata pool": async ({ rados }, n) =>
    (await rados.openPool(rados.listPools().find(({ name }) => /cephfs.*meta/.test(name))?.name ?? '')).writeFull(STRAY, bytesOf(n)),
  'write into any pool': async ({ rados }, n) => {
    const pools = rados.listPools().filter(({ name }) => /rgw|cephfs/.test(name))
    await (await rados.openPool(pick(pools, n).name)).writeFull(STRAY, bytesOf(n))
  },
  'put an S3 object': async (world, n) => world.s3.putObject({ Bucket: await bucket(world, n), Key: `k${n % 3}`, Body: bytesOf(n) }),
  'put an encrypted S3 object': async (world, n) =>
    world.s3.putObject({ Bucket: await bucket(world, n), Key: 'secret', Body: bytesOf(n), ServerSideEncryption: 'AES256' }),
  'delete an S3 object': async (world, n) => world.s3.deleteObject({ Bucket: await bucket(world, n), Key: `k${n % 3}` }),
  'begin a multipart upload': async (world, n) => world.s3.createMultipartUpload({ Bucket: await bucket(world, n), Key: `m${n}` }),
  'configure a bucket': async (world, n) => {
    const [{ s3 }, Bucket] = [world, await bucket(world, n)]
    const Statement = [{ Sid: `s${n}`, Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource: `arn:aws:s3:::${Bucket}/*` }]
    await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: n % 3 ? 'Enabled' : 'Suspended' } })
    await s3.putBucketTagging({ Bucket, Tagging: { TagSet: [{ Key: 'n', Value: `${n}` }] } })
    await s3.putBucketPolicy({ Bucket, Policy: JSON.stringify({ Version: '2012-10-17', Statement }) })
  },
  'create or remove an S3 user': async (world, n) => {
    const uid = `u${n % 2}`
    const exists = (await world.users()).includes(uid)
    await world.cli(
      exists ? `user rm --uid=${uid}` : `user create --uid=${uid} --display-name=${n} --access-key=${uid} --secret-key=${uid}-secret`,
    )
    await world.usersAtGateway()
  },
  'write to an image': (world, n) => withImage(world, n, (image) => image.write((n * 4099) % (1 << 19), bytesOf(n))),
  'write a file': (world, n) =>
    world.withFiles(async (fs) => {
      await fs.mkdir(`/d${n % 2}`, { recursive: true })
      await fs.appendFile(`/d${n % 2}/f${n % 3}`, bytesOf(n))
      await fs.chmod(`/d${n % 2}/f${n % 3}`, pick([0o600, 0o644, 0o755], n))
    }),
  'replace a folder with a link': (world, n) =>
    world.withFiles(async (fs) => {
      for (const name of [`/d${n % 2}`, '/link']) await fs.rm(name, { recursive: true, force: true })
      await fs.symlink(`target${n}`, '/link')
    }),
}

/** These change what the monitors hold, or what a daemon keeps in memory. */
export const changesOfSettings: Readonly<Record<string, Action>> = {
  'snapshot an image': (world, n) => withImage(world, n, (image) => image.createSnapshot(`s${image.snapshots().length}`)),
  'snapshot a pool': async (world, n) =>
    world.command({ prefix: 'osd pool mksnap', pool: (await dataPool(world, n)).poolName, snap: `s${n}` }),
  'remove a pool': async (world, n) => {
    const pool = (await dataPool(world, n)).poolName
    await world.command({ prefix: 'osd pool rm', pool, pool2: pool, yes_i_really_really_mean_it: true })
    await world.rados.waitForLatestOsdMap()
  },
  'set a quota': async (world, n) => world.cli(`osd pool set-quota ${(await dataPool(world, n)).poolName} max_objects ${1000 + n}`),
  'describe an application': async (world, n) =>
    world.cli(`osd pool application set ${(await world.pool('data0')).poolName} rados info ${n}`),
  'create a key': (world, n) => world.command({ prefix: 'auth get-or-create', entity: `client.c${n}` }),
  'set an option': (world, n) => world.cli(`config set osd osd_max_backfills ${2 + (n % 5)}`),
  'store a value': (world, n) => world.cli(`config-key set key${n % 2} ${n}`),
  'set a flag': (world, n) => world.cli(`osd set ${pick(['noscrub', 'noout'], n)}`),
  'change CRUSH': (world, n) => world.cli(`osd crush add-bucket rack${n} rack`),
  'create a token': (world) => world.cli('machine token create'),
  'blocklist a client': (world, n) => world.cli(`osd blocklist add 192.0.2.1:0/${1 + n} 1000000`),
  'mute a warning': (world, n) => world.cli(`health mute ${pick(['OSD_DOWN', 'MON_DOWN'], n)} --sticky`),
  'want a standby': (world) => world.cli('fs set cephfs standby_count_wanted 1'),
  'limit files': (world, n) => world.cli(`fs set cephfs max_file_size ${2 ** 30 + n}`),
}

async function restart({ cluster }: World, daemon: string, how: 'kill' | 'stopDaemon'): Promise<void> {
  await cluster[how](daemon)
  await cluster.start(daemon)
  // An OSD in memory comes back empty, and the monitors must have noticed before it can be clean.
  if (daemon.startsWith('osd.')) await cluster.connect().then((rados) => rados.close())
  await cluster.waitForClean()
}
const KINDS = ['mds.a', 'rgw.a', 'osd.1', 'mon.a']

/** Faults that have ended, or do not keep the cluster from serving. No state includes their effects. */
export const disturbances: Readonly<Record<string, Action>> = {
  'kill and start the metadata server': async (world) => {
    await restart(world, 'mds.a', 'kill')
    // Without a mount: the new server must not have had a client.
    while (
      !(await world.command({ prefix: 'fs dump' })).includes('up:active') ||
      /FS_DEGRADED|MDS_ALL_DOWN/.test(await world.command({ prefix: 'health' }))
    );
  },
  'stop and start a daemon': (world, n) => restart(world, pick(KINDS, n), 'stopDaemon'),
  'kill and start a daemon': (world, n) => restart(world, pick(KINDS, n), 'kill'),
  'set an option of a running OSD': (world, n) => world.cli(`tell osd.0 config set osd_max_backfills ${2 + (n % 5)}`),
  'set an option of a running monitor': (world, n) => world.cli(`tell mon.a config set mon_max_pg_per_osd ${500 + n}`),
  'delay a daemon': ({ cluster }, n) => cluster.inject(pick(KINDS, n), { netDelayMs: 1 }),
  'fail an S3 operation': ({ cluster }) => cluster.inject('rgw.a', { s3: [{ on: 'ListBuckets', status: 503 }] }),
}

/** Faults that are still in force when the restore begins. Nothing else is done after one of them. */
export const outages: Readonly<Record<string, Action>> = {
  'kill a daemon': ({ cluster }, n) => cluster.kill(pick(KINDS, n)),
  'pause a daemon': ({ cluster }, n) => cluster.pause(pick(KINDS, n)),
  'partition the network': ({ cluster }, n) => cluster.partition([['osd.0'], [pick(['osd.1', 'mon.a', 'mds.a'], n)]]),
  'break a disk': ({ cluster }, n) => cluster.inject(pick(['osd.0', 'mon.a'], n), pick([{ diskError: true }, { diskFull: true }], n >> 1)),
  'drop all messages': ({ cluster }, n) => cluster.inject(pick(KINDS, n), { netDrop: true }),
  'mark an OSD out': (world) => world.cli('osd out 1'),
  'pause all clients': (world) => world.cli('osd pause'),
  'add a daemon': ({ cluster }, n) => (n % 4 === 3 ? cluster.addOsd() : cluster.addServer(pick(['mon', 'mds', 'rgw'] as const, n % 4))),
  'make a copy unreadable': async (world) => {
    const objects = (await world.pool('data0')).list()
    for await (const { oid } of objects)
      for (const osd of [0, 1]) await world.cli(`tell osd.${osd} injectdataerr data0 ${oid}`).catch(() => {})
  },
  'leave a file open with unwritten data': async ({ rados }, n) => {
    const fs = await FileSystem.mount(rados)
    await (await fs.open(`/open${n}`, 'w')).write(bytesOf(n))
  },
  'leave an image open with unwritten data': async (world, n) => {
    await withImage(world, n, async () => {})
    await (await Image.open(await world.pool('images'), `disk${n % 2}`)).write(0, bytesOf(n))
  },
  'move the clock': async ({ cluster }) => cluster.mode === 'inline' && cluster.clock.advance(2 * 3600_000),
}
