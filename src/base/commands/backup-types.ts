// The types of backup schedules: their settings, the requests to the monitors, and the output of `backup schedule ls`.
// The dashboard's page imports them, so this file imports nothing.

/** The settings as the user gave them, by the name of their flag. Paths are absolute, and a switch is 'on' or absent. */
export type ScheduleSettings = { readonly [name in SettingName]?: string | undefined } & {
  readonly target: string
  readonly 'passphrase-file': string
}
export type SettingName =
  | 'target'
  | 'passphrase-file'
  | 'every'
  | 'at'
  | 'verify-every'
  | `keep-${'last' | 'daily' | 'weekly' | 'monthly'}`
  | 'region'
  | 'ca'
  | 'credentials-file'
  | 'profile'
  | 'virtual-hosted'
  | 'requester-pays'

export type JobKind = 'backup' | 'prune' | 'verify'

/** The latest backup that a schedule has finished. */
export interface ScheduledBackup {
  readonly id: string
  readonly repository: string
  readonly unreadable: number
  readonly lacking: number
}

/** One job, as its process receives it. */
export interface Job {
  readonly kind: JobKind
  readonly schedule: string
  readonly settings: ScheduleSettings
  readonly latest?: ScheduledBackup | undefined
}

export type Outcome =
  | {
      readonly state: 'ok'
      readonly backup?: ScheduledBackup | undefined
      readonly bytes_written?: number | undefined
      readonly damage?: string | undefined
    }
  | { readonly state: 'failed'; readonly error: string }
  /** The job was ended on purpose, and runs again soon. */
  | { readonly state: 'stopped' }

/** The argument of `backup-schedule update`. */
export type ScheduleChange =
  | { readonly op: 'set'; readonly name: string; readonly settings: ScheduleSettings; readonly machine?: string | undefined }
  /** A server states the schedule of its variables, or that it has none. */
  | { readonly op: 'declare'; readonly settings?: ScheduleSettings | undefined }
  | { readonly op: 'rm' | 'run'; readonly name: string }
  | { readonly op: 'begin'; readonly run: string }
  | { readonly op: 'end'; readonly run: string; readonly outcome: Outcome }
  /** `backup create` adds its start or its outcome to the history. */
  | { readonly op: 'record'; readonly target: string; readonly started: string; readonly outcome?: Outcome | undefined }

/** A row of `backup history`. Times are in ISO 8601. */
export interface BackupAttempt extends Omit<Extract<Outcome, { state: 'ok' }>, 'state'> {
  readonly job: JobKind
  /** Absent for `backup create`. */
  readonly schedule?: string | undefined
  readonly target: string
  readonly started: string
  /** When the monitors learned of the outcome. After a crash, that is the next start. */
  readonly ended?: string | undefined
  /** 'unfinished' means that `backup create` is running or was killed. */
  readonly state: Outcome['state'] | 'unfinished'
  readonly error?: string | undefined
  /** Set if the entry stands for several failures in a row with the same error. */
  readonly repeated?: { readonly count: number; readonly since: string } | undefined
}

export type ProblemKind = 'late' | 'failed' | 'incomplete' | 'damaged' | 'unrestored'

/** A row of `backup schedule ls`. Times are in ISO 8601. */
export interface ScheduleRow {
  readonly name: string
  readonly settings: ScheduleSettings
  /** Absent if any machine with a monitor may run the schedule, or if the cluster has not named its machine. */
  readonly machine?: string | undefined
  /** When the next backup is or was due. */
  readonly next: string
  /** When a backup that has failed or was stopped is tried again. */
  readonly retry?: string | undefined
  /** Set if a backup is due, and starts as soon as no other job runs. */
  readonly queued?: true | undefined
  readonly running?: { readonly job: JobKind; readonly monitor: string; readonly since: string } | undefined
  readonly latest?: ScheduledBackup | undefined
  /** Set if the last attempt at a backup failed. */
  readonly failure?: { readonly attempted: string; readonly error: string } | undefined
  /** When the last verification finished. */
  readonly verified?: string | undefined
  /** Each problem raises a health check. The message names the cause and the next command. */
  readonly problems: readonly { readonly kind: ProblemKind; readonly message: string }[]
}
