// A gateway on a free loopback port over pools in memory, and clients for it. They sign as the tester (owners/tester.ts).
import { S3, type S3ClientConfig } from '@aws-sdk/client-s3'
import { Options, silentLogger } from '../../../src/base/mod.ts'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { FormatGate } from '../../../src/rgw/common/format-gate.ts'
import { ensurePools } from '../../../src/rgw/common/rados.ts'
import type { HttpLimits } from '../../../src/rgw/http/server/limits.ts'
import { type Rgw, type RgwOptions, startRgw } from '../../../src/rgw/mod.ts'
import { Store } from '../../../src/rgw/service/store.ts'
import type { StoreLimits } from '../../../src/rgw/storage/buckets/context.ts'
import { defaultLimits } from '../../../src/rgw/storage/buckets/context.ts'
import type { MemoryRados } from '../../support/memory-ioctx.ts'
import { testRados } from './cluster-rados.ts'
import { tester } from './owners/tester.ts'

export const credentials = { accessKeyId: 'TESTKEY', secretAccessKey: 'test/secret+key' }
const key = { accessKey: credentials.accessKeyId, secretKey: credentials.secretAccessKey }
export const region = 'us-east-1'

export interface Fixture {
  readonly rados: MemoryRados
  readonly rgw: Rgw
  readonly s3: S3
  client(config?: Partial<S3ClientConfig>): S3
  stop(): Promise<void>
}

export async function startFixture(
  given: {
    limits?: Partial<StoreLimits & HttpLimits>
    options?: Record<string, unknown>
    rados?: MemoryRados
    rgw?: Partial<RgwOptions>
  } = {},
): Promise<Fixture> {
  const rados = given.rados ?? testRados()
  if (!tester.isAdmin) {
    const store = await openTestStore(rados)
    await tester.create(store, key).finally(() => store.stop())
  }
  const rgw = await startRgw({
    env: createNodeEnv(),
    rados,
    host: '127.0.0.1',
    port: 0,
    region,
    log: silentLogger,
    options: new Options(given.options ?? {}),
    // Many tests count or fail the gateway's operations, which the live view and the history would disturb at arbitrary times.
    limits: { completeLingerMs: 5, tracePollMs: 0, activityLingerMs: 3_600_000, ...given.limits },
    initialUser: { uid: 'tester', displayName: 'Tester', ...key },
    ...given.rgw,
  })
  if (tester.isGuest) await tester.host(rgw.store)
  const clients: S3[] = []
  const client = (config: Partial<S3ClientConfig> = {}): S3 => {
    const made = new S3({ endpoint: rgw.endpoint, region, forcePathStyle: true, credentials, maxAttempts: 1, ...config })
    clients.push(made)
    return made
  }
  return {
    rados,
    rgw,
    s3: client(),
    client,
    async stop() {
      for (const one of clients) one.destroy()
      await rgw.stop()
    },
  }
}

/** The bucket layer alone. */
export async function openTestStore(
  rados: MemoryRados,
  given: { limits?: Partial<StoreLimits>; options?: Record<string, unknown>; now?: () => number; format?: number } = {},
): Promise<Store> {
  const env = createNodeEnv()
  const clock = given.now ? { now: given.now, monotonic: given.now } : env.clock
  const limits = { ...defaultLimits, completeLingerMs: 1, ...given.limits }
  const pools = await ensurePools(rados)
  return new Store({
    env: { ...env, clock },
    pools: given.format === undefined ? pools : { ...pools, format: new FormatGate({ osdMap: { format: given.format } }) },
    options: new Options(given.options ?? {}),
    log: silentLogger,
    limits,
  })
}

/** The error code that a call is refused with. */
export async function refusal(call: Promise<unknown>): Promise<{ name: string; status: number | undefined }> {
  try {
    await call
  } catch (error) {
    const { name, $metadata } = error as { name: string; $metadata?: { httpStatusCode?: number } }
    return { name, status: $metadata?.httpStatusCode }
  }
  return { name: 'accepted', status: undefined }
}

/** Pauses a client before its n-th operation from now, until it is released. */
export function holdBefore(rados: MemoryRados, n: number): { readonly held: Promise<void>; release(): void } {
  let count = 0
  let release = (): void => {}
  const released = new Promise<void>((resolve) => (release = resolve))
  const held = new Promise<void>((resolve) => {
    rados.delay = async () => {
      if (++count !== n) return
      resolve()
      await released
    }
  })
  return { held, release }
}
