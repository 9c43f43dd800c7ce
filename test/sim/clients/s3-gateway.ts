// A simulated S3 gateway: the store of a real gateway, without HTTP. It works on keys that it shares with other gateways.

import { Options, silentLogger } from '../../../src/base/mod.ts'
import type { Env } from '../../../src/env/mod.ts'
import type { SimRandom } from '../../../src/env/sim/mod.ts'
import { S3Error } from '../../../src/rgw/common/errors.ts'
import { uploadOfBytes } from '../../../src/rgw/http/verified-body.ts'
import type { Store } from '../../../src/rgw/service/store.ts'
import { defaultLimits, type StoreContext } from '../../../src/rgw/storage/buckets/context.ts'
import { collectEarly } from '../../../src/rgw/storage/buckets/gc/early.ts'
import type { Bucket } from '../../../src/rgw/storage/buckets/layout.ts'
import type { Lock } from '../../../src/rgw/storage/buckets/locks.ts'
import type { StoredHead } from '../../../src/rgw/storage/buckets/versions/writes.ts'
import { serviceCause } from '../../../src/rgw/workers/events/record.ts'
import { dataOf, EXPIRING_BYTES, etagOf, type KnownVersion, type S3Ledger, type Write } from './s3-ledger.ts'

export const [PLAIN, KEPT] = ['plain', 'kept']
/** Lifecycle rules remove the noncurrent versions under `old/`. */
export const KEYS = ['a', 'b', 'old/a', 'old/b']
export const STRIPE_BYTES = 64 << 10
export const COLD = 'STANDARD_IA'
const SIZES = [EXPIRING_BYTES / 2, 500, 500, 3000, STRIPE_BYTES + 500]
const CRYPT = { key: Buffer.alloc(32, 7), record: { mode: 'SSE-C' } }
const WEEK_MS = 7 * 86_400_000

/** Gateways require clocks that agree within a minute, so their clocks do not jump with the others. */
export const withSteadyClock = (env: Env, world: { readonly nowMs: number }, offsetMs = 1e12): Env => ({
  ...env,
  clock: { now: () => Math.floor(world.nowMs) + offsetMs, monotonic: () => env.clock.monotonic() },
})

/** Returns the context of a store that has small stripes and no log. */
export const storeContext = (env: Env, pools: StoreContext['pools']): StoreContext => {
  const options = new Options({ rgw_obj_stripe_size_bytes: STRIPE_BYTES })
  return { env, pools, options, log: silentLogger, limits: defaultLimits }
}

/** Resolves with undefined if the object or version does not exist. */
export async function readData(store: Store, bucket: Bucket, key: string, versionId?: string): Promise<Buffer | undefined> {
  try {
    const opened = await store.objects.open(bucket, key, { offset: 0, length: undefined }, undefined, versionId)
    const chunks: Uint8Array[] = []
    for await (const chunk of store.objects.read(bucket, opened, 0, opened.head.size, undefined, opened.head.crypt ? CRYPT.key : undefined))
      chunks.push(chunk)
    return Buffer.concat(chunks)
  } catch (error) {
    if (error instanceof S3Error && error.status === 404) return undefined
    throw error
  }
}

export class SimGateway {
  readonly #name: string
  readonly #store: Store
  readonly #ledger: S3Ledger
  readonly #random: SimRandom

  constructor(name: string, store: Store, ledger: S3Ledger, random: SimRandom) {
    this.#name = name
    this.#store = store
    this.#ledger = ledger
    this.#random = random
  }

  /** Performs one random client request. */
  async request(): Promise<void> {
    const key = this.#random.pick(KEYS)
    const recent = this.#ledger.versions.slice(-8)
    if (this.#random.chance(0.4)) await this.#onObject(await this.#store.buckets.get(PLAIN), key)
    else if (recent.length === 0 || this.#random.chance(0.5)) await this.#addVersion(await this.#store.buckets.get(KEPT), key)
    else await this.#onVersion(await this.#store.buckets.get(KEPT), this.#random.pick(recent))
    this.#ledger.count('requests')
  }

  /** Runs the lifecycle rules as of next week, or the garbage collector without its grace period. */
  async chore(): Promise<void> {
    const { context, gc, lifecycle, buckets } = this.#store
    if (this.#random.chance(0.3)) return this.#ledger.count('collected', (await collectEarly(context, gc)).removed)
    const done = await lifecycle.process(await buckets.get(this.#random.pick([PLAIN, KEPT])), context.env.clock.now() + WEEK_MS)
    this.#ledger.count('expired', done.objects + done.versions)
    this.#ledger.count('moved', done.moved)
  }

  async #onObject(bucket: Bucket, key: string): Promise<void> {
    const ledger = this.#ledger
    if (this.#random.chance(0.4)) return ledger.checkRead(key, ledger.tick(), await readData(this.#store, bucket, key))
    const write = ledger.begin(this.#random.chance(0.2) ? undefined : this.#random.pick(SIZES), key)
    await (write.size === undefined ? this.#store.objects.remove(bucket, key) : this.#put(bucket, key, write))
    ledger.end(write)
  }

  async #addVersion(bucket: Bucket, key: string): Promise<void> {
    if (this.#random.chance(0.2)) return void (await this.#store.objects.remove(bucket, key))
    const [write, held] = [this.#ledger.begin(this.#random.pick(SIZES)), this.#random.chance(0.1)]
    const { versionId: id = '' } = await this.#put(bucket, key, write, held ? { legalHold: true } : undefined)
    this.#ledger.versions.push({ key, id, write, held, state: key.startsWith('old/') ? 'doubted' : 'there' })
    await this.#store.events.announce(serviceCause('', ''), bucket, 'ObjectCreated:Put', { key, etag: etagOf(write) })
    this.#ledger.announced(`${key} by ${this.#name}`, etagOf(write))
  }

  async #onVersion(bucket: Bucket, version: KnownVersion): Promise<void> {
    const { key, id } = version
    const what = this.#random.pick(['read', 'read', 'hold', 'remove', 'remove'])
    if (what === 'read') this.#ledger.checkVersion(version, { ...version }, await readData(this.#store, bucket, key, id))
    else if (what === 'hold') {
      if (await this.#store.versions.amend(bucket, key, id, (now) => ({ ...now, lock: { legalHold: true } }))) version.held = true
    } else {
      if (version.state === 'there') version.state = 'doubted'
      await this.#store.objects.remove(bucket, key, undefined, { versionId: id })
      version.state = 'gone'
    }
  }

  async #put(bucket: Bucket, key: string, write: Write, lock?: Lock): Promise<StoredHead> {
    const { objects, multipart, classes } = this.#store
    const upload = { ...uploadOfBytes(dataOf(write)), digest: () => ({ md5: etagOf(write), checksum: undefined }) }
    const crypt = this.#random.chance(0.3) ? CRYPT : undefined
    const placement = this.#random.chance(0.2) ? await classes.placementOf(COLD) : undefined
    const options = { metadata: {}, owner: bucket.owner, lock, placement }
    if (this.#random.chance(0.8)) return objects.put(bucket, key, upload, { ...options, crypt })
    const uploadId = await multipart.create(bucket, key, { ...options, crypt: crypt?.record })
    const { etag } = await multipart.putPart(bucket, key, uploadId, 1, upload, undefined, crypt?.key, placement?.pool)
    return multipart.complete(bucket, key, uploadId, [{ number: 1, etag, checksums: new Map() }], {})
  }
}
