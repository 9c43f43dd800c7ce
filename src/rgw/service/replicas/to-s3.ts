// Sends versions to any S3 server with ordinary requests. The server assigns new version IDs.

import { type CreatingRequest, etagIn, type HeaderValues, ignoring, type SentData, sendVersion } from '../../../s3/client/mod.ts'
import type { Lock } from '../../storage/buckets/locks.ts'
import { headersOf, type Outgoing, payloadOf, type Sender, SSE } from './outgoing.ts'
import { Refusal } from './refusals.ts'
import type { RemoteBucket } from './remote-bucket.ts'

/** The names, or their beginnings, of the headers that never change after an upload. */
const METADATA =
  'x-amz-meta- x-amz-website- content-type content-disposition content-encoding content-language cache-control expires'.split(' ')

export class S3Sender implements Sender {
  readonly keepsOrder = false
  readonly reader: RemoteBucket
  readonly #isMinio: boolean
  readonly #now: () => number

  constructor(bucket: RemoteBucket, isMinio: boolean, now: () => number) {
    this.reader = bucket
    this.#isMinio = isMinio
    this.#now = now
  }

  get hidesKeys(): boolean {
    return this.#isMinio
  }

  close(): void {
    this.reader.client.close()
  }

  async copy(outgoing: Outgoing): Promise<string> {
    const { key, opened, version, state } = outgoing
    if (this.#isMinio && key.startsWith('/')) throw new Refusal('MinIO would store it under the key without the first slash')
    if (!opened) {
      const { headers } = await this.reader.send('DELETE', key, {}, this.#replicaHeaders())
      // MinIO creates no marker for a key that has no version.
      if (headers['x-amz-version-id'] === undefined) await this.reader.checkBucket()
      return headers['x-amz-version-id'] === undefined ? '' : idIn(outgoing, headers)
    }
    const { mode, until, hold } = this.#lockValues(version.lock)
    const headers = {
      ...headersOf(opened.head, state),
      ...this.#replicaHeaders(),
      ...(mode && { 'x-amz-object-lock-mode': mode, 'x-amz-object-lock-retain-until-date': until }),
      ...(hold && { 'x-amz-object-lock-legal-hold': hold }),
    }
    return sendVersion(this.reader.client, {
      target: this.reader.target(key),
      headers,
      size: opened.head.size,
      partSizes: opened.parts.length > 0 ? opened.parts.map((part) => part.size ?? 0) : undefined,
      payload: (from, to) => payloadOf(to - from, () => outgoing.read(from, to)),
      checkPart(begun, part) {
        // MinIO confirms the encryption only for the parts.
        if (isDowngraded(headers, begun) && isDowngraded(headers, part)) throw downgrade()
      },
      create: (request, sent) => this.#create(outgoing, request, sent),
    })
  }

  async findCopy({ key, opened, state }: Outgoing): Promise<string | undefined> {
    const { headers } = (await this.reader.send('HEAD', key, {}).catch(ignoring('NoSuchKey'))) ?? {}
    if (!opened || headers?.['etag'] !== `"${opened.head.etag}"`) return undefined
    const own = headersOf(opened.head, state)
    const names = Object.keys({ ...own, ...headers }).filter((name) => METADATA.some((start) => name.startsWith(start)))
    const isSame = names.every((name) => own[name] === headers[name]) && !isDowngraded(own, headers)
    return isSame ? headers['x-amz-version-id'] : undefined
  }

  async update({ key, opened, version, state: { remoteId: versionId } }: Outgoing): Promise<void> {
    const bucket = this.reader
    if (!versionId) return
    // A delete marker has nothing to update. S3 answers MethodNotAllowed if the marker exists.
    if (!opened) return void (await bucket.send('GET', key, { versionId }).then(notAMarker, ignoring('MethodNotAllowed')))
    const Tag = opened.head.metadata?.tags?.map(({ name, value }) => ({ Key: name ?? '', Value: value ?? '' })) ?? []
    if (Tag.length > 0) await bucket.put(key, versionId, 'tagging', 'Tagging', { TagSet: { Tag } })
    else await bucket.send('DELETE', key, { tagging: '', versionId })
    const { mode, until, hold } = this.#lockValues(version.lock)
    if (hold) await bucket.put(key, versionId, 'legal-hold', 'LegalHold', { Status: hold })
    if (mode) await bucket.put(key, versionId, 'retention', 'Retention', { Mode: mode, RetainUntilDate: until })
  }

  /** The server does not know which of its markers are replicas, and its null version can be an object by now. */
  async removeMarker(key: string, versionId: string, isOwn: boolean): Promise<void> {
    if (!isOwn || versionId === 'null') return
    await this.reader.send('DELETE', key, { versionId }, this.#replicaHeaders()).catch(ignoring('NoSuchKey', 'NoSuchVersion'))
  }

  /** @returns the ID of the new version. */
  async #create(outgoing: Outgoing, { method, query = {}, headers: asked = {}, body }: CreatingRequest, sent: SentData): Promise<string> {
    const { key } = outgoing
    const response = await this.reader.send(method, key, query, { ...asked, ...this.#replicaHeaders() }, body)
    const { headers } = response
    const versionId = idIn(outgoing, headers)
    if (isDowngraded(asked, headers)) {
      await this.reader.send('DELETE', key, { versionId }).catch(ignoring('AccessDenied'))
      throw downgrade()
    }
    await this.reader.confirm(key, sent, { versionId: headers['x-amz-version-id'], etag: etagIn(response), headers })
    return versionId
  }

  /** S3 refuses a retention that has already ended. */
  #lockValues(lock: Lock | null | undefined): { mode: string; until: string; hold: string } {
    const untilMs = lock?.retainUntilMs ?? 0
    return {
      mode: untilMs > this.#now() ? (lock?.mode ?? '') : '',
      until: new Date(untilMs).toISOString(),
      hold: lock?.legalHold ? 'ON' : lock?.holdOff ? 'OFF' : '',
    }
  }

  /** MinIO does not replicate such a version onward. */
  #replicaHeaders(): HeaderValues {
    return this.#isMinio ? { 'x-amz-replication-status': 'REPLICA' } : {}
  }
}

/** Without versioning, each further version would overwrite the previous one, so the queue waits. */
function idIn({ key }: Outgoing, headers: HeaderValues): string {
  const id = headers['x-amz-version-id'] ?? 'null'
  // MinIO keeps no versions of a folder, even in a bucket with versioning.
  if (id === 'null' && key.endsWith('/')) return id
  if (id === 'null' || id.length > 1024) throw new Error('the destination returned no usable version ID; enable versioning on its bucket')
  return id
}

function notAMarker(): never {
  throw new Error('the destination returned data for a delete marker')
}

const isDowngraded = (asked: HeaderValues, got: HeaderValues): boolean => asked[SSE] !== undefined && got[SSE] !== asked[SSE]
const downgrade = (): Refusal => new Refusal('the destination did not confirm the server-side encryption of the object')
