// The output of `replication status`. The dashboard's page imports this type, so this file imports nothing.

/** The state of replication from one bucket to one destination. */
export interface ReplicationStatus {
  readonly bucket: string
  readonly destination: string
  /** The number of changes that are waiting, and the size of their data. */
  readonly pending: number
  readonly pending_bytes: number
  readonly failed: number
  /** The age of the oldest change that is waiting. */
  readonly lag_seconds: number
  /** Whether existing versions are still being selected. */
  readonly scanning: boolean
  readonly error?: string
}
