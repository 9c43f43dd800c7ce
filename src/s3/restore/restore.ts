// Previews and performs a restore. A restore only adds versions and delete markers, so another restore undoes it.
//
// It has no state but the preview's ID, which holds the preview's time and the digest of its plan (plan.ts):
//   - A key whose latest version is newer than the preview is skipped, unless that version already equals the goal. So a restore that is
//     repeated after a kill finishes the work, and adds no version twice.
//   - Each write is conditional on the version that was listed, so it never hides a write that has arrived since.
//   - If the digest differs, a version has been removed since the preview, and nothing is restored.
import { createHash } from 'node:crypto'
import { mapAheadAndDrain, SepiolaError } from '../../base/mod.ts'
import { RemoteS3Error, textIn } from '../client/mod.ts'
import { mayHaveExpired, readExpiryRules } from './gaps.ts'
import { type BucketAccess, latestOf, objectIn, type Version } from './history.ts'
import { digestTextOf, type Planning, type Step, stepsOf } from './plan.ts'
import { type KeyResult, OUTCOMES, type Outcome, type RestoreRequest, type RestoreSummary, type Warning } from './types.ts'
import { addCopy, addMarker, areEqual, headOf, isArchived, type KeyAccess } from './versions.ts'

const KEYS_AT_A_TIME = 8
const DIGEST_DIGITS = 12
const PREVIEW_ID = new RegExp(`^(\\d{1,15})-[0-9a-f]{${DIGEST_DIGITS}}$`)
const ARCHIVED = 'the version is archived; make it readable with RestoreObject first'

export interface RestoreRun extends Omit<BucketAccess, 'bucket'> {
  readonly clock: { now(): number }
  /** Receives each key that differs from the goal, in the order of the listing. */
  onKey(result: KeyResult): void
}

interface Settled {
  readonly result?: KeyResult
  readonly bytes?: number
  /** The time of a write that an earlier run has made. */
  readonly writtenMs?: number
}

class PlanDigest {
  readonly #hash = createHash('sha256')
  readonly #planning: Planning

