// Keeps other origins out: pages of other sites, those on other ports of this host (a bucket's website), and names that a stranger points at this address.
import type { IncomingHttpHeaders } from 'node:http'
import { isIP } from 'node:net'
import { HttpError } from './route.ts'

/** On every response. */
export const guardHeaders: ReadonlyMap<string, string> = new Map([
  [
    'content-security-policy',
    "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; img-src 'self' data: blob:; media-src 'self' blob:; object-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  ],
  ['x-content-type-options', 'nosniff'],
  ['referrer-policy', 'same-origin'],
  ['cross-origin-resource-policy', 'same-origin'],
  ['cache-control', 'no-store'],
])

export class OwnOrigin {
  readonly #origins: readonly string[]
  readonly #names: ReadonlySet<string>

  /** @param origins under which it is reached beside its addresses: those of proxies. */
  constructor(host: string, origins: readonly string[]) {
    this.#origins = origins
    this.#names = new Set(['localhost', host.toLowerCase(), ...origins.map((origin) => new URL(origin).hostname)])
  }

  /** Anybody's name can be made to lead here; an address cannot. @throws HttpError 421. */
  checkHost({ host = '' }: IncomingHttpHeaders): void {
    const name = URL.parse(`http://${host}`)?.hostname ?? ''
    if (isIP(name.replace(/^\[|\]$/g, '')) || this.#names.has(name)) return
    throw new HttpError(421, `the dashboard does not answer to the name '${name}': 'sepiola up --dashboard-origin URL' gives it another`)
  }

  /** Browsers say who asks; other programs say nothing. @throws HttpError 403. */
  checkCaller({ host, origin, 'sec-fetch-site': site }: IncomingHttpHeaders): void {
    // The browser's own verdict also holds behind a proxy that changes Host. It gives none over HTTP beyond loopback.
    const isOwn = site
      ? site === 'same-origin' || site === 'none'
      : origin === undefined || this.#origins.includes(origin) || URL.parse(origin)?.host === host
    if (isOwn) return
    throw new HttpError(403, `the dashboard answers its own page alone, not ${origin ?? 'another'}; --dashboard-origin names a proxy`)
  }
}
