// An access decision as an administrator sees it. The dashboard's page imports this type, so this file imports nothing.

export interface Explanation {
  readonly isAllowed: boolean
  /** What has decided. The first five are kinds of policy. */
  readonly source: 'user' | 'group' | 'bucket' | 'boundary' | 'key' | 'acl' | 'ownership' | 'admin' | 'setting' | 'none'
  readonly reason: string
  /** The deciding statement, as its author wrote it. */
  readonly statement?: object | undefined
  /** The object's tags or ACL could affect the decision, but the object does not exist. */
  readonly isMissing?: boolean
}
