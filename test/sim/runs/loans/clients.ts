// The S3 clients of the `loans` workload. Each key has one writer. A download must return one content that its key had while it ran.
import assert from 'node:assert/strict'
import { fromUtf8 } from '../../../../src/base/mod.ts'
import type { Env } from '../../../../src/env/mod.ts'
import type { SimRandom } from '../../../../src/env/sim/mod.ts'
import { uploadOfBytes } from '../../../../src/rgw/http/verified-body.ts'
import type { Rgw } from '../../../../src/rgw/mod.ts'
import { MIN_PART_SIZE } from '../../../../src/rgw/storage/buckets/objects/multipart.ts'
import { signedHeaders } from '../../../bench/s3-sign.ts'
import { stamped } from '../../../support/bytes.ts'
import { describe, isOk } from '../server/model.ts'
import { type Answer, elements, KEYS } from '../server/server.ts'

export const BUCKET = 'large'
export const KEY_COUNT = 3
const STAGED_BYTES_MIN = 512 << 10

interface Key {
  /** The contents in order, including a change in flight. Undefined: the object is deleted. */
  readonly history: (Buffer | undefined)[]
  /** The index of the last acknowledged content. */
  acknowledged: number
}

export class Clients {
  readonly counts = { put: 0, multipart: 0, trickled: 0, abandoned: 0, refused: 0, deleted: 0, read: 0, outlasted: 0, cut: 0 }
  /** Only a request that overlaps the death of an OSD may fail. */
  osdDeaths = 0
  readonly #rgw: Rgw
  readonly #env: Env
  readonly #random: SimRandom
  readonly #keys = Array.from({ length: KEY_COUNT }, (): Key => ({ history: [undefined], acknowledged: 0 }))
  #contents = 0

  constructor(rgw: Rgw, env: Env, random: SimRandom) {
    this.#rgw = rgw
    this.#env = env
    this.#random = random
  }

  async request(method: string, url: string, body: Uint8Array = new Uint8Array(0), more = {}): Promise<Answer> {
    const headers = { ...signedHeaders(KEYS, method, url, new Date(this.#env.clock.now())), 'content-length': String(body.length), ...more }
    const response = await this.#rgw.answer({ method, url, headers, body, signal: new AbortController().signal })
    return { ...response, text: response.headers['content-type'] === 'application/xml' ? fromUtf8(response.body) : '' }
  }

  /** A change that fails must store nothing. */
  async change(n: number, kind = this.#random.pick(['put', 'put', 'multipart', 'trickled', 'trickled', 'abandoned', 'deleted'] as const)) {
    const [key, url, deaths] = [this.#keys[n] as Key, `/${BUCKET}/${n}`, this.osdDeaths]
    const firstPart = kind === 'multipart' && this.#random.chance(0.1) ? MIN_PART_SIZE : 0
    const data = stamped(++this.#contents, firstPart + STAGED_BYTES_MIN + this.#random.below(this.#random.pick([1, 100_000, 900_000])))
    if (kind !== 'abandoned') key.history.push(kind === 'deleted' ? undefined : data)
    const isStored = await {
      put: () => this.request('PUT', url, data).then(isAccepted),
      multipart: () => this.#putInParts(url, data).then(isAccepted),
      trickled: () => this.#trickle(n, data, data.length),
      abandoned: () => this.#trickle(n, data, this.#random.below(data.length)),
      deleted: () => this.request('DELETE', url).then(isAccepted),
    }[kind]()
    if (!isStored && kind !== 'abandoned') {
      assert(this.osdDeaths > deaths, `a change (${kind}) of ${url} failed although no OSD died`)
      key.history.pop()
      this.counts.refused++
    } else this.counts[kind]++
    key.acknowledged = key.history.length - 1
  }

  async #putInParts(url: string, data: Buffer): Promise<Answer> {
    const [uploadId] = elements((await this.request('POST', `${url}?uploads=`)).text, 'UploadId')
    let parts = ''
    for (let at = 0, number = 1; at < data.length; at += MIN_PART_SIZE, number++) {
      const answer = await this.request('PUT', `${url}?partNumber=${number}&uploadId=${uploadId}`, data.subarray(at, at + MIN_PART_SIZE))
      if (!isOk(answer)) return answer
      parts += `<Part><PartNumber>${number}</PartNumber><ETag>${answer.headers['etag']}</ETag></Part>`
    }
    return this.request('POST', `${url}?uploadId=${uploadId}`, Buffer.from(`<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>`))
  }

  /** Uploads the bytes before `end` with pauses. It calls the gateway's store, because an in-process request has its whole body at once. */
  async #trickle(n: number, data: Buffer, end: number): Promise<boolean> {
    const { buckets, objects } = this.#rgw.store
    let at = 0
    const next = async (): Promise<Uint8Array | undefined> => {
      await new Promise<void>((resolve) => this.#env.timers.after(this.#random.chance(0.04) ? 11_000 : this.#random.below(400), resolve))
      const chunk = data.subarray(at, Math.min(end, at + 1 + this.#random.below(300_000)))
      at += chunk.length
      return chunk.length > 0 ? chunk : undefined
    }
    const bucket = await buckets.get(BUCKET)
    return objects.put(bucket, String(n), { ...uploadOfBytes(data), next }, { metadata: {}, owner: bucket.owner }).then(
      () => true,
      (error) => (error.code === 'EAGAIN' || error.code === 'IncompleteBody' ? false : Promise.reject(error)),
    )
  }

  async read(n: number, isRanged = this.#random.chance(0.6)): Promise<void> {
    const key = this.#keys[n] as Key
    const [oldest, deaths] = [key.acknowledged, this.osdDeaths]
    const from = isRanged ? this.#random.below(STAGED_BYTES_MIN / 2) : 0
    const to = isRanged ? from + 1 + this.#random.below(1 << 20) : undefined
    const suffix = to && to % 3 === 0 ? to - from : undefined
    const range = suffix ? `bytes=-${suffix}` : to && `bytes=${from}-${to - 1}`
    const answer = await this.request('GET', `/${BUCKET}/${n}`, undefined, range ? { range } : {})
    const { status, body, cut } = answer
    const wanted = (data: Buffer): Buffer => (suffix ? data.subarray(-suffix) : data.subarray(from, to))
    const matches = (data: Buffer | undefined): boolean =>
      data
        ? status < 300 &&
          wanted(data)
            .subarray(0, cut ? body.length : undefined)
            .equals(body)
        : status === 404
    const found = key.history.findLastIndex(matches)
    assert(found >= oldest, `a read of key ${n} from ${from} got ${describe(answer)}, with ${found < 0 ? 'wrong' : 'stale'} content`)
    assert(!cut || (this.osdDeaths > deaths && key.history.length - 1 > oldest), `a download of key ${n} was cut off`)
    this.counts[cut ? 'cut' : status < 300 && found < key.acknowledged ? 'outlasted' : 'read']++
  }
}

function isAccepted(answer: Answer): boolean {
  assert(isOk(answer) || answer.status === 503, `a change was answered with ${describe(answer)}`)
  return isOk(answer)
}
