// A mixed S3 load whose every result is checked. Each client owns a bucket with a fixed set of keys, so the amount of data stays level.
// A client reads a key before each change, so that a later write cannot hide a lost write.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import type { SimRandom } from '../../../src/env/sim/random.ts'
import { completionOf, elementsOf, type Reply, sendS3 } from '../../support/plain-s3.ts'
import type { S3Keys } from '../../support/program.ts'
import { contentOf } from '../content.ts'

const KEYS = 200
/** These keys are written once, at the start. */
const COLD_KEYS = 50
const PART_BYTES = 5 << 20
const PAUSE_MS = [20, 180] as const
const OUTAGE_MS_MAX = 180_000

interface Stored {
  readonly name: string
  readonly size: number
}

export class S3Client {
  requests = 0
  retries = 0
  writtenBytes = 0
  longestWaitMs = 0
  readonly #target: () => S3Keys
  readonly #bucket: string
  readonly #random: SimRandom
  readonly #model = new Map<string, Stored>()

  /** @param target its endpoint changes when a server restarts. */
  constructor(target: () => S3Keys, bucket: string, random: SimRandom) {
    this.#target = target
    this.#bucket = bucket
    this.#random = random
  }

  async begin(): Promise<void> {
    await this.#send('PUT', '')
    for (let n = 0; n < COLD_KEYS; n++) await this.#put(`cold/${n}`, this.#random.below(100_000))
  }

  async step(): Promise<void> {
    await sleep(this.#random.between(PAUSE_MS))
    const key = `hot/${this.#random.below(KEYS)}`
    await this.#read(key)
    const roll = this.#random.float()
    if (roll < 0.002) await this.#upload(key, PART_BYTES + this.#random.below(1 << 20))
    else if (roll < 0.01) await this.#put(key, this.#random.below(6 << 20))
    else if (roll < 0.5) await this.#put(key, this.#random.below(this.#random.pick([4000, 200_000])))
    else if (roll < 0.6) await this.#delete(key)
    else if (roll < 0.62) await this.#list()
  }

  /** @returns the number of objects. */
  async readAll(): Promise<number> {
    await this.#list()
    for (const key of this.#model.keys()) await this.#read(key)
    return this.#model.size
  }

  /** Repeats a request while the connection fails or the answer is 503, as SDKs do. Any other unexpected status fails the run. */
  async #send(method: string, path: string, body: Buffer | string = '', expected = [200]): Promise<Reply> {
    const began = performance.now()
    for (this.requests++; ; this.retries++) {
      const reply = await sendS3(this.#target(), method, `/${this.#bucket}${path}`, body)
      const waitMs = performance.now() - began
      this.longestWaitMs = Math.max(this.longestWaitMs, waitMs)
      if (expected.includes(reply.status)) return reply
      if (![0, 503].includes(reply.status) || waitMs > OUTAGE_MS_MAX)
        throw new Error(
          `${method} /${this.#bucket}${path} returned ${reply.status} after ${Math.round(waitMs)} ms: ${reply.body.subarray(0, 400)}`,
        )
      await sleep(200)
    }
  }

  #nextContent(key: string, size: number): Buffer {
    const name = `${this.#bucket}/${key} ${this.requests}`
    this.#model.set(key, { name, size })
    this.writtenBytes += size
    return contentOf(name, size)
  }
  async #put(key: string, size: number): Promise<void> {
    await this.#send('PUT', `/${key}`, this.#nextContent(key, size))
  }
  async #upload(key: string, size: number): Promise<void> {
    const content = this.#nextContent(key, size)
    const [id = ''] = elementsOf((await this.#send('POST', `/${key}?uploads=`)).body, 'UploadId')
    const upload = `uploadId=${encodeURIComponent(id)}`
    const etags: unknown[] = []
    for (const [n, part] of [content.subarray(0, PART_BYTES), content.subarray(PART_BYTES)].entries())
      etags.push((await this.#send('PUT', `/${key}?partNumber=${n + 1}&${upload}`, part)).headers['etag'])
    // If only the reply to a completion was lost, its repetition may not find the upload. The read decides.
    await this.#send('POST', `/${key}?${upload}`, completionOf(etags), [200, 404])
    await this.#read(key)
  }
  async #delete(key: string): Promise<void> {
    this.#model.delete(key)
    await this.#send('DELETE', `/${key}`, '', [204])
  }

  async #read(key: string): Promise<void> {
    const stored = this.#model.get(key)
    const { body } = await this.#send('GET', `/${key}`, '', [stored ? 200 : 404])
    assert.ok(!stored || body.equals(contentOf(stored.name, stored.size)), `${this.#bucket}/${key} has wrong content`)
  }
  async #list(): Promise<void> {
    const { body } = await this.#send('GET', '?list-type=2')
    const sizes = elementsOf(body, 'Size')
    assert.deepEqual(
      elementsOf(body, 'Key').map((key, n) => `${key} ${sizes[n]}`),
      [...this.#model].map(([key, { size }]) => `${key} ${size}`).sort(),
    )
  }
}
