// Names that earlier releases exported. They remain as aliases, so that existing programs keep working.
import { isFenceable } from './blocklist.ts'

/** @deprecated Use `isFenceable`. */
export const namesSomebody = isFenceable
