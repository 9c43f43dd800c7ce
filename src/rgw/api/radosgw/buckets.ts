// /admin/bucket and /admin/ratelimit: buckets, and their ACLs, indexes, objects, owners, quotas and rate limits.
import { SepiolaError } from '../../../base/mod.ts'
import { splitBucketName, tenantOf } from '../../access/accounts.ts'
import { ServiceError } from '../../common/service-error.ts'
import { policy } from '../../service/admin/access.ts'
import { linkBucket, removeBucket, unlinkBucket } from '../../service/admin/buckets.ts'
import { checkBucket } from '../../service/admin/check.ts'
import { removeObject } from '../../service/admin/objects.ts'
import { inBucket } from '../../service/admin/open-store.ts'
import { bucketNames, qualifiedBucket, qualifiedUid } from '../../service/admin/owners.ts'
import { changeBucketQuota, changeRateLimit, rateLimitJson } from '../../service/admin/quotas.ts'
import { bucketStats, statsOfBuckets } from '../../service/admin/usage.ts'
import { collectEarly } from '../../storage/buckets/gc/early.ts'
import { rateNames } from '../../workers/usage/rate-limits.ts'
import { type AdminCall, type AdminOperations, after, invalidArgument, type Parameters, pageOf } from './call.ts'
import { QUOTA_PARAMETERS, quotaChangeOf } from './quotas.ts'

/** Returns the ID of the user or account that the call names, which need not exist. */
export function ownerIdOf(params: Parameters): string | undefined {
  const [uid, accountId] = [params.text('uid'), params.text('account-id')]
  if (uid && accountId) throw invalidArgument("the parameter 'uid' cannot be used with 'account-id'")
  return uid === undefined ? accountId : qualifiedUid(uid, params.text('tenant'))
}
const ownerOf = (params: Parameters): string => ownerIdOf(params) ?? params.must('uid')

/** Returns the stored name of the call's bucket. Its default tenant is that of the user or account. */
export async function bucketOf({ store, params }: AdminCall): Promise<string> {
  const owner = ownerIdOf(params) ?? ''
  return qualifiedBucket(params.must('bucket'), params.text('tenant') ?? (await store.accounts.find(owner))?.tenant ?? tenantOf(owner))
}
/** Ceph reports a missing bucket as NoSuchBucket in two operations, and as NoSuchKey in the others. */
async function existingBucket(call: AdminCall): Promise<string> {
  const name = await bucketOf(call)
  call.store.buckets.forget(name)
  await call.store.buckets.get(name)
  return name
}

async function getBuckets(call: AdminCall): Promise<unknown> {
  const { store, params } = call
  if (params.text('bucket')) return bucketStats(store, await existingBucket(call))
  const [owner, tenant] = [ownerIdOf(params), params.text('tenant')]
  const stored = (await bucketNames(store, owner)).filter((name) => !tenant || splitBucketName(name).tenant === tenant)
  const shown = async (names: string[]): Promise<unknown[]> =>
    params.flag('stats') ? statsOfBuckets(store, names) : names.map((name) => (owner === undefined ? name : splitBucketName(name).name))
  if (!params.text('max-entries')) return shown(after(stored, params))
  const { page, rest } = pageOf(stored, params)
  return { buckets: await shown(page), ...rest }
}

async function link(call: AdminCall): Promise<void> {
  const { store, params } = call
  const [owner, name, id] = [ownerOf(params), await bucketOf(call), params.text('bucket-id')]
  if (id !== undefined && id !== (await inBucket(name, () => store.buckets.get(name))).id)
    throw new SepiolaError('ENOENT', `bucket '${name}' does not have the ID '${id}'`)
  await linkBucket(store, name, owner, params.text('new-bucket-name'))
}

const OWNED = 'bucket tenant uid account-id'

export const bucketOperations: AdminOperations = {
  'GET policy': {
    needs: ['buckets=read'],
    takes: 'bucket tenant object',
    run: async (call) => policy(call.store, await bucketOf(call), call.params.text('object')),
  },
  'GET index': {
    needs: ['buckets=write'],
    takes: 'bucket tenant fix check-objects',
    async run(call) {
      const { store, params, signal } = call
      const [fix = false, heads = false] = [params.flag('fix'), params.flag('check-objects')]
      if (heads && !fix) throw invalidArgument('check-objects=true requires fix=true')
      return checkBucket(store, await bucketOf(call), { fix, heads, signal })
    },
  },
  'DELETE object': {
    needs: ['buckets=write'],
    takes: 'bucket tenant',
    run: async (call) => removeObject(call.store, await bucketOf(call), call.params.must('object')),
  },
  'PUT quota': {
    needs: ['buckets=write'],
    takes: `bucket tenant uid ${QUOTA_PARAMETERS}`,
    takesBody: true,
    async run(call) {
      const { store, params } = call
      if (params.text('uid')) await bucketNames(store, ownerOf(params))
      await changeBucketQuota(store, await bucketOf(call), quotaChangeOf(call))
    },
  },
  GET: { needs: ['buckets=read'], takes: `${OWNED} stats marker max-entries`, run: getBuckets },
  PUT: { needs: ['buckets=write'], takes: `${OWNED} bucket-id new-bucket-name`, run: link },
  POST: {
    needs: ['buckets=write'],
    takes: OWNED,
    run: async (call) => unlinkBucket(call.store, await bucketOf(call), ownerOf(call.params)),
  },
  DELETE: {
    needs: ['buckets=write'],
    takes: 'bucket tenant purge-objects bypass-gc',
    async run(call) {
      const { store, params, signal } = call
      const [purge = false, isUrgent] = [params.flag('purge-objects'), params.flag('bypass-gc')]
      const id = await removeBucket(store, await existingBucket(call), { purge, signal })
      if (isUrgent) await collectEarly(store.context, store.gc, id)
    },
  },
}

function checkScope(params: Parameters): void {
  if (params.flag('global') || params.must('ratelimit-scope') !== 'bucket' || params.text('uid'))
    throw new ServiceError('NotImplemented', 'only single buckets have rate limits: set ratelimit-scope=bucket, and name the bucket', 501)
}
const RATE_SCOPE = 'ratelimit-scope global uid bucket tenant'
const parameterOf = (name: string): string => name.replaceAll('_', '-')

export const rateLimitOperations: AdminOperations = {
  GET: {
    needs: ['ratelimit=read'],
    takes: RATE_SCOPE,
    async run(call) {
      checkScope(call.params)
      return rateLimitJson(call.store, await bucketOf(call))
    },
  },
  POST: {
    needs: ['ratelimit=write'],
    takes: `${RATE_SCOPE} enabled ${rateNames.map(parameterOf).join(' ')}`,
    async run(call) {
      const { store, params } = call
      checkScope(params)
      const rates = Object.fromEntries(rateNames.map((name) => [name, params.integer(parameterOf(name), 0)]))
      await changeRateLimit(store, await bucketOf(call), { ...rates, enabled: params.flag('enabled') })
    },
  },
}
