// Many buckets and many small objects. Every tenth object goes to one of the small buckets, and all others go to one large bucket.
import assert from 'node:assert/strict'
import { elementsOf } from '../../support/plain-s3.ts'
import { ROOT_KEY } from '../../support/server.ts'
import { contentOf, md5 } from '../content.ts'
import { forRange, type MeasuredServer } from './server.ts'

const CONNECTIONS = 16
const OBJECT_BYTES = 1000
/** A cost is measured on this share of the full size: the last items before a tenth of the size, and the last items of all. */
const MEASURED_SHARE = 0.02
const LARGE = 'bucket-0'
const count = (n: number): string => n.toLocaleString('en')

export class ManyItems {
  readonly #server: MeasuredServer
  readonly #objects: number
  readonly #buckets: number
  #stored = { objects: 0, buckets: 0 }

  constructor(server: MeasuredServer, objects: number, buckets: number) {
    this.#server = server
    this.#objects = objects
    this.#buckets = buckets
  }

  /** The keys are scattered, which costs an index the most. An object's bucket exists before the object, at both sizes. */
  #pathOf(n: number): string {
    const bucket = n % 10 === 0 ? `bucket-${Math.floor((n * this.#buckets) / this.#objects)}` : LARGE
    return `/${bucket}/${md5(String(n)).slice(0, 8)}-${n}`
  }

  async allowBuckets(): Promise<void> {
    const { user_id } = JSON.parse(await this.#server.command('user', 'info', '--access-key', ROOT_KEY.accessKeyId))
    await this.#server.command('user', 'modify', '--uid', user_id, '--max-buckets', '0')
    // The command changes the user from another process, which a gateway notices within five seconds.
    await this.#server.kill()
    await this.#server.start()
  }

  /** Fills the server to this share of the full size, and measures it there. */
  async growTo(share: number): Promise<void> {
    const server = this.#server
    const [objects, buckets] = [Math.ceil(this.#objects * share), Math.ceil(this.#buckets * share)]
    const [someObjects, someBuckets] = [Math.ceil(this.#objects * MEASURED_SHARE), Math.ceil(this.#buckets * MEASURED_SHARE)]
    const create = (n: number) => server.s3('PUT', `/bucket-${n}`)
    const put = (n: number) => server.s3('PUT', this.#pathOf(n), contentOf(this.#pathOf(n), OBJECT_BYTES))

    await forRange(this.#stored.buckets, buckets - someBuckets, CONNECTIONS, create)
    await server.measure(`CreateBucket, up to ${count(buckets)}`, 'bucket', someBuckets, () =>
      forRange(buckets - someBuckets, buckets, CONNECTIONS, create),
    )
    const first = this.#stored.objects
    await server.measure(`PUT, from ${count(first)}`, 'object', objects - someObjects - first, () =>
      forRange(first, objects - someObjects, CONNECTIONS, put),
    )
    await server.measure(`PUT, up to ${count(objects)}`, 'object', someObjects, () =>
      forRange(objects - someObjects, objects, CONNECTIONS, put),
    )
    this.#stored = { objects, buckets }

    await server.kill()
    await server.measure(`Start after a kill, with ${count(objects)}`, 'start', 1, () => server.start())
    await server.measure(`GET, among ${count(objects)}`, 'object', someObjects, () =>
      forRange(0, someObjects, CONNECTIONS, (n) => this.#read((n * 1_000_003) % objects)),
    )
    await server.measure(`ListBuckets of ${count(buckets)}`, 'bucket', buckets, async () =>
      assert.equal(new Set(elementsOf((await server.s3('GET', '/')).body, 'Name')).size, buckets, 'the number of listed buckets'),
    )
    await server.measure(`List all ${count(objects)}`, 'object', objects, () => this.#listAll())
  }

  async readAll(): Promise<void> {
    const { objects } = this.#stored
    await this.#server.measure(`GET all ${count(objects)}`, 'object', objects, () =>
      forRange(0, objects, CONNECTIONS, (n) => this.#read(n)),
    )
  }

  async #read(n: number): Promise<void> {
    const path = this.#pathOf(n)
    assert.ok((await this.#server.s3('GET', path)).body.equals(contentOf(path, OBJECT_BYTES)), `${path} has wrong content`)
  }

  /** Checks that each object is listed exactly once, in its bucket. */
  async #listAll(): Promise<void> {
    const times = new Uint8Array(this.#stored.objects)
    await forRange(0, this.#stored.buckets, CONNECTIONS, async (bucket) => {
      for (let after: string | undefined = '0'; after !== undefined; ) {
        const { body } = await this.#server.s3('GET', `/bucket-${bucket}?list-type=2&start-after=${after}`)
        const keys = elementsOf(body, 'Key')
        for (const key of keys) {
          const n = Number(key.split('-')[1])
          assert.equal(`/bucket-${bucket}/${key}`, this.#pathOf(n))
          times[n] = (times[n] as number) + 1
        }
        after = elementsOf(body, 'IsTruncated')[0] === 'true' ? keys.at(-1) : undefined
      }
    })
    const wrong = times.findIndex((listed) => listed !== 1)
    assert.ok(wrong < 0, `${this.#pathOf(wrong)} is listed ${times[wrong]} times`)
  }
}
