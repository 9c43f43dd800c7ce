// Types for dashboard sessions and error responses.

/** The header for the session token. Links, images and event streams cannot set headers, so they use TOKEN_PARAMETER in the query. */
export const TOKEN_HEADER = 'x-sepiola-token'
export const TOKEN_PARAMETER = '_token'

/** Information about the cluster for an administrator. */
export interface ClusterInfo {
  readonly fsid: string
  /** The value for `--dir`. For a server, it is the folder that `sepiola server` was given. */
  readonly dir: string
  /** The daemons run inside one program, and only that program can inject faults. */
  readonly isInline: boolean
  /** The cluster was created by `sepiola server`, so its administrator mainly stores files. */
  readonly isServer: boolean
  /** Whether fault injection is offered. */
  readonly hasFaults: boolean
  readonly version: string
  /** The ID of the S3 user with whose key the dashboard browses the buckets. */
  readonly s3Admin: string
  /** That user's access key, which is its name for `mc`. */
  readonly s3AdminKey: string
}

/** The path to which an identity provider sends the browser, as in MinIO's console, and the view that receives its response. */
export const CALLBACK_PATH = 'oauth_callback'
export const SIGN_ON_VIEW = 'sign-on'

export interface SignOnProvider {
  readonly id: string
  readonly name?: string | undefined
}
/** The provider's sign-in page, and the secret with which the browser finishes the sign-in. */
export interface SignOnAttempt {
  readonly url: string
  readonly secret: string
}

/** The sign-in request: the dashboard password, an S3 access key, or the response of an identity provider. */
export type SignInRequest =
  | { readonly password: string }
  | { readonly accessKey: string; readonly secretKey: string }
  | { readonly provider: string; readonly secret: string; readonly response: string; readonly page: string }

export interface SignedOut {
  /** The page that the browser must open to sign out at the identity provider too. */
  readonly url?: string | undefined
}

export interface SessionState {
  /** False if the server provides only the laboratory. */
  readonly hasCluster: boolean
  /** The administrator signs in with an access key, so the sign-in form offers that first. */
  readonly hasRootUser?: boolean
  /** Present if an administrator is signed in. */
  readonly cluster?: ClusterInfo
  /** Present if an S3 user is signed in. The session reaches only that user's buckets and keys. */
  readonly s3User?: { readonly name: string }
}

export interface ErrorResponse {
  readonly error: string
  readonly code?: string
}
