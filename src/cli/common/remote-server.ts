// The flags that describe a remote S3 server. Its key is never a flag, so that it does not appear in a command line.
import { resolveEndpoint } from '../../s3/client/endpoint.ts'
import type { S3Endpoint } from '../../s3/client/mod.ts'
import type { CliIo } from './io.ts'

export const remoteFlags = {
  region: { type: 'string' },
  ca: { type: 'string' },
  profile: { type: 'string' },
  'virtual-hosted': { type: 'boolean' },
  'requester-pays': { type: 'boolean' },
} as const
export type RemoteFlags = {
  readonly [flag in keyof typeof remoteFlags]?: ((typeof remoteFlags)[flag]['type'] extends 'string' ? string : boolean) | undefined
} & {
  /** Only a backup schedule has this setting. */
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
