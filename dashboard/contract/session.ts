// Types for dashboard sessions and error responses.

/** The header for the session token. Links, images and event streams cannot set headers, so they use TOKEN_PARAMETER in the query. */
export const TOKEN_HEADER = 'x-sepiola-token'
export const TOKEN_PARAMETER = '_token'

/** Information about the cluster for a signed-in user. */
export interface ClusterInfo {
  readonly fsid: string
  readonly dir: string
  /** The daemons run inside one program, and only that program can inject faults. */
  readonly isInline: boolean
  readonly version: string
}

export interface SessionState {
  /** False if the server provides only the laboratory. */
  readonly hasCluster: boolean
  /** Absent if the user is not signed in. */
  readonly cluster?: ClusterInfo
}

export interface ErrorResponse {
  readonly error: string
  readonly code?: string
}
