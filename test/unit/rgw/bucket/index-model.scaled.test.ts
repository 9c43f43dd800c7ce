// Three gateways with different clocks write, read and list one bucket whose shards are tiny. They are killed and paused, and lose replies.
// Each run lasts long enough for sessions to be recovered, tombstones to be swept and shards to merge.
import { expect, test } from 'vitest'
import { range } from '../../../../src/base/mod.ts'
import { sleep } from '../../../../src/env/mod.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { RadosError } from '../../../../src/librados/mod.ts'
import { isCode } from '../../../../src/rgw/common/errors.ts'
import { readEntry } from '../../../../src/rgw/storage/buckets/index/index.ts'
import { S3Ledger } from '../../../sim/clients/s3-ledger.ts'
import { checkListing, LISTED, LISTED_KEYS, listedRequest } from '../../../sim/clients/s3-listings.ts'
import { seedsFor } from '../../../support/seeds.ts'
import { copyToCeph, DATA, type Gateway, Gateways, INDEX, listed, STALE_MS, simulate } from './gateways.ts'

const SEEDS = seedsFor({ short: 3, long: 30, campaign: 1000 }, [261_985_052])
const PHASES = 4

async function run(gateways: Gateways, seed: number): Promise<void> {
  const { world } = gateways
  const [random, ledger] = [new SimRandom(seed, 'model'), new S3Ledger()]
  const kind = ['ranged', 'upgraded', 'on Ceph'][seed % 3]
  gateways.limits = { shardEntriesMax: random.pick([4, 8, 16]) }
  if (kind === 'upgraded') gateways.osdMap.format = 2
  const first = await gateways.start()
  if (kind === 'on Ceph') copyToCeph(gateways.rados)
  await first.store.buckets.create(LISTED, 'o', 0)
  const failures: unknown[] = []
  let isLoaded = false
  const start = async (): Promise<Gateway> => {
    const gateway = await gateways.start(random.below(50_000))
    gateway.latency = () => (random.chance(0.03) ? random.float() * 200 : random.float() * 5)
    const lose = (): never => {
      throw new RadosError('ETIMEDOUT', 'no answer')
    }
    gateway.rados.fault = () => (isLoaded && random.chance(0.01) ? (random.chance(0.5) ? lose() : { after: lose }) : undefined)
    return gateway
  }
  const load = async ({ store }: Gateway): Promise<void> => {
    while (isLoaded) {
      await listedRequest(store, ledger, random).catch((error) => isCode(error, 'ETIMEDOUT') || failures.push(error))
      await sleep(store.context.env.timers, random.float() * 60)
    }
  }
  const running = [await start(), await start(), await start()]
  const finalizedIn = random.below(PHASES)
  for (const phase of range(0, PHASES)) {
    isLoaded = true
    for (const gateway of running) void load(gateway)
    for (const _ of range(0, 4)) {
      await world.sleep(random.float() * 600)
      if (phase === finalizedIn) gateways.osdMap.format = 3
      const at = random.below(running.length)
      const { name } = running[at] as Gateway
      if (random.chance(0.3)) world.pause(name)
      else if (world.paused(name)) world.resume(name)
      else {
        world.kill(name)
        running[at] = await start()
        void load(running[at])
      }
    }
    isLoaded = false
    await world.sleep(random.pick([2000, STALE_MS, 2 * STALE_MS]))
    expect(failures).toEqual([])
  }
  for (const { name } of running) if (world.paused(name)) world.resume(name)

  const last = await gateways.start()
  const { store } = last
  for (const _ of range(0, 2)) {
    await world.sleep(2 * STALE_MS)
    await checkListing(store, ledger)
  }
  await world.sleep(5000)
  expect([failures, gateways.omapKeys('p'), gateways.omapKeys('w')]).toEqual([[], [], []])
  const bucket = await store.buckets.get(LISTED)
  const heads = await Promise.all(LISTED_KEYS.map(async (key) => [key, (await readEntry(store.context, bucket, key))?.entry?.etag]))
  expect(await listed(last, bucket, 7)).toEqual(Object.fromEntries(heads))
  for (const key of Object.keys(await listed(last, bucket))) await store.objects.remove(bucket, key)
  await store.buckets.remove(bucket, async () => {})
  await world.sleep(5000)
  expect([gateways.rados.names(DATA), gateways.rados.names(INDEX)]).toEqual([[], []])
}

test.each(SEEDS)('listings agree with writes and reads, and a deleted bucket leaves nothing (seed %i)', (seed) =>
  simulate((gateways) => run(gateways, seed), new Gateways(seed)),
)
