// Finds out within seconds which monitors can be reached from here, and why the others cannot.
import { connect } from 'node:net'
import type { DetailedPeerCertificate } from 'node:tls'
import { hostPort, parseMonHosts, SepiolaError } from '../../src/base/mod.ts'
import { pemOf, pinOf } from '../../src/datadir/certificates.ts'
import type { Endpoint } from '../../src/env/mod.ts'

const PROBE_TIMEOUT_MS = 3000

export interface Reachability {
  /** Those at which something listens. */
  readonly monHosts: readonly string[]
  /** The address of this machine from which they were called. */
  readonly from: string | undefined
  /** Of each other one. */
  readonly failures: readonly string[]
}

const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'nothing listens there',
  ENETUNREACH: 'this machine has no route to it',
  EHOSTUNREACH: 'its host cannot be reached',
  ENOTFOUND: 'no address is known for that name',
  EAI_AGAIN: 'no address is known for that name',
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
    socket.once('timeout', () => fail(`no answer in ${PROBE_TIMEOUT_MS / 1000} s`))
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

/** The certificates that a server shows, unchecked; none where it speaks no TLS. Nothing is sent to it. */
function chainOf(to: Endpoint): Promise<string[]> {
  return new Promise((resolve) => {
    const socket = process.getBuiltinModule('node:tls').connect({ ...to, rejectUnauthorized: false, timeout: PROBE_TIMEOUT_MS })
    const chain: string[] = []
    socket.once('secureConnect', () => {
      let one: DetailedPeerCertificate | undefined = socket.getPeerCertificate(true)
      for (; one?.raw && !chain.includes(pemOf(one.raw)); one = one.issuerCertificate) chain.push(pemOf(one.raw))
      socket.destroy()
    })
    socket.once('timeout', () => socket.destroy())
    socket.on('error', () => {})
    socket.once('close', () => resolve(chain))
  })
}

/** The certificate that a token pins, from any monitor that shows it: connections are then checked against it. @throws SepiolaError EACCES. */
export async function pinnedAuthority(monHosts: readonly string[], pin: string): Promise<string> {
  const shown = (await Promise.all(parseMonHosts(monHosts).map(chainOf))).flat()
  const ca = shown.find((pem) => pinOf(pem) === pin)
  if (ca) return ca
  const what = shown.length > 0 ? 'shows a certificate of another authority' : 'speaks no TLS'
  throw new SepiolaError('EACCES', `${monHosts.join(', ')} ${what}: it is no monitor of the cluster that made the token`)
}