  constructor(planning: Planning) {
    this.#planning = planning
    this.#hash.update(JSON.stringify([planning.request.bucket, planning.request.includesUncertain]))
  }
  async *steps(): AsyncGenerator<Step> {
    for await (const step of stepsOf(this.#planning)) {
      this.#hash.update(digestTextOf(step))
      yield step
    }
  }
  previewId(): string {
    return `${this.#planning.previewMs}-${this.#hash.digest('hex').slice(0, DIGEST_DIGITS)}`
  }
}

/** Whether an error is about one key. After any other error, the next key would fail too. */
const isAboutKey = (error: unknown): error is RemoteS3Error =>
  error instanceof RemoteS3Error && error.status <= 500 && error.s3Code !== 'NoSuchBucket'

async function haveSameState(
  access: KeyAccess,
  one: Version | undefined,
  other: Version | undefined,
  mayBeCopy: boolean,
): Promise<boolean> {
  const [first, second] = [objectIn(one), objectIn(other)]
  return first && second ? first.id === second.id || areEqual(access, first, second, mayBeCopy) : first === second
}

/** Decides about one key, and changes it if `writes` is set. */
async function settle({ access: ofBucket, request }: Planning, step: Step, writes: boolean): Promise<Settled> {
  const { key, latest, previewed, gap } = step
  const access = { ...ofBucket, key }
  const source = objectIn(step.target)
  const result = (outcome: Outcome, error?: string): KeyResult => ({ key, outcome, versionId: source?.id, gap, error })
  const change = result(!source ? 'removed' : objectIn(previewed) ? 'changed' : 'returned')
  async function afterWrite(newest: Version | undefined): Promise<Settled> {
    if (!(await haveSameState(access, newest, source, true))) return { result: result('skipped') }
    const isPlanned = writes && newest && !(await haveSameState(access, previewed, source, false))
    return isPlanned ? { result: change, bytes: source?.size ?? 0, writtenMs: newest.modifiedMs } : {}
  }

  let problem: Outcome = 'unreadable'
  try {
    if (gap && !source && !objectIn(previewed)) return { result: result('expired') }
    if (gap && !request.includesUncertain) return { result: result('uncertain') }
    if (latest !== previewed) return await afterWrite(latest)
    if (await haveSameState(access, latest, source, false)) return {}
    const head = source && (await headOf(access, source))
    if (head && isArchived(head)) return { result: result('unreadable', ARCHIVED) }
    problem = 'failed'
    if (writes && (await (source && head ? addCopy(access, latest, source, head) : addMarker(access, latest))) === 'moved')
      return await afterWrite(await latestOf(access, key))
    return { result: change, bytes: source?.size ?? 0 }
  } catch (error) {
    if (!isAboutKey(error)) throw error
    return { result: result(problem, error.reason) }
  }
}

async function settleAll(run: RestoreRun, planning: Planning, steps: AsyncIterable<Step>, writes: boolean) {
  const counts = Object.fromEntries(OUTCOMES.map((outcome) => [outcome, 0])) as Record<Outcome, number>
  const totals = { counts, bytes: 0, deletedEarlier: 0 }
  let firstWriteMs = run.clock.now()
  async function settleOne(step: Step): Promise<Settled> {
    if (!step.isDeletedEarlier) return settle(planning, step, writes)
    totals.deletedEarlier++
    return {}
  }
  for await (const { result, bytes = 0, writtenMs = firstWriteMs } of mapAheadAndDrain(steps, KEYS_AT_A_TIME, settleOne)) {
    if (!result) continue
    counts[result.outcome]++
    totals.bytes += bytes
    firstWriteMs = Math.min(firstWriteMs, writtenMs)
    run.onKey(result)
  }
  return { totals, firstWriteMs }
}

/** @returns whether versioning is enabled, and not suspended. @throws SepiolaError EINVAL if the bucket has never had versions. */
export async function checkVersioning({ client, bucket, signal }: BucketAccess): Promise<boolean> {
  const status = textIn(
    await client.document('VersioningConfiguration', { method: 'GET', bucket, query: { versioning: '' }, signal }),
    'Status',
  )
  if (status !== '') return status === 'Enabled'
  throw new SepiolaError('EINVAL', `the bucket ${bucket} has no versioning, so it keeps no earlier state; restore its files from a backup`)
}

async function prepare({ client, signal }: RestoreRun, request: RestoreRequest, previewMs: number) {
  const { bucket, goal, roots } = request
  const access = { client, bucket, signal }
  const isEnabled = await checkVersioning(access)
  const rules = await readExpiryRules(access)
  const warnings: Warning[] = isEnabled ? [] : ['suspended']
  const prefixes = roots.map(({ key }) => key)
  if (rules === 'unknown') warnings.push('unknownRules')
  else if (mayHaveExpired(rules, prefixes, 'atMs' in goal ? previewMs - goal.atMs : goal.deleted === 'all' ? previewMs : 0))
    warnings.push('expiry')
  return { planning: { access, request, rules, previewMs }, warnings }
}

/** Reports what a restore would do, and changes nothing. @throws SepiolaError EINVAL, and the errors of S3Client. */
export async function previewRestore(run: RestoreRun, request: RestoreRequest): Promise<RestoreSummary> {
  // A write in the current millisecond may come after the listing.
  const { planning, warnings } = await prepare(run, request, run.clock.now() - 1)
  const digest = new PlanDigest(planning)
  const { totals } = await settleAll(run, planning, digest.steps(), false)
  return { ...totals, warnings, previewId: digest.previewId() }
}

/**
 * Carries out a preview, or the rest of it. The result includes the keys that an earlier run has restored.
 * @throws SepiolaError EINVAL or ESTALE before anything has changed, and the errors of S3Client.
 */
export async function restore(run: RestoreRun, request: RestoreRequest, previewId: string): Promise<RestoreSummary> {
  const previewMs = Number(PREVIEW_ID.exec(previewId)?.[1])
  if (Number.isNaN(previewMs)) throw new SepiolaError('EINVAL', `invalid preview ID '${previewId}': use the ID that a preview has printed`)
  const { planning, warnings } = await prepare(run, request, previewMs)
  if (warnings.includes('suspended'))
    throw new SepiolaError('EINVAL', `the versioning of ${request.bucket} is suspended, so a restore would overwrite data; enable it first`)
  const digest = new PlanDigest(planning)
  for await (const _ of digest.steps());
  if (digest.previewId() !== previewId)
    throw new SepiolaError(
      'ESTALE',
      'the preview no longer applies: a version has expired or was deleted since, or the preview had other settings; preview again',
    )
  const { totals, firstWriteMs } = await settleAll(run, planning, stepsOf(planning), true)
  const { returned, changed, removed } = totals.counts
  return { ...totals, warnings, previewId, undoMs: returned + changed + removed > 0 ? firstWriteMs - 1 : undefined }
}
