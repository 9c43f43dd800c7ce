// What the server has promised. An object or a bucket has one possible state after an acknowledged change, and several after a change whose
// outcome is unknown, until a read decides.
import { bytesOf, type Content, idOf } from './contents.ts'
import { type Answer, elements, type SimServer } from './server.ts'

export const PLAIN = 'plain'
export const VERSIONED = 'versioned'

export const isOk = ({ status, cut }: Answer): boolean => status >= 200 && status < 300 && !cut
export const describe = ({ status, cut, text }: Answer): string => `${status}${cut ? ' (cut off)' : ''} ${elements(text, 'Message')}`

export class Model {
  /** The possible contents by URL, which includes the version in the versioned bucket. Undefined: the object does not exist. */
  readonly objects = new Map<string, Set<Content | undefined>>()
  /** Whether each bucket may exist, and may not exist. */
  readonly buckets = new Map<string, Set<boolean>>()
  /** The contents of versions that may have been written, although no answer gave their version IDs. */
  readonly unanswered = new Map<number, Content>()
  readonly #server: SimServer
  readonly #violation: (what: string) => void

  constructor(server: SimServer, violation: (what: string) => void) {
    this.#server = server
    this.#violation = violation
  }

  /** A change may succeed, be cut off by a crash, or be refused with 503. */
  #expect(what: string, answer: Answer): void {
    if (!isOk(answer) && answer.status !== 0 && answer.status !== 503) this.#violation(`${what} was answered with ${describe(answer)}`)
  }

  /** Records the answer to a write, or to a deletion if there is no content. */
  changed(url: string, content: Content | undefined, answer: Answer): void {
    this.#expect(`the ${content ? 'write' : 'deletion'} of ${url}`, answer)
    if (content && url.startsWith(`/${VERSIONED}/`)) {
      if (isOk(answer)) this.objects.set(`${url}?versionId=${answer.headers['x-amz-version-id']}`, new Set([content]))
      else this.unanswered.set(content.id, content)
    } else if (!isOk(answer)) this.objects.set(url, new Set([...(this.objects.get(url) ?? [undefined]), content]))
    else this.objects.set(url, new Set([content]))
  }
  bucketChanged(name: string, exists: boolean, answer: Answer): void {
    this.#expect(`the ${exists ? 'creation' : 'deletion'} of bucket ${name}`, answer)
    this.buckets.set(name, new Set(isOk(answer) ? [exists] : [true, false]))
    if (!exists) for (const url of this.urlsIn(name)) this.objects.delete(url)
  }

  /** Returns the objects of a bucket that may exist. */
  urlsIn(bucket: string): string[] {
    return [...this.objects].filter(([url, states]) => url.startsWith(`/${bucket}/`) && [...states].some(Boolean)).map(([url]) => url)
  }

  /** Reads an object, and checks every byte that is served. @returns the answer if the read failed. */
  async read(url: string): Promise<Answer | undefined> {
    const states = [...(this.objects.get(url) ?? [undefined])]
    const answer = await this.#server.request('GET', url)
    if (answer.status !== 200 && answer.status !== 404) return answer
    const body = answer.status === 200 ? answer.body : undefined
    const matches = (content: Content | undefined): boolean =>
      content && body
        ? bytesOf(content)
            .subarray(0, answer.cut ? body.length : undefined)
            .equals(body)
        : !content && !body
    const found = states.filter(matches)
    if (found.length === 0) {
      const served = body ? `${body.length} bytes of content ${idOf(body)}` : 'missing'
      this.#violation(`${url} is ${served}, but should be one of ${JSON.stringify(states)}`)
    } else this.objects.set(url, new Set(found))
    return answer.cut ? answer : undefined
  }

  async #list(url: string): Promise<string> {
    const answer = await this.#server.request('GET', url)
    if (!isOk(answer)) this.#violation(`GET ${url} was answered with ${describe(answer)}`)
    return answer.text
  }

  /** Checks that a bucket is listed if and only if it exists, and that no acknowledged creation or deletion is lost. */
  async checkBuckets(): Promise<void> {
    const listed = elements(await this.#list('/'), 'Name')
    for (const name of new Set([...listed, ...this.buckets.keys()])) {
      const { status } = await this.#server.request('HEAD', `/${name}`)
      const isListed = listed.includes(name)
      if (status !== (isListed ? 200 : 404)) this.#violation(`bucket ${name} is ${isListed ? '' : 'not '}listed, but HEAD gets ${status}`)
      if (!this.buckets.get(name)?.has(isListed)) this.#violation(`bucket ${name} ${isListed ? 'is back' : 'is lost'}`)
      this.buckets.set(name, new Set([isListed]))
    }
  }

  /** Reads every object, and compares the listings with the results. @returns the reads that failed. */
  async checkObjects(): Promise<Map<string, Answer>> {
    const versions = elements(await this.#list(`/${VERSIONED}?versions=`), 'Version').map(
      (entry) => `/${VERSIONED}/${elements(entry, 'Key')}?versionId=${elements(entry, 'VersionId')}`,
    )
    for (const url of versions) if (!this.objects.has(url)) this.objects.set(url, new Set(this.unanswered.values()))
    this.unanswered.clear()
    const failed = new Map<string, Answer>()
    for (const url of this.objects.keys()) {
      const answer = await this.read(url)
      if (answer) failed.set(url, answer)
    }
    const plain = elements(await this.#list(`/${PLAIN}`), 'Key').map((key) => `/${PLAIN}/${key}`)
    for (const [bucket, listed] of [[PLAIN, plain] as const, [VERSIONED, versions] as const]) {
      const existing = this.urlsIn(bucket)
      if (existing.sort().join() !== listed.sort().join()) this.#violation(`bucket ${bucket} lists [${listed}], but has [${existing}]`)
    }
    for (const [url, states] of this.objects) if (![...states].some(Boolean)) this.objects.delete(url)
    return failed
  }
}
