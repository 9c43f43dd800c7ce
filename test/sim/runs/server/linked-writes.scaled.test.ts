// Small changes on a server, whose writes are linked and share a sync. A second gateway runs beside the server's own. In round n, the server
// crashes at its n-th write to the disk, or the second gateway is killed at its n-th operation. Some requests use the record of a bucket
// from before it was versioned, or of a deleted bucket, so that the OSD refuses the first write of their chain.
// After each round, no acknowledged change is lost, every listed version can be read, and garbage collection leaves nothing else.
import assert from 'node:assert/strict'
import { expect, test } from 'vitest'
import type { SimCluster } from '../../../../cluster/simulation/sim-cluster.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { ensurePools } from '../../../../src/rgw/common/rados.ts'
import { Store } from '../../../../src/rgw/service/store.ts'
import { pendingEntries } from '../../../../src/rgw/storage/buckets/index/index.ts'
import { readSessions } from '../../../../src/rgw/storage/buckets/index/sessions.ts'
import { type Bucket, historyName } from '../../../../src/rgw/storage/buckets/layout.ts'
import { allVersions } from '../../../../src/rgw/storage/buckets/versions/list.ts'
import { seedsFor } from '../../../support/seeds.ts'
import { putText } from '../../../unit/rgw/bucket/gateways.ts'
import { storeContext } from '../../clients/s3-gateway.ts'
import { runOnServer, SERVER, type SimServer } from './server.ts'

const ROUNDS = 12
const CLIENTS_PER_GATEWAY = 2
const STEPS_PER_CLIENT = 4
const KEYS = ['a', 'b', 'c', 'd']
const OTHER = 'program'
const DAY_MS = 86_400_000

/** What clients know about a version, or about a key of the unversioned bucket. A delete marker has the text ''. */
interface Known {
  readonly bucket: Bucket
  readonly key: string
  readonly id: string
  /** Undefined: it does not exist. */
  texts: (string | undefined)[]
}
type Buckets = Record<'plain' | 'versioned' | 'outdated' | 'deleted', Bucket>

class Run {
  readonly #server: SimServer
  readonly #cluster: SimCluster
  readonly #random: SimRandom
  readonly #buckets: Buckets
  readonly #known = new Map<string, Known>()
  /** The texts of the versions that may have been added without an answer. */
  readonly #unanswered = new Set<string>()
  #writes = 0

  constructor(server: SimServer, cluster: SimCluster, buckets: Buckets) {
    this.#server = server
    this.#cluster = cluster
    this.#random = new SimRandom(cluster.world.seed, 'plan')
    this.#buckets = buckets
    for (const key of KEYS.slice(2)) this.#of(buckets.versioned, key, 'null').texts = ['first']
  }

