// The W3C `traceparent`, which identifies a request's parent span in HTTP headers and in messages between daemons.

export interface Parent {
  readonly traceId: string
  readonly spanId: string
  readonly isSampled: boolean
}

/** Ids must not be all zeros. A version after 00 may have more fields. */
const FORM = /^(?!ff)([\da-f]{2})-(?!0{32})([\da-f]{32})-(?!0{16})([\da-f]{16})-([\da-f]{2})(-|$)/

/** Returns undefined for an invalid value, in which case a new trace may begin. */
export function parseTraceparent(text: string): Parent | undefined {
  const [, version, traceId = '', spanId = '', flags = '', more] = FORM.exec(text) ?? []
  if (version === undefined || (version === '00' && more)) return undefined
  return { traceId, spanId, isSampled: (Number.parseInt(flags, 16) & 1) === 1 }
}

export const formatTraceparent = ({ traceId, spanId, isSampled }: Parent): string => `00-${traceId}-${spanId}-${isSampled ? '01' : '00'}`

/** Signals to the next daemon that the operation is not sampled, so that it does not start its own trace. */
export const UNSAMPLED = formatTraceparent({ traceId: '1'.repeat(32), spanId: '1'.repeat(16), isSampled: false })
