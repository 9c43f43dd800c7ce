// S3Access: the address of a cluster's S3 gateway, and the keys to it.
import { existsSync, readFileSync } from 'node:fs'
import { SepiolaError } from '../src/base/mod.ts'
import { type ClusterLayout, paths } from '../src/datadir/layout.ts'

/** The settings of AWS's SDK, and nothing else: `new S3Client(cluster.s3.client)`. */
export interface S3ClientSettings {
  readonly endpoint: string
  readonly region: string
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string }
  /** The gateway's host name has no buckets before it. */
  readonly forcePathStyle: true
  /** With HTTPS, unless a public authority vouches for it: whom to trust. */
  readonly requestHandler?: { readonly httpsAgent: { readonly ca: string } }
  /** With `requestHandler`: a large upload that asks first would go by another agent, which lacks the CA. */
  readonly expectContinueHeader?: false
}

/** AWS's SDK takes this as well. */
export interface S3Access extends S3ClientSettings {
  readonly client: S3ClientSettings
  /** The same for each of `users`, by uid. */
  readonly users: Readonly<Record<string, S3ClientSettings>>
  /** The credentials once more, for other programs. */
  readonly accessKeyId: string
  readonly secretAccessKey: string
  /** With HTTPS, unless a public authority vouches for it: the PEM file with which clients trust the endpoint's certificate (AWS_CA_BUNDLE, NODE_EXTRA_CA_CERTS). */
  readonly caFile?: string
}

const reachable: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' }

/** @throws SepiolaError ENOENT without a gateway. */
export function s3Access(dir: string, { rgws: [gateway], s3 }: ClusterLayout): S3Access {
  if (!gateway) throw new SepiolaError('ENOENT', 'this cluster has no S3 gateway')
  const address = reachable[gateway.host] ?? gateway.host
  const host = address.includes(':') ? `[${address}]` : address
  const { region, accessKeyId, secretAccessKey, tls } = s3
  const caFile = paths.s3TlsFile(dir, 'ca')
  const isOwnAuthority = tls && existsSync(caFile)
  const client: S3ClientSettings = {
    endpoint: `${tls ? 'https' : 'http'}://${host}:${gateway.port}`,
    region,
    credentials: { accessKeyId, secretAccessKey },
    forcePathStyle: true,
    ...(isOwnAuthority ? { requestHandler: { httpsAgent: { ca: readFileSync(caFile, 'utf8') } }, expectContinueHeader: false } : {}),
  }
  const users = Object.fromEntries((s3.users ?? []).map(({ uid, ...credentials }) => [uid, { ...client, credentials }]))
  return { ...client, client, users, accessKeyId, secretAccessKey, ...(isOwnAuthority ? { caFile } : {}) }
}
