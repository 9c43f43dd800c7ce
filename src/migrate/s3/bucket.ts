// The migration of one bucket: settings that protect, passes over the versions, and then the remaining settings.
import type { Quota } from '../../rgw/for-migration.ts'
import { isRefusal, textIn } from '../../s3/client/mod.ts'
import { Refusal } from '../report.ts'
import { Access } from './access.ts'
import { type Cluster, ClusterTarget, type Owners } from './cluster-target.ts'
import { Ledger, originOf } from './ledger.ts'
import { minioQuota } from './minio.ts'
import { Pass, type Sides } from './pass.ts'
import { BucketReader, documentIn } from './reader.ts'
import { RemoteTarget } from './remote-target.ts'
import { FIRST_SETTINGS, LAST_SETTINGS } from './setting-kinds.ts'
import { Settings } from './settings.ts'
import type { Target } from './target.ts'
import { excessOf } from './totals.ts'
import type { BucketQuotas, Job, Mode, S3Bucket } from './types.ts'
import { uncopiedOfBucket } from './uncopied.ts'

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

const MINIO_NOTE =
  'MinIO omits a key such as a/b from its listings while the key a has any version. No listing finds such keys, and its usage figures ' +
  'show them only on a single drive, after a scan'

/** Returns the evidence that a listing of the last pass has omitted objects, if there is any. */
async function omissionIn(job: Job, { source, target, prefix }: Sides, pass: Pass, deleted: number): Promise<string | undefined> {
  const { keys, versions, markers } = pass.atSource
  if (pass.confirmed > versions + markers) return `the source has at least ${pass.confirmed} versions, but lists ${versions + markers}`
  if (prefix !== '') return undefined
  // MinIO's figures lag behind, so they may still include what this run has found deleted.
  const atSource = target.isCluster ? await excessOf(job, source, { ...pass.atSource, keys: keys + deleted }) : undefined
  if (atSource) return `the source ${atSource}`
  const isTargetCounted = !target.isCluster && target.exists && target.reader.server !== 'MinIO' && pass.differences === 0
  const atTarget = isTargetCounted ? await excessOf(job, target.reader, pass.atTarget) : undefined
  // The hidden versions may be copies that should have been deleted.
  pass.hasOutdated ||= atTarget !== undefined
  return atTarget && `the target ${atTarget}`
}

/** A pass that finds no difference is the final comparison. @returns whether the target keeps something outdated. */
async function copyVersions(job: Job, sides: Sides, rechecks: boolean): Promise<boolean> {
  const { source, prefix } = sides
  const { report } = job
  const deletedBefore = report.totals.deleted
  const passes: Pass[] = []
  for (const [mode, step] of PASSES[job.mode]) {
    report.progress = { step: `${step} ${source.bucket}`, versions: 0, bytes: 0 }
    const pass = new Pass(job, sides, mode, rechecks && passes.length === 0)
    passes.push(pass)
    await pass.run()
    if (pass.differences === 0) break
  }
  const [first, last] = [passes[0], passes.at(-1)] as [Pass, Pass]
  report.totals.equal += last.equal
  if (source.server === 'MinIO' && last.atSource.keys > 0) report.note(MINIO_NOTE)
  // Totals include the parts of incomplete uploads.
  const hasUploads = await reportUploads(job, source, prefix)
  const omission = job.trustListing || hasUploads ? undefined : await omissionIn(job, sides, last, report.totals.deleted - deletedBefore)
  const advice =
    'the listing may hide objects. Run the command again when the figure is up to date; if it stays wrong, pass --trust-listing'
  if (omission) report.leave({ kind: 'bucket', name: source.bucket, reason: `${omission}; ${advice}` })
  return last.hasOutdated || (rechecks && (first.hasOutdated || first.confirmed > first.atSource.versions + first.atSource.markers))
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
  const access = new Access(job, source, target, settings)
  await settings.open()
  await access.narrow()
  if (prefix === '') await settings.copy(FIRST_SETTINGS)
  else job.report.note('with a prefix, only the bucket settings that restrict access are copied')
  for (const name of lost) settings.leave('versioning', `${name} is not supported`)
  const hasOutdated = await copyVersions(job, { source, target, prefix, reasons: new Map() }, job.recheck === true || access.needsRecheck)
  if (prefix === '') await access.widen(hasOutdated)
  job.report.totals.buckets++
  return prefix === '' ? settings : undefined
}

async function quotaOf(job: Job, source: BucketReader, owner: string, exported: BucketQuotas | undefined): Promise<Quota | undefined> {
  const name = `${owner}/${source.bucket}`
  if (exported && !exported.has(name)) job.report.note("bucket quotas are copied only if the export includes 'radosgw-admin bucket stats'")
  if (exported || source.server !== 'MinIO') return exported?.get(name)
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

export async function pushBucket(job: Job, { store }: Cluster, client: S3Bucket['client'], plan: BucketPlan): Promise<Finish> {
  const source = new BucketReader(job, plan.from)
  const shape = await source.inspect()
  const record = await store.buckets.get(source.bucket)
  const ledger = new Ledger(store, originOf('to', client.origin, plan.to), record)
  const target = await RemoteTarget.open({ job, source, shape, ledger }, { client, bucket: plan.to })
  const settings = await copyBucket(job, source, target, ledger, plan, shape.lost)
  for (const [name, reason] of uncopiedOfBucket(record)) settings?.leave(name, reason)
  return async () => settings?.copy(LAST_SETTINGS)
}

/**
 * Reports the incomplete multipart uploads of a source, which a migration cannot copy. It reports as many as one page lists.
 * @returns whether there are any.
 */
async function reportUploads(job: Job, source: BucketReader, prefix: string): Promise<boolean> {
  const unreadable = (error: unknown): undefined => {
    if (!isRefusal(error)) throw error
    job.report.note('incomplete multipart uploads are not listed, because the key may not list them')
  }
  const page = documentIn(await source.setting('uploads').catch(unreadable), 'ListMultipartUploadsResult')
  let hasAny = false
  const leave = (name: string, reason: string): void => {
    hasAny = true
    job.report.leave({ kind: 'upload', name, reason })
  }
  for (const upload of page?.all('Upload') ?? []) {
    const [key, uploadId] = [textIn(upload, 'Key'), textIn(upload, 'UploadId')]
    if (!key.startsWith(prefix)) continue
    // MinIO also lists the uploads of other buckets.
    const request = { method: 'GET', bucket: source.bucket, key, query: { uploadId, 'max-parts': '1' }, signal: job.signal } as const
    const isGone = (error: unknown): boolean => isRefusal(error) && error.s3Code === 'NoSuchUpload'
    const isElsewhere = source.server === 'MinIO' && (await source.client.send(request).then(() => false, isGone))
    if (!isElsewhere) leave(`${source.bucket}/${key}`, 'this multipart upload is not complete')
  }
  if (page && textIn(page, 'IsTruncated') === 'true') leave(source.bucket, 'it has further incomplete multipart uploads')
  return hasAny
}
