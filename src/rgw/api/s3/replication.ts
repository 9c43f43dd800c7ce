// The ?replication operations. The code that only replication needs is loaded on first use.

import { S3Error } from '../../common/errors.ts'
import { readDocument } from '../../http/verified-body.ts'
import { contentOf, parseXml, type RequestDocument, xmlDocument } from '../../http/xml/mod.ts'
import { headerText, integer, many, oneOf, required, structure, text, texts } from '../../http/xml/schema.ts'
import { objectFilter } from '../../http/xml/shared-elements.ts'
import { updateBucket } from '../../service/buckets/update.ts'
import { ownBucket } from '../../service/calls/authorize.ts'
import type { S3Call } from '../../service/calls/call.ts'
import { requestKeys } from '../../service/calls/condition-key-values.ts'
import { newTag } from '../../storage/buckets/context.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { withSetting } from '../../storage/buckets/settings.ts'
import { parseConfiguration, REPLICATION } from '../../workers/replication/rules.ts'
import type { Operation } from './operation.ts'
import { getSetting } from './settings.ts'

const DOCUMENT_MAX_BYTES = 1 << 20

export const getBucketReplication: Operation = {
  name: 'GetBucketReplication',
  request: 'GET /bucket?replication',
  action: 's3:GetReplicationConfiguration',
  run: getSetting({ name: REPLICATION.name, absent: 'ReplicationConfigurationNotFoundError' }),
}

function checkVersioning({ versioning }: Bucket): void {
  if (versioning !== 'Enabled')
    throw new S3Error('InvalidRequest', "Versioning must be 'Enabled' on the bucket to apply a replication configuration")
}

/** Once this resolves, every gateway applies the new rules to the writes that begin. */
async function replaceRules(call: S3Call, document: Uint8Array | undefined): Promise<Bucket> {
  const bucket = await updateBucket(call, (current) => {
    if (document) checkVersioning(current)
    else if (current.replicationEpoch === 0) return withSetting(current, REPLICATION.name, undefined)
    return { ...withSetting(current, REPLICATION.name, document), replicationEpoch: current.replicationEpoch + 1 }
  })
  if (bucket.replicationEpoch > 0) await call.store.index.rejectOlderEpochs(bucket)
  return bucket
}

const status = { Status: required(oneOf('Enabled', 'Disabled')) }
const minutes = structure({ Minutes: integer })
const replicationRule = structure({
  ...status,
  ...texts('ID', 'Prefix'),
  Priority: integer,
  Filter: objectFilter(),
  DeleteMarkerReplication: structure({ Status: oneOf('Enabled', 'Disabled') }),
  ExistingObjectReplication: structure(status),
  SourceSelectionCriteria: structure({ SseKmsEncryptedObjects: structure(status), ReplicaModifications: structure(status) }),
  // MinIO's extension.
  DeleteReplication: structure(status),
  Destination: required(
    structure({
      Bucket: required(text),
      Account: headerText,
      StorageClass: text,
      AccessControlTranslation: structure({ Owner: required(oneOf('Destination')) }),
      EncryptionConfiguration: structure({ ReplicaKmsKeyID: headerText }),
      Metrics: structure({ ...status, EventThreshold: minutes }),
      ReplicationTime: structure({ ...status, Time: required(minutes) }),
    }),
  ),
})
const REPLICATION_DOCUMENT: RequestDocument = {
  root: REPLICATION.root,
  schema: structure({ Role: text, Rule: required(many(replicationRule)) }),
}

/** As in AWS, a rule without an ID receives a generated one. */
export const putBucketReplication: Operation = {
  name: 'PutBucketReplication',
  request: 'PUT /bucket?replication',
  action: 's3:PutReplicationConfiguration',
  async run(call) {
    const { store, access } = call
    const bucket = await ownBucket(call)
    const { body } = await readDocument(call.body, call.headers, call.verified, DOCUMENT_MAX_BYTES)
    const document = parseXml(body, REPLICATION_DOCUMENT)
    const configuration = parseConfiguration(document)
    await store.context.pools.format.require('bucket replication')
    store.buckets.forget(bucket.name)
    const source = await store.buckets.get(bucket.name)
    checkVersioning(source)
    const [{ actorOf, checkDelegation }, { checkDestinations }] = await Promise.all([
      import('../../workers/replication/authority.ts'),
      import('../../workers/replication/destinations.ts'),
    ])
    const nowMs = store.context.env.clock.now()
    await checkDelegation(store, source, configuration.role, access.requester, nowMs, requestKeys(call, { action: access.action }))
    await checkDestinations(store, source, configuration, await actorOf(store, source, configuration.role, nowMs))
    const named = xmlDocument(REPLICATION.root, {
      Role: configuration.role,
      Rule: document.all('Rule').map(({ children }) => ({
        ID: children.find(({ name }) => name === 'ID')?.text || newTag(store.context),
        '': children.filter(({ name }) => name !== 'ID').map((child) => ({ [child.name]: contentOf(child) })),
      })),
    })
    await store.replication.queuesOf(source).register()
    const changed = await replaceRules(call, Buffer.from(named))
    if (configuration.rules.some(({ enabled, existing }) => enabled && existing)) await store.replication.startScan(changed, false)
    return { status: 200 }
  },
}

export const deleteBucketReplication: Operation = {
  name: 'DeleteBucketReplication',
  request: 'DELETE /bucket?replication',
  action: 's3:PutReplicationConfiguration',
  async run(call) {
    await ownBucket(call)
    await replaceRules(call, undefined)
    return { status: 204 }
  },
}

/** GET /?replication tells another Sepiola that this gateway accepts `putReplica`. Version 2 removes delete markers. It needs no permission. */
export const getReplicaProtocol: Operation = {
  request: 'GET /?replication',
  action: 's3:ListAllMyBuckets',
  async run({ access }) {
    access.decided = true
    return { status: 200, body: xmlDocument('ReplicaProtocol', { Version: 2 }) }
  },
}

export const putReplica: Operation = {
  name: 'ReplicateObject',
  request: 'PUT /bucket/key?replication',
  // A delete marker needs s3:ReplicateDelete instead.
  action: 's3:ReplicateObject',
  run: async (call) => (await import('./put-replica.ts')).putReplica(call),
}
