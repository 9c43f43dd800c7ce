// Completes the URL of a remote S3 server with credentials, a region and a CA, from the user's options and from AWS's variables and files.
// It needs no terminal, so a daemon can call it too.
import { readFile } from 'node:fs/promises'
import { isIP } from 'node:net'
import { UsageError } from '../../base/mod.ts'
import { hostOf, proxyFor } from '../../env/node/http/proxies.ts'
import { bucketInHost, parseEndpointUrl } from './addresses.ts'
import { isRegion } from './errors.ts'
import type { S3Credentials, S3Endpoint } from './types.ts'

export interface EndpointOptions extends Pick<S3Endpoint, 'region' | 'virtualHosted' | 'requesterPays'> {
  /** The path of the certificates to trust, in PEM format. */
  readonly caFile?: string | undefined
  readonly profile?: string | undefined
  /** Replaces ~/.aws/credentials, and excludes all sources of credentials but its profile. */
  readonly credentialsFile?: string | undefined
  /** Reads `caFile`. Default: from the file system. */
  readonly readFile?: (path: string) => Promise<Uint8Array>
}

function keyInVariables(): S3Credentials | undefined {
  const { AWS_ACCESS_KEY_ID: accessKey, AWS_SECRET_ACCESS_KEY: secretKey, AWS_SESSION_TOKEN: sessionToken } = process.env
  if (accessKey && secretKey) return { accessKey, secretKey, sessionToken }
  if (accessKey || secretKey) throw new UsageError('missing credentials: set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY')
  return undefined
}

async function readCa(url: URL, options: EndpointOptions, bundle: string | undefined): Promise<string | undefined> {
  const isHttps = url.protocol === 'https:'
  const path = options.caFile ?? (isHttps ? process.env.AWS_CA_BUNDLE || bundle : undefined)
  if (path === undefined) return undefined
  const unreadable = (error: Error): never => {
    throw new UsageError(`cannot read the CA certificates for ${url.origin}: ${error.message}`)
  }
  const ca = Buffer.from(await (options.readFile?.(path) ?? readFile(path).catch(unreadable))).toString()
  if (!ca.includes('-----BEGIN CERTIFICATE-----')) throw new UsageError(`${path} contains no certificate in PEM format`)
  if (!isHttps) throw new UsageError(`--ca requires an https URL, but the server is ${url.origin}`)
  return ca
}

/** Returns the settings that do not depend on the source of the credentials. */
async function serverOf(url: URL, options: EndpointOptions, profile: Readonly<Record<string, string | undefined>> = {}) {
  const { region, requesterPays } = options
  const defaultRegion = process.env.AWS_REGION || process.env.AWS_DEFAULT_REGION || profile['region']
  const hosted = bucketInHost(url)
  return {
    url: hosted?.origin ?? url.origin,
    region,
    defaultRegion: defaultRegion !== undefined && isRegion(defaultRegion) ? defaultRegion : undefined,
    ca: await readCa(url, options, profile['ca_bundle']),
    virtualHosted: options.virtualHosted || hosted !== undefined || profile['s3.addressing_style'] === 'virtual',
    requesterPays,
  }
}

/**
 * @param origin if its host names a bucket (see `bucketInHost`), the result has the server's origin.
 * @throws UsageError, or S3CredentialsError if the source of the credentials fails.
 */
export async function resolveEndpoint(origin: string, options: EndpointOptions = {}): Promise<S3Endpoint> {
  const url = parseEndpointUrl(origin)
  if (options.region !== undefined && !isRegion(options.region))
    throw new UsageError(`invalid value '${options.region}' for --region: expected a name such as eu-west-1`)
  if (options.virtualHosted && isIP(hostOf(url)) !== 0)
    throw new UsageError(`--virtual-hosted requires a host name, but the server is ${url.origin}`)
  proxyFor(url, process.env)
  const { credentialsFile } = options
  const key = (options.profile ?? credentialsFile) === undefined ? keyInVariables() : undefined
  if (key) return { ...(await serverOf(url, options)), ...key }

  const { readProfile, credentialSource } = await import('./aws-profiles.ts')
  const named = options.profile ?? (process.env.AWS_PROFILE || undefined)
  const profile = await readProfile(named ?? 'default', credentialsFile)
  if (credentialsFile !== undefined && !profile.hasCredentials)
    throw new UsageError(`${credentialsFile} has no credentials in the section [${profile.name}]`)
  if (named !== undefined && !profile.settings) throw new UsageError(`the profile '${named}' is not in AWS's config or credentials file`)
  const server = await serverOf(url, options, profile.settings)
  const renew = credentialSource(profile, { region: server.region ?? server.defaultRegion, ca: server.ca })
  if (renew) return { ...server, ...(await renew()), renew }
  throw new UsageError(
    `missing credentials for ${url.origin}: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, pass --profile, ` +
      'or set AWS_EC2_METADATA_DISABLED=false for the role of an EC2 instance',
  )
}
