// The S3 gateway on real Ceph, beside a radosgw, and the same ways to start it on Sepiola.
// The tests of a release share one cluster and run in order.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { S3, type S3ClientConfig } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { forEachLimit, Options, range } from '../../../src/base/mod.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { Rados } from '../../../src/librados/mod.ts'
import { PoolFlag } from '../../../src/maps/mod.ts'
import { gatewayPoolNames } from '../../../src/rgw/common/pool-names.ts'
import { type Rgw, startRgw } from '../../../src/rgw/mod.ts'
import { S3Client } from '../../../src/s3/client/mod.ts'
import { describeEachCeph, useCeph } from '../../support/ceph-peer/describe.ts'
import type { CephPeer } from '../../support/ceph-peer/mod.ts'
import { makeCertificates } from '../../support/certificates.ts'
import { root, type S3Keys, UpCluster } from '../../support/program.ts'
import { runCommandInside } from '../../support/run-command.ts'
import { FIRST_KEY, serveGateway } from '../../support/served-gateway.ts'
import { atLeast, sized } from '../../support/size.ts'

const POOLS = gatewayPoolNames('ceph')
const STRIPE_BYTES = 64 << 10
const RADOSGW = 'client.rgw.a'

/** Describes every object in radosgw's pools, with its modification time, data, xattrs and omap. */
const DUMP = `
import hashlib, rados
with rados.Rados(conffile='') as cluster:
  for name in sorted(pool for pool in cluster.list_pools() if pool.startswith(('.rgw.', 'default.rgw.'))):
    io = cluster.open_ioctx(name)
    print(name, io.application_list())
    io.set_namespace(rados.LIBRADOS_ALL_NSPACES)
    for namespace, oid in sorted((one.nspace, one.key) for one in io.list_objects()):
      io.set_namespace(namespace)
      with rados.ReadOpCtx() as op:
        omap, _ = io.get_omap_vals(op, '', '', 1000)
        io.operate_read_op(op, oid)
        content = repr((io.stat(oid), io.read(oid, 1 << 22), sorted(io.get_xattrs(oid)), list(omap)))
      print(name, namespace, oid, hashlib.sha1(content.encode()).hexdigest())
`

const clientOf = ({ endpoint, region, ...credentials }: S3Keys, more: S3ClientConfig = {}): S3 =>
  new S3({ endpoint, region, credentials, forcePathStyle: true, maxAttempts: 1, ...more })
const read = async (s3: S3, Bucket: string, Key: string): Promise<string | undefined> =>
  (await s3.getObject({ Bucket, Key })).Body?.transformToString()
const listed = async (s3: S3, Bucket: string): Promise<Record<string, string | undefined>> =>
  Object.fromEntries((await s3.listObjectsV2({ Bucket })).Contents?.map(({ Key, ETag }) => [Key, ETag]) ?? [])

/** The capabilities that the manual recommends. */
function documentedCaps(): { mon: string; osd: string } {
  const page = readFileSync(join(root, 'docs/operations/moving-to-ceph.md'), 'utf8')
  const of = (service: string): string => page.split(` ${service} '`)[1]?.split("'")[0] ?? ''
  return { mon: of('mon'), osd: of('osd') }
}

