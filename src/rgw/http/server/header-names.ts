// The spelling of response headers. HTTP ignores case, but some clients search for the exact letters that AWS or Swift sends: `ETag`,
// `Content-Length`, `X-Auth-Token`, and AWS's own headers in lower case.
import { isHeaderName } from '../../common/header-text.ts'

const irregular = { etag: 'ETag', 'content-md5': 'Content-MD5', 'www-authenticate': 'WWW-Authenticate' }
/** Users choose the names of metadata, so the cache is bounded. */
const CACHED_MAX = 512
const CACHED_NAME_MAX = 64
const cache = new Map<string, string>()

function spell(name: string): string {
  if (name.startsWith('x-amz')) return name
  if (Object.hasOwn(irregular, name)) return irregular[name as keyof typeof irregular]
  return name.replace(/(?<![^-])[a-z]/g, (letter) => letter.toUpperCase()).replace(/^X-Rgw-/, 'X-RGW-')
}

/** Returns the start of a header's line, such as 'ETag: ', or undefined if HTTP cannot carry the name. */
export function lineStart(name: string): string | undefined {
  const cached = cache.get(name)
  if (cached !== undefined || !isHeaderName(name)) return cached
  const start = `${spell(name)}: `
  if (cache.size === CACHED_MAX) cache.clear()
  if (name.length <= CACHED_NAME_MAX) cache.set(name, start)
  return start
}
