// The address and credentials of a remote S3 server. The key is read from variables, so that it never appears in a command line.
import { textOf } from '../../base/mod.ts'
import type { S3Endpoint } from '../../rgw/s3-client/mod.ts'
import { type CliIo, UsageError } from './io.ts'

/** @param flags the values of --region and --ca. @throws UsageError. */
export async function remoteServer(
  url: string,
  flags: { readonly region?: string | undefined; readonly ca?: string | undefined },
  io: CliIo,
): Promise<S3Endpoint> {
  const { AWS_ACCESS_KEY_ID: accessKey, AWS_SECRET_ACCESS_KEY: secretKey, AWS_SESSION_TOKEN: sessionToken } = process.env
  if (!accessKey || !secretKey) throw new UsageError(`missing credentials for ${url}: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY`)
  if (flags.region !== undefined && !/^[\w-]{1,64}$/.test(flags.region))
    throw new UsageError(`invalid value '${flags.region}' for --region: expected a name such as eu-west-1`)
  const ca = flags.ca === undefined ? undefined : textOf(await io.readFile(flags.ca))
  if (ca !== undefined && !ca.includes('-----BEGIN CERTIFICATE-----'))
    throw new UsageError(`${flags.ca} contains no certificate in PEM format`)
  if (ca !== undefined && !url.startsWith('https:')) throw new UsageError(`--ca requires an https URL, but the server is ${url}`)
  return { url, accessKey, secretKey, sessionToken, region: flags.region, ca }
}
