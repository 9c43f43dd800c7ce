// The stores of several gateways on pools in memory, in virtual time. Each RADOS operation takes time, and a gateway can be killed while
// its operations are in flight.
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { Options, silentLogger } from '../../../../src/base/mod.ts'
import { sleep } from '../../../../src/env/mod.ts'
import { SimWorld } from '../../../../src/env/sim/mod.ts'
import { FormatGate } from '../../../../src/rgw/common/format-gate.ts'
import { ensurePools } from '../../../../src/rgw/common/rados.ts'
import { uploadOfBytes } from '../../../../src/rgw/http/verified-body.ts'
import { Store } from '../../../../src/rgw/service/store.ts'
import { defaultLimits, type StoreLimits } from '../../../../src/rgw/storage/buckets/context.ts'
import { listObjects } from '../../../../src/rgw/storage/buckets/index/list.ts'
import type { Bucket } from '../../../../src/rgw/storage/buckets/layout.ts'
import { Roster } from '../../../../src/rgw/storage/buckets/roster.ts'
import type { StoredHead } from '../../../../src/rgw/storage/buckets/versions/writes.ts'
import { MemoryRados, type OpNotice } from '../../../support/memory-ioctx.ts'

export const INDEX = 'default.rgw.buckets.index'
export const DATA = 'default.rgw.buckets.data'
/** The time after which other gateways repair what a gateway has left. */
export const STALE_MS = defaultLimits.pendingStaleMs + 1000

export interface Gateway {
  readonly name: string
  readonly store: Store
  readonly rados: MemoryRados
  /** The operations that it has sent. */
  readonly sent: OpNotice[]
  /** Returns the time that a request or a reply takes. Infinity loses the request. */
  latency: (notice: OpNotice) => number
}

export class Gateways {
  readonly world: SimWorld
  readonly rados: MemoryRados
  /** The cluster's format. */
  readonly osdMap = { format: 3 }
  limits: Partial<StoreLimits> = {}
  options = new Options()
  /** Whether the gateways can see that another's process has exited. */
  isOneMachine = false
  #started = 0

  constructor(seed = 1, rados = new MemoryRados()) {
    this.world = new SimWorld({ seed })
    this.rados = rados
  }

  /** @param role the gateway's name in the roster. By default it has no roster. */
  async start(skewMs = 0, role?: string): Promise<Gateway> {
    const { world } = this
    const name = `gateway${this.#started++}`
    const env = world.process(name)
    world.jumpClock(name, skewMs)
    const rados = this.rados.another()
    const pools = { ...(await ensurePools(rados)), format: new FormatGate({ osdMap: this.osdMap }) }
    const processes = env.processes && {
      ...env.processes,
      isGone: (process: string) => this.isOneMachine && !world.alive(process.split('#')[0] as string),
    }
    const roster =
      role === undefined
        ? undefined
        : new Roster({ env: { ...env, ...(processes && { processes }) }, pools, log: silentLogger }, { name: role })
    const store = new Store({ env, pools, roster, options: this.options, log: silentLogger, limits: { ...defaultLimits, ...this.limits } })
    const gateway: Gateway = { name, store, rados, sent: [], latency: () => 1 }
    const perform = rados.perform.bind(rados)
    rados.perform = async (notice, options, act) => {
      gateway.sent.push(notice)
      const delayMs = gateway.latency(notice)
      if (!world.alive(name) || delayMs === Number.POSITIVE_INFINITY) return new Promise(() => {})
      await world.sleep(delayMs)
      if (!world.alive(name) && world.random.chance(0.5)) return new Promise(() => {})
      const result = perform(notice, options, act)
      await result.catch(() => {})
      await (world.alive(name) ? sleep(env.timers, delayMs) : new Promise(() => {}))
      return result
    }
    return gateway
  }

  /** The omap keys of the index pool that begin with a character, except those of directories and histories. */
  omapKeys(kind: string): string[] {
    const objects = [...(this.rados.pools.get(INDEX)?.objects ?? [])].filter(
      ([name]) => name.includes('.dir.') && !name.endsWith('.shards'),
    )
    return objects.flatMap(([, { omap }]) => [...omap.keys()].filter((key) => key.startsWith(kind)))
  }
}

/** Runs a scenario in virtual time. */
export function simulate<T>(scenario: (gateways: Gateways) => Promise<T>, gateways = new Gateways()): Promise<T> {
  return gateways.world.run(scenario(gateways), 24 * 3_600_000)
}

/** Writes an object whose ETag is its text. */
export function putText({ store }: Pick<Gateway, 'store'>, bucket: Bucket, key: string, text = 'old'): Promise<StoredHead> {
  const upload = { ...uploadOfBytes(Buffer.from(text)), digest: () => ({ md5: text, checksum: undefined }) }
  return store.objects.put(bucket, key, upload, { metadata: {}, owner: 'o' })
}

/** Returns the ETag of each listed key. */
export async function listed({ store }: Gateway, bucket: Bucket, max = 1000): Promise<Record<string, string>> {
  const all: Record<string, string> = {}
  for (let after = '', truncated = true; truncated; ) {
    const page = await listObjects(store.context, store.index, bucket, { prefix: '', delimiter: '', after, max })
    for (const { key, entry } of page.entries) all[key] = key in all ? 'listed twice' : entry.etag
    ;[after, truncated] = [page.last, page.truncated]
  }
  return all
}

type Values = Record<string, string>
type Stored = Record<'pool' | 'namespace' | 'oid' | 'data', string> & { version: number; xattrs: Values; omap: Values }

/** Returns the pools that the gateway of an earlier release has written. */
export async function loadRelease(format: 1 | 2): Promise<MemoryRados> {
  const rados = new MemoryRados()
  const file = new URL(`../../../corpus/rgw/format-${format}.json.gz`, import.meta.url)
  const stored: Stored[] = JSON.parse(gunzipSync(readFileSync(file)).toString())
  const decoded = (values: Values) => Object.entries(values).map(([name, value]): [string, Buffer] => [name, Buffer.from(value, 'base64')])
  for (const { pool, namespace, oid, version, data, xattrs, omap } of stored.sort((a, b) => a.version - b.version)) {
    if (!rados.pools.has(pool)) await rados.createPool(pool)
    // The index tells changes apart by the versions of heads.
    Object.assign(rados.pools.get(pool) ?? {}, { version: version - 1 })
    await (await rados.openPool(pool)).withNamespace(namespace).operate(oid, (op) => {
      op.writeFull(Buffer.from(data, 'base64')).omapSet(decoded(omap))
      for (const [name, value] of decoded(xattrs)) op.setXattr(name, value)
    })
  }
  return rados
}

/** Makes the pools look like copies on Ceph: they follow its rules, and the versions of their objects restart. */
export function copyToCeph({ pools }: MemoryRados): void {
  for (const pool of pools.values()) {
    pool.hasCephRules = true
    pool.version = 1
    for (const object of pool.objects.values()) object.version = 1
  }
}
