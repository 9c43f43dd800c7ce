// Watch cookies. They have 64 bits and are decimal strings on the wire, but the API reports them as numbers.
import type { Watcher } from '../types.ts'

type CookieFields = Pick<Watcher, 'cookie' | 'exactCookie'>

export function cookieFields(decimal: string | null | undefined): CookieFields {
  const cookie = Number(decimal ?? 0)
  return decimal && !Number.isSafeInteger(cookie) ? { cookie, exactCookie: decimal } : { cookie }
}

/** Returns all digits of a watcher's cookie. */
export const cookieText = ({ cookie, exactCookie }: CookieFields): string => exactCookie ?? String(cookie)
