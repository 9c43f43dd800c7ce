// Shared data is freed exactly when its last reference goes. Several gateways copy, replace, move and delete a few objects, and collect
// garbage without a grace period. They stall and are killed at any operation. After each round every object must have its data, and
// after the collector has finished no stripe and no reference may be left over.
import { createHash } from 'node:crypto'
import { expect, test } from 'vitest'
import { Options, SepiolaError } from '../../../../src/base/mod.ts'
import type { SimRandom } from '../../../../src/env/sim/mod.ts'
import { S3Error } from '../../../../src/rgw/common/errors.ts'
import { uploadOfBytes } from '../../../../src/rgw/http/verified-body.ts'
import { uploadsOf } from '../../../../src/rgw/service/admin/usage.ts'
import type { Store } from '../../../../src/rgw/service/store.ts'
import { collectEarly } from '../../../../src/rgw/storage/buckets/gc/early.ts'
import { type Bucket, isCopied } from '../../../../src/rgw/storage/buckets/layout.ts'
import { Leftovers } from '../../../../src/rgw/storage/buckets/leftovers.ts'
import { canShare } from '../../../../src/rgw/storage/buckets/objects/shared-pieces.ts'
import { allVersions } from '../../../../src/rgw/storage/buckets/versions/list.ts'
import { hasUsualSeeds, seedsFor } from '../../../support/seeds.ts'
import { type Gateway, Gateways, simulate } from '../bucket/gateways.ts'
import { HOUR, STRIPE } from '../crashes.ts'
import { expectAccounted, type LiveObject, liveObjects } from './accounting.ts'

const BUCKETS = ['plain', 'other', 'versioned']
const KEYS = ['a', 'b']
const ROLES = ['x', 'y', 'z']
const ROUNDS = 12
const WRITE = { metadata: {}, owner: 'o' }

const md5 = (bytes: Uint8Array): Buffer => createHash('md5').update(bytes).digest()
async function bytesOf({ objects }: Store, { bucket, opened }: LiveObject, to = opened.head.size): Promise<Buffer> {
  return Buffer.concat(await Array.fromAsync(objects.read(bucket, opened, 0, to)))
}

const seen = { copies: 0, parts: 0, copiesOfCopies: 0, overtaken: 0, kills: 0 }

/** The things that a client or a worker does. */
class Actions {
  readonly #store: Store
  readonly #random: SimRandom

  constructor(store: Store, random: SimRandom) {
    this.#store = store
    this.#random = random
  }

