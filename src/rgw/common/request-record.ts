// The one record of a request. The server's output, the live view, audit webhooks, the activity history, the access logs of buckets and test
// fixtures all consume it. It never holds a secret key, a signature or a token (workers/requests/secrets.ts).

/** The interface that has received a request. The last three change the store without a request to a gateway. */
export type Api = 's3' | 'website' | 'swift' | 'iam' | 'sts' | 'sns' | 'minio' | 'radosgw' | 'console' | 'command' | 'lifecycle'

/** Why a request matters to an administrator. Successful reads and new objects have no kind. */
export type RequestKind = 'deletion' | 'replacement' | 'setting' | 'rights' | 'sign-in' | 'authentication-failure' | 'refusal' | 'error'

/** An object that a request has removed or replaced, or has failed to remove as one of many. */
export interface TouchedObject {
  readonly bucket: string
  readonly key: string
  /** The version or the delete marker that the request has created or removed. */
  readonly versionId?: string | undefined
  /**
   * `restored` is the copy of a key's own version. It keeps the previous state if there is a `versionId` other than 'null', as do `deleted`
   * and `replaced`. Undefined after an error.
   */
  readonly effect?: 'deleted' | 'replaced' | 'restored' | 'version-deleted' | 'marker-deleted' | undefined
  readonly error?: string | undefined
}

/** Who has done what, and with which result. */
export interface RequestSummary {
  /** The arrival of the request, in milliseconds since 1970. */
  readonly timeMs: number
  /** The request ID of the response. */
  readonly id: string
  /** The gateway's name, such as rgw.a. */
  readonly gateway: string
  readonly kind?: RequestKind | undefined
  /** 'anonymous' for an unsigned request. Undefined if the request could not be authenticated. */
  readonly user?: string | undefined
  /** A key that the gateway does not know is cut short, because it may be a secret in the wrong field. */
  readonly accessKey?: string | undefined
  /** The client's IP address. */
  readonly address?: string | undefined
  /** Set if the dashboard has acted for a browser. */
  readonly viaConsole?: boolean | undefined
  readonly api: Api
  /** The operation's name, such as PutObject or CreateUser. */
  readonly operation: string
  readonly bucket?: string | undefined
  /** The key of the object. */
  readonly key?: string | undefined
  readonly versionId?: string | undefined
  /** The users, groups, policies and keys that an administrative call names, by parameter. */
  readonly names?: Readonly<Record<string, string>> | undefined
  readonly objects?: readonly TouchedObject[] | undefined
  /** The HTTP status, or 499 if the connection closed before the response was complete. */
  readonly status: number
  /** The error code, such as AccessDenied. */
  readonly error?: string | undefined
  /** The cause of a failure. It can say more than the response. */
  readonly reason?: string | undefined
  /** The refused action, as policies name it. */
  readonly action?: string | undefined
  /** The ARN of the refused resource. */
  readonly resource?: string | undefined
  readonly receivedBytes: number
  readonly sentBytes: number
  readonly durationMs: number
}

/** A request that a gateway has answered. */
export interface RequestRecord extends RequestSummary {
  readonly method: string
  /** The path as it was sent, without the query. */
  readonly path: string
  /** The decoded parameters. Signatures and tokens are masked. */
  readonly query: Readonly<Record<string, string>>
  /** The standard headers of HTTP and S3, with lower-case names. Headers that can carry a secret are omitted. */
  readonly headers: Readonly<Record<string, string>>
}
