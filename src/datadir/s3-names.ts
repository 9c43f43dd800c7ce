// Validates the names of an S3 endpoint: its region and its domains.
import { isIP } from 'node:net'

export const isHostName = (name: string): boolean =>
  name.length <= 253 && isIP(name) === 0 && /^([a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?\.)*[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(name)

/** Returns an error message for the first invalid name. A domain may have uppercase letters. */
export function whyS3NamesInvalid(region: string | undefined, domains: readonly string[] = []): string | undefined {
  if (region !== undefined && !/^[a-z0-9][a-z0-9-]{0,62}$/.test(region))
    return `invalid S3 region '${region}': use letters a-z, digits and '-', as in eu-west-1`
  const domain = domains.find((name) => !isHostName(name.toLowerCase()))
  return domain === undefined ? undefined : `invalid S3 domain '${domain}': expected a host name, without a port or '*'`
}
