// GetBucketLocation: GET /bucket?location

import { xmlDocument } from '../../http/xml/mod.ts'
import { ownBucket } from '../../service/calls/authorize.ts'
import type { Operation } from './operation.ts'

export const getBucketLocation: Operation = {
  name: 'GetBucketLocation',
  request: 'GET /bucket?location',
  action: 's3:GetBucketLocation',
  async run(call) {
    const region = (await ownBucket(call)).region || call.region
    return { status: 200, body: xmlDocument('LocationConstraint', region === 'us-east-1' ? '' : region) }
  },
}
