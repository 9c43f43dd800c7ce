// `mc admin info`, `mc quota`, and the usage that `mc stat` shows for a bucket. Figures cover the buckets of the caller's account, and each
// OSD is shown as a drive.

import { ask } from '../../../base/commands/ask.ts'
import { version } from '../../../base/mod.ts'
import { splitBucketName } from '../../access/accounts.ts'
import { isContainerName } from '../../common/bucket-names.ts'
import { hasMonitors } from '../../common/cluster.ts'
import { isCode, S3Error, s3ErrorOf } from '../../common/errors.ts'
import type { S3Response } from '../../http/response.ts'
import { changeBucketQuota } from '../../service/admin/quotas.ts'
import { permit, permitOperator } from '../../service/identities/permissions/minio.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { type Sums, sumOver } from '../../storage/buckets/sums.ts'
import { NO_QUOTA, quotaOf } from '../../storage/identities/quota.ts'
import { webhookArn } from '../../workers/events/webhooks.ts'
import { Account } from './account.ts'
import {
  type AdminOperations,
  done,
  type GatewayCall,
  invalidArgument,
  json,
  oneOf,
  optional,
  parseFields,
  required,
  timeText,
} from './call.ts'

async function namedBucket(call: GatewayCall): Promise<Bucket> {
  const name = required(call, 'bucket')
  const { buckets } = call.store
  const bucket = isContainerName(name) ? await buckets.find(await buckets.resolve(name, call.requester.owner?.tenant ?? '')) : undefined
  if (!bucket) throw new S3Error('NoSuchBucket')
  if (!call.requester.admin && bucket.owner !== new Account(call).owner)
    throw new S3Error('AccessDenied', 'The bucket belongs to another account.')
  return bucket
}

export async function quotaDocument({ store }: GatewayCall, bucket: Bucket): Promise<object> {
  const { enabled, maxSize } = await store.usage.quotaOfBucket(bucket)
  return enabled && maxSize >= 0 ? { quota: maxSize, size: maxSize, quotatype: 'hard' } : { quota: 0, size: 0 }
}

/** MinIO counts a delete marker as a version, and omits incomplete uploads. */
const figuresOf = ({ size, currentObjects, objects, markers }: Sums) => ({
  size,
  objectsCount: currentObjects,
  versionsCount: objects + markers,
  deleteMarkersCount: markers,
})

async function usageOf(call: GatewayCall) {
  const buckets = await call.store.usage.byBucket(new Account(call).owner)
  return { buckets, ...figuresOf(sumOver(buckets, ({ indexed }) => indexed)) }
}

interface ServerFacts extends Pick<GatewayCall, 'monitors' | 'headers' | 'region'> {
  readonly uptimeMs: number
  /** Why the data cannot be reached. */
  readonly error?: string
  /** The daemons that cause the error. Such an OSD is offline, even if the monitors have not noticed that yet. */
  readonly blamed?: readonly string[]
}

/** Returns no drives for a gateway that has no connection to monitors. */
async function drivesOf({ monitors, blamed = [] }: ServerFacts) {
  if (!hasMonitors(monitors)) return []
  const { nodes } = await ask(
    monitors,
    { prefix: 'osd df' },
    { explain: ({ outs }) => new S3Error('ServiceUnavailable', `The monitors did not report the OSDs: ${outs}`) },
  )
  return nodes.map(({ name, status, kb, kb_used: used, kb_avail: available }, index) => ({
    endpoint: name,
    path: name,
    state: status === 'up' && !blamed.includes(name) ? 'ok' : 'offline',
    totalspace: kb * 1024,
    usedspace: used * 1024,
    availspace: available * 1024,
    pool_index: 0,
    set_index: 0,
    disk_index: index,
  }))
}

