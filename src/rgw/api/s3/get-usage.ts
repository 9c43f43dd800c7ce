// Ceph's usage statistics: GET /?usage returns the usage log, the quotas and the stored totals of the requester's account.

import { compareUtf8 } from '../../../base/mod.ts'
import { plainBucketName } from '../../access/accounts.ts'
import { S3Error } from '../../common/errors.ts'
import { isoTime } from '../../http/response.ts'
import { xmlDocument } from '../../http/xml/mod.ts'
import { permit } from '../../service/calls/authorize.ts'
import type { S3Call } from '../../service/calls/call.ts'
import { HOUR_MS, type UsageEntry, type UsageFigures } from '../../workers/usage/log.ts'
import { NOTHING, plus, type Totals } from '../../workers/usage/totals.ts'
import type { Operation } from './operation.ts'

/** The maximum number of categories that `Entries` lists, for all buckets and hours together. The summary covers the whole period. */
const ENTRIES_MAX = 10_000

/** Parses a date in UTC, with an optional time. @throws S3Error InvalidArgument. */
function dateOf({ query }: S3Call, name: string): number | undefined {
  const text = query.get(name)
  if (!text) return undefined
  const [, day, time = '00:00:00'] = /^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d:\d\d)Z?)?$/.exec(text) ?? []
  const ms = Date.parse(`${day}T${time}Z`)
  if (!Number.isNaN(ms) && isoTime(ms).startsWith(`${day}T`)) return ms
  const fields = { ArgumentName: name, ArgumentValue: text }
  throw new S3Error('InvalidArgument', `${name} must be YYYY-MM-DD or YYYY-MM-DD HH:MM:SS.`, fields)
}

const total = (entries: readonly Readonly<UsageFigures>[]): UsageFigures => ({
  bytesSent: entries.reduce((sum, entry) => sum + entry.bytesSent, 0),
  bytesReceived: entries.reduce((sum, entry) => sum + entry.bytesReceived, 0),
  ops: entries.reduce((sum, entry) => sum + entry.ops, 0),
  successfulOps: entries.reduce((sum, entry) => sum + entry.successfulOps, 0),
})
const figuresNode = ({ bytesSent, bytesReceived, ops, successfulOps }: UsageFigures) => ({
  BytesSent: bytesSent,
  BytesReceived: bytesReceived,
  Ops: ops,
  SuccessfulOps: successfulOps,
})
const categoriesNode = (entries: readonly UsageEntry[]) => ({
  Entry: entries.map((entry) => ({ Category: entry.category, ...figuresNode(entry) })),
})

export const getUsage: Operation = {
  name: 'GetUsage',
  request: 'GET /',
  when: (query) => query.has('usage'),
  action: 's3:ListAllMyBuckets',
  async run(call) {
    const { store, owner } = call
    permit(call, undefined)
    // The log keeps the entries of a removed owner, which a later owner with the same ID must not see.
    const { createdMs = 0 } = (await store.accounts.find(owner.id)) ?? (await store.users.find(owner.id)) ?? {}
    const startMs = Math.max(dateOf(call, 'start-date') ?? 0, createdMs - (createdMs % HOUR_MS))
    const filter = { owner: owner.id, startMs, endMs: dateOf(call, 'end-date') }
    const hours: [UsageEntry, ...UsageEntry[]][] = []
    const sums = new Map<string, UsageEntry>()
    let count = 0
    for await (const entry of store.usage.log.read(filter)) {
      const sum = sums.get(entry.category)
      sums.set(entry.category, sum ? { ...entry, ...total([sum, entry]) } : entry)
      if (++count > ENTRIES_MAX) continue
      const last = hours.at(-1)
      if (last?.[0].hourMs === entry.hourMs && last[0].bucket === entry.bucket) last.push(entry)
      else hours.push([entry])
    }
    const summed = [...sums.values()].sort((a, b) => compareUtf8(a.category, b.category))
    const Bucket = hours.map((entries) => {
      const [{ bucket, hourMs }] = entries
      return {
        Bucket: plainBucketName(bucket),
        Time: isoTime(hourMs),
        Epoch: hourMs / 1000,
        Owner: owner.id,
        categories: categoriesNode(entries),
      }
    })
    const buckets = await store.usage.byBucket(owner.id)
    const stored = buckets.reduce<Totals>(plus, NOTHING)
    const { quota, bucketQuota } = await store.usage.quotasOfOwner(owner.id)
    const usage = {
      Entries: { User: count > 0 ? { Owner: owner.id, Buckets: { Bucket } } : undefined },
      IsTruncated: count > ENTRIES_MAX ? true : undefined,
      Summary: {
        User: count > 0 ? { User: owner.id, categories: categoriesNode(summed), Total: figuresNode(total(summed)) } : undefined,
        QuotaMaxBytes: quota.maxSize,
        QuotaMaxBuckets: owner.maxBuckets,
        QuotaMaxObjCount: quota.maxObjects,
        QuotaMaxBytesPerBucket: bucketQuota.maxSize,
        QuotaMaxObjCountPerBucket: bucketQuota.maxObjects,
        TotalBytes: stored.size,
        TotalBytesRounded: stored.roundedSize,
        TotalEntries: stored.objects,
      },
      CapacityUsed: {
        User: {
          Buckets: {
            Entry: buckets.map(({ name, size, roundedSize }) => ({
              Bucket: plainBucketName(name),
              Bytes: size,
              Bytes_Rounded: roundedSize,
            })),
          },
        },
      },
    }
    // Ceph's document has no namespace.
    return { status: 200, body: xmlDocument('Usage', usage, '') }
  },
}
