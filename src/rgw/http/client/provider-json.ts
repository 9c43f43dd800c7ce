// Fetches an identity provider's documents. As in AWS, a certificate that the system does not trust is accepted if it, or a certificate
// that issued it, has one of the provider's thumbprints (IAM API reference, CreateOpenIDConnectProvider).
import { X509Certificate } from 'node:crypto'
import { get } from 'node:https'
import { isIP } from 'node:net'
import { clearTimeout, setTimeout } from 'node:timers'
import { connect, type DetailedPeerCertificate } from 'node:tls'
import { fetchJson, readJson, TIMEOUT_MS } from './json.ts'

/** The certificates that a server presents, unverified. Nothing is sent on this connection. */
function presentedChain({ hostname, port }: URL): Promise<X509Certificate[]> {
  const host = hostname.replace(/^\[(.*)\]$/, '$1')
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port: Number(port || 443), servername: isIP(host) ? undefined : host, rejectUnauthorized: false })
    const timer = setTimeout(() => socket.destroy(new Error(`${host} did not respond within ${TIMEOUT_MS} ms`)), TIMEOUT_MS)
    socket.on('close', () => clearTimeout(timer))
    socket.on('error', reject)
    socket.on('secureConnect', () => {
      const chain = new Set<DetailedPeerCertificate>()
      for (let one = socket.getPeerCertificate(true); one?.raw && !chain.has(one); one = one.issuerCertificate) chain.add(one)
      socket.destroy()
      resolve([...chain].map(({ raw }) => new X509Certificate(raw)))
    })
  })
}

/** The chain and the host name are verified as usual, with `anchors` as the only authorities. */
function fetchTrusting(url: string, anchors: readonly X509Certificate[]): Promise<unknown> {
  const trust = { ca: anchors.map(String), allowPartialTrustChain: true }
  return new Promise((resolve, reject) => {
    const options = { ...trust, agent: false, headers: { accept: 'application/json' }, signal: AbortSignal.timeout(TIMEOUT_MS) }
    get(url, options, (response) => {
      if (response.statusCode === 200) return resolve(readJson(url, response))
      response.destroy()
      reject(new Error(`${url} returned status ${response.statusCode}`))
    })
      .on('error', reject)
      // Without this listener, Node reports neither a response nor an error.
      .on('upgrade', ({ statusCode }, socket) => {
        socket.destroy()
        reject(new Error(`${url} returned status ${statusCode}`))
      })
  })
}

/** @throws Error as `fetchJson`. */
export async function fetchProviderJson(url: string, thumbprints: readonly string[]): Promise<unknown> {
  try {
    return await fetchJson(url)
  } catch (error) {
    // fetch reports a failed connection as a TypeError.
    if (thumbprints.length === 0 || !url.startsWith('https:') || !(error instanceof TypeError)) throw error
    const trusted = new Set(thumbprints.map((one) => one.toUpperCase()))
    const anchors = (await presentedChain(new URL(url))).filter(({ fingerprint }) => trusted.has(fingerprint.replaceAll(':', '')))
    if (anchors.length === 0)
      throw new Error(
        `no certificate of ${url} matches the identity provider's registered thumbprints; register the thumbprint of its current certificate`,
        { cause: error },
      )
    return fetchTrusting(url, anchors)
  }
}
