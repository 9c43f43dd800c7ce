// TempURL: a signed URL that allows one method on an object or a prefix until it expires. It acts as the subuser that set the key, so
// signing a URL grants no additional permission.

import { createHmac } from 'node:crypto'
import { ownerOf } from '../../access/accounts.ts'
import { equalSignatures } from '../../access/signatures/version-4.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { isUid } from '../../storage/identities/users.ts'
import { bucketNameOf, type Caller, inAccount, type SwiftCall } from './call.ts'
import { SwiftError, unauthorized } from './errors.ts'
import { findSubuser } from './tokens.ts'

export const tempUrlMethods = ['GET', 'HEAD', 'PUT', 'POST', 'DELETE']
/** The digest algorithms by their length in hexadecimal digits. */
export const tempUrlDigests: ReadonlyMap<number, string> = new Map([
  [40, 'sha1'],
  [64, 'sha256'],
  [128, 'sha512'],
])

/** Hexadecimal, or DIGEST:BASE64. */
function signatureOf(text: string): { digest: string; hex: string } | undefined {
  const [, named, encoded] = /^(\w+):(.*)$/.exec(text) ?? []
  const hex = encoded === undefined ? text : Buffer.from(encoded.replaceAll(' ', '+'), 'base64').toString('hex')
  const digest = tempUrlDigests.get(hex.length)
  return digest !== undefined && (named ?? digest) === digest ? { digest, hex } : undefined
}

/** Parses an expiry in seconds since 1970 or in ISO 8601. Returns seconds, or NaN for other text. */
function expiryOf(text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text)
  return /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/.test(text) ? Date.parse(text) / 1000 : Number.NaN
}

/** The texts whose signature allows this call. As with radosgw, the path is signed with or without /swift. */
function signedTexts({ method, query, account, container, object }: SwiftCall, expires: number): string[] {
  const prefix = query.get('temp_url_prefix')
  if (!tempUrlMethods.includes(method) || !object.startsWith(prefix ?? '')) return []
  const path = `/v1/${account === '' ? '' : `AUTH_${account}/`}${container}/${prefix ?? object}`
  const methods = method === 'HEAD' ? ['HEAD', 'GET', 'PUT', 'POST'] : [method]
  return methods.flatMap((one) =>
    ['', '/swift'].map((root) => `${one}\n${expires}\n${prefix === undefined ? '' : 'prefix:'}${root}${path}`),
  )
}

/** Rejects headers and parameters that would give access to objects other than the signed one. @throws SwiftError 400. */
function refuseDetours({ headers, query }: SwiftCall): void {
  const detour = ['x-copy-from', 'x-object-manifest', 'multipart-manifest', 'version-id'].find(
    (name) => headers.has(name) || query.has(name),
  )
  if (detour !== undefined) throw new SwiftError(400, `${detour} is not allowed with a TempURL.`)
}

/** @throws SwiftError. */
export async function callerOfTempUrl(call: SwiftCall): Promise<Caller> {
  const { store, query } = call
  refuseDetours(call)
  const invalid = 'The TempURL is not valid for this method and path, or its key has been changed.'
  const signature = signatureOf(query.get('temp_url_sig') ?? '')
  const expires = expiryOf(query.get('temp_url_expires') ?? '')
  if (!signature || Number.isNaN(expires)) throw unauthorized('The TempURL has a malformed temp_url_sig or temp_url_expires.')
  if (expires * 1000 <= store.context.env.clock.now()) throw unauthorized('The TempURL has expired.')
  const bucket = call.object === '' ? undefined : await store.buckets.find(bucketNameOf(await inAccount(call)))
  if (!bucket) throw unauthorized(invalid)
  const texts = signedTexts(call, expires)
  const signs = (key: string): boolean =>
    texts.some((text) => equalSignatures(createHmac(signature.digest, key).update(text).digest('hex'), signature.hex))
  // Each user of an account has account keys of its own, so the path must name the user.
  const uid = call.account || bucket.owner
  const user = isUid(uid) ? await store.users.byUid(uid) : undefined
  const scopes = [
    { items: user?.swiftMetadata ?? [], tempUrlCovers: ({ owner }: Bucket) => owner === bucket.owner },
    { items: bucket.swiftMetadata, tempUrlCovers: ({ id }: Bucket) => id === bucket.id },
  ]
  for (const { items, tempUrlCovers } of scopes) {
    for (const { value, setter } of items) {
      const found = setter && value && signs(value) ? await findSubuser(store, setter) : undefined
      if (found && ownerOf(found.caller.user) === bucket.owner) return { ...found.caller, tempUrlCovers }
    }
  }
  throw unauthorized(invalid)
}

/** @param stored the object's own Content-Disposition. */
function dispositionOf({ query, object }: SwiftCall, stored: string | undefined): string {
  const given = query.get('filename')
  if (!given && query.has('inline')) return 'inline'
  if (!given && stored !== undefined) return stored
  const name = encodeURIComponent(given || (object.split('/').findLast((part) => part !== '') ?? ''))
  const strict = name.replace(/['()*]/g, (c) => `%${c.charCodeAt(0).toString(16).toUpperCase()}`)
  return `${query.has('inline') ? 'inline' : 'attachment'}; filename="${name.replaceAll('%20', ' ')}"; filename*=UTF-8''${strict}`
}

/** Returns an object's headers for a TempURL request. It adds Content-Disposition, and omits metadata that is not public. */
export const tempUrlHeaders = (call: SwiftCall, headers: Readonly<Record<string, string>>): Record<string, string> => ({
  ...Object.fromEntries(Object.entries(headers).filter(([name]) => !/^x-object-meta-(?!public-)/.test(name))),
  'content-disposition': dispositionOf(call, headers['content-disposition']),
})
