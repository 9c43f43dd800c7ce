// Delivers an event to a topic's push endpoint with an HTTP POST.
import { type LookupAddress, lookup } from 'node:dns'
import { request } from 'node:http'
import { request as tlsRequest } from 'node:https'
import { BlockList, isIP, type LookupFunction } from 'node:net'
import { clearTimeout, setTimeout } from 'node:timers'

/** The timeout must be less than two thirds of the delivery lease (workers/events/queue.ts). */
const TIMEOUT_MS = 8000

/** Link-local addresses, where cloud metadata services expose credentials. A topic's owner must not be able to send the gateway there. */
function linkLocal(): BlockList {
  const list = new BlockList()
  list.addSubnet('169.254.0.0', 16, 'ipv4')
  list.addSubnet('fe80::', 10, 'ipv6')
  list.addAddress('fd00:ec2::254', 'ipv6')
  return list
}
export function isForbiddenAddress(address: string): boolean {
  const version = isIP(address)
  return version > 0 && linkLocal().check(address, version === 6 ? 'ipv6' : 'ipv4')
}

const guardedLookup: LookupFunction = (name, options, done) => {
  lookup(name, { ...options, all: true }, (error, addresses: LookupAddress[]) => {
    const allowed = (addresses ?? []).filter(({ address }) => !isForbiddenAddress(address))
    const [first] = allowed
    if (error || !first) done(error ?? new Error(`cannot deliver events to ${name}: it resolves only to link-local addresses`), '')
    else if (options.all) done(null, allowed)
    else done(null, first.address, first.family)
  })
}

export interface PushOptions {
  readonly verifyTls: boolean
  readonly signal: AbortSignal
  /** The value of the Authorization header. */
  readonly authorization?: string | undefined
}

/** Resolves once the receiver has responded with a 2xx status. */
export function push(endpoint: string, body: string, { verifyTls, signal, authorization }: PushOptions): Promise<void> {
  const url = new URL(endpoint)
  return new Promise((resolve, reject) => {
    const host = url.hostname.replace(/^\[(.*)\]$/, '$1')
    if (isForbiddenAddress(host)) return reject(new Error(`cannot deliver events to ${host}: link-local addresses are not allowed`))
    const headers = {
      'content-type': 'application/json',
      'content-length': Buffer.byteLength(body),
      ...(authorization && { authorization }),
    }
    const settings = { method: 'POST', headers, lookup: guardedLookup, signal }
    const sent = url.protocol === 'https:' ? tlsRequest(url, { ...settings, rejectUnauthorized: verifyTls }) : request(url, settings)
    sent.on('response', (response) => {
      response.resume()
      const { statusCode = 0 } = response
      response.on('error', reject)
      response.on('end', () =>
        statusCode >= 200 && statusCode < 300 ? resolve() : reject(new Error(`${url.host} returned status ${statusCode}`)),
      )
    })
    // For the whole exchange, because a receiver may send its response without end.
    const timer = setTimeout(() => sent.destroy(new Error(`${url.host} did not respond within ${TIMEOUT_MS} ms`)), TIMEOUT_MS).unref()
    sent.on('close', () => clearTimeout(timer))
    // Without this listener, Node reports neither a response nor an error.
    sent.on('upgrade', ({ statusCode }, socket) => {
      socket.destroy()
      reject(new Error(`${url.host} returned status ${statusCode}`))
    })
    sent.on('error', reject)
    sent.end(body)
  })
}
