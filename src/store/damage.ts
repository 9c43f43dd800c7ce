// Damage, the error for stored data that has been corrupted, and the names of the collections that hold objects whose collection was lost.
import { SepiolaError } from '../base/mod.ts'

/**
 * The disk returned data that differs from what was written, so this copy is lost. In contrast, an I/O error from the disk does not show
 * that the stored data is bad.
 */
export class Damage extends SepiolaError {
  constructor(message: string, cause?: unknown) {
    super('EIO', message, cause === undefined ? {} : { cause })
  }
}

/** The meta value in which a store keeps a loss. It is among the store's flaws at each mount, until its user sets it to ''. */
export const UNRECORDED_LOSS = 'unrecorded_loss'

const LOST = 'lost-'
/** Returns the name of the collection that holds objects whose collection record is missing. */
export const lostCollection = (part: number): string => LOST + part
export const isLostCollection = (cid: string): boolean => cid.startsWith(LOST)

/** The store-wide value in which a repair describes the loss that it has accepted. The store's owner empties it. */
export const REPAIRED_LOSS = 'repaired_loss'
/** The number of objects by which repairs have lowered the totals, so that a repeated repair still counts them. The owner empties it too. */
export const MISSING_OBJECTS = 'missing_objects'
