// What an anonymous caller can do in a bucket. The dashboard's page imports this type, so this file imports nothing.

/** `part`: only some keys, or only requests that meet a condition, such as an address range. */
export type Extent = 'none' | 'part' | 'all'

export interface PublicAccess {
  /** Downloads of objects. */
  readonly read: Extent
  /** Listings of their names. */
  readonly list: Extent
  /** Uploads, deletions and every other change. */
  readonly write: Extent
  /** Whether any other request is allowed, such as one for tags or settings. */
  readonly readsDetails: boolean
  /** Whether an object's own ACL can open that object. Only reading every object could show whether any ACL does. */
  readonly heedsObjectAcls: boolean
  /** The cluster's flag that opens the bucket, whatever the bucket's own settings are. */
  readonly openedBy?: '--s3-anonymous' | '--s3-any-credentials'
}

export const isPublic = ({ read, list, write, readsDetails }: PublicAccess): boolean =>
  readsDetails || [read, list, write].some((extent) => extent !== 'none')
