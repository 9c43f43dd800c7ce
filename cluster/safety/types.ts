// Safety: how well the stored data is protected now, whatever the pools' settings promise. The dashboard's page imports these types, so
// this file imports nothing.

/** The copies of the least protected data. */
export interface Copies {
  /** The complete copies or shards on OSDs that are up. During a recovery, this is a lower bound. */
  readonly count: number
  readonly wanted: number
  /** The number of copies or shards that a read needs. It is 1 for a replicated pool. */
  readonly needed: number
  /** OSDs that share a file system count as one disk. */
  readonly disks: number
  readonly machines: number
  /** The number of disks that can fail without a loss of data. */
  readonly spareDisks: number
}

export interface Scrubs {
  /** The end of the latest deep scrub that had anything to read. Absent if there has been none. */
  readonly latestMs?: number | undefined
  /** A deep scrub has read everything that was stored before this time. Absent if that is unknown. */
  readonly completeMs?: number | undefined
  readonly isRunning: boolean
  readonly errors: number
}

export interface Safety {
  /** Absent while some data is unavailable or unreadable, so that its copies cannot be counted. */
  readonly copies?: Copies | undefined
  readonly scrubs: Scrubs
}
