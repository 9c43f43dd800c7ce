// The migration of one bucket: settings that protect, passes over the versions, and then the remaining settings.
import type { Quota } from '../../rgw/migration/mod.ts'
import { Refusal } from '../report.ts'
import { type Cluster, ClusterTarget, type Owners } from './cluster-target.ts'
import { Ledger, originOf } from './ledger.ts'
import { Pass } from './pass.ts'
import { BucketReader } from './reader.ts'
import { RemoteTarget } from './remote-target.ts'
import { FIRST_SETTINGS, LAST_SETTINGS, minioQuota, reportUploads, Settings } from './settings.ts'
import type { BucketQuotas, Job, Mode, S3Bucket, Target } from './types.ts'

export interface BucketPlan {
  readonly from: S3Bucket
  /** The name of the target bucket. */
  readonly to: string
  readonly prefix: string
}
/** Copies the last settings. They can refer to other buckets, so it runs after all buckets exist. */
export type Finish = () => Promise<void>

const PASSES: Readonly<Record<Mode, readonly (readonly [Mode, step: string])[]>> = {
  copy: [
    ['copy', 'copying'],
    ['copy', 'catching up with'],
    ['compare', 'comparing'],
  ],
  plan: [['plan', 'listing']],
  compare: [['compare', 'comparing']],
}

/** A pass that finds no difference is the final comparison. */
async function copyVersions(job: Job, source: BucketReader, target: Target, prefix: string): Promise<void> {
  const sides = { source, target, prefix, reasons: new Map<string, string>() }
  let equal = 0
  for (const [n, [mode, step]] of PASSES[job.mode].entries()) {
    job.report.progress = { step: `${step} ${source.bucket}`, versions: 0, bytes: 0 }
    const pass = new Pass(job, sides, mode, n === 0 && job.recheck === true)
    await pass.run()
    equal = pass.equal
    if (pass.differences === 0) break
  }
  job.report.totals.equal += equal
  await reportUploads(job, source, prefix)
}

/** @returns undefined if only a prefix is migrated, because settings apply to a whole bucket. */
async function copyBucket(
  job: Job,
  source: BucketReader,
  target: Target,
  ledger: Ledger | undefined,
  { prefix }: BucketPlan,
  lost: readonly string[],
) {
  const settings = new Settings(job, source, target, ledger)
  await settings.open()
  if (prefix === '') await settings.copy(FIRST_SETTINGS)
  else job.report.note('bucket settings are not copied with a prefix')
  for (const name of lost) job.report.leave({ kind: 'setting', name: `${source.bucket}?versioning`, reason: `${name} is not supported` })
  await copyVersions(job, source, target, prefix)
  job.report.totals.buckets++
  return prefix === '' ? settings : undefined
}

async function quotaOf(job: Job, source: BucketReader, owner: string, exported: BucketQuotas | undefined): Promise<Quota | undefined> {
  const name = `${owner}/${source.bucket}`
  if (exported && !exported.has(name)) job.report.note("bucket quotas are copied only if the export includes 'radosgw-admin bucket stats'")
  if (exported || owner !== '') return exported?.get(name)
  const maxSize = await minioQuota(job, source)
  return maxSize === undefined ? undefined : { enabled: true, maxSize, maxObjects: -1 }
}

export async function pullBucket(
  job: Job,
  cluster: Cluster,
  owners: Owners,
  plan: BucketPlan,
  quotas: BucketQuotas | undefined,
): Promise<Finish> {
  const { store } = cluster
  const source = new BucketReader(job, plan.from)
  const shape = await source.inspect()
  const origin = originOf('from', source.client.origin, source.bucket)
  const target = await ClusterTarget.open({ job, cluster, owners, source, shape, origin }, plan.to)
  const ledger = target.exists ? new Ledger(store, origin, await target.record()) : undefined
  const settings = await copyBucket(job, source, target, ledger, plan, shape.lost)
  return async () => {
    await settings?.copy(LAST_SETTINGS)
    await settings?.attempt('quota', async () => {
      const wanted = await quotaOf(job, source, shape.owner, quotas)
      const current = target.exists ? (await target.record()).quota : undefined
      const fieldsOf = ({ enabled, maxSize, maxObjects }: NonNullable<typeof current>): string =>
        `${enabled} ${maxSize ?? -1} ${maxObjects ?? -1}`
      if (!wanted || (current && fieldsOf(current) === fieldsOf(wanted))) return
      if (current) throw new Refusal('the target has a different quota')
      await settings.change(async () => void (await store.usage.setBucketQuota(target.bucket, wanted)))
    })
  }
}

export async function pushBucket(
  job: Job,
  { store }: Cluster,
  client: S3Bucket['client'],
  region: string | undefined,
  plan: BucketPlan,
): Promise<Finish> {
  const source = new BucketReader(job, plan.from)
  const shape = await source.inspect()
  const record = await store.buckets.get(source.bucket)
  const ledger = new Ledger(store, originOf('to', client.origin, plan.to), record)
  const target = await RemoteTarget.open({ job, source, shape, ledger, region }, { client, bucket: plan.to })
  const settings = await copyBucket(job, source, target, ledger, plan, shape.lost)
  if (settings && record.quota?.enabled)
    job.report.leave({ kind: 'setting', name: `${source.bucket}?quota`, reason: 'S3 has no request that sets a quota' })
  return async () => settings?.copy(LAST_SETTINGS)
}
