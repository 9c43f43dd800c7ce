// The S3 clients of the `server` workload. Each key and each bucket has one client, so the model needs no order between clients.
import type { SimRandom } from '../../../../src/env/sim/mod.ts'
import { MIN_PART_SIZE } from '../../../../src/rgw/storage/buckets/objects/multipart.ts'
import { bytesOf, type Content, RECORD_BYTES } from './contents.ts'
import { describe, isOk, type Model, PLAIN, VERSIONED } from './model.ts'
import { type Answer, elements, type SimServer } from './server.ts'

const KEYS_PER_CLIENT = 3
const BUCKETS_PER_CLIENT = 3
const ACTIONS = ['put', 'put', 'put', 'upload', 'copy', 'copy', 'read', 'remove', 'remove']
/** A third of the sizes up to this are staged. */
export const LARGE_BYTES = 768 << 10

export class Clients {
  /** A response that has begun cannot become a 503, so it is cut off instead. */
  isOsdDown = false
  /** Whether an upload may have two parts, which take nearly half of the disk. */
  mayBeHuge = true
  readonly counts = { written: 0, multipart: 0, copied: 0, refused: 0, deleted: 0, buckets: 0 }
  readonly #server: SimServer
  readonly #model: Model
  readonly #random: SimRandom
  readonly #violation: (what: string) => void
  #contents = 0

  constructor(server: SimServer, model: Model, random: SimRandom, violation: (what: string) => void) {
    this.#server = server
    this.#model = model
    this.#random = random
    this.#violation = violation
  }

