// The dashboard sends S3 requests for a browser, and names that browser's connection in a header. Otherwise every visitor would look local.
//
// The header has a proof, so the dashboard need not be in the list of trusted proxies. The proof is keyed with the root user's secret key,
// which the dashboard and all gateways know, and covers the request's signature, so it is of no use for another request.
import { createHmac } from 'node:crypto'
import { isAddress } from '../access/policies/address.ts'
import { equalSignatures } from '../access/signatures/version-4.ts'
import type { Failure } from '../common/failure.ts'
import type { Client } from './proxies.ts'

export const CONSOLE_HEADER = 'x-sepiola-console'

/** The dashboard posts a report to this path. It is no valid key of a bucket, because no bucket's name begins with a dot. */
export const REPORT_PATH = '/.sepiola/report'

/** A sign-in or a change that the dashboard has performed without a gateway. A gateway adds it to its request log. */
export interface ConsoleReport {
  readonly operation: string
  readonly method: string
  readonly path: string
  readonly userAgent?: string | undefined
  readonly status: number
  readonly tookMs: number
  readonly user?: string | undefined
  readonly accessKey?: string | undefined
  readonly parameters?: readonly (readonly [string, unknown])[] | undefined
  readonly failure?: Failure | undefined
}

const proofOf = (facts: string, authorization: string, secret: string): string =>
  createHmac('sha256', secret).update(`${CONSOLE_HEADER}\n${facts}\n${authorization}`).digest('hex')

/** Returns the header's value for a request with this Authorization header. */
export function describeClient({ address = 'unknown', secure, isUnlistedProxy }: Client, authorization: string, secret: string): string {
  const facts = `${address} ${secure ? 'https' : 'http'} ${isUnlistedProxy ? 'proxy' : 'client'}`
  return `${facts} ${proofOf(facts, authorization, secret)}`
}

/** Reads the header. @returns undefined without a valid proof. */
export function describedClient(headers: ReadonlyMap<string, string>, secret: string | undefined): Client | undefined {
  const [address = '', protocol, kind, proof = ''] = headers.get(CONSOLE_HEADER)?.split(' ') ?? []
  const expected = secret && proofOf(`${address} ${protocol} ${kind}`, headers.get('authorization') ?? '', secret)
  if (!expected || !equalSignatures(expected, proof)) return undefined
  return { address: isAddress(address) ? address : undefined, secure: protocol === 'https', isUnlistedProxy: kind === 'proxy' }
}
