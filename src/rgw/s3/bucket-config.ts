// Read-only bucket sub-resources: the location, and the replication configuration, which never exists.
import { S3Error } from '../common/errors.ts'
import { xmlDocument } from '../xml/mod.ts'
import { ownBucket } from './authorize.ts'
import type { Operation } from './operation.ts'

export const getBucketLocation: Operation = async (call) => {
  const region = (await ownBucket(call)).region || call.region
  return { status: 200, body: xmlDocument('LocationConstraint', region === 'us-east-1' ? '' : region) }
}

export const getBucketReplication: Operation = async (call) => {
  await ownBucket(call)
  throw new S3Error('ReplicationConfigurationNotFoundError', undefined, { BucketName: call.bucket })
}
