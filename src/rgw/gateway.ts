// One request from its head to its answer, without sockets: who sent it, what it asks for, the answer or the error document.

import type { Options } from '../base/mod.ts'
import type { Policy } from './access/policy.ts'
import type { Requester } from './access/principals.ts'
import type { Bucket } from './bucket/layout.ts'
import { S3Error, s3ErrorOf } from './errors.ts'
import type { FaultPoint } from './faults.ts'
import { errorOf, isServiceCall, readParams } from './identity/call.ts'
import { type Holder, holderOf, tokenOf } from './identity/holder.ts'
import { STS, serveCall } from './identity/service.ts'
import type { LogGatherer } from './logs/gatherer.ts'
import type { MasterKeys } from './master-keys.ts'
import { formClaim } from './post/claim.ts'
import { readForm } from './post/form.ts'
import { formUpload, isForm } from './post/upload.ts'
import {
  bucketOfHost,
  headersOfSignedUrl,
  isBucketName,
  isContainerName,
  KEY_MAX_BYTES,
  type ParsedRequest,
  type Peer,
  parseRequest,
  Query,
  type WireRequest,
} from './request.ts'
import type { CallAccess } from './s3/access.ts'
import { corsHeaders, preflight } from './s3/cors.ts'
import { logCall } from './s3/log-record.ts'
import { type Route, route } from './s3/mod.ts'
import { operationName } from './s3/names.ts'
import { protocolOf, type S3Call, type S3Response } from './s3/operation.ts'
import { isCharged } from './s3/request-payment.ts'
import { serveWebsite, siteBucketOf } from './s3/website-endpoint.ts'
import { parseClaim, SigningKeys, unsigned, verifySignature } from './sigv4/authenticate.ts'
import { parseClaimV2, verifySignatureV2 } from './sigv4/version-2.ts'
import type { Store } from './store.ts'
import { isForSwift, mayBeForSwift } from './swift/paths.ts'
import { boundTo, isOfForeignPage } from './unsigned.ts'
import { anonymous, requesterOf } from './users.ts'
import { xmlDocument } from './xml.ts'

export interface GatewayOptions {
  readonly store: Store
  readonly keys: MasterKeys
  readonly logs: LogGatherer
  readonly region: string
  /** Host names below which a first label is a bucket. */
  readonly domains: readonly string[]
  readonly options: Options
  /** Reads what providers of web identities say of themselves. */
  readonly fetchJson: (url: string) => Promise<unknown>
  /** The access key of whoever requests without a signature are taken for; undefined: they are nobody's. */
  readonly unsigned?: string | undefined
  /** Set: that holds in these buckets alone. */
  readonly unsignedIn?: readonly string[] | undefined
  readonly faults: FaultPoint
}

export interface Answer {
  readonly response: Promise<S3Response>
  /** The shell may keep the client's patience up meanwhile. */
  readonly slow: boolean
}

/** What a request asks for, and who asks. */
type Asked = Route & Pick<S3Call, 'user' | 'verified' | 'headers' | 'key' | 'query' | 'body'> & { readonly requester: Requester }

/** What the HTTP shell talks to. */
export interface Handler {
  handle(wire: WireRequest): Promise<Answer>
}

const nobody: Holder = { user: anonymous, requester: requesterOf(anonymous), secret: '' }

export class Gateway implements Handler {
  readonly #options: GatewayOptions
  readonly #unsignedBound: Policy | undefined
  readonly #signingKeys = new SigningKeys()

  constructor(options: GatewayOptions) {
    this.#options = options
    this.#unsignedBound = options.unsignedIn?.length ? boundTo(options.unsignedIn) : undefined
  }