  #content(bytes: number): Content {
    return { id: ++this.#contents, size: RECORD_BYTES * Math.ceil(bytes / RECORD_BYTES) }
  }
  #anySize(): number {
    return 1 + this.#random.below(this.#random.pick([100, 10_000, 60_000, LARGE_BYTES]))
  }

  /** @returns whether the write was acknowledged. */
  async put(url: string, bytes = this.#anySize()): Promise<boolean> {
    const content = this.#content(bytes)
    const answer = await this.#server.request('PUT', url, bytesOf(content))
    this.#model.changed(url, content, answer)
    if (answer.status !== 0) this.counts[isOk(answer) ? 'written' : 'refused']++
    return isOk(answer)
  }

  /** @returns whether the deletion was acknowledged. */
  async remove(url: string): Promise<boolean> {
    const answer = await this.#server.request('DELETE', url)
    this.#model.changed(url, undefined, answer)
    if (isOk(answer)) this.counts.deleted++
    return isOk(answer)
  }

  /** A copy of an object with stripes shares them. Nothing is copied while the content of the source is unknown. */
  async #copy(source: string, url: string): Promise<void> {
    const [content, ...others] = this.#model.objects.get(source) ?? []
    if (!content || others.length > 0 || source === url) return
    const answer = await this.#server.request('PUT', url, undefined, { 'x-amz-copy-source': source })
    // A slow copy reports its failure after the status.
    const isFailed = answer.status === 200 && !answer.text.includes('<ETag>')
    this.#model.changed(url, content, isFailed ? { ...answer, status: 503 } : answer)
    if (isOk(answer) && !isFailed) this.counts.copied++
  }

  /** Sends a request again if the server dies before it answers. */
  async #insist(method: string, url: string, body?: Uint8Array): Promise<Answer> {
    const answer = await this.#server.request(method, url, body)
    return answer.status === 0 ? this.#insist(method, url, body) : answer
  }

  /** The upload continues after a crash, so its completion shows that the acknowledged parts were kept. @returns true if it succeeded. */
  async upload(
    url: string,
    size = this.#anySize() + (this.mayBeHuge && this.#random.chance(0.04) ? MIN_PART_SIZE : 0),
  ): Promise<true | undefined> {
    const content = this.#content(size)
    const bytes = bytesOf(content)
    const [uploadId] = elements((await this.#insist('POST', `${url}?uploads=`)).text, 'UploadId')
    if (!uploadId) return
    let parts = ''
    for (let at = 0, number = 1; at < bytes.length; at += MIN_PART_SIZE, number++) {
      const answer = await this.#insist('PUT', `${url}?partNumber=${number}&uploadId=${uploadId}`, bytes.subarray(at, at + MIN_PART_SIZE))
      if (answer.status === 503) return void (await this.#insist('DELETE', `${url}?uploadId=${uploadId}`))
      if (!isOk(answer)) return void this.#violation(`part ${number} of ${url} was answered with ${describe(answer)}`)
      parts += `<Part><PartNumber>${number}</PartNumber><ETag>${answer.headers['etag']}</ETag></Part>`
    }
    const body = Buffer.from(`<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>`)
    const answer = await this.#insist('POST', `${url}?uploadId=${uploadId}`, body)
    this.#model.changed(url, content, answer)
    if (!isOk(answer)) return
    this.counts.multipart++
    return true
  }

  #objectsOf(client: number, bucket: string): string[] {
    return this.#model.urlsIn(bucket).filter((url) => url.startsWith(`/${bucket}/key-${client}-`))
  }

  /** Writes, copies, reads or deletes one of a client's objects. */
  async useObject(client: number): Promise<void> {
    const random = this.#random
    const bucket = random.chance(0.3) ? VERSIONED : PLAIN
    const url = `/${bucket}/key-${client}-${random.below(KEYS_PER_CLIENT)}`
    const existing = this.#objectsOf(client, bucket)
    const action = random.pick(existing.length === 0 ? ['put', 'upload'] : ACTIONS)
    if (action === 'put') await this.put(url)
    else if (action === 'upload') await this.upload(url)
    else if (action === 'copy') await this.#copy(random.pick([...existing, ...this.#objectsOf(client, PLAIN)]), url)
    else if (action === 'remove') await this.remove(random.pick(existing))
    else {
      const failed = await this.#model.read(random.pick(existing))
      const isExpected = !failed || failed.status === 0 || failed.status === 503 || (failed.cut && this.isOsdDown)
      if (!isExpected) this.#violation(`a read was answered with ${describe(failed)}`)
    }
  }

  /** Creates one of a client's buckets and writes to it, or empties and deletes it. A bucket whose state is unknown is left for the check. */
  async useBucket(client: number): Promise<void> {
    const name = `bucket-${client}-${this.#random.below(BUCKETS_PER_CLIENT)}`
    const states = this.#model.buckets.get(name) ?? new Set([false])
    if (states.size > 1) await this.#server.request('HEAD', `/${name}`)
    else if (states.has(true)) await this.removeBucket(name)
    else if (await this.createBucket(name)) for (let n = this.#random.below(4); n > 0; n--) await this.put(`/${name}/key-${n}`, 100)
  }

  async createBucket(name: string): Promise<boolean> {
    const answer = await this.#server.request('PUT', `/${name}`)
    this.#model.bucketChanged(name, true, answer)
    if (isOk(answer)) this.counts.buckets++
    return isOk(answer)
  }

  /** An emptied bucket can be deleted at once, even right after a crash. */
  async removeBucket(name: string): Promise<void> {
    for (const url of this.#model.urlsIn(name)) if (!(await this.remove(url))) return
    this.#model.bucketChanged(name, false, await this.#server.request('DELETE', `/${name}`))
  }

  /** Aborts the listed uploads, each of which must exist. */
  async abortUploads(bucket: string): Promise<void> {
    for (const upload of elements((await this.#server.request('GET', `/${bucket}?uploads=`)).text, 'Upload')) {
      const url = `/${bucket}/${elements(upload, 'Key')}?uploadId=${elements(upload, 'UploadId')}`
      for (const method of ['GET', 'DELETE']) {
        const answer = await this.#server.request(method, url)
        if (!isOk(answer)) this.#violation(`the upload is listed, but ${method} ${url} was answered with ${describe(answer)}`)
      }
    }
  }
}
