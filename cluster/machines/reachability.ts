// Probes the monitors from this machine, and reports within seconds which are reachable and why the others are not.
import { connect } from 'node:net'
import type { DetailedPeerCertificate } from 'node:tls'
import { hostPort, parseMonHosts, SepiolaError } from '../../src/base/mod.ts'
import { pemOf, pinOf } from '../../src/datadir/certificates.ts'
import type { Endpoint } from '../../src/env/mod.ts'

const PROBE_TIMEOUT_MS = 3000

export interface Reachability {
  /** The addresses that accepted a connection. */
  readonly monHosts: readonly string[]
  /** This machine's source address for those connections. */
  readonly from: string | undefined
  /** The reason for each unreachable address. */
  readonly failures: readonly string[]
}

const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ENETUNREACH: 'network is unreachable',
  EHOSTUNREACH: 'host is unreachable',
  ENOTFOUND: 'cannot resolve the host name',
  EAI_AGAIN: 'cannot resolve the host name',
}

function call(to: Endpoint, signal: AbortSignal | undefined): Promise<{ readonly from: string } | { readonly failure: string }> {
  return new Promise((resolve) => {
    const socket = connect({ ...to, timeout: PROBE_TIMEOUT_MS, ...(signal ? { signal } : {}) })
    const end = (outcome: { from: string } | { failure: string }): void => {
      resolve(outcome)
      socket.destroy()
    }
    const fail = (why: string): void => end({ failure: `${hostPort(to)}: ${why}` })
    socket.once('connect', () => end({ from: socket.localAddress ?? '' }))
    socket.once('timeout', () => fail(`no response within ${PROBE_TIMEOUT_MS / 1000} s`))
    socket.on('error', ({ code = '', message }: NodeJS.ErrnoException) => fail(REASONS[code] ?? message))
  })
}

export async function probeMonitors(monHosts: readonly string[], signal?: AbortSignal): Promise<Reachability> {
  const outcomes = await Promise.all(parseMonHosts(monHosts).map((to) => call(to, signal)))
  signal?.throwIfAborted()
  return {
    monHosts: monHosts.filter((_, i) => 'from' in (outcomes[i] ?? {})),
    from: outcomes.flatMap((one) => ('from' in one ? [one.from] : []))[0],
    failures: outcomes.flatMap((one) => ('failure' in one ? [one.failure] : [])),
  }
}

/**
 * Returns a server's unverified certificate chain, an empty list if it does not use TLS, or undefined if it did not respond. No application
 * data is sent.
 */
function chainOf(to: Endpoint, timeout: number): Promise<string[] | undefined> {
  return new Promise((resolve) => {
    const socket = process.getBuiltinModule('node:tls').connect({ ...to, rejectUnauthorized: false, timeout })
    const chain: string[] = []
    let hasResponded = false
    socket.once('connect', () => (hasResponded = true))
    socket.once('secureConnect', () => {
      let one: DetailedPeerCertificate | undefined = socket.getPeerCertificate(true)
      for (; one?.raw && !chain.includes(pemOf(one.raw)); one = one.issuerCertificate) chain.push(pemOf(one.raw))
      socket.destroy()
    })
    socket.once('timeout', () => {
      hasResponded = false
      socket.destroy()
    })
    socket.on('error', () => {})
    socket.once('close', () => resolve(hasResponded ? chain : undefined))
  })
}

/**
 * Fetches the CA certificate that a token pins from any monitor that presents it. Later connections are verified against it.
 * @param timeoutsMs the timeout of each attempt. A busy monitor, or a lost DNS reply, can fail the first.
 * @throws SepiolaError EACCES, ETIMEDOUT.
 */
export async function pinnedAuthority(monHosts: readonly string[], pin: string, timeoutsMs = [3000, 6000, 12_000]): Promise<string> {
  const server = `the server at ${monHosts.join(', ')}`
  for (const timeoutMs of timeoutsMs) {
    const chains = await Promise.all(parseMonHosts(monHosts).map((to) => chainOf(to, timeoutMs)))
    const shown = chains.flatMap((chain) => chain ?? [])
    const ca = shown.find((pem) => pinOf(pem) === pin)
    if (ca) return ca
    if (chains.includes(undefined)) continue
    const what = shown.length > 0 ? 'presents a certificate from a different CA' : 'does not use TLS'
    throw new SepiolaError(
      'EACCES',
      `${server} ${what}, so it is not a monitor of the cluster that issued the token. Check the address, or request a new token`,
    )
  }
  throw new SepiolaError('ETIMEDOUT', `${server} did not complete a TLS handshake. Check that the monitor is running, and try again`)
}
