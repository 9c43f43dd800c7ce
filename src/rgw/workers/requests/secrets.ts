// Keeps secrets out of the record of a request.
import type { ParsedRequest } from '../../http/request.ts'

const MASK = 'XXXX'
const SECRET_PARAMETER = /signature|_sig$|secret|password|(?<!continuation-)token|customer-key$/i
/** A proxy or a client may put a secret into any header of its own, so only the standard headers are kept. */
const PLAIN_HEADER = /^(x-amz-|content-|if-|amz-sdk-|(host|user-agent|referer|origin|range|accept|cache-control|expires|expect)$)/
/** The parameters of the administration APIs that name an identity or its state. */
const NAMING_PARAMETER =
  /^((user|group|role|policy|newuser|newgroup|rolesession)-?(name|arn)?|name|(sub|target)user|userorgroup|uid|members|policies|access-?key(id)?|(group)?status|isremove|bucket|topicarn)$/i
const NAMES_MAX = 16
const SHOWN_CHARACTERS = 4

/** A text of a client is cut at the length of the longest object key. */
export const clipped = (text: string): string => (text.length > 1024 ? `${text.slice(0, 1024).toWellFormed()}…` : text)

export const maskedValue = (name: string, value: string): string => (SECRET_PARAMETER.test(name) ? MASK : value)

/** @param unknownKey is masked too. */
export const maskedQuery = (query: ParsedRequest['query'], unknownKey: string | undefined): Record<string, string> =>
  Object.fromEntries(query.map(([name, value]) => [name, unknownKey && value.includes(unknownKey) ? MASK : maskedValue(name, value)]))

/** The referring page may be a presigned URL, so it loses its query. */
export const plainHeaders = (headers: ParsedRequest['headers']): Record<string, string> =>
  Object.fromEntries(
    [...headers]
      .filter(([name]) => PLAIN_HEADER.test(name) && !SECRET_PARAMETER.test(name) && name !== 'x-amz-credential')
      .map(([name, value]) => [name, name === 'referer' ? (value.split(/[?#]/, 1)[0] as string) : value]),
  )

/** `policy` can be a whole document, which is no name. */
export function namesIn(parameters: Iterable<readonly [string, unknown]>): Record<string, string> | undefined {
  const names = [...parameters]
    .filter(([name, value]) => NAMING_PARAMETER.test(name) && name.toLowerCase() !== 'policy' && value && String(value) !== '')
    .slice(0, NAMES_MAX)
  return names.length > 0 ? Object.fromEntries(names.map(([name, value]) => [name, clipped(String(value))])) : undefined
}

/** Returns the access key that a request names, whether or not its signature is valid. */
export function claimedKey({ headers, query }: Pick<ParsedRequest, 'headers' | 'query'>): string | undefined {
  const inHeader = /Credential=([^/,\s]{1,256})|^AWS ([^:]{1,256}):/.exec(headers.get('authorization') ?? '')
  const inQuery = query.find(([name]) => /^(x-amz-credential|awsaccesskeyid)$/i.test(name))?.[1].split('/', 1)[0]
  return inHeader?.[1] ?? inHeader?.[2] ?? (inQuery || undefined)
}

/** People swap the access key and the secret key, or type a password as their name. At most a quarter of such a text is shown. */
export const abbreviated = (key: string): string => `${key.slice(0, Math.min(SHOWN_CHARACTERS, key.length >> 2)).toWellFormed()}…`
