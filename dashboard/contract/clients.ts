// Types for the clients, sessions and locks that GET api/live/clients pushes. `addr` is an instance address: HOST:0/NONCE.

export const ROWS_MAX = 500
export const IMAGES_MAX = 200

export interface Listing<Row> {
  readonly rows: readonly Row[]
  /** There are more than ROWS_MAX rows, or more than IMAGES_MAX images. */
  readonly isCut: boolean
  /** The name and the error of each daemon or pool that did not respond. */
  readonly problems: readonly string[]
}

export interface Clients {
  readonly monitorSessions: Listing<MonitorSession>
  readonly fileSessions: Listing<FileSession>
  readonly fileLocks: Listing<FileLock>
  readonly imageUsers: Listing<ImageUser>
  readonly gateways: Listing<Gateway>
  readonly blocklist: Listing<{ readonly addr: string; readonly untilMs: number }>
}

export interface MonitorSession {
  readonly entity: string
  readonly addr: string
  readonly monitor: string
  readonly subscriptions: readonly string[]
  readonly isDashboard: boolean
}
export interface FileSession {
  readonly id: number
  readonly entity: string
  readonly addr: string
  readonly mds: string
  readonly state: string
  readonly caps: number
}
/** A lock as reported by `tell mds.ID dump locks`. */
export interface FileLock {
  readonly ino: number
  /** Absent if the file has been unlinked. */
  readonly path?: string
  /** The session ID. */
  readonly client: number
  readonly rule: 'flock' | 'fcntl'
  readonly type: 'shared' | 'exclusive'
  readonly start: number
  /** 0 means up to the end of the file. */
  readonly length: number
  readonly state: 'held' | 'waiting'
}
export interface ImageUser {
  /** POOL/[NAMESPACE/]IMAGE */
  readonly image: string
  readonly entity: string
  readonly addr: string
  /** Whether the client watches the image header, or holds a shared or exclusive lock. */
  readonly role: 'watcher' | 'shared' | 'exclusive'
}
export interface Gateway {
  readonly entity: string
  readonly addr: string
  readonly endpoint: string
  readonly sinceMs: number
}