/** Each worker owns the keys with its prefix, so every read and listing has one correct result. It never retries. */
function checkedLoad(clients: readonly S3[], Bucket: string): { progress(): Promise<void>; stop(): Promise<void> } {
  let [steps, isStopped] = [0, false]
  const work = async (worker: number): Promise<void> => {
    const random = new SimRandom(worker, 'load')
    const [Prefix, model] = [`${worker}/`, new Map<string, string>()]
    for (let serial = 0; !isStopped; serial++, steps++) {
      const Key = Prefix + random.below(12)
      if (random.chance(0.2) && model.delete(Key)) await random.pick(clients).deleteObject({ Bucket, Key })
      else {
        const Body = `${serial};`.repeat(random.pick([1, 500, STRIPE_BYTES]))
        await random.pick(clients).putObject({ Bucket, Key, Body })
        model.set(Key, Body)
      }
      const keys = [...model.keys()].sort()
      const { Contents = [] } = await random.pick(clients).listObjectsV2({ Bucket, Prefix })
      expect(Contents.map(({ Key, Size }) => [Key, Size])).toEqual(keys.map((key) => [key, model.get(key)?.length]))
      for (const key of isStopped ? keys : keys.slice(serial % 12, (serial % 12) + 1))
        expect((await read(random.pick(clients), Bucket, key)) === model.get(key), key).toBe(true)
    }
  }
  const workers = Promise.all([0, 1, 2].map(work))
  workers.catch(() => (isStopped = true))
  return {
    async progress() {
      const wanted = steps + sized({ long: 20, release: 200 })
      await expect.poll(() => isStopped || steps >= wanted, { timeout: 180_000 }).toBe(true)
      if (isStopped) await workers
    },
    async stop() {
      isStopped = true
      await workers
    },
  }
}

