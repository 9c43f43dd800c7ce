// The history of backups: how each recent job ended, whether a schedule or `backup create` ran it. The list is ordered from old to new.
import type { BackupAttempt } from '../../../base/commands/backup-types.ts'

export const HISTORY_MAX = 100

const isSameJob = (a: BackupAttempt, b: BackupAttempt): boolean => a.target === b.target && a.job === b.job && a.schedule === b.schedule
/** Each attempt writes files with other random names. */
const causeOf = ({ error = '' }: BackupAttempt): string => error.replace(/[0-9a-f]{16,}/g, '')

/**
 * Returns the history with one more entry. The result of a job replaces the entry of its start, and a repeated failure replaces the
 * previous one and counts it.
 * A full history loses the oldest entry of its most frequent kind. Failures therefore never displace the last successes, and a frequent
 * schedule never displaces a rare one.
 */
export function withAttempt(history: readonly BackupAttempt[], attempt: BackupAttempt): BackupAttempt[] {
  const others = history.filter((one) => !(one.state === 'unfinished' && isSameJob(one, attempt) && one.started === attempt.started))
  const last = others.findLast((one) => isSameJob(one, attempt))
  const isRepeated = attempt.state === 'failed' && last?.state === 'failed' && causeOf(last) === causeOf(attempt)
  const repeated = isRepeated ? { count: (last.repeated?.count ?? 1) + 1, since: last.repeated?.since ?? last.started } : undefined
  const all = [...others.filter((one) => !(isRepeated && one === last)), { ...attempt, repeated }]
  if (all.length <= HISTORY_MAX) return all
  const kinds = Map.groupBy(all, ({ target, job, state }) => `${job} ${state} ${target}`)
  const [oldest] = [...kinds.values()].reduce((a, b) => (b.length > a.length ? b : a))
  return all.filter((one) => one !== oldest)
}
