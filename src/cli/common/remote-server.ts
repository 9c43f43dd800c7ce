// The flags that describe a remote S3 server. Its key is never a flag, so that it does not appear in a command line.

import { resolveEndpoint } from '../../s3/client/endpoint.ts'
import type { S3Endpoint } from '../../s3/client/mod.ts'
import type { FlagValues } from './declaration.ts'
import type { CliIo } from './io.ts'

export const REMOTE_FLAGS = {
  profile: {
    value: 'NAME',
    help: "the profile in AWS's config and credentials files (default: the key in the variables, or else AWS_PROFILE)",
  },
  region: { value: 'REGION', help: "the S3 server's region (default: AWS_REGION, unless the server asks for another)" },
  ca: { value: 'FILE', help: 'the CA certificate of the S3 server, in PEM format (default: AWS_CA_BUNDLE)' },
  'virtual-hosted': { help: 'send the requests to BUCKET.HOST' },
  'requester-pays': { help: 'accept the charges of Requester Pays buckets' },
}
export type RemoteFlags = { readonly [flag in keyof typeof REMOTE_FLAGS]?: FlagValues<typeof REMOTE_FLAGS>[flag] | undefined } & {
  /** Only the backup commands have this flag. */
  readonly 'credentials-file'?: string | undefined
}

/** @throws UsageError, S3CredentialsError. */
export const remoteServer = (url: string, flags: RemoteFlags, io: CliIo): Promise<S3Endpoint> =>
  resolveEndpoint(url, {
    region: flags.region,
    caFile: flags.ca,
    profile: flags.profile,
    credentialsFile: flags['credentials-file'],
    virtualHosted: flags['virtual-hosted'],
    requesterPays: flags['requester-pays'],
    ...(flags.ca !== undefined && { readFile: (path) => io.readFile(path) }),
  })
