// Decides to which host a request goes, and for which region it is signed. A server's answer can change the region, but it never names
// the host: requests go only to the user's server, to a bucket's name below it, or to AWS's own endpoint for a region.
import { SepiolaError } from '../../base/mod.ts'
import { type ErrorFields, isRegion } from './errors.ts'
import type { S3Endpoint, S3Response } from './types.ts'

export const DEFAULT_REGION = 'us-east-1'
const AWS_DOMAINS = ['amazonaws.com', 'amazonaws.com.cn']
/** The endpoints of the other services whose users know a bucket as BUCKET.ENDPOINT. A `*` stands for one label, such as a region. */
const HOSTING_ENDPOINTS = [
  'storage.googleapis.com',
  '*.digitaloceanspaces.com',
  '*.aliyuncs.com',
  '*.your-objectstorage.com',
  '*.linodeobjects.com',
  's3.*.backblazeb2.com',
  's3.*.scw.cloud',
  's3.wasabisys.com',
  's3.*.wasabisys.com',
  // An account's ID, and then a jurisdiction. The first endpoint that matches counts.
  '*.eu.r2.cloudflarestorage.com',
  '*.fedramp.r2.cloudflarestorage.com',
  '*.r2.cloudflarestorage.com',
].map((endpoint) => endpoint.split('.'))
/** The codes with which Alibaba's, Tencent's and Huawei's servers refuse a bucket in the path. */
const NEEDS_VIRTUAL_HOST = ['SecondLevelDomainForbidden', 'PathStyleDomainForbidden', 'VirtualHostDomainRequired']

/** @throws SepiolaError EINVAL unless the text is the origin of an HTTP or HTTPS server. */
export function parseEndpointUrl(text: string): URL {
  const url = URL.parse(text)
  // The message must not repeat a password.
  if (url?.username || url?.password) throw new SepiolaError('EINVAL', 'an S3 endpoint must not contain credentials')
  if (!url || !/^https?:$/.test(url.protocol) || url.pathname !== '/' || url.search || url.hash)
    throw new SepiolaError('EINVAL', `invalid S3 endpoint '${text}': expected http://HOST[:PORT] or https://HOST[:PORT]`)
  return url
}

const labelsBelow = (hostname: string, domain: string): string[] =>
  hostname.endsWith(`.${domain}`) ? hostname.slice(0, -domain.length - 1).split('.') : []

interface AwsHost {
  /** '' for an endpoint. */
  readonly bucket: string
  /** Undefined for the global endpoint. */
  readonly region: string | undefined
  /** Returns the same kind of endpoint in a region. */
  inRegion(region: string): string
}

/** Parses [BUCKET.]s3[-fips][.dualstack][.REGION].DOMAIN, and the older [BUCKET.]s3-REGION.DOMAIN. */
function parseAwsHost(hostname: string): AwsHost | undefined {
  const domain = AWS_DOMAINS.find((one) => hostname.endsWith(`.${one}`)) ?? ''
  const labels = labelsBelow(hostname, domain)
  const [, dashed, named] = /^(s3-)?([a-z]{2}(?:-[a-z]{3,12}){1,2}-\d{1,2})$/.exec(labels.at(-1) ?? '') ?? []
  if (named) labels.splice(-1, 1, ...(dashed ? ['s3'] : []))
  const kind = labels.splice(labels.at(-1) === 'dualstack' ? -2 : -1)
  if (kind[0] !== 's3' && kind[0] !== 's3-fips') return undefined
  return { bucket: labels.join('.'), region: named, inRegion: (region) => [...kind, region, domain].join('.') }
}

/** Splits a URL such as https://BUCKET.s3.REGION.amazonaws.com. @returns undefined if the host is not known to name a bucket. */
export function bucketInHost({ protocol, host, hostname }: URL): { origin: string; bucket: string } | undefined {
  const labels = hostname.split('.')
  const endpoint = HOSTING_ENDPOINTS.find((one) => one.every((label, at) => label === '*' || label === labels.at(at - one.length)))
  const bucket = parseAwsHost(hostname)?.bucket ?? (endpoint ? labels.slice(0, -endpoint.length).join('.') : '')
  // s3.REGION.aliyuncs.com is an endpoint, and no bucket has so short a name.
  return bucket.length < 3 ? undefined : { origin: `${protocol}//${host.slice(bucket.length + 1)}`, bucket }
}

export interface Address {
  readonly origin: string
  readonly host: string
  readonly region: string
  /** Whether the host names the bucket, so that the path does not. */
  readonly isVirtual: boolean
}

export class Addresses {
  readonly #url: URL
  readonly #aws: AwsHost | undefined
  /** Whether the user has named the region. */
  readonly #isFixed: boolean
  /** The regions that the server has named for buckets. */
  readonly #regions = new Map<string, string>()
  #region: string
  #isVirtual: boolean

  constructor({ url, region, defaultRegion, virtualHosted }: S3Endpoint) {
    this.#url = parseEndpointUrl(url)
    const aws = parseAwsHost(this.#url.hostname)
    this.#aws = aws?.bucket === '' ? aws : undefined
    this.#isFixed = region !== undefined
    this.#region = region ?? aws?.region ?? defaultRegion ?? DEFAULT_REGION
    this.#isVirtual = virtualHosted === true
  }

  get origin(): string {
    return this.#url.origin
  }

  of(bucket = ''): Address {
    const { protocol, host: named, port } = this.#url
    const region = this.#regions.get(bucket) ?? this.#region
    const isElsewhere = this.#aws && region !== (this.#aws.region ?? DEFAULT_REGION)
    const server = isElsewhere ? `${this.#aws.inRegion(region)}${port && `:${port}`}` : named
    // A wildcard certificate covers only one label. MinIO's admin API has the path /minio.
    const isLabel = /^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/.test(bucket) && !bucket.includes(protocol === 'https:' ? '.' : '..')
    const isVirtual = this.#isVirtual && isLabel && bucket !== 'minio'
    const host = isVirtual ? `${bucket}.${server}` : server
    return { origin: `${protocol}//${host}`, host, region, isVirtual }
  }

  /** Notes what an error response says about the right address. */
  learn(bucket: string | undefined, used: Address, { status, headers }: S3Response<unknown>, fields: ErrorFields): void {
    if (NEEDS_VIRTUAL_HOST.includes(fields.code)) this.#isVirtual = true
    const isRedirect = status === 301 || status === 307
    if (!isRedirect && (status !== 400 || (this.#isFixed && !this.#aws))) return
    // radosgw accepts signatures for any region, so only a new bucket reveals that AWS_REGION does not apply to it.
    if (fields.code === 'InvalidLocationConstraint' && !this.#aws) this.#region = DEFAULT_REGION
    const redirected = URL.parse(headers['location'] ?? `https://${fields.endpoint}`)?.hostname ?? ''
    // AWS does not redirect to the regions that it has opened since 2019, and names them in its message.
    const mentioned = /^The (\S{1,64}) location constraint is incompatible/.exec(fields.message)?.[1]
    const region = fields.region || parseAwsHost(redirected)?.region || (mentioned !== 'unspecified' && mentioned)
    if (!region || !isRegion(region) || region === used.region) return
    // Only AWS's regions become part of a host name.
    if (this.#aws && parseAwsHost(this.#aws.inRegion(region))?.region !== region) return
    if (bucket) this.#regions.set(bucket, region)
    if (!bucket || !(isRedirect || this.#aws)) this.#region = region
  }
}
