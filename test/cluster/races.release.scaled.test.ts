// No client harms another, on real OSDs with their leases: on a server with several threads, and on a cluster with two gateways.
// test/support/races has the tables of reads, uploads and changes.
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { paths } from '../../src/datadir/layout.ts'
import { Cluster, s3Access } from '../../src/entry/library.ts'
import { apiCaller } from '../support/dashboard.ts'
import { sepiolaOk } from '../support/program.ts'
import { RACES, runRace, startLocalSite } from '../support/races/between-reads.ts'
import { CHANGES, type Change, KINDS, type Kind, store } from '../support/races/objects.ts'
import { canRead, expectedOf, outcomeOf, READS } from '../support/races/reads.ts'
import { Client, newBucket, type Site } from '../support/races/site.ts'
import { MEANWHILE, raceUpload, UPLOADS } from '../support/races/uploads.ts'
import { ROOT_KEY } from '../support/server.ts'
import { sized } from '../support/size.ts'
import { ThreadedServer } from './gateway-threads/harness.ts'

const STRIPE_BYTES = 4 << 20
const PATIENTLY = { timeout: 300_000 }

type RunningSite = Site & AsyncDisposable

async function startServer(): Promise<RunningSite> {
  const threaded = new ThreadedServer()
  await threaded.start({ SEPIOLA_GATEWAY_THREADS: '3', MINIO_KMS_SECRET_KEY: `main:${Buffer.alloc(32, 1).toString('base64')}` })
  const { API, WebUI } = threaded.server
  const run = (...words: string[]): Promise<string> => sepiolaOk([...words, '--dir', join(threaded.dir, '.sepiola')])
  const client = new Client(API, ROOT_KEY)
  const site: RunningSite = {
    first: client,
    second: client,
    swift: await client.signInToSwift(),
    stripeBytes: STRIPE_BYTES,
    console: await apiCaller({ url: WebUI, accessKey: ROOT_KEY.accessKeyId, secretKey: ROOT_KEY.secretAccessKey }),
    applyLifecycle: (bucket) => run('lc', 'process', '--bucket', bucket),
    // A server removes unread garbage by itself. Once it has removed newer garbage, it has seen all the older.
    async collectGarbage() {
      const stripes = async (): Promise<string[]> => (await run('rados', 'ls', '-p', 'default.rgw.buckets.data')).split('\n')
      const [path, before] = [`/${await newBucket(site)}/unread`, await stripes()]
      await client.must(...(await client.uploadParts(path, [Buffer.from('part')])))
      const added = (await stripes()).filter((name) => !before.includes(name))
      await client.must(`DELETE ${path}`)
      await expect.poll(async () => (await stripes()).filter((name) => added.includes(name)), { ...PATIENTLY, interval: 2500 }).toEqual([])
    },
    [Symbol.asyncDispose]: () => threaded[Symbol.asyncDispose](),
  }
  return site
}

async function startCluster(): Promise<RunningSite> {
  const cluster = await Cluster.start({ mons: 1, osds: 1, rgw: 2, store: 'block', dashboard: true })
  const [first, second] = cluster.layout.rgws.map((gateway) => {
    const { endpoint, credentials } = s3Access(cluster.dir, { ...cluster.layout, rgws: [gateway] })
    return new Client(endpoint, credentials)
  }) as [Client, Client]
  return {
    first,
    second,
    swift: await first.signInToSwift(),
    stripeBytes: STRIPE_BYTES,
    console: await apiCaller(cluster.dashboard),
    applyLifecycle: (bucket) => sepiolaOk(['lc', 'process', '--bucket', bucket, '--dir', cluster.dir]),
    collectGarbage: () => sepiolaOk(['gc', 'process', '--dir', cluster.dir]),
    [Symbol.asyncDispose]: () => cluster.stop(),
  }
}

/** Every response has begun and is unread when the change is made. The objects are larger than the sockets' buffers. */
async function changeInMidTransfer(site: Site, kind: Kind, change: Change): Promise<void> {
  const reads = Object.entries(READS).filter(([, read]) => !read.isCopy && canRead(read, kind))
  for (const [encode, group] of Map.groupBy(reads, ([, read]) => read.encode)) {
    const stored = await store(site, kind, change, encode)
    for (const [, read] of group) await read.prepare?.(stored)
    const begun = await Promise.all(group.map(([, read]) => read.begin(stored)))
    const cleanUp = await change.make(stored)
    const outcomes = await Promise.all(group.map(([, read], n) => outcomeOf(read, stored, begun[n]!)))
    if (typeof cleanUp === 'function') await cleanUp()
    expect(group.flatMap(([name, read], n) => (outcomes[n] === expectedOf(read, stored) ? [] : `${name}: ${outcomes[n]}`))).toEqual([])
    await site.second.must(`DELETE /admin/bucket?bucket=${stored.bucket}&purge-objects=true`)
  }
}

const transfers = Object.entries(KINDS)
  .filter(([, kind]) => kind.stripes)
  .flatMap(([kindName, kind]) => Object.entries(CHANGES).map(([name, change]) => ({ name: `${kindName} outlast ${name}`, kind, change })))
const uploads = Object.entries(MEANWHILE).flatMap(([what, meanwhile]) =>
  Object.entries(UPLOADS).map(([name, form]) => ({ name: `${what} during ${name}`, form, meanwhile })),
)

describe.for([
  { where: 'a server', start: startServer },
  { where: 'a cluster', start: startCluster },
])('on $where', ({ start }) => {
  let site: RunningSite
  beforeAll(async () => {
    site = await start()
  }, PATIENTLY.timeout)
  afterAll(() => site?.[Symbol.asyncDispose](), PATIENTLY.timeout)

  test.for(transfers)('all reads of $name', PATIENTLY, ({ kind, change }) => changeInMidTransfer(site, kind, change))

  // Another gateway may use a bucket's earlier record for five seconds, so the uploads use the gateway that makes the change.
  test.for(uploads)('$name', PATIENTLY, ({ form, meanwhile }) => raceUpload({ ...site, first: site.second }, form, meanwhile))

  test('a stalled upload holds up neither versioning nor the deletion of its bucket through the other gateway', PATIENTLY, async () => {
    for (const name of ['versioning is enabled, and the key is written', 'the bucket is deleted'])
      await raceUpload(site, UPLOADS['a small PUT']!, MEANWHILE[name]!)
  })
})

test.for(['local', 'remote'])(
  'with %s leases, a read outlasts a change between any two of its steps',
  { timeout: 900_000 },
  async (leasing) => {
    await using cluster = await Cluster.start({ mons: 1, osds: 1, rgw: 0, store: 'block' })
    const clients = [await cluster.connect(), await cluster.connect()]
    const blockFiles = new Map(leasing === 'local' ? [[0, join(paths.data(cluster.dir, 'osd.0'), 'block')]] : [])
    for (const rados of clients) rados.useLocalOsds({ blockFiles, mayStage: true })
    try {
      await using site = await startLocalSite(...clients)
      expect(site.gateways[0].store.context.pools.data.leasing).toBe(leasing)
      // The whole table would take ten minutes on real OSDs.
      const stride = sized({ release: 11, campaign: 3 })
      for (const race of RACES.filter((_, n) => n % stride === 0)) await runRace(site, race, 2)
    } finally {
      for (const rados of clients) await rados.close()
    }
  },
)
