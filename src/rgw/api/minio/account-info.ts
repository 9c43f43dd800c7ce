// The account info of MinIO's SDKs: the caller's name and policy, and the buckets of its account that it can read or write. It needs no admin
// permission, so it shows a figure or a setting only if the caller could obtain it through S3.

import { forEachLimit } from '../../../base/mod.ts'
import { plainBucketName } from '../../access/accounts.ts'
import { builtInPolicies, MINIO_POLICY } from '../../access/policies/built-in.ts'
import type { Requester } from '../../access/policies/policy.ts'
import { isRoot } from '../../access/principals.ts'
import { isAllowed } from '../../service/calls/authorize.ts'
import { mergedPolicy } from '../../service/identities/minio-dialect.ts'
import { isPermitted } from '../../service/identities/permissions/minio.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { hasObjectLock } from '../../storage/buckets/locks.ts'
import { settingOf } from '../../storage/buckets/settings.ts'
import { REPLICATION } from '../../workers/replication/rules.ts'
import { Account } from './account.ts'
import { type AdminOperations, type GatewayCall, invalidArgument, json, oneOf, optional, timeText } from './call.ts'
import { quotaDocument } from './cluster.ts'

const AT_A_TIME = 16

/** Returns the narrowest policy of the credentials: the last policy that limits them, or else the policies of their user or role. */
function policyOf(who: Requester): object {
  const limit = who.sessionPolicies?.at(-1)
  if (!limit && (who.admin || isRoot(who))) return mergedPolicy([builtInPolicies.get(`${MINIO_POLICY}consoleAdmin`) ?? '{}'])
  const policies = limit ? [limit] : who.policies
  return mergedPolicy(policies.map(({ statements }) => JSON.stringify({ Statement: statements.map(({ source }) => source) })))
}

type May = (action: string, key?: string) => boolean

/** Go's library reads the tags in the shape of S3's document, and cannot fill it from JSON, so they are omitted. */
async function detailsOf(call: GatewayCall, bucket: Bucket, may: May): Promise<object> {
  const versioning = may('GetBucketVersioning') ? bucket.versioning : ''
  return {
    versioning: versioning === 'Enabled',
    versioningSuspended: versioning === 'Suspended',
    locking: hasObjectLock(bucket) && may('GetBucketObjectLockConfiguration'),
    replication: settingOf(bucket, REPLICATION.name) !== undefined && may('GetReplicationConfiguration'),
    quota: isPermitted(call, { action: 'GetBucketQuota' }) ? await quotaDocument(call, bucket) : null,
  }
}

/** Returns undefined for a bucket that the caller can neither read nor write. */
async function entryOf(call: GatewayCall, bucket: Bucket): Promise<object | undefined> {
  const s3 = call.asS3(bucket.name)
  const may: May = (action, key = '') => isAllowed(s3, bucket, { action: `s3:${action}`, key })
  const mayList = may('ListBucket')
  const access = { read: mayList || may('GetBucketLocation'), write: may('PutObject', '*') }
  if (!access.read && !access.write) return undefined
  const { size, objects } = mayList ? await call.store.usage.ofBucket(bucket) : { size: 0, objects: 0 }
  const details = await detailsOf(call, bucket, may)
  return { name: plainBucketName(bucket.name), size, objects, details, created: timeText(bucket.createdMs), access }
}

async function bucketsOf(call: GatewayCall, owner: string): Promise<object[] | null> {
  const { buckets } = call.store
  const entries: (object | undefined)[] = []
  await forEachLimit((await buckets.list(owner)).entries(), AT_A_TIME, async ([n, { name }]) => {
    const bucket = await buckets.find(name)
    if (bucket?.owner === owner) entries[n] = await entryOf(call, bucket)
  })
  const shown = entries.filter((entry) => entry !== undefined)
  return shown.length > 0 ? shown : null
}

export const accountInfoOperations: AdminOperations<GatewayCall> = {
  'GET accountinfo': {
    takes: ['prefix-usage'],
    async run(call) {
      const { user, requester } = call
      if (oneOf('prefix-usage', optional(call, 'prefix-usage'), ['', 'true', 'false']) === 'true')
        throw invalidArgument("The usage of prefixes is not counted. Omit prefix-usage, and use 'mc du' for a prefix.")
      call.grant = { by: 'self', action: 'admin:AccountInfo' }
      const account = new Account(call)
      const AccountName = requester.role?.name ?? account.nameOf(user)
      return json({ AccountName, Policy: policyOf(requester), Buckets: await bucketsOf(call, account.owner) })
    },
  },
}
