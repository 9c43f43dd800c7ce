// A gateway over pools in memory with a clock that the test moves, and restores of its bucket.
import { hash } from 'node:crypto'
import { Options, silentLogger } from '../../../../src/base/mod.ts'
import { createNodeEnv } from '../../../../src/env/node/mod.ts'
import { type Rgw, startRgw } from '../../../../src/rgw/mod.ts'
import {
  type HeaderValues,
  ignoring,
  type OpenResponse,
  S3Client,
  type S3Request,
  type SignedRequest,
  textIn,
} from '../../../../src/s3/client/mod.ts'
import { type Goal, type KeyResult, previewRestore, type RestoreRequest, restore } from '../../../../src/s3/restore/mod.ts'
import { xmlDocument } from '../../../../src/s3/xml/mod.ts'
import { MemoryRados } from '../../../support/memory-ioctx.ts'
import { ENDPOINT, env as withoutDelays } from '../s3-client/harness.ts'

export const bucket = 'bucket'
export const DAY_MS = 86_400_000
export type Intercept = (request: SignedRequest, send: () => Promise<OpenResponse>) => Promise<OpenResponse>

export const isWrite = ({ method }: SignedRequest): boolean => method !== 'GET' && method !== 'HEAD'
export const keyOf = ({ target }: SignedRequest): string => decodeURIComponent(target.split('?')[0]!.slice(bucket.length + 2))
export const requestFor = (goal: Goal, prefix = '', includesUncertain = false): RestoreRequest => ({
  bucket,
  roots: [{ key: prefix, isPrefix: true }],
  goal,
  includesUncertain,
})

export class World {
  nowMs = Date.UTC(2030, 0, 1)
  readonly clock = { now: () => this.nowMs, monotonic: () => performance.now() }
  rgw!: Rgw
  readonly client = this.clientWith()

  static async start(): Promise<World> {
    const world = new World()
    const initialUser = { uid: 'tester', displayName: 'Tester', accessKey: ENDPOINT.accessKey, secretKey: ENDPOINT.secretKey }
    const given = { host: '', port: 'none', log: silentLogger, options: new Options(), limits: { completeLingerMs: 1 } } as const
    world.rgw = await startRgw({ ...given, env: { ...createNodeEnv(), clock: world.clock }, rados: new MemoryRados(), initialUser })
    await world.send('PUT', '')
    return world
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.rgw.stop()
  }

  clientWith(intercept: Intercept = (_request, send) => send(), credentials = {}): S3Client {
    const answer = async ({ method, target, headers, body }: SignedRequest): Promise<OpenResponse> => {
      const request = { method, url: target, headers, body: body as Uint8Array, signal: new AbortController().signal }
      const response = await this.rgw.answer(request)
      return { ...response, body: ReadableStream.from([response.body]), discard() {} }
    }
    const transport = { exchange: (request: SignedRequest) => intercept(request, () => answer(request)), close() {} }
    return new S3Client({ ...withoutDelays, clock: this.clock }, { ...ENDPOINT, ...credentials }, { transport, attempts: 4 })
  }

  /** Moves the clock on. @returns the time before. */
  pass(ms = 1): number {
    this.nowMs += ms
    return this.nowMs - ms
  }

  send(method: S3Request['method'], key: string, query: S3Request['query'] = {}, body = '', headers: HeaderValues = {}) {
    return this.client.send({
      method,
      bucket,
      key,
      query,
      body,
      headers: { ...(body && { 'content-md5': hash('md5', body, 'base64') }), ...headers },
    })
  }
  async setVersioning(Status: string): Promise<void> {
    await this.send('PUT', '', { versioning: '' }, xmlDocument('VersioningConfiguration', { Status }))
  }
  /** @returns the version's ID. */
  async put(key: string, body: string, headers: HeaderValues = {}): Promise<string> {
    return (await this.send('PUT', key, {}, body, headers)).headers['x-amz-version-id'] ?? 'null'
  }
  async putParts(key: string, bodies: readonly string[], headers: HeaderValues = {}): Promise<string> {
    const request = { method: 'POST', bucket, key, query: { uploads: '' }, headers } as const
    const uploadId = textIn(await this.client.document('InitiateMultipartUploadResult', request), 'UploadId')
    const Part = []
    for (const [n, body] of bodies.entries())
      Part.push({ PartNumber: n + 1, ETag: (await this.send('PUT', key, { uploadId, partNumber: `${n + 1}` }, body)).headers['etag'] })
    const completed = await this.send('POST', key, { uploadId }, xmlDocument('CompleteMultipartUpload', { Part }))
    return completed.headers['x-amz-version-id'] ?? 'null'
  }
  /** @returns the ID of the delete marker, if there is one. */
  async remove(key: string, versionId?: string): Promise<string> {
    return (await this.send('DELETE', key, { versionId })).headers['x-amz-version-id'] ?? 'null'
  }
  /** @returns the body and the metadata `note`, or undefined if the key is deleted. */
  async read(key: string, versionId?: string): Promise<string | undefined> {
    const response = await this.send('GET', key, { versionId }).catch(ignoring('NoSuchKey'))
    return response && `${response.body}|${response.headers['x-amz-meta-note'] ?? ''}`
  }
  /** Returns the IDs of a key's versions and delete markers, newest first. */
  async versionsOf(key: string): Promise<string[]> {
    const page = await this.client.document('ListVersionsResult', { method: 'GET', bucket, query: { versions: '', prefix: key } })
    return page.children.filter((one) => textIn(one, 'Key') === key).map((one) => textIn(one, 'VersionId'))
  }

  /** Previews, or restores if there is a preview's ID. */
  async run(request: RestoreRequest, previewId?: string, client = this.client) {
    const keys: KeyResult[] = []
    const run = { client, clock: this.clock, onKey: (result: KeyResult) => void keys.push(result) }
    this.pass()
    const summary = await (previewId === undefined ? previewRestore(run, request) : restore(run, request, previewId))
    this.pass()
    return { ...summary, keys, outcomes: Object.fromEntries(keys.map(({ key, outcome }) => [key, outcome])) }
  }
  async previewAndRestore(request: RestoreRequest, client = this.client) {
    return this.run(request, (await this.run(request, undefined, client)).previewId, client)
  }
}
