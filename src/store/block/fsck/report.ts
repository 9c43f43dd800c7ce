// The result of fsck, and the note that a repair leaves for the store's owner.
import type { KvOp } from '../../../env/mod.ts'
import { REPAIRED_LOSS } from '../../damage.ts'
import { kvOp } from '../checkpoint.ts'
import { metaKey } from '../keys.ts'

export type FsckKind =
  | 'superblock' // a copy is damaged, the files do not belong together, or the summary of the objects is wrong
  | 'log' // acknowledged frames cannot be read
  | 'record' // a metadata record is damaged or of an unknown kind
  | 'onode' // an object's record is inconsistent with itself or with other records
  | 'extent' // a block map points outside the store, or to another object's block
  | 'data' // data does not match its checksum
  | 'collection' // an object has no collection, or two collections have the same ID
  | 'orphan' // omap keys or block maps belong to no object
  | 'totals' // the records do not add up to the stored totals, so something was lost or leaked

export interface FsckError {
  readonly kind: FsckKind
  /** The collection, namespace and name of the affected object, if the error concerns one object. */
  readonly object?: string
  readonly detail: string
  readonly repaired: boolean
}
export interface FsckReport {
  readonly errors: FsckError[]
  readonly collections: number
  readonly objects: number
  /** The sum of the objects' sizes. */
  readonly bytes: number
  /** The number of blocks in use. A shared block is counted once. */
  readonly blocks: number
  readonly omapKeys: number
  /** The number of log frames that the next mount will replay. */
  readonly logFrames: number
}

const DETAILS_IN_NOTE = 3

/** Whether the repair of an error has given up records. Superblocks and data are repaired only if their content is known. */
export const isAcceptedLoss = ({ kind, repaired }: { readonly kind: string; readonly repaired: boolean }): boolean =>
  repaired && kind !== 'superblock' && kind !== 'data'

/** Returns the change that tells the store's owner about lost records, which a repaired store no longer shows. */
export function lossNote(errors: readonly FsckError[]): KvOp[] {
  const losses = errors.filter(isAcceptedLoss)
  const text = losses.slice(0, DETAILS_IN_NOTE).map(({ object, detail }) => (object === undefined ? detail : `${object}: ${detail}`))
  return losses.length === 0 ? [] : [kvOp(metaKey(REPAIRED_LOSS), Buffer.from(text.join('; ')))]
}
