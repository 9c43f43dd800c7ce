// The S3 load of the `grow` workload. Each worker owns its keys, so every read and listing has exactly one correct result. Nothing is
// retried: any error is a violation.
import type { SimCluster } from '../../../../cluster/simulation/sim-cluster.ts'
import { Options, silentLogger } from '../../../../src/base/mod.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { ensurePools } from '../../../../src/rgw/common/rados.ts'
import { uploadOfBytes } from '../../../../src/rgw/http/verified-body.ts'
import { Store } from '../../../../src/rgw/service/store.ts'
import { defaultLimits } from '../../../../src/rgw/storage/buckets/context.ts'
import type { Bucket } from '../../../../src/rgw/storage/buckets/layout.ts'
import { allVersions } from '../../../../src/rgw/storage/buckets/versions/list.ts'
import { readData, STRIPE_BYTES } from '../../clients/s3-gateway.ts'
import { reportFailure } from '../../scenario.ts'

const WORKERS = 3
const PROCESS = 'client.gateway'
const SIZES = [500, 20_000, 40_000, 60_000, STRIPE_BYTES + 9000]

interface Version {
  readonly serial: number
  readonly size: number
}
const dataOf = ({ serial, size }: Version): Buffer => Buffer.alloc(size, `${serial};`)

export class S3Load {
  /** The workers add objects until this many bytes have been written, and then mostly read. */
  wantedBytes = 0
  readonly counts = { puts: 0, gets: 0, deletes: 0, listings: 0, slowestMs: 0 }
  #writtenBytes = 0
  #isStopped = false
  #workers: Promise<unknown> = Promise.resolve()
  readonly #cluster: SimCluster
  readonly #seed: number

  constructor(cluster: SimCluster, seed: number) {
    this.#cluster = cluster
    this.#seed = seed
  }
  get isFilled(): boolean {
    return this.#writtenBytes >= this.wantedBytes
  }

  async start(): Promise<void> {
    const env = this.#cluster.world.process(PROCESS)
    const rados = await this.#cluster.connect(PROCESS, env)
    const pools = await ensurePools({
      createPool: (name) => rados.createPool(name, { pgNum: name.endsWith('.data') ? 8 : 1 }),
      openPool: (name) => rados.openPool(name),
    })
    const options = new Options({ rgw_obj_stripe_size_bytes: STRIPE_BYTES })
    const store = new Store({ env, pools, options, log: silentLogger, limits: defaultLimits })
    const work = (n: number): Promise<void> => this.#work(store, `bucket${n}`).catch(reportFailure(this.#cluster, 'an S3 request'))
    this.#workers = Promise.all(Array.from({ length: WORKERS }, (_, n) => work(n)))
  }
  /** Resolves when every worker has read back all of its objects. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#workers
  }

  async #work(store: Store, name: string): Promise<void> {
    const { world } = this.#cluster
    const random = new SimRandom(this.#seed, name)
    await store.buckets.create(name, 'owner', 0, '', {})
    const bucket = await store.buckets.get(name)
    const model = new Map<string, Version>()
    while (!this.#isStopped) {
      const [began, draw] = [world.nowMs, random.float()]
      const key = model.size > 0 ? random.pick([...model.keys()]) : 'absent'
      if (draw < 0.03) await this.#list(store, bucket, model)
      else if (draw < 0.08) {
        await store.objects.remove(bucket, key)
        model.delete(key)
        this.counts.deletes++
      } else if (!this.isFilled && draw < 0.8) await this.#put(store, bucket, model, undefined, random.pick(SIZES))
      else if (draw < 0.4) await this.#put(store, bucket, model, draw < 0.2 ? undefined : 'hot', 500)
      else await this.#get(store, bucket, model, key)
      this.counts.slowestMs = Math.max(this.counts.slowestMs, Math.round(world.nowMs - began))
      await world.sleep(random.float() * (this.isFilled ? 600 : 60))
    }
    await this.#list(store, bucket, model)
    for (const key of model.keys()) await this.#get(store, bucket, model, key)
  }
  async #put(store: Store, bucket: Bucket, model: Map<string, Version>, key: string | undefined, size: number): Promise<void> {
    const version = { serial: ++this.counts.puts, size }
    const name = key ?? `key${version.serial}`
    this.#writtenBytes += size
    await store.objects.put(bucket, name, uploadOfBytes(dataOf(version)), { metadata: {}, owner: 'owner' })
    model.set(name, version)
  }
  async #get(store: Store, bucket: Bucket, model: Map<string, Version>, key: string): Promise<void> {
    const [found, version] = [await readData(store, bucket, key), model.get(key)]
    if (version ? !found?.equals(dataOf(version)) : found) throw new Error(`${bucket.name}/${key} is not ${JSON.stringify(version)}`)
    this.counts.gets++
  }
  async #list({ context, index }: Store, bucket: Bucket, model: Map<string, Version>): Promise<void> {
    const keys = (await Array.fromAsync(allVersions(context, index, bucket))).map(({ key }) => key)
    if (keys.join() !== [...model.keys()].sort().join()) throw new Error(`${bucket.name} lists ${keys}, but has ${[...model.keys()]}`)
    this.counts.listings++
  }
}
