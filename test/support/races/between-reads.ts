// Two gateways in the test's process, so that a change can be placed exactly after any of a request's reads of the data pool.
import assert from 'node:assert/strict'
import { Options } from '../../../src/base/mod.ts'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { type Rgw, type RgwOptions, startRgw } from '../../../src/rgw/mod.ts'
import { defaultLimits } from '../../../src/rgw/storage/buckets/context.ts'
import { credentials } from '../../unit/rgw/harness.ts'
import { CHANGES, type Change, KINDS, type Kind, store } from './objects.ts'
import { canRead, expectedOf, outcomeOf, READS, type Read } from './reads.ts'
import { Client, type Site } from './site.ts'

const STRIPE_BYTES = 192 << 10
/** By then all garbage is due, but the lease of a copy on its new stripes has not expired. */
const LATER_MS = (defaultLimits.gcWaitMs + defaultLimits.intentLeaseMs) / 2

export interface LocalSite extends Site, AsyncDisposable {
  readonly gateways: readonly [Rgw, Rgw]
}

/** @param clients the connections of the two gateways. If there is one, both S3 clients use the same gateway. */
export async function startLocalSite(...clients: RgwOptions['rados'][]): Promise<LocalSite> {
  const real = createNodeEnv()
  // The collector waits two seconds, in steps from 125 ms on, for a read that has not found its head yet.
  const after: typeof real.timers.after = (ms, run) => real.timers.after([125, 250, 500, 1000].includes(ms) ? 1 : ms, run)
  const started: Rgw[] = []
  for (const rados of clients) {
    const rgw = await startRgw({
      env: { ...real, timers: { ...real.timers, after } },
      rados,
      host: '127.0.0.1',
      port: 0,
      options: new Options({ rgw_obj_stripe_size_bytes: STRIPE_BYTES }),
      limits: { completeLingerMs: 2, writerSessionMs: 10, shardEntriesMax: 8 },
      initialUser: { uid: 'racer', displayName: 'Racer', accessKey: credentials.accessKeyId, secretKey: credentials.secretAccessKey },
    })
    await rgw.whenReady()
    await rgw.users.modify('racer', { maxBuckets: 0 })
    started.push(rgw)
  }
  const gateways = [started[0], started.at(-1)] as [Rgw, Rgw]
  const [first, second] = gateways.map(({ endpoint }) => new Client(endpoint, credentials)) as [Client, Client]
  const { lifecycle, buckets } = gateways[1].store
  return {
    gateways,
    first,
    second,
    swift: await first.signInToSwift(),
    stripeBytes: STRIPE_BYTES,
    applyLifecycle: async (bucket) => lifecycle.process(await buckets.get(bucket), Date.now()),
    // Only the reader's own gateway knows of the read. The other one keeps the data because it is not due.
    collectGarbage: () => gateways[1].store.gc.process().then(() => gateways[0].store.gc.process(Date.now() + LATER_MS)),
    [Symbol.asyncDispose]: async () => void (await Promise.all(started.map((rgw) => rgw.stop()))),
  }
}

export interface Race {
  readonly name: string
  readonly read: Read
  readonly kind: Kind
  readonly change: Change
}

export const RACES: readonly Race[] = Object.entries(READS).flatMap(([readName, read]) =>
  Object.entries(KINDS)
    .filter(([, kind]) => !read.needsConsole && canRead(read, kind))
    .flatMap(([kindName, kind]) =>
      Object.entries(CHANGES).map(([changeName, change]) => ({
        name: `${readName} of ${kindName}, with ${changeName}`,
        read,
        kind,
        change,
      })),
    ),
)

/** Runs `work`, and `act` when the n-th read of the data pool has its reply. @returns whether there were that many reads. */
async function afterRead({ store }: Rgw, n: number, act: () => Promise<void>, work: () => Promise<void>): Promise<boolean> {
  const { data } = store.context.pools
  const { operateRead } = data
  let reads = 0
  let acting: Promise<void> | undefined
  data.operateRead = async (...args) => {
    const result = await operateRead.apply(data, args)
    if (++reads === n) await (acting = act())
    return result as never
  }
  await work().finally(() => (data.operateRead = operateRead))
  await acting
  return reads >= n
}

/**
 * Makes the change after the first read of the data pool, then in a new bucket after the second, and so on. The result must be that of a read
 * before the change, or, unless the response had begun, that of a read after it.
 */
export async function runRace(site: LocalSite, { name, read, kind, change }: Race, readsMax: number): Promise<void> {
  for (let n = 1; n <= readsMax; n++) {
    const stored = await store(site, kind, change, read.encode)
    await read.prepare?.(stored)
    let [hasBegun, hadBegun, outcome] = [false, false, '']
    let cleanUp: unknown
    const act = async (): Promise<void> => {
      hadBegun = hasBegun
      cleanUp = await change.make(stored)
    }
    let answer: Parameters<typeof outcomeOf>[2] | undefined
    const isPlaced = await afterRead(site.gateways[0], n, act, async () => {
      const begun = await read.begin(stored)
      hasBegun = true
      // The check of a copy reads too, so it runs afterwards.
      if (read.isCopy) answer = begun
      else outcome = await outcomeOf(read, stored, begun)
    })
    if (answer) outcome = await outcomeOf(read, stored, answer)
    const allowed = [expectedOf(read, stored)]
    if (isPlaced && !hadBegun && outcome !== allowed[0]) {
      site.gateways[0].store.buckets.forget(stored.bucket)
      allowed.push(await outcomeOf(read, stored, await read.begin(stored)), ...(read.swift === 'segment' ? ['status 409'] : []))
    }
    if (typeof cleanUp === 'function') await cleanUp()
    assert(
      allowed.includes(outcome) && !/status 5|cut off/.test(outcome),
      `${name} after read ${n}: ${outcome}, instead of ${allowed.join(' or ')}`,
    )
    assert(isPlaced || n > 1, `${name} read nothing`)
    if (!isPlaced) return
  }
}
