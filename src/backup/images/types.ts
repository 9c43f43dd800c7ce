// The records of block images. Each state of an image, which is a snapshot or the head, is a section of its own: a `StateRecord` under
// the empty key, and a record for each object under the object's number. One more section lists the images.
import type { Striping } from '../../librados/mod.ts'
import type { FeatureName } from '../../rbd/mod.ts'

export const IMAGE_LIST = 'images/list'

export interface StateRecord {
  readonly size: number
  readonly layout: Striping
  /** The section from which absent objects are inherited, and the number of bytes to which that applies. */
  readonly parent?: { readonly section: string; readonly overlap: number } | undefined
}

export interface ImageRecord {
  readonly name: string
  readonly id: string
  readonly features: readonly FeatureName[]
  readonly dataPool?: string | undefined
  readonly metadata: readonly (readonly [key: string, value: string])[]
  /** Oldest first. */
  readonly snapshots: readonly { readonly name: string; readonly isProtected: boolean; readonly section: string }[]
  readonly head: string
}

/** A record without an image stands for the namespace itself. */
export interface ListRecord {
  readonly pool: string
  readonly namespace: string
  readonly image?: ImageRecord
}
