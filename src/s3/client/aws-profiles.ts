// Finds credentials as AWS's tools do: in a profile, a web identity token, a container's endpoint or an EC2 instance.
import { fromHttp } from '@aws-sdk/credential-provider-http'
import { fromIni } from '@aws-sdk/credential-provider-ini'
import { fromTokenFile } from '@aws-sdk/credential-provider-web-identity'
import { parseKnownFiles } from '@smithy/core/config'
import { fromInstanceMetadata } from '@smithy/credential-provider-imds'
import { Routes } from '../../env/node/http/routes.ts'
import { trustedCertificates } from '../../env/node/trust.ts'
import { S3CredentialsError } from './errors.ts'
import type { S3Credentials } from './types.ts'

/** A profile with none of these has only other settings. */
const CREDENTIAL_SETTINGS = 'aws_access_key_id role_arn credential_source credential_process sso_session sso_start_url login_session'.split(
  ' ',
)
const TIMEOUTS = { connectionTimeout: 10_000, requestTimeout: 30_000, throwOnRequestTimeout: true }

export interface Profile {
  readonly name: string
  /** Undefined if the profile does not exist. */
  readonly settings: Readonly<Record<string, string | undefined>> | undefined
  readonly hasCredentials: boolean
  readonly files: { readonly ignoreCache: true; readonly filepath?: string }
}

export async function readProfile(name: string, credentialsFile: string | undefined): Promise<Profile> {
  const files = { ignoreCache: true, ...(credentialsFile !== undefined && { filepath: credentialsFile }) } as const
  const profiles = await parseKnownFiles(files)
  const settings = Object.hasOwn(profiles, name) ? profiles[name] : undefined
  return { name, settings, hasCredentials: CREDENTIAL_SETTINGS.some((one) => settings?.[one]), files }
}

type Provider = ReturnType<typeof fromIni>
type Options = NonNullable<Parameters<typeof fromIni>[0]>

function providerOf({ name, hasCredentials }: Profile): [description: string, create: (options: Options) => Provider] | undefined {
  const { env } = process
  if (hasCredentials) return [`the profile '${name}'`, fromIni]
  if (env.AWS_WEB_IDENTITY_TOKEN_FILE) return ['AWS_WEB_IDENTITY_TOKEN_FILE', fromTokenFile]
  if (env.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI || env.AWS_CONTAINER_CREDENTIALS_FULL_URI)
    return ["the container's endpoint", () => fromHttp()]
  // Outside EC2, this address does not answer or belongs to someone else, so the user must ask for it.
  if (env.AWS_EC2_METADATA_DISABLED === 'false') return ['the EC2 instance', () => fromInstanceMetadata()]
  return undefined
}

/**
 * Returns a function that fetches new credentials at each call, or undefined if no source is configured.
 * @param server its region and CA also apply to STS.
 */
export function credentialSource(
  profile: Profile,
  server: { readonly region: string | undefined; readonly ca: string | undefined },
): (() => Promise<S3Credentials>) | undefined {
  const [description, create] = providerOf(profile) ?? []
  if (!create) return undefined
  return async () => {
    const routes = new Routes(server.ca === undefined ? {} : { ca: [...trustedCertificates(), server.ca].join('\n') })
    const { httpAgent, httpsAgent } = routes
    const clientConfig = { requestHandler: { ...TIMEOUTS, httpAgent, httpsAgent }, region: server.region ?? 'us-east-1' }
    try {
      // A provider remembers its result, so each call creates a new provider.
      const found = await create({ profile: profile.name, ...profile.files, clientConfig })()
      const { accessKeyId: accessKey, secretAccessKey: secretKey, sessionToken } = found
      return { accessKey, secretKey, sessionToken, expiresMs: found.expiration?.getTime() }
    } catch (cause) {
      throw new S3CredentialsError(`cannot get credentials from ${description}: ${(cause as Error).message.trim()}`, cause)
    } finally {
      routes.close()
    }
  }
}
