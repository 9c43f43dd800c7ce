// The names of the two ends of a link. A daemon learns the name of a peer from the peer's handshake, so these names work for clients of any
// process, and in both protocols:
//
//   osd.0               a daemon
//   client.app          every connection of that user
//   client.app/1234     one connection of that user, by the nonce in its address, with its mounts and images

import { describeValue } from '../../src/base/check-options.ts'
import { type AbortOptions, SepiolaError } from '../../src/base/mod.ts'
import type { Rados } from '../../src/librados/mod.ts'

/**
 * One end of a link: a daemon such as 'osd.0', a librados connection, or a user such as 'client.app', which stands for all of that user's
 * connections in any process. The connections from `connect` are also named 'client.1', 'client.2' and so on.
 */
export type LinkEnd = string | Rados

/** The options of `cutLink` and `healLink`. */
export interface LinkOptions extends AbortOptions {
  /** Whether to change only the direction from the first end to the second end. Default: false. */
  readonly oneWay?: boolean | undefined
}
export const LINK_OPTIONS = { oneWay: 'boolean', signal: 'signal' } as const

/** Returns the name of an end. A gateway is a client of the other daemons, but it has only its daemon's name here. */
export function nameOfEnd(end: LinkEnd): string {
  if (typeof end === 'string') return end.replace(/^client\.(?=rgw\.[\w-]+$)/, '')
  const nonce = /\/\d+$/.exec(end?.addr ?? '')?.[0]
  if (nonce !== undefined) return `${end.name}${nonce}`
  throw new SepiolaError(
    'EINVAL',
    `invalid end of a link: expected a name or a librados connection, not ${describeValue(end)}. For an S3 client, inject an S3 fault instead`,
  )
}