  async #place(): Promise<[Bucket, string]> {
    return [await this.#store.buckets.get(this.#random.pick(BUCKETS)), this.#random.pick(KEYS)]
  }
  async #source(): Promise<LiveObject> {
    const [bucket, key] = await this.#place()
    return { bucket, opened: await this.#store.objects.open(bucket, key, { offset: 0, length: STRIPE }) }
  }
  #content() {
    return uploadOfBytes(Buffer.alloc(STRIPE + 1 + this.#random.below(2 * STRIPE), this.#random.bytes(9)))
  }
  /** The upload may stay open, or be aborted. */
  async #upload(addPart: (bucket: Bucket, key: string, uploadId: string) => Promise<{ etag: string } | undefined>): Promise<void> {
    const { multipart } = this.#store
    const [bucket, key] = await this.#place()
    const uploadId = await multipart.create(bucket, key, WRITE)
    if (this.#random.chance(0.3)) await addPart(bucket, key, uploadId)
    const part = await addPart(bucket, key, uploadId)
    if (!part || this.#random.chance(0.15)) return multipart.abort(bucket, key, uploadId)
    if (this.#random.chance(0.9))
      await multipart.complete(bucket, key, uploadId, [{ number: 1, etag: part.etag, checksums: new Map() }], {})
  }

  readonly put = async (): Promise<unknown> => this.#store.objects.put(...(await this.#place()), this.#content(), WRITE)
  readonly upload = (): Promise<void> => this.#upload((...upload) => this.#store.multipart.putPart(...upload, 1, this.#content()))

  readonly copy = async (): Promise<void> => {
    const store = this.#store
    const source = await this.#source()
    const { head, pieces } = source.opened
    const placement = head.storageClass ? await store.classes.placementOf(head.storageClass) : undefined
    expect(canShare(store.context, source, placement?.storageClass, placement?.pool)).toBe(true)
    const refuse = (): never => {
      throw new S3Error('PreconditionFailed')
    }
    const options = { ...WRITE, condition: this.#random.chance(0.1) ? refuse : undefined }
    const copy = await store.objects.putShared(...(await this.#place()), source, await bytesOf(store, source, head.headSize), options)
    if (!copy) return void seen.overtaken++
    expect(copy.etag).toBe(head.etag)
    seen.copies++
    if (pieces.some((piece) => isCopied(source.bucket.id, piece))) seen.copiesOfCopies++
  }

  readonly copyPart = async (): Promise<void> => {
    const source = await this.#source()
    const { head, pieces } = source.opened
    const [piece] = pieces
    if (!piece || head.headSize > 0 || head.storageClass) return
    const digest = { md5: md5(await bytesOf(this.#store, source)).toString('hex'), checksum: undefined }
    await this.#upload((bucket, key, uploadId) =>
      this.#store.multipart.sharePart(bucket, key, { uploadId, number: 1 }, source, piece, digest),
    )
    seen.parts++
  }

  readonly move = async (): Promise<void> => {
    const { bucket, opened } = await this.#source()
    const storageClass = opened.head.storageClass ? 'STANDARD' : 'STANDARD_IA'
    await this.#store.transitions.move(bucket, opened, await this.#store.classes.placementOf(storageClass))
  }

  readonly remove = async (): Promise<void> => {
    const { objects } = this.#store
    const { bucket, opened } = await this.#source()
    await objects.remove(bucket, opened.key, undefined, { versionId: this.#random.chance(0.8) ? opened.versionId : undefined })
    await this.collect()
  }
  readonly collect = (): Promise<unknown> => collectEarly(this.#store.context, this.#store.gc)

  any(): Promise<unknown> {
    const { put, upload, copy, copyPart, move, remove, collect } = this
    return this.#random.pick([
      put,
      put,
      upload,
      upload,
      copy,
      copy,
      copy,
      copy,
      copy,
      copyPart,
      copyPart,
      move,
      remove,
      remove,
      remove,
      collect,
    ])()
  }
}

/** A request may fail, for example because its source was collected. The checks after the round decide whether that did harm. */
const tolerate = (error: unknown): void => {
  if (!(error instanceof S3Error || error instanceof SepiolaError)) throw error
}

async function start(gateways: Gateways, role: string): Promise<Gateway> {
  const gateway = await gateways.start(0, role)
  new Leftovers(gateway.store).start()
  await gateway.store.buckets.repaired
  return gateway
}

async function emptyBucket(store: Store, bucket: Bucket): Promise<void> {
  for (const { key, id } of await Array.fromAsync(allVersions(store.context, store.index, bucket)))
    await store.objects.remove(bucket, key, undefined, { versionId: id })
  for (const { key, uploadId } of await Array.fromAsync(uploadsOf(store, bucket))) await store.multipart.abortIfOpen(bucket, key, uploadId)
}

async function expectContents(store: Store): Promise<void> {
  for (const object of await liveObjects(store)) {
    const { etag, parts } = object.opened.head
    const digest = md5(await bytesOf(store, object))
    expect(parts > 0 ? `${md5(digest).toString('hex')}-1` : digest.toString('hex')).toBe(etag)
  }
}

async function scenario(gateways: Gateways): Promise<void> {
  const { world } = gateways
  const { random } = world
  gateways.osdMap.format = 5
  gateways.isOneMachine = true
  gateways.options = new Options({ rgw_obj_stripe_size_bytes: STRIPE, rgw_copy_share_above_bytes: 0 })
  const { store } = await gateways.start()
  for (const name of BUCKETS) await store.buckets.create(name, 'o', 0)
  await store.buckets.setVersioning('versioned', 'Enabled')
  const running = new Map<string, Gateway>()
  const collectAll = async (): Promise<void> => {
    for (let n = 0; n < 3; n++) await store.gc.process(store.context.env.clock.now() + (n + 2) * HOUR)
  }

  for (let round = 0; round < ROUNDS; round++) {
    for (const role of ROLES) if (!running.has(role)) running.set(role, await start(gateways, role))
    const clients = [...running].map(([role, gateway]) => {
      const { promise: killed, resolve } = Promise.withResolvers<void>()
      let left = random.chance(0.25) ? random.below(150) : Number.POSITIVE_INFINITY
      gateway.latency = () => {
        if (left-- === 0) {
          world.kill(gateway.name)
          running.delete(role)
          seen.kills++
          resolve()
        }
        return random.chance(0.03) ? 600 : 1 + random.below(5)
      }
      const actions = new Actions(gateway.store, random)
      const client = async (): Promise<void> => {
        for (let n = 0; n < 4; n++) await actions.any().catch(tolerate)
      }
      return Promise.race([killed, Promise.all([client(), client()])])
    })
    await Promise.all(clients)
    for (const gateway of running.values()) gateway.latency = () => 1
    for (const role of ROLES) if (!running.has(role)) running.set(role, await start(gateways, role))
    await world.sleep(5000)
    const isCollected = random.chance(0.3)
    if (isCollected) await collectAll()
    await expectAccounted(store, gateways.rados, isCollected)
    await expectContents(store)
    if (!random.chance(0.1)) continue
    const doomed = await store.buckets.get('other')
    await emptyBucket(store, doomed)
    await store.buckets.remove(doomed, async () => {})
    await store.buckets.create('other', 'o', 0)
    for (const gateway of running.values()) gateway.store.buckets.forget('other')
  }

  for (const name of BUCKETS) await emptyBucket(store, await store.buckets.get(name))
  await collectAll()
  await expectAccounted(store, gateways.rados, true)
}

test.for(seedsFor({ short: 4, release: 300 }))('shared data lives exactly as long as its references (seed %i)', (seed) =>
  simulate(scenario, new Gateways(seed)),
)

test.runIf(hasUsualSeeds)('the scenarios have met every case', () => {
  expect(Object.entries(seen).filter(([, count]) => count === 0)).toEqual([])
})
