// The table of S3 operations: one row for each operation of S3's service model that the gateway implements. The tests of routing,
// permissions, parameters, signatures and XML documents, the tour and the fuzzer all read it. An operation without a row must be refused.
// The rows take nothing from the gateway's own declarations, so that they can contradict them.
import { accessRows } from './access.ts'
import { bucketRows } from './buckets.ts'
import { objectRows } from './objects.ts'
import { Body, type Call, type Fields, type Preparation, type Prepare, type Rows, type Setup } from './row.ts'
import { settingRows } from './settings.ts'

export const operationRows: Rows = { ...accessRows, ...bucketRows, ...objectRows, ...settingRows }

export interface Example {
  readonly name: string
  readonly bucket: string
  readonly input: Fields
  /** The first version of `Key`, or of `SOURCE` for a copy, if the operation needs that object. */
  readonly versionId: string | undefined
  /** Calls in the bucket as its owner. */
  readonly owner: Call
}

let buckets = 0

/** Creates a bucket with Object Lock, and what else the operation needs to succeed. */
export async function prepareExample(call: Call, name: string, prepare: Prepare | undefined, given: Preparation = {}): Promise<Example> {
  const bucket = `example-${++buckets}`
  const owner: Call = (operation, input) => call(operation, { Bucket: bucket, ...input })
  if (name !== 'CreateBucket') await owner('CreateBucket', { ObjectLockEnabledForBucket: true })
  let versionId: string | undefined
  const put: Setup['put'] = async (key, more) => {
    versionId = (await owner('PutObject', { Key: key, Body, ...more }))['VersionId'] as string
    return { Key: key }
  }
  const own = (await prepare?.({ ...given, bucket, owner, put })) ?? {}
  return { name, bucket, input: name === 'ListBuckets' ? own : { Bucket: bucket, ...own }, versionId, owner }
}
