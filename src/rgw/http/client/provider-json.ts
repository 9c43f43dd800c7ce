// Fetches an identity provider's documents. As in AWS, a certificate that the system does not trust is accepted if it, or a certificate
// that issued it, has one of the provider's thumbprints (IAM API reference, CreateOpenIDConnectProvider).
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { isIP } from 'node:net'
import { connect, type DetailedPeerCertificate } from 'node:tls'
import { reportedElsewhere } from '../../../base/mod.ts'
import { hostOf, portOf, proxyFor } from '../../../env/node/http/proxies.ts'
import { openTunnel, Routes } from '../../../env/node/http/routes.ts'
import { ConnectionError } from './exchange.ts'
import { fetchJson, TIMEOUT_MS } from './json.ts'

/** The certificates that a server presents, unverified. Nothing is sent on this connection. */
async function presentedChain(url: URL): Promise<X509Certificate[]> {
  const host = hostOf(url)
  const signal = AbortSignal.timeout(TIMEOUT_MS)
  const proxy = proxyFor(url, process.env)
  const way = proxy ? { socket: await openTunnel(proxy, url, {}, signal) } : { port: Number(portOf(url)) }
  const socket = connect({ ...way, host, servername: isIP(host) ? undefined : host, rejectUnauthorized: false })
  try {
    await once(socket, 'secureConnect', { signal })
    const chain = new Set<DetailedPeerCertificate>()
    for (let one = socket.getPeerCertificate(true); one?.raw && !chain.has(one); one = one.issuerCertificate) chain.add(one)
    return [...chain].map(({ raw }) => new X509Certificate(raw))
  } finally {
    socket.on('error', reportedElsewhere).destroy()
  }
}

/** The chain and the host name are verified as usual, with `anchors` as the only authorities. */
function fetchTrusting(url: string, anchors: readonly X509Certificate[]): Promise<unknown> {
  const routes = new Routes({ ca: anchors.map(String), allowPartialTrustChain: true })
  return fetchJson(url, routes).finally(() => routes.close())
}

/** @throws Error as `fetchJson`. */
export async function fetchProviderJson(url: string, thumbprints: readonly string[]): Promise<unknown> {
  try {
    return await fetchJson(url)
  } catch (error) {
    if (thumbprints.length === 0 || !url.startsWith('https:') || !(error instanceof ConnectionError)) throw error
    const trusted = new Set(thumbprints.map((one) => one.toUpperCase()))
    const chain = await presentedChain(new URL(url)).catch((cause: unknown) => {
      // The first failure has a message without internal addresses.
      throw new Error(error.message, { cause })
    })
    const anchors = chain.filter(({ fingerprint }) => trusted.has(fingerprint.replaceAll(':', '')))
    if (anchors.length === 0)
      throw new Error(
        `no certificate of ${url} matches the identity provider's registered thumbprints; register the thumbprint of its current certificate`,
        { cause: error },
      )
    return fetchTrusting(url, anchors)
  }
}
