// The output of `disk ls`. The dashboard's page imports this type, so this file imports nothing.

/** A row of `disk ls`. */
export interface DiskRow {
  readonly osd: number
  readonly machine: string
  /** The path at which the OSD last started. It is empty for the memory store, and for an OSD of an older release. */
  readonly path: string
  /** False if the path is a folder in the machine's data directory. */
  readonly own_disk: boolean
  readonly up: boolean
  readonly in: boolean
  readonly crush_weight: number
  readonly total_bytes: number
  /** Null if the OSD has not reported since the monitors started. */
  readonly used_bytes: number | null
}
