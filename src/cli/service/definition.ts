// ServiceDefinition: the facts from which a unit is written, independent of the service manager.

export interface ServiceDefinition {
  readonly name: string
  readonly user: string
  /** The absolute path of the program, followed by its arguments. */
  readonly command: readonly string[]
  /** The data directory. */
  readonly dir: string
  /** The other files and folders that the service must be able to reach, such as its disks and its program. */
  readonly paths: readonly string[]
  /** The file for the service's own messages, if the manager has no journal. */
  readonly log: string
  readonly waitSeconds: number
  /** Whether a daemon listens on a port below 1024. */
  readonly hasPrivilegedPort: boolean
}

/** The time that the daemons may take to start, after the wait for addresses and disks. If they take longer, they are stopped. */
export const START_SECONDS = 240
/** The time that the daemons may take to stop. Each of their four stages has 10 seconds, and 10 more after SIGKILL. */
export const STOP_SECONDS = 120
export const RESTART_SECONDS = 5
export const OPEN_FILES_MAX = 65_536
