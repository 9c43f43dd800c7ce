// Origin checks. They reject other sites, other ports of this host (such as a bucket website), and DNS rebinding.
import type { IncomingHttpHeaders } from 'node:http'
import { isIP } from 'node:net'
import { ANY_ORIGIN } from '../../../cluster/dashboard/starter.ts'
import { HttpError } from './route.ts'

/** The security headers of every response. */
export const guardHeaders: ReadonlyMap<string, string> = new Map([
  [
    'content-security-policy',
    "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; img-src 'self' data: blob:; media-src 'self' blob:; frame-src blob:; object-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  ],
  ['x-content-type-options', 'nosniff'],
  ['referrer-policy', 'same-origin'],
  ['cross-origin-resource-policy', 'same-origin'],
  ['cache-control', 'no-store'],
])

const NAME_THE_URL = "name its URL in MINIO_BROWSER_REDIRECT_URL for a server, or with 'sepiola up --dashboard-origin URL'"

export class OwnOrigin {
  readonly #origins: readonly string[]
  readonly #names: ReadonlySet<string>
  readonly #acceptsAnyName: boolean

  /** @param origins the origins of reverse proxies, which are accepted in addition to IP addresses. */
  constructor(host: string, origins: readonly string[]) {
    this.#acceptsAnyName = origins.includes(ANY_ORIGIN)
    this.#origins = origins.filter((origin) => origin !== ANY_ORIGIN)
    this.#names = new Set(['localhost', host.toLowerCase(), ...this.#origins.map((origin) => new URL(origin).hostname)])
  }

  /** Accepts IP addresses and known names only, because an attacker can point any DNS name at this server. @throws HttpError 421. */
  checkHost({ host = '' }: IncomingHttpHeaders): void {
    const name = URL.parse(`http://${host}`)?.hostname ?? ''
    if ((this.#acceptsAnyName && name !== '') || isIP(name.replace(/^\[|\]$/g, '')) || this.#names.has(name)) return
    throw new HttpError(421, `the dashboard does not accept the host name '${name}'; ${NAME_THE_URL}`)
  }

  /** Rejects cross-origin browser requests. Other programs send neither header and are accepted. @throws HttpError 403. */
  checkCaller({ host, origin, 'sec-fetch-site': site }: IncomingHttpHeaders): void {
    // Sec-Fetch-Site is also correct behind a proxy that rewrites Host. Browsers omit it over plain HTTP, except on loopback.
    const isOwn = site
      ? site === 'same-origin' || site === 'none'
      : origin === undefined || this.#origins.includes(origin) || URL.parse(origin)?.host === host
    if (isOwn) return
    throw new HttpError(
      403,
      `cross-origin request from ${origin ?? 'another origin'} rejected; if the dashboard is behind a proxy, ${NAME_THE_URL}`,
    )
  }
}
