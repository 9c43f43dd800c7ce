// The problems of backup schedules, and their health checks. They follow from the stored records and the clock, so they need no running job.

import type { ProblemKind, ScheduleRow } from '../../../base/commands/backup-types.ts'
import type { HealthCode } from '../../../base/commands/health-codes.ts'
import { isoStamp } from '../../../base/mod.ts'
import { type Check, check, plural } from '../health/result.ts'
import { withRepositoryOf } from './commands.ts'
import { isLate, type Run, type Schedule, tasksOf } from './schedule.ts'

const CHECKS: Readonly<Record<ProblemKind, readonly [code: HealthCode, summary: string]>> = {
  late: ['BACKUP_LATE', 'late'],
  failed: ['BACKUP_FAILED', 'failing'],
  incomplete: ['BACKUP_INCOMPLETE', 'with an incomplete backup'],
  damaged: ['BACKUP_DAMAGED', 'with a damaged repository'],
  unrestored: ['BACKUP_UNRESTORED', 'with the backups of another store'],
}

export interface Circumstances {
  readonly nowMs: number
  /** The job that is running, of any schedule. */
  readonly run: Run | undefined
  /** Whether a monitor that may run the schedule is in the quorum. */
  readonly hasMonitor: boolean
  /** A message for each store whose backups are in the target, and which this store may be meant to replace. */
  readonly otherStores: readonly string[]
}

const timeText = (ms: number): string => isoStamp(ms).replace(/\.\d+/, '')

function whyLate({ tasks }: Schedule, { run, hasMonitor }: Circumstances): string {
  if (!hasMonitor) return 'its machine has no monitor in the quorum; start that machine, or set the schedule again with another'
  if (tasks.backup.failure) return "its attempts fail; 'sepiola backup status' shows the error"
  if (!run) return "the cluster was not running; 'sepiola backup status' shows when the backup has been made up"
  const job = `the ${run.kind} job of schedule '${run.schedule}' has been running on mon.${run.monitor} since ${timeText(run.startedMs)}`
  return `${job}; if 'sepiola status' shows no reason for a delay, check the target or choose a longer interval`
}

export function problemsOf(schedule: Schedule, circumstances: Circumstances): ScheduleRow['problems'] {
  const { name, settings, tasks, latest, damage } = schedule
  const again = `'sepiola backup schedule run ${name}'`
  const problems: { kind: ProblemKind; message: string }[] = []
  const add = (kind: ProblemKind, message: string): void => void problems.push({ kind, message })
  if (isLate(schedule, circumstances.nowMs))
    add('late', `the backup that was due at ${timeText(tasks.backup.dueMs)} has not finished: ${whyLate(schedule, circumstances)}`)
  for (const [kind, { failure }] of tasksOf(schedule))
    if (failure)
      add('failed', `the ${kind} job failed on mon.${failure.monitor}: ${failure.error}. It will be retried; ${again} retries it now`)
  if (latest?.lacking)
    add(
      'incomplete',
      `backup ${latest.id} lacks the current state of ${plural(latest.lacking, 'unreadable item')}; ` +
        `restore, overwrite or delete what 'sepiola damage ls' lists, and run ${again}`,
    )
  if (damage !== undefined)
    add(
      'damaged',
      `the verification found damage: ${damage}. Run ${withRepositoryOf(settings, "'sepiola backup verify --repair'")}, and then ${again}; a verification without damage ends this warning`,
    )
  for (const message of circumstances.otherStores) add('unrestored', message)
  return problems
}

export function backupChecks(rows: readonly ScheduleRow[]): (Check | undefined)[] {
  return Object.entries(CHECKS).map(([kind, [code, summary]]) => {
    const details = rows.map(({ name, problems }) =>
      problems.flatMap((one) => (one.kind === kind ? `schedule '${name}': ${one.message}` : [])),
    )
    const count = details.filter((lines) => lines.length > 0).length
    return check(code, 'HEALTH_WARN', `${plural(count, 'backup schedule')} ${summary}`, details.flat(), count)
  })
}