  #of(bucket: Bucket, key: string, id: string): Known {
    const name = `${bucket.name}/${key} ${id}`
    const known = this.#known.get(name) ?? { bucket, key, id, texts: [undefined] }
    this.#known.set(name, known)
    return known
  }

  async #request(store: Store, client: string): Promise<void> {
    const { plain, versioned, outdated, deleted } = this.#buckets
    const random = this.#random
    const key = random.chance(0.3) ? `new ${this.#writes}` : random.pick(KEYS)
    const text = `text ${++this.#writes}`
    const add = async (added: string, adding: Promise<{ versionId?: string | undefined }>): Promise<void> => {
      this.#unanswered.add(added)
      this.#of(versioned, key, (await adding).versionId as string).texts = [added]
      if (added !== '') this.#unanswered.delete(added)
    }
    const change = async (known: Known, to: string | undefined, changing: Promise<unknown>): Promise<void> => {
      known.texts.push(to)
      await changing
      known.texts = [to]
    }
    const version = random.pick([...this.#known.values()].filter(({ bucket }) => bucket === versioned))
    const put = (): Promise<void> => add(text, putText({ store }, versioned, key, text))
    await random.pick([
      put,
      put,
      () => add('', store.objects.remove(random.pick([versioned, outdated]), key)),
      () => change(version, undefined, store.objects.remove(versioned, version.key, undefined, { versionId: version.id })),
      () => change(this.#of(plain, client, 'null'), text, putText({ store }, plain, client, text)),
      () => change(this.#of(plain, client, 'null'), undefined, store.objects.remove(plain, client)),
      () =>
        assert.rejects(putText({ store }, { ...deleted, versioning: random.pick(['', 'Enabled']) }, key, text), { code: 'NoSuchBucket' }),
    ])()
  }

  async #clients(store: Store, gateway: string): Promise<void> {
    const client = async (n: number): Promise<void> => {
      for (let step = 0; step < STEPS_PER_CLIENT; step++) await this.#request(store, `${gateway} ${n}`)
    }
    await Promise.all(Array.from({ length: CLIENTS_PER_GATEWAY }, (_, n) => client(n)))
  }

  async round(step: number): Promise<void> {
    const { world } = this.#cluster
    const random = this.#random
    const rados = await this.#server.connectFromOutside()
    const other = new Store(storeContext(rados.env, await ensurePools(rados)))
    assert(other.index.canFollow)
    const killed = Promise.withResolvers<void>()
    const kill = (): void => {
      if (world.alive(OTHER)) world.kill(OTHER, { powerLoss: false })
      killed.resolve()
    }
    const fault = random.pick(['server', 'gateway', 'both'])
    if (fault !== 'gateway') world.machine(SERVER).crashAt(step, { powerLoss: random.chance(0.7) })
    const killAtStep = async (): Promise<void> => {
      while (world.alive(OTHER) && rados.counters.opsSent < 3 * step) await world.sleep(0.02)
      kill()
    }
    await Promise.all([
      this.#server.inside('the requests', ({ rgw }) => this.#clients(rgw.store, 'own')),
      Promise.race([this.#clients(other, 'other').then(kill), killed.promise]),
      fault !== 'server' && killAtStep(),
    ])
    world.machine(SERVER).crashAtPoint = undefined
    await world.sleep(1500)
    assert(await this.#server.inside('the check', ({ rgw }) => this.#check(rgw.store).then(() => true)))
  }

  async #check(store: Store): Promise<void> {
    const { context, index, gc, objects, usage } = store
    const { plain, versioned } = this.#buckets
    for (const bucket of [plain, versioned]) {
      await index.recover(bucket, await readSessions(context, bucket.id))
      for await (const { key, tag } of pendingEntries(context, bucket.id)) await index.reconcile(bucket, key, tag)
    }
    await index.flush()
    await gc.process(context.env.clock.now() + DAY_MS)
    const found = new Map<Known, string>()
    const heads: string[] = []
    for (const bucket of [plain, versioned]) {
      const versions = await Array.fromAsync(allVersions(context, index, bucket))
      for (const { key, id, marker, entry } of versions) {
        const opened = marker ? undefined : await objects.open(bucket, key, { offset: 0, length: 100 }, undefined, id)
        const text = Buffer.from(opened?.data ?? []).toString()
        assert.equal(entry.etag, text, `the listed ETag of ${key} ${id}`)
        if (opened) heads.push(opened.oid)
        const count = this.#known.size
        const known = this.#of(bucket, key, id)
        if (this.#known.size > count && this.#unanswered.has(text)) known.texts = [text]
        found.set(known, text)
      }
      assert.equal((await usage.ofBucket(bucket)).objects, versions.filter(({ marker }) => !marker).length)
    }
    for (const [name, known] of this.#known) {
      assert(known.texts.includes(found.get(known)), `${name} is ${found.get(known)}, but should be one of ${JSON.stringify(known.texts)}`)
      known.texts = [found.get(known)]
    }
    this.#unanswered.clear()
    const names = (pool: 'data' | 'index'): Promise<string[]> => Array.fromAsync(context.pools[pool].list(), ({ oid }) => oid)
    assert.deepEqual((await names('data')).sort(), heads.sort(), 'the data pool has exactly the heads of the listed versions')
    const histories = new Set([...found.keys()].map(({ bucket, key }) => historyName(bucket.id, key)))
    for (const oid of await names('index')) assert(!oid.startsWith('.ver.') || histories.has(oid), `${oid} has no listed version`)
  }
}

async function createBuckets(store: Store): Promise<Buckets> {
  const { buckets } = store
  const [plain, outdated, deleted] = [
    await buckets.create('p', 'o', 0),
    await buckets.create('v', 'o', 0),
    await buckets.create('d', 'o', 0),
  ]
  await buckets.remove(deleted, async () => {})
  for (const key of KEYS.slice(2)) await putText({ store }, outdated, key, 'first')
  return { plain, outdated, deleted, versioned: await buckets.setVersioning('v', 'Enabled') }
}

test.each(seedsFor({ short: 2, release: 100, campaign: 300 }))(
  'seed %i: crashes between linked writes lose no acknowledged change, and leak nothing',
  async (seed) => {
    const report = await runOnServer({ seed, rareSites: seed % 3 === 0 ? 0 : 0.5 }, async (server, cluster) => {
      await server.create()
      const run = new Run(server, cluster, (await server.inside('the buckets', ({ rgw }) => createBuckets(rgw.store))) as Buckets)
      for (let step = 1; step <= ROUNDS; step++) await run.round(step)
    })
    expect(report).toBe('')
  },
)
