// The gateway's pools on both kinds of cluster.
import { expect, test } from 'vitest'
import { FormatTooOld, utf8 } from '../../../../src/base/mod.ts'
import type { CommandResult, CreatePoolOptions } from '../../../../src/librados/mod.ts'
import { PoolFlag, PoolType } from '../../../../src/maps/mod.ts'
import type { ClusterKind, PoolFacts } from '../../../../src/rgw/common/cluster.ts'
import { gatewayPoolName, gatewayPoolNames } from '../../../../src/rgw/common/pool-names.ts'
import { ensurePools } from '../../../../src/rgw/common/rados.ts'
import { whereIsS3Object } from '../../../../src/rgw/service/admin/locate.ts'
import { moveBucket } from '../../../../src/rgw/service/admin/move-bucket.ts'
import { MemoryRados } from '../../../support/memory-ioctx.ts'
import { put, readWhole, STRIPE, scene, uploadOf } from '../crashes.ts'

/** A connection through Ceph's protocol. Ceph's map has no format, which reads as format 2. */
class ThroughCeph extends MemoryRados {
  readonly protocol = 'ceph'
  readonly facts = new Map<string, PoolFacts>()
  readonly osdMap = { format: 2, poolByName: (name: string) => this.facts.get(name) }
  readonly #kind: ClusterKind
  format = 3

  constructor(kind: ClusterKind) {
    super()
    this.#kind = kind
  }
  override async createPool(name: string, { application }: CreatePoolOptions = {}, facts: Partial<PoolFacts> = {}): Promise<void> {
    await super.createPool(name)
    this.facts.set(name, { type: PoolType.replicated, flags: 0, application: application ? { [application]: '' } : {}, ...facts })
  }
  override async monCommand(args: Readonly<Record<string, unknown>>): Promise<CommandResult> {
    const reply = (value: object): CommandResult => ({ rc: 0, outs: '', out: utf8(JSON.stringify(value)) })
    if (args['prefix'] === 'version') return reply({ version: `ceph version 19.2.0 (${this.#kind === 'ceph' ? 'abc' : 'sepiola-1'})` })
    if (args['prefix'] === 'upgrade status') return reply({ format: this.format })
    if (args['prefix'] === 'osd pool set') return reply({})
    if (args['prefix'] === 'osd pool application enable')
      Object.assign(this.facts.get(String(args['pool']))?.application ?? {}, { [String(args['app'])]: '' })
    return super.monCommand(args)
  }
}
const tagsOf = (rados: ThroughCeph) => Object.fromEntries([...rados.facts].map(([name, pool]) => [name, Object.keys(pool.application)]))

test.for([
  ['sepiola', 'rgw', 'default.rgw.glacier.data'],
  ['ceph', 'sepiola-rgw', 'sepiola.rgw.glacier.data'],
] as const)('the names and the tag of the pools follow the cluster, not the protocol: %s', async ([kind, tag, glacier]) => {
  const rados = new ThroughCeph(kind)
  const { store } = await scene(rados)
  expect(await store.classes.placementOf('GLACIER')).toMatchObject({ pool: glacier })
  expect(tagsOf(rados)).toEqual(Object.fromEntries([...Object.values(gatewayPoolNames(kind)), glacier].map((name) => [name, [tag]])))
  expect(store.context.pools.format.isOpen).toBe(true)
})

test("the format of a Sepiola cluster also applies through Ceph's protocol", async () => {
  const rados = Object.assign(new ThroughCeph('sepiola'), { format: 2 })
  const { format } = await ensurePools(rados)
  await expect(format.require('a quota')).rejects.toThrow(FormatTooOld)
  rados.format = 3
  await format.require('a quota')
})

