// The damage list, in the form that `sepiola damage ls --format json` prints, and the interface of the searches that name its entries.
import type { UnreadableObject } from '../../librados/unreadable.ts'

export interface ByteRange {
  readonly offset: number
  readonly length: number
}
export interface DamagedObject extends UnreadableObject {
  readonly pool: string
}

/** The user's object that a RADOS object belongs to. */
export type Owner = {
  /** The name in the form that `locate` takes. */
  readonly name: string
  /** What is damaged, unless it is the data of an object, a file or an image. */
  readonly part?: string
} & (
  | { readonly type: 's3'; readonly bucket: string; readonly key?: string; readonly version_id?: string; readonly upload_id?: string }
  | { readonly type: 'cephfs'; readonly fs: string; readonly path: string }
  | { readonly type: 'rbd'; readonly pool: string; readonly namespace: string; readonly image: string; readonly snapshot?: string }
  | { readonly type: 'rados'; readonly pool: string; readonly namespace: string; readonly oid: string; readonly snap: number }
)

export type DamageEntry = Owner & {
  /** `unfound` if any of the RADOS objects is unfound. */
  readonly state: UnreadableObject['state']
  /** The bytes that contain the damage, in order. Empty if the whole object is affected. */
  readonly ranges: readonly ByteRange[]
  readonly objects: readonly DamagedObject[]
}
export interface DamageList {
  /** One entry for each object of a user, sorted by name. */
  readonly damage: readonly DamageEntry[]
  /** Whether some PG has more unreadable objects than it can list. */
  readonly more: boolean
  /** The number of unreadable RADOS objects that hold only deleted S3 data. A gateway removes them within seconds. */
  readonly deleted_objects: number
  /** The reasons why the list may be incomplete, or why entries have only their RADOS names. */
  readonly warnings: readonly string[]
}

export interface Search {
  readonly signal: AbortSignal
  /** Shows that the search is not stalled. */
  progress(): void
  /** A later call for the same object replaces an earlier one. Without `ranges`, the whole of the owner is affected. */
  found(object: DamagedObject, owner: Owner | 'deleted', ranges?: readonly ByteRange[]): void
  /** Adds a further owner of an object that `found` has named, because copies of S3 objects share their data. */
  alsoFound(object: DamagedObject, owner: Owner, ranges?: readonly ByteRange[]): void
}
