// The S3 workload of a thrash run. Each client puts, reads, overwrites and deletes objects with known hashes under its own prefix. At the
// end everything is listed and read back.
import { createHash, createHmac, randomBytes } from 'node:crypto'
import type { Agent, request } from 'node:http'
import { isInterruption, logFailure, processLog } from '../../src/base/mod.ts'
import type { S3Access } from '../s3.ts'
import { SeededRandom } from './random.ts'
import { type RunStats, sleep } from './run-stats.ts'

const RETRY_MS = 60_000
const REQUEST_TIMEOUT_MS = 45_000
const KEYS_EACH = 24
const sha256 = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex')
const hmac = (key: string | Uint8Array, text: string): Buffer => createHmac('sha256', key).update(text).digest()

interface Answer {
  readonly status: number
  readonly body: Buffer
}

class S3Client {
  readonly #access: S3Access
  readonly #agent: Agent
  readonly #request: typeof request
  constructor(access: S3Access) {
    this.#access = access
    const settings = { keepAlive: true, maxSockets: 8 }
    const isTls = access.endpoint.startsWith('https:')
    const protocol = isTls ? process.getBuiltinModule('node:https') : process.getBuiltinModule('node:http')
    this.#agent = new protocol.Agent({ ...settings, ...(isTls && access.requestHandler?.httpsAgent) })
    this.#request = protocol.request
  }
  /** @param query already sorted and encoded. */
  #once(method: string, path: string, query: string, body: Uint8Array): Promise<Answer> {
    const { endpoint, region, accessKeyId, secretAccessKey } = this.#access
    const { host, hostname, port } = new URL(endpoint)
    const stamp = new Date().toISOString().replace(/[-:]|\.\d{3}/g, '')
    const date = stamp.slice(0, 8)
    const scope = `${date}/${region}/s3/aws4_request`
    const signed = { host, 'x-amz-content-sha256': sha256(body), 'x-amz-date': stamp }
    const names = Object.keys(signed).join(';')
    const canonical = [
      method,
      path,
      query,
      ...Object.entries(signed).map(([k, v]) => `${k}:${v}`),
      '',
      names,
      signed['x-amz-content-sha256'],
    ]
    const toSign = ['AWS4-HMAC-SHA256', stamp, scope, sha256(Buffer.from(canonical.join('\n')))].join('\n')
    const key = ['s3', 'aws4_request'].reduce<Buffer>((k, part) => hmac(k, part), hmac(hmac(`AWS4${secretAccessKey}`, date), region))
    const signature = createHmac('sha256', key).update(toSign).digest('hex')
    const authorization = `AWS4-HMAC-SHA256 Credential=${accessKeyId}/${scope}, SignedHeaders=${names}, Signature=${signature}`
    const headers = { ...signed, authorization, 'content-length': String(body.length) }
    return new Promise((resolve, reject) => {
      const options = {
        hostname,
        port,
        method,
        path: query ? `${path}?${query}` : path,
        headers,
        agent: this.#agent,
        timeout: REQUEST_TIMEOUT_MS,
      }
      const req = this.#request(options, (res) => {
        const parts: Uint8Array[] = []
        res.on('data', (part: Uint8Array) => void parts.push(part))
        res.on('error', reject)
        res.on('end', () => resolve({ status: res.statusCode ?? 0, body: Buffer.concat(parts) }))
      })
      req.on('timeout', () => req.destroy(new Error('no response')))
      req.on('error', reject)
      req.end(body)
    })
  }
  /** Sends a request with retries, as SDKs do. Returns undefined if all attempts fail. */
  async ask(method: string, path: string, query = '', body: Uint8Array = new Uint8Array(0)): Promise<Answer | undefined> {
    for (const until = performance.now() + RETRY_MS; performance.now() < until; await sleep(150)) {
      const answer = await this.#once(method, path, query, body).catch(
        logFailure(processLog, 'an S3 request failed; retrying', isInterruption, 'EPIPE'),
      )
      if (answer && answer.status < 500) return answer
    }
    return undefined
  }
  close(): void {
    this.#agent.destroy()
  }
}

export class S3Work {
  readonly #stats: RunStats
  readonly #client: S3Client
  readonly #bucket: string
  /** The expected hash of each key. It is null if the key is deleted, and undefined if a change got no response. */
  readonly #keys = new Map<string, string | null | undefined>()

  constructor(stats: RunStats, access: S3Access, bucket: string) {
    this.#stats = stats
    this.#client = new S3Client(access)
    this.#bucket = bucket
  }

  async begin(): Promise<void> {
    const made = await this.#client.ask('PUT', `/${this.#bucket}`)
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
    const answer = await this.#stats.timed('s3', `PUT ${key}`, () => this.#client.ask('PUT', `/${this.#bucket}/${key}`, '', body))
    if (answer?.status === 200) this.#keys.set(key, sha256(body))
    else this.#failed('PUT', key, answer)
  }
  async #delete(key: string): Promise<void> {
    this.#keys.set(key, undefined)
    const answer = await this.#stats.timed('s3', `DELETE ${key}`, () => this.#client.ask('DELETE', `/${this.#bucket}/${key}`))
    if (answer?.status === 204) this.#keys.set(key, null)
    else this.#failed('DELETE', key, answer)
  }
  async #get(key: string, expected: string): Promise<void> {
    const answer = await this.#stats.timed('s3', `GET ${key}`, () => this.#client.ask('GET', `/${this.#bucket}/${key}`))
    if (answer?.status === 200 && sha256(answer.body) !== expected)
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
      const query = `${token ? `continuation-token=${encodeURIComponent(token)}&` : ''}list-type=2&max-keys=20`
      const answer = await this.#client.ask('GET', `/${this.#bucket}`, query)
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
      const answer = await this.#client.ask('GET', `/${this.#bucket}/${key}`)
      if (hash === null ? answer?.status !== 404 : answer?.status !== 200 || sha256(answer.body) !== hash)
        this.#stats.violation(
          `reading s3 ${key} back returned ${answer?.status ?? 'no response'}, ${hash === null ? 'although it was deleted' : 'without the content that was written'}`,
        )
    }
    for (const key of listed) if (!this.#keys.has(key)) this.#stats.violation(`s3 ${key} is listed, but it was never written`)
    return checked
  }

  /** Deletes the bucket with its objects. */
  async end(): Promise<void> {
    const objects = [...this.#keys].flatMap(([key, hash]) => (hash === null ? [] : `/${this.#bucket}/${key}`))
    for (const path of [...objects, `/${this.#bucket}`]) {
      const answer = await this.#client.ask('DELETE', path)
      // A 404 can follow an attempt whose response was lost.
      if (answer?.status === 204 || answer?.status === 404) continue
      processLog.warn({ status: answer?.status }, `cannot delete the bucket ${this.#bucket}`)
      break
    }
    this.#client.close()
  }
}
