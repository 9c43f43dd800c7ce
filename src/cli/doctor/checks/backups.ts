// Checks that backups are scheduled, recent and complete, and that they are not on a file system of the data.
import { statSync } from 'node:fs'
import { recencyOf } from '../../../backup/recency.ts'
import { backupOverview } from '../../../backup/status.ts'
import type { BackupStatus } from '../../../backup/status-type.ts'
import { isoStamp, unless } from '../../../base/mod.ts'
import { withRepositoryOf } from '../../../mon/core/backups/commands.ts'
import { isUrl } from '../../../mon/core/backups/settings.ts'
import { attempt, error, type Finding, ok, unchecked, warning } from '../finding.ts'
import type { Monitors } from '../monitors.ts'
import { type Folder, nearestExisting } from '../subject.ts'
import { fileSystemsOf } from './file-systems.ts'

const SCHEDULE =
  "Run 'sepiola backup schedule set nightly TARGET --passphrase-file FILE --at 02:30', or set a server's SEPIOLA_BACKUP_ variables."
const CODES = {
  late: 'BACKUP_LATE',
  failed: 'BACKUP_FAILED',
  incomplete: 'BACKUP_INCOMPLETE',
  damaged: 'BACKUP_DAMAGED',
  unrestored: 'BACKUP_UNRESTORED',
} as const

function problemsOf({ target, state, error: why, latest, damage, schedule }: BackupStatus): Finding[] {
  const complete = (text: string): string => withRepositoryOf(schedule?.settings ?? { target, 'passphrase-file': 'FILE' }, text)
  if (schedule && schedule.problems.length > 0)
    return schedule.problems.map(({ kind, message }) =>
      // That message ends with a command.
      kind === 'unrestored'
        ? error(CODES[kind], `Schedule '${schedule.name}' has found backups that are not restored.`, message)
        : error(CODES[kind], `Schedule '${schedule.name}': ${message}.`, "Fix this cause. 'sepiola backup status' shows the next result."),
    )
  if (state === 'failed')
    return [error(CODES.failed, complete(`The last backup to ${target} failed: ${why}.`), 'Fix this cause, and back up again.')]
  if (damage)
    return [
      error(
        CODES.damaged,
        `The backups in ${target} are damaged: ${damage}.`,
        complete("Run 'sepiola backup verify --repair', back up, and verify again."),
      ),
    ]
  if (latest?.lacking)
    return [
      error(
        CODES.incomplete,
        `The last backup to ${target} lacks unreadable items.`,
        "Repair what 'sepiola damage ls' lists, and back up again.",
      ),
    ]
  if (state !== 'unfinished' || schedule?.running) return []
  return [warning('BACKUP_UNFINISHED', `A backup to ${target} is running, or was interrupted.`, 'Wait for it, or back up again.')]
}

function ofAge(rows: readonly BackupStatus[]): Finding {
  const { newestMs, due, isCurrent } = recencyOf(rows, Date.now())
  const facts = { age_seconds: newestMs > 0 ? Math.round((Date.now() - newestMs) / 1000) : undefined }
  const last = newestMs > 0 ? `The last backup began at ${isoStamp(newestMs)}` : 'No backup has finished'
  if (due === undefined)
    return warning(isCurrent || newestMs === 0 ? 'NO_SCHEDULE' : 'BACKUP_OLD', `${last}, and none is scheduled.`, SCHEDULE, facts)
  if (isCurrent) return ok('BACKUP_SCHEDULED', `${last}, and the next is due at ${due}.`, facts)
  const name = rows.find(({ schedule }) => schedule?.next === due)?.schedule?.name
  return warning('NO_BACKUP_YET', `${last}. The first is due at ${due}.`, `Wait, or start it with 'sepiola backup schedule run ${name}'.`)
}

function ofPlace({ target, schedule }: BackupStatus, folder: Folder | undefined): Finding[] {
  if (isUrl(target)) return []
  const own = folder?.cluster?.layout.machine?.name
  if (!folder?.cluster || (folder.cluster.isAmongOthers && (schedule?.machine ?? own) !== own))
    return [
      unchecked(
        'TARGET_ELSEWHERE',
        `The disk of the backups in ${target} is unknown here.`,
        'Run this command with --dir on their machine.',
      ),
    ]
  const existing = nearestExisting(target)
  // An empty mount point is on another file system than its disk.
  if (existing !== target && !schedule)
    return [
      unchecked(
        'TARGET_MISSING',
        `The backups in ${target} are not on this machine now.`,
        'Mount their disk, or run this command on their machine.',
      ),
    ]
  const shared = fileSystemsOf(folder).get(statSync(existing).dev)
  if (shared === undefined) return []
  const cause = `The backups in ${target} are on the same file system as ${shared}, so one failure can destroy both.`
  return [warning('BACKUP_ON_SAME_DISK', cause, 'Back up to another disk or to an S3 server.')]
}

export async function checkBackups(monitors: Monitors, folder: Folder | undefined): Promise<Finding[]> {
  const rows = await unless(backupOverview(monitors), 'EACCES')
  if (!rows) return [unchecked('KEY_REFUSED', 'This key may not read the state of the backups.', 'Pass the admin key with --keyring.')]
  const problems = rows.flatMap(problemsOf)
  const age = ofAge(rows)
  const places = await Promise.all(rows.map((row) => attempt(() => ofPlace(row, folder))))
  return [...problems, ...(age.status === 'ok' && problems.length > 0 ? [] : [age]), ...places.flat()]
}
