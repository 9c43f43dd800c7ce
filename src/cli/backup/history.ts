// `sepiola backup history`, and the entries that `backup create` adds to it. The monitors store it (src/mon/core/backups/history.ts).
import type { Manifest, Repository } from '../../backup/mod.ts'
import { backupHistory, changeSchedule } from '../../backup/status.ts'
import { isInterruption, isoStamp, logFailure, processLog } from '../../base/mod.ts'
import type { Rados } from '../../librados/mod.ts'
import type { BackupAttempt, Outcome } from '../../mon/types.ts'
import { bytesText, counted, printable, table } from '../common/text.ts'
import { backupCommand, print, timeText } from './command.ts'

export const outcomeOf = ({ keys }: Repository, { id, unreadable, bytesWritten }: Manifest): Outcome => ({
  state: 'ok',
  backup: { id, repository: keys.repositoryId, unreadable: unreadable?.items ?? 0, lacking: unreadable?.lacking ?? 0 },
  bytes_written: bytesWritten,
})

/**
 * Returns a function that records a backup which starts now. Without an outcome it records the start, so that a killed backup has an entry.
 * The backup does not depend on it: the monitors of an earlier release keep no history, and a restricted key may not write to it.
 */
export function attemptRecorder(rados: Rados): (target: string, outcome?: Outcome) => Promise<void> {
  const started = isoStamp(rados.env.clock.now())
  return (target, outcome) =>
    changeSchedule(rados, { op: 'record', target, started, outcome }).catch(
      logFailure(processLog, 'cannot add the backup to the history', isInterruption, 'EINVAL', 'EOPNOTSUPP'),
    )
}

function resultText({ state, error = '', repeated, backup, bytes_written, damage }: BackupAttempt): string {
  if (state === 'failed')
    return `failed${repeated ? ` ${repeated.count} times since ${timeText(repeated.since)}` : ''}: ${printable(error)}`
  if (damage) return `DAMAGED: ${printable(damage)}`
  if (!backup) return state
  const result = backup.lacking ? `incomplete: lacks the current state of ${counted(backup.lacking, 'unreadable item')}` : state
  return `${result}, backup ${backup.id}${bytes_written === undefined ? '' : `, wrote ${bytesText(bytes_written)}`}`
}

export const history = backupCommand({
  name: 'history',
  summary: 'Lists the recent backups and verifications, and the failed jobs with their causes, newest first. It needs no passphrase.',
  async run({ io, connect }) {
    const attempts = await backupHistory(await connect())
    const rows = attempts.map((one) => [timeText(one.started), one.job, one.schedule ?? '-', printable(one.target), resultText(one)])
    // One long error would otherwise pad every line to its length.
    const text = table(['STARTED', 'JOB', 'SCHEDULE', 'TARGET', 'RESULT'], rows)
      .split('\n')
      .map((line) => line.trimEnd())
    print(io, attempts, text.join('\n'))
    return 0
  },
})