describeEachCeph('the S3 gateway', (release) => {
  const store = sized({ long: 'memstore', release: 'bluestore' } as const)
  const ceph: () => CephPeer = useCeph(release, {
    osds: 2,
    store,
    manager: true,
    radosgw: true,
    settings: { osd_pool_default_min_size: 1 },
  })
  const gateways: { rados: Rados; rgw: Rgw; s3: S3 }[] = []
  const gateway = (n = 0) => gateways[n] as (typeof gateways)[number]
  const admin = (...words: string[]) => runCommandInside(['rgw', ...words, '--conf', ceph().conf])
  const adminJson = async (...words: string[]): Promise<unknown> => {
    const { code, stdout, stderr } = await admin(...words)
    expect(code, stderr).toBe(0)
    return stdout && JSON.parse(stdout)
  }
  let ofRadosgw = ''

  beforeAll(async () => {
    const theirs = clientOf(ceph().s3, { requestChecksumCalculation: 'WHEN_REQUIRED' })
    await theirs.createBucket({ Bucket: 'photos' })
    await theirs.putObject({ Bucket: 'photos', Key: 'key', Body: 'of radosgw' })
    await ceph().createPool('images', { application: 'rbd' })
    await ceph().command({ prefix: 'osd pool create', pool: 'placed', pg_num: 1 })
    const placement = ['--rgw-zone=default', '--placement-id=default-placement', '--storage-class=COLD']
    await ceph().ok('radosgw-admin', 'zonegroup', 'placement', 'add', '--rgw-zonegroup=default', ...placement.slice(1))
    await ceph().ok('radosgw-admin', 'zone', 'placement', 'add', ...placement, '--data-pool=placed')
    // A running radosgw changes its own logs and locks.
    await ceph().kill(RADOSGW)
    ofRadosgw = await ceph().python(DUMP)
    const initialUser = { uid: 'root', displayName: 'Root', accessKey: 'peerroot', secretKey: 'ours' }
    // Both gateways create the pools concurrently.
    await forEachLimit([0, 1], 2, async () => {
      const rados = await Rados.connect({ conf: ceph().conf })
      const options = new Options({ rgw_obj_stripe_size_bytes: STRIPE_BYTES })
      const rgw = await startRgw({ env: rados.env, rados, host: '127.0.0.1', port: 0, options, initialUser })
      gateways.push({ rados, rgw, s3: clientOf({ ...ceph().s3, endpoint: rgw.endpoint, secretAccessKey: 'ours' }) })
    })
  })
  afterAll(async () => {
    for (const { rados, rgw } of gateways) await rgw.stop().finally(() => rados.close())
  })

  test('creates pools of its own, and shares no bucket with radosgw', async () => {
    const { s3, rados } = gateway()
    await expect(s3.headBucket({ Bucket: 'photos' })).rejects.toMatchObject({ name: 'NotFound' })
    await s3.createBucket({ Bucket: 'photos' })
    await s3.putObject({ Bucket: 'photos', Key: 'key', Body: 'ours' })
    await s3.putObject({ Bucket: 'photos', Key: 'cold', Body: 'cold', StorageClass: 'STANDARD_IA' })
    expect([await read(s3, 'photos', 'key'), await read(gateway(1).s3, 'photos', 'cold')]).toEqual(['ours', 'cold'])
    const ours = [...rados.osdMap.pools.values()].filter(({ application }) => String(Object.keys(application)) === 'sepiola-rgw')
    expect(ours.map(({ name }) => name).sort()).toEqual([...Object.values(POOLS), 'sepiola.rgw.standard_ia.data'].sort())
  })

  test('`rgw serve` serves HTTPS and encrypts with the capabilities in the manual, which allow no object class', async () => {
    const { keyring } = await ceph().createUser('client.s3', documentedCaps())
    const { cert, key, ca } = makeCertificates('gateway', ['127.0.0.1'])
    const [certFile, keyFile] = [join(ceph().dir, 's3.crt'), join(ceph().dir, 's3.key')]
    writeFileSync(certFile, cert)
    writeFileSync(keyFile, key)
    const flags = ['--id', 's3', '--keyring', keyring, '--tls-cert', certFile, '--tls-key', keyFile, '--bucket', 'served']
    await using served = await serveGateway(ceph().conf, ...flags)
    expect(served.s3.endpoint).toMatch(/^https:/)
    const s3 = clientOf(served.s3, { requestHandler: { httpsAgent: { ca } } })
    await s3.putObject({ Bucket: 'served', Key: 'dir/secret', Body: 'sealed', ServerSideEncryption: 'AES256' })
    expect((await s3.listObjectsV2({ Bucket: 'served', Delimiter: '/' })).CommonPrefixes).toEqual([{ Prefix: 'dir/' }])
    expect(await read(gateway().s3, 'served', 'dir/secret')).toBe('sealed')
    expect(await adminJson('user', 'info', '--uid', 'admin')).toMatchObject({ keys: [{ access_key: FIRST_KEY.accessKeyId }] })
    expect((await fetch(`${gateway().rgw.endpoint}/minio/health/cluster`)).status).toBe(200)
    const minio = new S3Client(gateway().rados.env, {
      url: served.s3.endpoint,
      accessKey: FIRST_KEY.accessKeyId,
      secretKey: FIRST_KEY.secretAccessKey,
      ca,
    })
    const { body } = await minio.send({ method: 'GET', bucket: 'minio', key: 'admin/v3/info', isAdminCall: true })
    expect(JSON.parse(Buffer.from(body).toString())).toMatchObject({ backend: { onlineDisks: 2 } })
    minio.close()
    s3.destroy()
    expect(await served.stop()).toEqual({ code: 0, stderr: 'running; press Ctrl-C to stop\nstopping\n' })
  })

  test.for([
    ['default.rgw.buckets.data', "one of radosgw's pools"],
    ['.rgw.root', "one of radosgw's pools"],
    ['placed', 'a zone of radosgw refers to it'],
    ['images', "the application 'rbd'"],
  ] as const)('refuses the pool %s for a storage class and for a bucket', async ([pool, why]) => {
    const refused = { code: 22, stderr: expect.stringContaining(why) }
    expect(await admin('zone', 'placement', 'add', '--storage-class', 'COLD', '--data-pool', pool)).toMatchObject(refused)
    expect(await admin('bucket', 'move', '--bucket', 'photos', '--data-pool', pool)).toMatchObject(refused)
  })

  if (atLeast('release'))
    test('moves a bucket to an erasure-coded pool once it allows overwrites', async () => {
      await ceph().command({ prefix: 'osd erasure-code-profile set', name: 'two', profile: ['k=2', 'm=1', 'crush-failure-domain=osd'] })
      await ceph().addOsd(2)
      await ceph().command({ prefix: 'osd pool create', pool: 'shards', pg_num: 1, pool_type: 'erasure', erasure_code_profile: 'two' })
      const move = ['bucket', 'move', '--bucket', 'photos', '--data-pool', 'shards']
      expect((await admin(...move)).stderr).toContain('allow_ec_overwrites')
      await ceph().command({ prefix: 'osd pool set', pool: 'shards', var: 'allow_ec_overwrites', val: 'true' })
      expect(await adminJson(...move)).toMatchObject({ moved_objects: 1, objects_in_other_classes: 1 })
      const Body = 'large'.repeat(STRIPE_BYTES)
      await gateway().s3.putObject({ Bucket: 'photos', Key: 'large', Body })
      expect([await read(gateway().s3, 'photos', 'key'), (await read(gateway(1).s3, 'photos', 'large')) === Body]).toEqual(['ours', true])
    })

  test('lists the last of 1,000 overwrites of one key', async () => {
    const Bucket = 'overwrites'
    await gateway().s3.createBucket({ Bucket })
    // Each round has concurrent writers. The object's version passes several multiples of 128, at which a signed byte changes its sign.
    for (let round = 0; round < 50; round++) {
      await forEachLimit(range(0, 19), 4, (n) => gateway(n % 2).s3.putObject({ Bucket, Key: 'key', Body: `${round}.${n}` }))
      const { ETag } = await gateway(round % 2).s3.putObject({ Bucket, Key: 'key', Body: `${round}` })
      for (const { rgw } of gateways) await rgw.store.index.flush()
      expect(await listed(gateway().s3, Bucket)).toEqual({ key: ETag })
    }
  })

  test('refuses uploads while its pools are full, and still reads, lists and deletes', async () => {
    const { s3 } = gateway()
    const Body = 'x'.repeat(3 * STRIPE_BYTES)
    for (const Bucket of ['full', 'full-versions']) await s3.createBucket({ Bucket })
    await s3.putBucketVersioning({ Bucket: 'full-versions', VersioningConfiguration: { Status: 'Enabled' } })
    for (const Key of ['kept', 'removed']) await s3.putObject({ Bucket: 'full', Key, Body })
    const { VersionId } = await s3.putObject({ Bucket: 'full-versions', Key: 'key', Body })
    const names = [POOLS.root, POOLS.data, POOLS.index, POOLS.log, POOLS.meta]
    const setQuota = async (val: string, flag: number): Promise<void> => {
      for (const pool of names) await ceph().command({ prefix: 'osd pool set-quota', pool, field: 'max_objects', val })
      await ceph().waitFor('the full flags', async () => {
        for (const { rados } of gateways) await rados.waitForLatestOsdMap()
        return gateways.every(({ rados }) => names.every((name) => ((rados.osdMap.poolByName(name)?.flags ?? 0) & PoolFlag.full) === flag))
      })
    }
    // A refused upload must change nothing, and an acknowledged upload must persist.
    const acknowledged: string[] = []
    const isFull = setQuota('1', PoolFlag.full).then(() => true)
    for (let n = 0; !(await Promise.race([isFull, false])); n++) {
      await s3.putObject({ Bucket: 'full', Key: `racing${n}`, Body: 'x' }).then(
        () => acknowledged.push(`racing${n}`),
        (error) => expect(error).toMatchObject({ name: 'ServiceUnavailable' }),
      )
      await new Promise((resolve) => setTimeout(resolve, 50))
    }
    for (const Key of ['new', 'kept'])
      await expect(s3.putObject({ Bucket: 'full', Key, Body: `${Body}y` })).rejects.toMatchObject({
        name: 'ServiceUnavailable',
        message: expect.stringContaining('full'),
      })
    await s3.deleteObject({ Bucket: 'full', Key: 'removed' })
    await s3.deleteObject({ Bucket: 'full-versions', Key: 'key', VersionId })
    await s3.deleteBucket({ Bucket: 'full-versions' })
    await gateway().rgw.store.index.flush()
    await adminJson('gc', 'process', '--include-all')
    expect(Object.keys(await listed(s3, 'full'))).toEqual(['kept', ...acknowledged].sort())
    expect((await read(s3, 'full', 'kept')) === Body).toBe(true)
    await setQuota('0', 0)
    await s3.putObject({ Bucket: 'full', Key: 'new', Body: 'fits' })
    expect(await read(gateway(1).s3, 'full', 'new')).toBe('fits')
  })

  test('answers every request correctly while PGs split and an OSD is killed', async () => {
    await gateway().s3.createBucket({ Bucket: 'load' })
    const load = checkedLoad([gateway(0).s3, gateway(1).s3], 'load')
    try {
      await load.progress()
      for (const [pool, val] of Object.entries({ [POOLS.data]: '4', [POOLS.index]: '16' })) {
        await ceph().command({ prefix: 'osd pool set', pool, var: 'pg_num', val })
        await ceph().waitFor('the split', async () => {
          await gateway().rados.waitForLatestOsdMap()
          return gateway().rados.osdMap.poolByName(pool)?.pgNum === Number(val)
        })
      }
      await load.progress()
      await ceph().kill('osd.0')
      await load.progress()
      if (atLeast('release')) await ceph().restart('osd.0').then(load.progress)
    } finally {
      await load.stop()
    }
  })

  test('has left the pools of radosgw unchanged, and radosgw still works', async () => {
    expect(ofRadosgw).toMatch(/default\.rgw\.buckets\.data .*_key /)
    expect(await ceph().python(DUMP)).toBe(ofRadosgw)
    await ceph().restart(RADOSGW)
    await ceph().waitFor('radosgw', async () => (await fetch(ceph().s3.endpoint)).ok)
    const theirs = clientOf(ceph().s3, { requestChecksumCalculation: 'WHEN_REQUIRED' })
    await theirs.putObject({ Bucket: 'photos', Key: 'later', Body: 'later' })
    expect([await read(theirs, 'photos', 'key'), Object.keys(await listed(theirs, 'photos'))]).toEqual(['of radosgw', ['key', 'later']])
    expect((await theirs.listBuckets()).Buckets?.map(({ Name }) => Name)).toEqual(['photos'])
    expect(await read(gateway().s3, 'photos', 'key')).toBe('ours')
  })
})

