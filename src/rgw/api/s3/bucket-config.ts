// GetBucketLocation: GET /bucket?location
import { xmlDocument } from '../../http/xml/mod.ts'
import { ownBucket } from '../../service/calls/authorize.ts'
import type { Operation } from '../../service/calls/call.ts'

export const getBucketLocation: Operation = async (call) => {
  const region = (await ownBucket(call)).region || call.region
  return { status: 200, body: xmlDocument('LocationConstraint', region === 'us-east-1' ? '' : region) }
}
