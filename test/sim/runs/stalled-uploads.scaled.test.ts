// Uploads stall on two gateways, in virtual time, while other clients write the same key, change the bucket's versioning and quota, and delete
// the bucket. No request may wait for a stalled upload, and a commit must follow every change that is older than a gateway's cached record.
import assert from 'node:assert/strict'
import { test } from 'vitest'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { S3Error } from '../../../src/rgw/common/errors.ts'
import { uploadOfBytes } from '../../../src/rgw/http/verified-body.ts'
import { BUCKET_TTL_MS } from '../../../src/rgw/storage/buckets/buckets.ts'
import { allVersions } from '../../../src/rgw/storage/buckets/versions/list.ts'
import { seedsFor } from '../../support/seeds.ts'
import { type Gateway, Gateways, listed, putText, simulate } from '../../unit/rgw/bucket/gateways.ts'

const [BUCKET, KEY] = ['b', 'k']
const STEPS = 40
/** Far longer than any request takes, and far shorter than the life of a pending entry. */
const WAIT_MS_MAX = 5000

class Run {
  readonly #gateways: Gateways
  readonly #all: readonly Gateway[]
  readonly #random: SimRandom
  /** Each function lets the rest of a body arrive, and checks the outcome. */
  readonly #stalled: (() => Promise<void>)[] = []
  /** The model: the key's versions from the newest on, and the bucket's state. */
  #versions: { readonly etag: string; readonly isNull: boolean }[] = []
  #versioning = ''
  #isFull = false
  #writes = 0

  constructor(gateways: Gateways, all: readonly Gateway[], random: SimRandom) {
    this.#gateways = gateways
    this.#all = all
    this.#random = random
  }

  async run(): Promise<void> {
    await this.#random.pick(this.#all).store.buckets.create(BUCKET, 'o', 0)
    // A step returns true after a change that the other gateway may not see at once.
    const steps: ((gateway: Gateway) => Promise<true | undefined>)[] = [
      this.#stall,
      this.#stall,
      this.#resume,
      this.#resume,
      this.#put,
      this.#put,
      this.#setVersioning,
      this.#setQuota,
      this.#recreate,
    ]
    for (let n = 0; n < STEPS; n++) {
      const [step, startedMs] = [this.#random.pick(steps), this.#gateways.world.nowMs]
      const isChange = await step.call(this, this.#random.pick(this.#all))
      assert(this.#gateways.world.nowMs - startedMs < WAIT_MS_MAX, `${step.name} waited`)
      await this.#gateways.world.sleep(isChange ? BUCKET_TTL_MS : this.#random.below(300))
      await this.#check(this.#random.pick(this.#all))
    }
  }

  async #check(gateway: Gateway): Promise<void> {
    const { context, index, buckets } = gateway.store
    const bucket = await buckets.get(BUCKET)
    const etags = this.#versions.map(({ etag }) => etag)
    assert.deepEqual(await Array.fromAsync(allVersions(context, index, bucket), ({ entry }) => entry.etag), etags)
    assert.equal((await listed(gateway, bucket))[KEY], etags[0])
  }

  async #expect(writing: Promise<unknown>, etag: string, refusal = this.#isFull ? 'QuotaExceeded' : undefined): Promise<void> {
    const code = await writing.then(
      () => undefined,
      (error: unknown) => (error instanceof S3Error ? error.code : Promise.reject(error)),
    )
    assert.equal(code, refusal)
    const isNull = this.#versioning !== 'Enabled'
    if (!code) this.#versions = [{ etag, isNull }, ...this.#versions.filter((version) => !(isNull && version.isNull))]
  }

  #newText(): string {
    return `write ${++this.#writes}`
  }

  async #put(gateway: Gateway): Promise<undefined> {
    const text = this.#newText()
    await this.#expect(putText(gateway, await gateway.store.buckets.get(BUCKET), KEY, text), text)
  }

  async #stall({ store }: Gateway): Promise<undefined> {
    if (this.#isFull) return
    const [text, bucket] = [this.#newText(), await store.buckets.get(BUCKET)]
    const body = uploadOfBytes(Buffer.from(text))
    const { promise: resumed, resolve: resume } = Promise.withResolvers<void>()
    const upload = { ...body, next: () => resumed.then(body.next), digest: () => ({ md5: text, checksum: undefined }) }
    const writing = store.objects.put(bucket, KEY, upload, { metadata: {}, owner: 'o' })
    this.#stalled.push(async () => {
      const isGone = (await store.buckets.get(BUCKET)).id !== bucket.id
      resume()
      await this.#expect(writing, text, isGone ? 'NoSuchBucket' : undefined)
    })
  }

  async #resume(): Promise<undefined> {
    await this.#stalled.splice(this.#random.below(this.#stalled.length || 1), 1)[0]?.()
  }

  async #setVersioning(gateway: Gateway): Promise<true> {
    const versioning = this.#isFull ? 'Enabled' : this.#random.pick(['Enabled', 'Enabled', 'Suspended'] as const)
    await gateway.store.buckets.setVersioning(BUCKET, versioning)
    this.#versioning = versioning
    // The first version of a key waits for the unversioned writes that are committing.
    await this.#put(gateway)
    return true
  }

  /** Only a bucket that keeps every version is made full, so that every write needs space. */
  async #setQuota({ store }: Gateway): Promise<true> {
    this.#isFull = !this.#isFull && this.#versioning === 'Enabled'
    await store.buckets.update(BUCKET, (bucket) => ({ ...bucket, quota: { enabled: this.#isFull, maxSize: 0, maxObjects: -1 } }))
    return true
  }

  async #recreate({ store }: Gateway): Promise<true> {
    const { context, index, buckets, objects } = store
    const bucket = await buckets.get(BUCKET)
    for (const { id } of await Array.fromAsync(allVersions(context, index, bucket)))
      await objects.remove(bucket, KEY, undefined, { versionId: id })
    await buckets.remove(bucket, async () => {})
    await buckets.create(BUCKET, 'o', 0)
    this.#versions = []
    this.#versioning = ''
    this.#isFull = false
    return true
  }
}

test.for(seedsFor({ short: 10, long: 60, release: 500, campaign: 2000 }))('no request waits for a stalled upload (seed %i)', (seed) =>
  simulate(async (gateways) => {
    const random = new SimRandom(seed, 'plan')
    const all = [await gateways.start(), await gateways.start(random.below(2000))]
    for (const gateway of all) gateway.latency = () => random.below(random.pick([2, 20]))
    await new Run(gateways, all, random).run()
  }, new Gateways(seed)),
)
