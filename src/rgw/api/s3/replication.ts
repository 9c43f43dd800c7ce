// The ?replication operations. The code that only replication needs is loaded on first use.

import { S3Error } from '../../common/errors.ts'
import { readDocument } from '../../http/verified-body.ts'
import { contentOf, parseXml, xmlDocument } from '../../http/xml/mod.ts'
import { updateBucket } from '../../service/buckets/update.ts'
import { ownBucket } from '../../service/calls/authorize.ts'
import type { Operation, S3Call } from '../../service/calls/call.ts'
import { requestKeys } from '../../service/calls/condition-key-values.ts'
import { newTag } from '../../storage/buckets/context.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { withSetting } from '../../storage/buckets/settings.ts'
import { parseConfiguration, REPLICATION } from '../../workers/replication/rules.ts'
import { getSetting } from './settings.ts'

const DOCUMENT_MAX_BYTES = 1 << 20

export const getBucketReplication = getSetting({ name: REPLICATION.name, absent: 'ReplicationConfigurationNotFoundError' })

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

/** As in AWS, a rule without an ID receives a generated one. */
export const putBucketReplication: Operation = async (call) => {
  const { store, access } = call
  const bucket = await ownBucket(call)
  const { body } = await readDocument(call.body, call.headers, call.verified, DOCUMENT_MAX_BYTES)
  const document = parseXml(body, REPLICATION.root)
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
}

export const deleteBucketReplication: Operation = async (call) => {
  await ownBucket(call)
  await replaceRules(call, undefined)
  return { status: 204 }
}

/** GET /?replication tells another Sepiola that this gateway accepts `putReplica`. Version 2 removes delete markers. It needs no permission. */
export const getReplicaProtocol: Operation = async ({ access }) => {
  access.decided = true
  return { status: 200, body: xmlDocument('ReplicaProtocol', { Version: 2 }) }
}

export const putReplica: Operation = async (call) => (await import('./put-replica.ts')).putReplica(call)
