// Reports a sign-in or a change that the dashboard performs itself to a gateway, which records it like a request of its own.
import { logFailure } from '../../../src/base/mod.ts'
import { failureOf, namesIn, newNotes, type RequestNotes } from '../../../src/rgw/for-request-log.ts'
import type { ClusterHost } from '../host.ts'
import { type Call, refusalOf } from '../http/route.ts'
import { Gateways } from './gateways.ts'

const gatewaysOf = new WeakMap<ClusterHost, Gateways>()
const CODES: Readonly<Record<number, string>> = { 401: 'Unauthorized', 403: 'AccessDenied', 429: 'TooManyAttempts' }

async function report(host: ClusterHost, call: Call, notes: RequestNotes, status: number, tookMs: number): Promise<void> {
  const { name: operation = '', user, accessKey, parameters = [], failure } = notes
  const { method = '', url = '', headers } = call.request
  const gateways = gatewaysOf.get(host) ?? new Gateways(host)
  gatewaysOf.set(host, gateways)
  const sent = { method, path: url.split('?', 1)[0] as string, userAgent: headers['user-agent'] }
  // The other parameters may be secret, and the connection may be plain HTTP.
  const names = Object.entries(namesIn(parameters) ?? {})
  await gateways
    .report(call, { operation, ...sent, status, tookMs, user, accessKey, parameters: names, failure })
    .catch(
      logFailure(
        host.log.child({ operation, user, address: call.client.address, status }),
        'no gateway has recorded an action of the dashboard',
      ),
    )
}

/** Runs `work`, and reports its outcome if it has given the notes a name. A failed report is logged, and does not fail the call. */
export async function reported<T>(host: ClusterHost, call: Call, work: (notes: RequestNotes) => Promise<T>): Promise<T> {
  const notes = Object.assign(newNotes(), call.sender)
  const startMs = performance.now()
  let status = 200
  try {
    const result = await work(notes)
    if (notes.failure) status = 400
    return result
  } catch (error) {
    const { status: failed, refusal } = refusalOf(error)
    status = failed
    notes.failure ??= failureOf(error, CODES[status] ?? refusal.code ?? 'Failed')
    throw error
  } finally {
    if (notes.name && host.layout().rgws.length > 0) await report(host, call, notes, status, performance.now() - startMs)
  }
}
