// The interface between the HTTP server and the gateway, and the response to a request that has failed.
import { plainBucketName } from '../../access/accounts.ts'
import { isStalled, s3ErrorOf } from '../../common/errors.ts'
import type { WireRequest } from '../request.ts'
import type { S3Response } from '../response.ts'
import { xmlDocument } from '../xml/mod.ts'

export interface PendingResponse {
  readonly response: Promise<S3Response>
  /** Whether the operation may take so long that the HTTP server should send keep-alive bytes. */
  readonly slow: boolean
}

/** The interface through which the HTTP server passes requests to the gateway. */
export interface Handler {
  handle(wire: WireRequest): Promise<PendingResponse>
}

/** Returns the error response. A HEAD request receives no body. */
export function errorResponse(error: unknown, wire: Pick<WireRequest, 'id' | 'method' | 'url'>): S3Response {
  const { code, status, message, fields, headers } = s3ErrorOf(error)
  if (wire.method === 'HEAD' || status === 304) return { status, headers }
  const named = fields['BucketName'] === undefined ? {} : { BucketName: plainBucketName(fields['BucketName']) }
  const resource = wire.url.split('?')[0] ?? ''
  // The OSD may already have the write, and nothing can recall it.
  const doubt = wire.method !== 'GET' && isStalled(error) ? ' The change may still be applied later.' : ''
  const body = xmlDocument(
    'Error',
    { Code: code, Message: message + doubt, ...fields, ...named, Resource: resource, RequestId: wire.id, HostId: wire.id },
    '',
  )
  return {
    status,
    body,
    headers: code === 'InvalidRange' ? { 'content-range': `bytes */${fields['ActualObjectSize'] ?? '*'}` } : headers,
  }
}
