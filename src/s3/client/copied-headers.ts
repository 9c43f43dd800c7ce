// The headers of an object that a copy of it needs.
import type { HeaderValues } from './types.ts'

const matching =
  (names: RegExp) =>
  (head: HeaderValues): Record<string, string> =>
    Object.fromEntries(Object.entries(head).filter(([name]) => names.test(name)))

/** Returns the headers that CopyObject takes from the source. A multipart copy must send them itself. */
export const inheritedHeaders = matching(/^(cache-control|expires|content-(type|disposition|encoding|language)|x-amz-meta-)/)
/** Returns the headers that a copy has only if the request repeats them. */
export const repeatedHeaders = matching(/^x-amz-(storage-class|server-side-encryption|website-redirect-location)/)
