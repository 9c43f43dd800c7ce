// Types for the access keys that the dashboard lists and creates.

export const keyAccesses = ['read-only', 'read-write'] as const
export type KeyAccess = (typeof keyAccesses)[number]

/** An access key without its secret. */
export interface KeyEntry {
  readonly accessKey: string
  readonly kind: 'user' | 'subuser' | 'service'
  /** The name of the subuser or service account. For a key for one bucket, the name of the bucket. */
  readonly name: string
  /** Present for a key for one bucket. */
  readonly access?: KeyAccess | undefined
  /** The key is neither inactive nor expired. */
  readonly isActive: boolean
}

export interface KeyList {
  readonly keys: readonly KeyEntry[]
  /** Whether the session may create and remove service accounts. */
  readonly mayManage: boolean
  /** For a user of single sign-on, when the keys stop working unless the user signs in again. */
  readonly endMs?: number | undefined
}

/** A new key, with the settings that a client needs. No other response of this API contains its secret. */
export interface NewKey {
  readonly accessKey: string
  readonly secretKey: string
  /** The user that the key acts for. */
  readonly uid: string
  readonly endpoint: string
  readonly region: string
  /** Empty for a key with all permissions of its user. */
  readonly bucket: string
}