test("on Sepiola, `rgw serve` follows the configuration, and shares its pools with a gateway that uses Ceph's protocol", async ({
  onTestFinished,
}) => {
  const cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--mds', '0', '--rgw', '0', '--store', 'memory'])
  onTestFinished(() => cluster.stop())
  const conf = join(cluster.dir, 'ceph.conf')
  await using rados = await Rados.connect({ conf, protocol: 'ceph' })
  const rgw = await startRgw({ env: rados.env, rados, host: '127.0.0.1', port: 0 })
  try {
    expect(new Set(rados.listPools().map(({ name }) => name))).toEqual(new Set(Object.values(gatewayPoolNames('sepiola'))))
    expect(rgw.store.context.pools.format.isOpen).toBe(true)
    await using served = await serveGateway(conf, '--bucket', 'shared')
    const s3 = clientOf(served.s3)
    await s3.putObject({ Bucket: 'shared', Key: 'key', Body: 'data' })
    expect(await read(clientOf({ ...served.s3, endpoint: rgw.endpoint }), 'shared', 'key')).toBe('data')
    await rados.monCommand({ prefix: 'config set', who: 'global', name: 'rgw_max_put_size_bytes', value: String(1 << 20) })
    const upload = () => s3.putObject({ Bucket: 'shared', Key: 'large', Body: Buffer.alloc(2 << 20) }).catch((error) => error.name)
    await expect.poll(upload).toBe('EntityTooLarge')
  } finally {
    await rgw.stop()
  }
})
