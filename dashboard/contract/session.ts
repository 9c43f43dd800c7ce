// The session between page and server, and the form of every refusal.

/** Carries the session's token; where a browser sets no header (a link, an image, an event stream), the query does under TOKEN_PARAMETER. */
export const TOKEN_HEADER = 'x-sepiola-token'
export const TOKEN_PARAMETER = '_token'

/** The cluster, as one who has signed in sees it. */
export interface ClusterInfo {
  readonly fsid: string
  readonly dir: string
  /** Its daemons are inside one program, which alone can break them. */
  readonly isInline: boolean
  readonly version: string
}

export interface SessionState {
  /** False where the laboratory is served alone. */
  readonly hasCluster: boolean
  /** Absent: not signed in. */
  readonly cluster?: ClusterInfo
}

export interface ErrorResponse {
  readonly error: string
  readonly code?: string
}
