// Sends versions to another Sepiola, or to a bucket of this cluster. Both keep the version ID, the date, the ETag and the parts.

import { pb } from '../../../proto/mod.ts'
import type { Requester } from '../access/policy.ts'
import { newTag } from '../bucket/context.ts'
import { clientVersionId } from '../bucket/history.ts'
import type { Bucket } from '../bucket/layout.ts'
import { S3Error } from '../common/errors.ts'
import { serviceCause } from '../events/record.ts'
import { mayReplicate } from '../replication/authority.ts'
import { ownerHeader } from '../replication/remote.ts'
import { encodeReplica } from '../replication/replica-record.ts'
import type { Destination } from '../replication/rules.ts'
import type { S3Call } from '../s3/operation.ts'
import { storeReplica } from '../s3/replica.ts'
import type { S3Client } from '../s3-client/mod.ts'
import { headersOf, type Outgoing, payloadOf, type Sender } from './outgoing.ts'

type Deliver = (outgoing: Outgoing, replica: pb.RgwReplica.$Properties, headers: Record<string, string>, dataBytes: number) => Promise<void>

function senderOf(deliver: Deliver, close: () => void): Sender {
  const send = (outgoing: Outgoing, withData: boolean): Promise<void> => {
    const { version, opened, state } = outgoing
    const common = { versionId: clientVersionId(version), mtimeMs: version.entry?.mtimeMs ?? 0 }
    if (!opened) return deliver(outgoing, { ...common, marker: true }, {}, 0)
    const { size, etag, checksum } = opened.head
    const parts = withData ? opened.parts.map(({ size, checksum }) => ({ size, checksum })) : []
    const replica = { ...common, hasData: withData, size, etag, checksum, parts, lock: version.lock }
    return deliver(outgoing, replica, headersOf(opened.head, state), withData ? size : 0)
  }
  return { keepsOrder: true, copy: (outgoing) => send(outgoing, true).then(() => ''), update: (outgoing) => send(outgoing, false), close }
}

export const sepiolaSender = (client: S3Client, destination: Destination): Sender =>
  senderOf(
    async ({ key, read, signal }, replica, headers, dataBytes) => {
      const record = encodeReplica(replica)
      const payload = await payloadOf(record.byteLength + dataBytes, async function* () {
        yield record
        yield* read(0, dataBytes)
      })
      const all = { ...headers, ...payload.headers, ...ownerHeader(destination) }
      const request = { bucket: destination.bucket, key, query: { replication: '' }, headers: all, body: payload.body, signal }
      const response = await client.send({ method: 'PUT', ...request })
      if (response.headers['x-amz-replication-status'] !== 'REPLICA') throw new Error(`${client.origin} did not respond as Sepiola does`)
    },
    () => client.close(),
  )

export const localSender = ({ store, keys, region }: Pick<S3Call, 'store' | 'keys' | 'region'>, bucket: Bucket, actor: Requester): Sender =>
  senderOf(
    ({ key, read, opened, signal }, fields, headers, dataBytes) => {
      const permit = (action: string): void => {
        const head = opened && { crypt: opened.head.crypt }
        if (!mayReplicate(actor, action, { bucket, key, head, nowMs: store.context.env.clock.now() }))
          throw new S3Error('AccessDenied', `Replication is not allowed to perform ${action} in the bucket ${bucket.name}.`)
      }
      const replica = pb.RgwReplica.decode(pb.RgwReplica.encode(fields))
      const cause = serviceCause(newTag(store.context), region)
      const incoming = {
        store,
        keys,
        key,
        signal,
        replica,
        permit,
        cause,
        headers: new Map(Object.entries(headers)),
        data: read(0, dataBytes),
      }
      return storeReplica(incoming, bucket)
    },
    () => {},
  )
