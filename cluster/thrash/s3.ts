// The S3 workload of a thrash run. Each client puts, reads, overwrites and deletes objects with known hashes under its own prefix. At the
// end everything is listed and read back.

import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { isInterruption, logUnless, processLog } from '../../src/base/mod.ts'
import { NO_PROXIES } from '../../src/env/node/http/proxies.ts'
import { timeAndRandom } from '../../src/env/node/mod.ts'
import { httpTransport, S3Client, type S3Request, type S3Response } from '../../src/s3/client/mod.ts'
import { sha256Hex } from '../../src/s3/signature.ts'
import type { S3Access } from '../s3.ts'
import { SeededRandom } from './random.ts'
import type { RunStats } from './run-stats.ts'

const RETRY_MS = 60_000
const REQUEST_TIMEOUT_MS = 45_000
const KEYS_EACH = 24

type Answer = S3Response<Buffer>

export class S3Work {
  readonly #stats: RunStats
  readonly #client: S3Client
  readonly #bucket: string
  /** The expected hash of each key. It is null if the key is deleted, and undefined if a change got no response. */
  readonly #keys = new Map<string, string | null | undefined>()

  constructor(stats: RunStats, access: S3Access, bucket: string) {
    this.#stats = stats
    const { endpoint: url, region, accessKeyId: accessKey, secretAccessKey: secretKey } = access
    const transport = httpTransport({ ca: access.requestHandler?.httpsAgent.ca, idleTimeoutMs: REQUEST_TIMEOUT_MS }, NO_PROXIES)
    this.#client = new S3Client(timeAndRandom, { url, region, accessKey, secretKey }, { transport })
    this.#bucket = bucket
  }

  /**
   * Repeats a request after a lost connection or a status of 5xx, as SDKs do. The caller judges every other response, so that a retry cannot
   * hide a wrong one. @returns undefined if all attempts fail.
   */
  async #ask(request: S3Request): Promise<Answer | undefined> {
    for (const until = performance.now() + RETRY_MS; performance.now() < until; await sleep(150)) {
      const answer = await this.#client
        .sendUnchecked({ ...request, bucket: this.#bucket })
        .catch((error: Error) => logUnless(error.cause ?? error, processLog, 'an S3 request failed; retrying', isInterruption, 'EPIPE'))
      if (answer && answer.status < 500) return answer
    }
    return undefined
  }

  async begin(): Promise<void> {
    const made = await this.#ask({ method: 'PUT' })
    if (made?.status !== 200) throw new Error(`could not create the bucket ${this.#bucket}: ${made?.status ?? 'no response'}`)
  }

  async worker(seed: number, name: string, isStopped: () => boolean): Promise<void> {
    const random = new SeededRandom(seed, name)
    while (!isStopped()) {
      const key = `${name}/${random.below(KEYS_EACH)}`
      const known = this.#keys.get(key) ?? null
      const roll = random.float()
      await sleep(random.between(20, 250))
      if (this.#keys.has(key) && this.#keys.get(key) === undefined) continue
      if (known === null || roll < 0.35) await this.#put(key, random)
      else if (roll < 0.42) await this.#delete(key)
      else await this.#get(key, known)
    }
  }
  async #put(key: string, random: SeededRandom): Promise<void> {
    const size = random.float() < 0.1 ? 5 << 20 : 1 + random.below(200_000)
    const body = randomBytes(size)
    this.#keys.set(key, undefined)
    const answer = await this.#stats.timed('s3', `PUT ${key}`, () => this.#ask({ method: 'PUT', key, body }))
    if (answer?.status === 200) this.#keys.set(key, sha256Hex(body))
    else this.#failed('PUT', key, answer)
  }
  async #delete(key: string): Promise<void> {
    this.#keys.set(key, undefined)
    const answer = await this.#stats.timed('s3', `DELETE ${key}`, () => this.#ask({ method: 'DELETE', key }))
    if (answer?.status === 204) this.#keys.set(key, null)
    else this.#failed('DELETE', key, answer)
  }
  async #get(key: string, expected: string): Promise<void> {
    const answer = await this.#stats.timed('s3', `GET ${key}`, () => this.#ask({ method: 'GET', key }))
    if (answer?.status === 200 && sha256Hex(answer.body) !== expected)
      this.#stats.violation(`the content of s3 ${key} differs from what was written`)
    else if (answer?.status === 404) this.#stats.violation(`s3 ${key} is missing`)
    else if (answer?.status !== 200) this.#failed('GET', key, answer)
  }
  #failed(method: string, key: string, answer: Answer | undefined): void {
    this.#stats.unknown.s3++
    if (answer) this.#stats.violation(`s3 ${method} ${key} returned ${answer.status}: ${answer.body.toString().slice(0, 200)}`)
  }

  /** Verifies after healing that exactly the expected keys are listed and that every hash matches. */
  async check(): Promise<number> {
    const listed = new Set<string>()
    let token = ''
    for (;;) {
      const query = { 'continuation-token': token || undefined, 'list-type': '2', 'max-keys': '20' }
      const answer = await this.#ask({ method: 'GET', query })
      if (answer?.status !== 200) {
        this.#stats.violation(`could not list the bucket: ${answer?.status ?? 'no response'}`)
        return 0
      }
      const xml = answer.body.toString()
      for (const [, key = ''] of xml.matchAll(/<Key>([^<]*)<\/Key>/g)) {
        if (listed.has(key)) this.#stats.violation(`s3 ${key} is listed twice`)
        listed.add(key)
      }
      token = /<NextContinuationToken>([^<]*)</.exec(xml)?.[1] ?? ''
      if (!token) break
    }
    let checked = 0
    for (const [key, hash] of this.#keys) {
      if (hash === undefined) continue
      checked++
      if (listed.has(key) !== (hash !== null))
        this.#stats.violation(
          `s3 ${key} is ${listed.has(key) ? '' : 'not '}listed, but it ${hash === null ? 'was deleted' : 'should exist'}`,
        )
      const answer = await this.#ask({ method: 'GET', key })
      if (hash === null ? answer?.status !== 404 : answer?.status !== 200 || sha256Hex(answer.body) !== hash)
        this.#stats.violation(
          `reading s3 ${key} back returned ${answer?.status ?? 'no response'}, ${hash === null ? 'although it was deleted' : 'without the content that was written'}`,
        )
    }
    for (const key of listed) if (!this.#keys.has(key)) this.#stats.violation(`s3 ${key} is listed, but it was never written`)
    return checked
  }

  /** Deletes the bucket with its objects. */
  async end(): Promise<void> {
    const objects = [...this.#keys].flatMap(([key, hash]) => (hash === null ? [] : key))
    // The empty key names the bucket.
    for (const key of [...objects, '']) {
      const answer = await this.#ask({ method: 'DELETE', key })
      // A 404 can follow an attempt whose response was lost.
      if (answer?.status === 204 || answer?.status === 404) continue
      processLog.warn({ status: answer?.status }, `cannot delete the bucket ${this.#bucket}`)
      break
    }
    this.#client.close()
  }
}