  /** @throws S3Error before an operation was chosen; afterwards `response` rejects. */
  async handle(wire: WireRequest): Promise<Answer> {
    const { store, keys, logs, region, domains, options, faults } = this.#options
    const parsed = parseRequest(wire, domains)
    const site = siteOf(parsed, domains)
    const request = site === undefined ? parsed : { ...parsed, bucket: site }
    if (mayBeForSwift(request) && (await isForSwift(request, domains, store))) {
      const { serveSwift } = await import('./swift/mod.ts')
      return { response: serveSwift(this.#options, request, { ...wire, peer: peerOf(wire, request, options) }), slow: false }
    }
    if (request.headers.has('origin') || wire.method === 'OPTIONS') {
      const call = { ...request, bucket: await this.#bucketOf(request), openToAll: this.#isOpenToPages }
      if (wire.method === 'OPTIONS') return { response: Promise.resolve(preflight(call)), slow: false }
      wire.addHeaders(corsHeaders(call))
    }
    if (isServiceCall(request)) return { response: this.#serveForm(request, wire), slow: false }
    const { bucket } = request
    const { operation, action, slow, ...asked } = await (site !== undefined
      ? this.#readVisit(request, wire)
      : isForm(request)
        ? this.#readForm(request, wire)
        : this.#readRequest(request, wire))
    // Swift makes buckets with names that S3 would refuse.
    if (bucket !== '' && !isBucketName(bucket) && !(await this.#bucketOf(request)))
      throw new S3Error('InvalidBucketName', undefined, { BucketName: bucket })
    const keyBytes = Buffer.byteLength(asked.key)
    if (keyBytes > KEY_MAX_BYTES) {
      throw new S3Error('KeyTooLongError', undefined, { Size: String(keyBytes), MaxSizeAllowed: String(KEY_MAX_BYTES) })
    }
    const { id, method, signal } = wire
    const { rawPath } = request
    const access: CallAccess = {
      requester: asked.requester,
      action,
      peer: peerOf(wire, request, options),
      decided: false,
      bucket: undefined,
    }
    const call = { id, method, rawPath, bucket, access, signal, store, keys, logs, region, options, ...asked }
    const startedMs = store.context.env.clock.now()
    const work = (): Promise<S3Response> =>
      operation(call).then((answer) => {
        if (!access.decided) throw new Error(`nobody has decided on ${action}`)
        return answer
      })
    const answered = faults.isIdle ? work() : faults.answer({ ...call, operation: operationName(call) }, work)
    const door = site === undefined ? 'REST' : 'WEBSITE'
    const response = answered.then(
      (answer) => {
        if (access.bucket && isCharged(call, access.bucket)) wire.addHeaders({ 'x-amz-request-charged': 'requester' })
        logCall(call, door, startedMs, answer)
        return answer
      },
      (error: unknown) => {
        // Its index is gone: what was remembered of the bucket is no longer so.
        if (error instanceof S3Error && error.code === 'NoSuchBucket') store.buckets.forget(bucket)
        logCall(call, door, startedMs, s3ErrorOf(error))
        throw error
      },
    )
    response.catch(() => {})
    return { response, slow }
  }

  async #readRequest(request: ParsedRequest, { method, body }: WireRequest): Promise<Asked> {
    const { bucket, key } = request
    const query = new Query(request.query)
    const { user, requester, verified, headers } = await this.#authenticate(request)
    return { user, requester, verified, headers, key, query, body, ...route(method, bucket, key, query, headers) }
  }

  async #readVisit(request: ParsedRequest, { body }: WireRequest): Promise<Asked> {
    const visitor = await this.#authenticate(request)
    return {
      ...visitor,
      key: request.key,
      query: new Query(request.query),
      body,
      operation: serveWebsite,
      action: 's3:GetObject',
      slow: false,
    }
  }

  /** A browser's upload: the form brings its own signature, and is a PUT from there on. */
  async #readForm(request: ParsedRequest, wire: WireRequest): Promise<Asked> {
    const form = await readForm(wire.body, request.headers.get('content-type') ?? '')
    const claim = formClaim(form.fields)
    const { store } = this.#options
    const signer = claim && (await holderOf(store, claim.accessKey, form.fields.get('x-amz-security-token')))
    const { user, requester, secret } = signer ?? (await this.#unsigned(request))
    claim?.verify(secret, this.#signingKeys)
    const { key, headers, body, answer } = formUpload(request, form, store.context.env.clock.now(), protocolOf(request.headers, wire.peer))
    const query = new Query([])
    const { operation, ...how } = route('PUT', request.bucket, key, query, headers)
    const verified = unsigned(claim?.accessKey ?? '')
    return { ...how, user, requester, verified, headers, key, query, body, operation: async (call) => answer(await operation(call)) }
  }

  /** Where requests need no signature, a page from anywhere could do everything that its reader can. */
  get #isOpenToPages(): boolean {
    return this.#options.options.get('rgw_cors_any_origin') && this.#options.unsigned === undefined
  }
  async #unsigned(request: ParsedRequest): Promise<Holder> {
    const { store, unsigned, unsignedIn, domains } = this.#options
    if (unsigned === undefined || unsignedIn?.includes(request.bucket) === false) return nobody
    const { headers } = request
    const rules =
      headers.has('origin') && !headers.has('access-control-request-method')
        ? corsHeaders({ ...request, bucket: await this.#bucketOf(request), openToAll: false })
        : {}
    if (isOfForeignPage(headers, domains, (rules['access-control-allow-origin'] ?? '*') !== '*')) return nobody
    const holder = await holderOf(store, unsigned, undefined)
    return this.#unsignedBound ? { ...holder, requester: { ...holder.requester, sessionPolicies: [this.#unsignedBound] } } : holder
  }

  /** Undefined where it is not there, or has no right name: such a request has an answer too. */
  async #bucketOf({ bucket }: ParsedRequest): Promise<Bucket | undefined> {
    return isContainerName(bucket) ? this.#options.store.buckets.find(bucket) : undefined
  }

  async #authenticate(request: ParsedRequest): Promise<Pick<Asked, 'user' | 'requester' | 'verified' | 'headers'>> {
    const { store } = this.#options
    const nowMs = store.context.env.clock.now()
    const old = parseClaimV2(request, nowMs)
    if (old) {
      const { user, requester, secret } = await holderOf(store, old.accessKey, tokenOf(request))
      // A version 2 signature covers metadata in the query as if it came in headers.
      const headers = old.presigned ? headersOfSignedUrl(request) : request.headers
      const hosted = bucketOfHost(headers.get('host') ?? '', this.#options.domains) !== undefined
      verifySignatureV2({ ...request, headers }, old, secret, hosted)
      return { user, requester, verified: unsigned(old.accessKey), headers }
    }
    const claim = parseClaim(request, nowMs)
    if (!claim) {
      const { user, requester } = await this.#unsigned(request)
      const verified = unsigned('', request.headers.get('x-amz-content-sha256'))
      return { user, requester, verified, headers: request.headers }
    }
    const { user, requester, secret } = await holderOf(store, claim.accessKey, tokenOf(request))
    const verified = verifySignature(request, claim, this.#signingKeys.get(claim.accessKey, secret, claim.scope))
    return { user, requester, verified, headers: claim.presigned ? headersOfSignedUrl(request) : request.headers }
  }

  /** A call of IAM or STS. */
  async #serveForm(request: ParsedRequest, wire: WireRequest): Promise<S3Response> {
    const { store } = this.#options
    const { id } = wire
    let holder = nobody
    let params: ReadonlyMap<string, string>
    try {
      const { text, hash } = await readParams(wire.body)
      params = new Map(new URLSearchParams(text))
      const claim = parseClaim(request, store.context.env.clock.now(), hash)
      if (claim) {
        const found = await holderOf(store, claim.accessKey, tokenOf(request))
        verifySignature(request, claim, this.#signingKeys.get(claim.accessKey, found.secret, claim.scope))
        if (claim.payloadHash !== hash) throw new S3Error('XAmzContentSHA256Mismatch')
        holder = found
      }
    } catch (error) {
      return errorOf(error, STS, id)
    }
    return serveCall({ id, params, store, fetchJson: this.#options.fetchJson, ...holder })
  }
}

/** The bucket whose website a request visits. Who signs means a bucket that has all those labels in its name. */
function siteOf({ bucket, headers, query }: ParsedRequest, domains: readonly string[]): string | undefined {
  const site = headers.has('authorization') ? undefined : siteBucketOf(bucket)
  if (site === undefined || query.some(([name]) => /^(x-amz-credential|awsaccesskeyid)$/i.test(name))) return undefined
  return bucketOfHost(headers.get('host') ?? '', domains) === undefined ? undefined : site
}

/** A header of a proxy counts where the options say so: anybody can send one. */
function peerOf({ peer }: WireRequest, { headers }: ParsedRequest, options: Options): Peer {
  const forwarded = options.get('rgw_remote_addr_param') === 'HTTP_X_FORWARDED_FOR' ? headers.get('x-forwarded-for') : undefined
  const https = headers.get('x-forwarded-proto') === 'https' || /(^|[;,]\s*)proto="?https\b/i.test(headers.get('forwarded') ?? '')
  return {
    address: forwarded?.split(',')[0]?.trim() || peer.address,
    secure: peer.secure || (https && options.get('rgw_trust_forwarded_https')),
  }
}

/** The error document; a HEAD gets its status alone. */
export function errorResponse(error: unknown, wire: Pick<WireRequest, 'id' | 'method' | 'url'>): S3Response {
  const { code, status, message, fields, headers } = s3ErrorOf(error)
  if (wire.method === 'HEAD' || status === 304) return { status, headers }
  const resource = wire.url.split('?')[0] ?? ''
  const body = xmlDocument(
    'Error',
    { Code: code, Message: message, ...fields, Resource: resource, RequestId: wire.id, HostId: wire.id },
    '',
  )
  return {
    status,
    body,
    headers: code === 'InvalidRange' ? { 'content-range': `bytes */${fields['ActualObjectSize'] ?? '*'}` } : headers,
  }
}
