// A client deletes objects while daemons crash, pause and lose their network, and while a follower watches the requests.
// - The history has every acknowledged deletion, or else a failed attempt at it, or a later gap. It has no deletion twice.
// - The follower receives no request twice, and receives requests again once the faults have ended.
import assert from 'node:assert/strict'
import { S3 } from '@aws-sdk/client-s3'
import { test } from 'vitest'
import { Cluster, type Simulation } from '../../../cluster/mod.ts'
import { openStore } from '../../../src/rgw/mod.ts'
import { readActivity } from '../../../src/rgw/workers/activity/read.ts'
import { seedsFor } from '../../support/seeds.ts'

const Bucket = 'photos'
const KEYS = 40

async function run(sim: Simulation): Promise<void> {
  const s3 = new S3(sim.s3.client)
  const rados = await sim.connect()
  const { context, live } = await sim.until(openStore(rados.env, rados))
  const followed: string[] = []
  let isWatching = true
  const follower = { onRecord: ({ id }: { id: string }) => followed.push(id), onDropped() {}, onError: () => (isWatching = false) }
  await sim.until(live.follow(follower))
  const deleted = new Map<string, number>()
  for (let n = 0; n < KEYS; n++) {
    const Key = String(n)
    await s3.putObject({ Bucket, Key, Body: 'a' })
    const startMs = sim.now()
    await s3.deleteObject({ Bucket, Key })
    deleted.set(Key, startMs)
    if (sim.random() < 0.05) await sim.kill('rgw.a').then(() => sim.start('rgw.a'))
    await sim.sleep(1500 * sim.random())
  }
  await sim.calm()
  await sim.sleep(30_000)
  if (!isWatching) await sim.until(live.follow(follower))
  const { requestId = '' } = (await s3.listBuckets()).$metadata
  await sim.until(() => followed.includes(requestId))
  assert.equal(new Set(followed).size, followed.length)

  const items = await sim.until(Array.fromAsync(readActivity(context)))
  let recorded = 0
  for (const [key, startMs] of deleted) {
    const own = items.filter((item) => item.kind !== 'gap' && item.key === key && item.operation === 'DeleteObject')
    const deletions = own.filter(({ kind }) => kind === 'deletion').length
    recorded += deletions
    assert(deletions <= 1, `the deletion of ${key} is recorded ${deletions} times`)
    assert(
      own.length > 0 || items.some(({ kind, timeMs }) => kind === 'gap' && timeMs >= startMs),
      `the deletion of ${key} has left no trace`,
    )
  }
  assert(recorded > KEYS / 2, `only ${recorded} deletions are recorded`)
}

test.for(seedsFor({ short: 1, release: 40 }))('the history has every deletion or a gap (seed %i)', async (seed) => {
  await Cluster.simulate(
    { seeds: [seed], buckets: [Bucket], faults: ['crash', 'pause', 'partition', 'network', 'disk'], timeoutMs: 900_000 },
    run,
  )
})
