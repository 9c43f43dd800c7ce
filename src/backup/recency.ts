// Recency: whether a cluster has a recent backup. The dashboard's page imports this file, so it imports only types.
import type { BackupStatus } from './status-type.ts'

/** Without a schedule, nothing else reports that a backup has become old. */
const OLD_BACKUP_MS = 7 * 86_400_000

export interface Recency {
  /** The start of the newest finished backup, or 0 if there is none. */
  readonly newestMs: number
  /** When the next scheduled backup is due. */
  readonly due: string | undefined
  readonly isUnfinished: boolean
  /** Whether there is a backup, and either it is recent or a schedule watches its age. */
  readonly isCurrent: boolean
}

export function recencyOf(rows: readonly BackupStatus[], nowMs: number): Recency {
  const newestMs = Math.max(0, ...rows.map(({ latest }) => (latest ? Date.parse(latest.started) : 0)))
  const [due] = rows.flatMap(({ schedule }) => schedule?.next ?? []).sort()
  const isUnfinished = rows.some(({ state }) => state === 'unfinished')
  return { newestMs, due, isUnfinished, isCurrent: newestMs > 0 && (due !== undefined || nowMs - newestMs < OLD_BACKUP_MS) }
}
