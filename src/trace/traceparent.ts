// W3C's `traceparent`: names the span that a request is part of, in an HTTP header and in messages between daemons.

export interface Parent {
  readonly traceId: string
  readonly spanId: string
  readonly isSampled: boolean
}

/** Ids are not all zeros. A later version than 00 may have more fields. */
const FORM = /^(?!ff)([\da-f]{2})-(?!0{32})([\da-f]{32})-(?!0{16})([\da-f]{16})-([\da-f]{2})(-|$)/

/** Undefined for what is not valid: a new trace may begin then. */
export function parseTraceparent(text: string): Parent | undefined {
  const [, version, traceId = '', spanId = '', flags = '', more] = FORM.exec(text) ?? []
  if (version === undefined || (version === '00' && more)) return undefined
  return { traceId, spanId, isSampled: (Number.parseInt(flags, 16) & 1) === 1 }
}

export const formatTraceparent = ({ traceId, spanId, isSampled }: Parent): string => `00-${traceId}-${spanId}-${isSampled ? '01' : '00'}`

/** Tells the next daemon that the choice has been made against a trace, so that it begins none of its own. */
export const UNSAMPLED = formatTraceparent({ traceId: '1'.repeat(32), spanId: '1'.repeat(16), isSampled: false })
