// S3Access: the endpoint and credentials of a cluster's S3 gateway.
import { existsSync } from 'node:fs'
import { SepiolaError } from '../src/base/mod.ts'
import { readSmallFile } from '../src/datadir/copies/small-files.ts'
import { type ClusterLayout, paths } from '../src/datadir/layout.ts'

/** The client configuration for the AWS SDK: `new S3Client(cluster.s3.client)`. */
export interface S3ClientSettings {
  readonly endpoint: string
  readonly region: string
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string }
  /** The bucket name goes in the path, not in the host name. */
  readonly forcePathStyle: true
  /** The CA to trust. It is set for HTTPS, unless a public CA signed the certificate. */
  readonly requestHandler?: { readonly httpsAgent: { readonly ca: string } }
  /** Set together with `requestHandler`. A large upload with `Expect: 100-continue` would use another agent, which lacks the CA. */
  readonly expectContinueHeader?: false
}

/** The endpoint and credentials of the S3 gateway. The AWS SDK also accepts this object as its configuration. */
export interface S3Access extends S3ClientSettings {
  /** The configuration for the admin user: `new S3Client(cluster.s3.client)`. */
  readonly client: S3ClientSettings
  /** The client configuration for each entry of the `users` option, by uid. */
  readonly users: Readonly<Record<string, S3ClientSettings>>
  /** The same access key as in `credentials`, for other clients. */
  readonly accessKeyId: string
  readonly secretAccessKey: string
  /**
   * The PEM file of the CA that clients must trust (AWS_CA_BUNDLE, NODE_EXTRA_CA_CERTS). It is set for HTTPS, unless a public CA signed the
   * certificate.
   */
  readonly caFile?: string
}

const reachable: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' }

/** Returns the endpoint and credentials of the first gateway. @throws SepiolaError ENOENT if there is no gateway. */
export function s3Access(dir: string, { rgws: [gateway], s3 }: ClusterLayout): S3Access {
  if (!gateway) throw new SepiolaError('ENOENT', 'this cluster has no S3 gateway: start it with --rgw 1 or { rgw: 1 }')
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
    ...(isOwnAuthority ? { requestHandler: { httpsAgent: { ca: readSmallFile(caFile).toString() } }, expectContinueHeader: false } : {}),
  }
  const users = Object.fromEntries((s3.users ?? []).map(({ uid, ...credentials }) => [uid, { ...client, credentials }]))
  return { ...client, client, users, accessKeyId, secretAccessKey, ...(isOwnAuthority ? { caFile } : {}) }
}
