// Names that earlier releases exported. They remain as aliases, so that existing programs keep working.
import type { FileLocation, PathEntry } from './client/locate.ts'

/** @deprecated Use `PathEntry`. */
export type WhereDentry = PathEntry
/** @deprecated Use `FileLocation`. */
export type WhereFile = FileLocation
