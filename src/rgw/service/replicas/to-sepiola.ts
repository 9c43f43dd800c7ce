// Sends versions to another Sepiola, or to a bucket of this cluster. Both keep the version ID, the date, the ETag and the parts.

import { pb } from '../../../../proto/mod.ts'
import type { Requester } from '../../access/policies/policy.ts'
import { S3Error } from '../../common/errors.ts'
import { newTag } from '../../storage/buckets/context.ts'
import { allVersions, clientVersionId, readHistory } from '../../storage/buckets/history.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { serviceCause } from '../../workers/events/record.ts'
import { mayReplicate } from '../../workers/replication/authority.ts'
import { encodeReplica } from '../../workers/replication/replica-record.ts'
import { newLock } from '../objects/locks.ts'
import type { Store } from '../store.ts'
import { type DestinationReader, headersOf, type Outgoing, payloadOf, type ReplicatorServices, type Sender } from './outgoing.ts'
import { storeReplica } from './receive.ts'
import { Refusal } from './refusals.ts'
import type { RemoteBucket } from './remote-bucket.ts'

/** @param outgoing the version, unless the record has no content. */
type Deliver = (key: string, replica: pb.RgwReplica.$Properties, outgoing?: Outgoing) => Promise<void>

const REMOVALS_SINCE = 2

const headersIn = (outgoing: Outgoing | undefined): Record<string, string> =>
  outgoing?.opened ? headersOf(outgoing.opened.head, outgoing.state) : {}
const dataBytesOf = ({ hasData, size }: pb.RgwReplica.$Properties): number => (hasData && size) || 0
async function* dataOf(replica: pb.RgwReplica.$Properties, outgoing: Outgoing | undefined): AsyncGenerator<Uint8Array> {
  if (outgoing) yield* outgoing.read(0, dataBytesOf(replica))
}

/** @param origin the ID of the source bucket. */
function senderOf(deliver: Deliver, origin: string, reader: DestinationReader): Sender {
  const send = (outgoing: Outgoing, withData: boolean): Promise<void> => {
    const { key, version, opened } = outgoing
    const common = { versionId: clientVersionId(version), mtimeMs: version.entry?.mtimeMs ?? 0 }
    if (!opened) return deliver(key, { ...common, marker: true, origin })
    const { size, etag, checksum } = opened.head
    const parts = withData ? opened.parts.map(({ size, checksum }) => ({ size, checksum })) : []
    return deliver(key, { ...common, hasData: withData, size, etag, checksum, parts, lock: version.lock }, outgoing)
  }
  return {
    reader,
    keepsOrder: true,
    copy: (outgoing) => send(outgoing, true).then(() => ''),
    update: (outgoing) => send(outgoing, false),
    removeMarker: (key, versionId) => deliver(key, { versionId, removal: true, origin }),
    close() {},
  }
}

export function sepiolaSender(bucket: RemoteBucket, origin: string): Sender {
  const deliver: Deliver = async (key, replica, outgoing) => {
    const record = encodeReplica(replica)
    const payload = await payloadOf(record.byteLength + dataBytesOf(replica), async function* () {
      yield record
      yield* dataOf(replica, outgoing)
    })
    const { headers } = await bucket.send('PUT', key, { replication: '' }, { ...headersIn(outgoing), ...payload.headers }, payload.body)
    if (headers['x-amz-replication-status'] !== 'REPLICA') throw new Error(`${bucket.client.origin} did not respond as Sepiola does`)
    if (!replica.hasData) return
    // Release 0.2.0 returns no ETag, so each of its replicas is looked up.
    const sent = { size: replica.size ?? 0, etag: replica.etag ?? '' }
    await bucket.confirm(key, sent, { versionId: replica.versionId ?? '', etag: headers['etag'], headers })
  }
  const sender = senderOf(deliver, origin, bucket)
  let protocol: number | undefined
  return {
    ...sender,
    async removeMarker(key, versionId, isOwn) {
      protocol ??= await bucket.protocolVersion()
      if (protocol >= REMOVALS_SINCE) return sender.removeMarker(key, versionId, isOwn)
      if (!isOwn) throw new Refusal(`${bucket.client.origin} runs an earlier release, which cannot check that the marker is a replica`)
      await bucket.send('DELETE', key, { versionId })
    },
    close: () => bucket.client.close(),
  }
}

const localReader = (store: Store, bucket: Bucket): DestinationReader => ({
  // The route has just found the bucket, and each delivery checks its versioning.
  async checkBucket() {},
  async *versionsOf(key) {
    for (const version of await allVersions(store.context, bucket.id, key))
      yield { id: clientVersionId(version), isMarker: version.marker, mtimeMs: version.entry?.mtimeMs ?? 0 }
  },
  async lockOf(key, id) {
    const lock = (await readHistory(store.context, bucket.id, key, { id }, 1))?.named?.lock
    return { legalHold: lock?.legalHold ?? false, retainUntilMs: lock?.retainUntilMs ?? 0 }
  },
  hasDefaultRetention: async () => newLock({ store, headers: new Map() }, bucket) !== undefined,
})

export function localSender(
  { store, keys, region }: ReplicatorServices,
  bucket: Bucket,
  { origin, actor, signal }: { origin: string; actor: Requester; signal: AbortSignal },
): Sender {
  const deliver: Deliver = (key, fields, outgoing) => {
    const permit = (action: string): void => {
      const head = outgoing?.opened && { crypt: outgoing.opened.head.crypt }
      if (!mayReplicate(store.context, actor, action, { bucket, key, head }))
        throw new S3Error('AccessDenied', `Replication is not allowed to perform ${action} in the bucket ${bucket.name}.`)
    }
    const replica = pb.RgwReplica.decode(pb.RgwReplica.encode(fields))
    const [cause, headers] = [serviceCause(newTag(store.context), region), new Map(Object.entries(headersIn(outgoing)))]
    return storeReplica({ store, keys, key, signal, replica, permit, cause, headers, data: dataOf(replica, outgoing) }, bucket)
  }
  return senderOf(deliver, origin, localReader(store, bucket))
}