const erasure = { type: PoolType.erasure }
test.for<[string, string | undefined, Partial<PoolFacts>, string]>([
  ['default.rgw.buckets.data', undefined, {}, "the name of one of radosgw's pools"],
  ['.rgw.root', undefined, {}, "the name of one of radosgw's pools"],
  ['east.rgw.meta', undefined, {}, "the name of one of radosgw's pools"],
  ['cold', 'rgw', {}, "radosgw's application tag"],
  ['images', 'rbd', {}, "the application 'rbd'"],
  ['shared', undefined, { application: { 'sepiola-rgw': '', cephfs: '' } }, "the application 'cephfs'"],
  ['shards', undefined, erasure, 'allow_ec_overwrites'],
  ['used', undefined, {}, 'it has objects, but no application tag'],
  ['placed', undefined, {}, 'a zone of radosgw refers to it'],
])('on Ceph, the pool %s is refused for a storage class and for a bucket, and stays as it is', async ([name, application, facts, why]) => {
  const rados = new ThroughCeph('ceph')
  await rados.createPool(name, application ? { application } : {}, facts)
  if (name === 'used') await (await rados.openPool(name)).withNamespace('any').writeFull('object', utf8('data'))
  if (name === 'placed') {
    await rados.createPool('.rgw.root')
    await (await rados.openPool('.rgw.root')).writeFull('zone_info.1', utf8('\x01\x06\0\0\0placed\0'))
  }
  const { store } = await scene(rados)
  const before = tagsOf(rados)
  const refused = { code: 'EINVAL', message: expect.stringContaining(why) }
  await expect(store.classes.set('COLD', name)).rejects.toMatchObject(refused)
  await expect(moveBucket(store, 'b', name)).rejects.toMatchObject(refused)
  expect(tagsOf(rados)).toEqual(before)
  expect([(await store.classes.all()).has('COLD'), (await store.buckets.get('b')).settings]).toEqual([false, []])
})

test('on Ceph, an empty pool without a tag is adopted, and a recorded pool is refused once another application has it', async () => {
  const rados = new ThroughCeph('ceph')
  await rados.createPool('shards', {}, { ...erasure, flags: PoolFlag.ecOverwrites })
  const { store } = await scene(rados)
  await store.classes.set('COLD', 'shards')
  expect(tagsOf(rados)['shards']).toEqual(['sepiola-rgw'])
  await rados.monCommand({ prefix: 'osd pool application enable', pool: 'shards', app: 'rgw' })
  await expect(store.context.pools.ofStripes('shards')).rejects.toMatchObject({ code: 'EINVAL' })
})

test.for<[string, string | undefined, Partial<PoolFacts>]>([
  ['of a radosgw zone named sepiola', 'rgw', {}],
  ['that is erasure-coded', undefined, { ...erasure, flags: PoolFlag.ecOverwrites }],
])('on Ceph, an index pool %s stops the gateway before it creates any pool', async ([, application, facts]) => {
  const rados = new ThroughCeph('ceph')
  await rados.createPool('sepiola.rgw.buckets.index', application ? { application } : {}, facts)
  await expect(ensurePools(rados)).rejects.toMatchObject({ code: 'EINVAL' })
  expect(rados.listPools()).toHaveLength(1)
})

test.for([
  ['sepiola', 'ceph'],
  ['ceph', 'sepiola'],
] as const)('the objects of a storage class stay readable after their pools have been copied from %s to %s', async ([from, to]) => {
  const [source, target] = [new ThroughCeph(from), new ThroughCeph(to)]
  const data = Buffer.alloc(2 * STRIPE, 1)
  const { store, bucket } = await scene(source)
  await store.classes.set('COLD')
  await store.objects.put(bucket, 'k', uploadOf(data), { ...put, placement: await store.classes.placementOf('COLD') })
  await store.stop()
  for (const [name, pool] of source.pools) {
    const copy = gatewayPoolName(to, name)
    await target.createPool(copy, { application: to === 'ceph' ? 'sepiola-rgw' : 'rgw' })
    target.pools.set(copy, Object.assign(pool, { name: copy }))
  }
  const after = await scene(target)
  const pool = gatewayPoolName(to, 'default.rgw.cold.data')
  expect(await readWhole(after.store, after.bucket, 'k')).toEqual(data)
  expect((await whereIsS3Object(after.store, 'b', 'k')).extents[0]?.pool).toBe(pool)
  expect(await after.store.classes.placementOf('COLD')).toMatchObject({ pool })
})
