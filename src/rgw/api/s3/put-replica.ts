// PUT /bucket/key?replication: a replica from another Sepiola.
import { noteObject } from '../../http/notes.ts'
import { openUpload } from '../../http/verified-body.ts'
import { expectedBucket, permit, precheckObjects } from '../../service/calls/authorize.ts'
import { type OperationHandler, refuseHeaders } from '../../service/calls/call.ts'
import { journalOf } from '../../service/calls/journal.ts'
import { actionOf, type ReplicaPermit, storeReplica } from '../../service/replicas/receive.ts'
import { OBJECT_BYTES_MAX, RECORD_BYTES_MAX, readReplica } from '../../workers/replication/replica-record.ts'

export const putReplica: OperationHandler = async (call) => {
  const { headers } = call
  refuseHeaders(headers)
  const bucket = await expectedBucket(call)
  precheckObjects(call, bucket, ['s3:ReplicateObject', 's3:ReplicateDelete'])
  const maxBytes = OBJECT_BYTES_MAX + 2 * RECORD_BYTES_MAX
  const body = openUpload(call.body, headers, call.verified, { maxBytes })
  const { replica, data } = await readReplica(body)
  const allow: ReplicaPermit = (action) => permit(call, bucket, { action })
  allow(actionOf(replica))
  await journalOf(call, bucket, replica.marker || replica.removal ? 'REST.DELETE.OBJECT' : 'REST.PUT.OBJECT')?.(replica)
  await storeReplica({ ...call, replica, data, permit: allow, cause: call }, bucket)
  if (replica.marker || replica.removal) {
    const effect = replica.removal ? 'marker-deleted' : 'deleted'
    noteObject(call.notes, { bucket: bucket.name, bucketId: bucket.id, key: call.key, versionId: replica.versionId, effect })
  }
  const receipt = { 'x-amz-replication-status': 'REPLICA', ...(replica.hasData && { etag: `"${replica.etag}"` }) }
  return { status: 200, objectBytes: replica.size, headers: receipt, body: new Uint8Array(0) }
}