async function serverInfo(facts: ServerFacts): Promise<object> {
  const { headers, region } = facts
  const drives = await drivesOf(facts)
  const onlineDisks = drives.filter(({ state }) => state === 'ok').length
  const endpoint = headers.get('host') ?? ''
  const uptime = Math.floor(facts.uptimeMs / 1000)
  return {
    mode: 'online',
    region,
    backend: {
      backendType: 'Erasure',
      onlineDisks,
      offlineDisks: drives.length - onlineDisks,
      totalSets: [1],
      totalDrivesPerSet: [drives.length],
    },
    servers: [
      {
        state: 'online',
        endpoint,
        uptime,
        version: `sepiola ${version}`,
        network: { [endpoint]: 'online' },
        drives,
        poolNumber: 1,
        poolNumbers: [1],
      },
    ],
  }
}

const unknownFigures = (error: string): object => ({
  buckets: { count: 0, error },
  objects: { count: 0, error },
  usage: { size: 0, error },
})

async function figuresOfServer(call: GatewayCall): Promise<object> {
  try {
    const { buckets, objectsCount, size } = await usageOf(call)
    return { buckets: { count: buckets.length }, objects: { count: objectsCount }, usage: { size } }
  } catch (error) {
    if (!isCode(error, 'EIO')) throw error
    return unknownFigures(s3ErrorOf(error).message)
  }
}

async function infoWithUsage(call: GatewayCall): Promise<object> {
  const { store, region } = call
  const uptimeMs = store.context.env.clock.monotonic() - call.startedMs
  const [info, figures] = await Promise.all([serverInfo({ ...call, uptimeMs }), figuresOfServer(call)])
  return {
    ...info,
    sqsARN: store.events.webhooks.map(({ id }) => webhookArn(id, region)),
    ...figures,
  }
}

/** The answer to `mc admin info` while the data cannot be reached. As in MinIO, each missing figure has an error. */
export async function infoWithoutUsage(facts: ServerFacts, error: string): Promise<S3Response> {
  return json({
    ...(await serverInfo({ ...facts, error })),
    ...unknownFigures(error),
  })
}

export const clusterOperations: AdminOperations<GatewayCall> = {
  'GET info': {
    takes: ['metrics'],
    async run(call) {
      await permitOperator(call, 'ServerInfo')
      oneOf('metrics', optional(call, 'metrics'), ['', 'false'])
      return json(await infoWithUsage(call))
    },
  },
  'GET datausageinfo': {
    // mc always sends capacity=true, but reads only the figures of the buckets.
    takes: ['capacity'],
    async run(call) {
      permit(call, { action: 'DataUsageInfo' })
      const { buckets, size, objectsCount } = await usageOf(call)
      const entries = buckets.map((one) => [splitBucketName(one.name).name, figuresOf(one.indexed)])
      const lastUpdate = timeText(call.store.context.env.clock.now())
      return json({
        lastUpdate,
        objectsCount,
        objectsTotalSize: size,
        bucketsCount: buckets.length,
        bucketsUsageInfo: Object.fromEntries(entries),
      })
    },
  },
  'GET get-bucket-quota': {
    takes: ['bucket'],
    async run(call) {
      permit(call, { action: 'GetBucketQuota' })
      return json(await quotaDocument(call, await namedBucket(call)))
    },
  },
  'PUT set-bucket-quota': {
    takes: ['bucket'],
    async run(call) {
      await permitOperator(call, 'SetBucketQuota')
      const given = parseFields(call.body, { quota: 'count', size: 'count', rate: 'count', requests: 'count', quotatype: 'string' })
      if (given.rate || given.requests) throw invalidArgument('A quota can limit only the size of a bucket, not its bandwidth or requests.')
      oneOf('quotatype', given.quotatype ?? '', ['', 'hard'])
      const bucket = await namedBucket(call)
      // MinIO has no limit on objects, so a limit from another API is kept.
      const { enabled, maxObjects } = quotaOf(bucket.quota) ?? NO_QUOTA
      const limits = { maxSize: given.size || given.quota || -1, maxObjects: enabled ? maxObjects : -1 }
      await changeBucketQuota(call.store, bucket.name, { ...limits, enabled: limits.maxSize >= 0 || limits.maxObjects >= 0 })
      return done()
    },
  },
}
