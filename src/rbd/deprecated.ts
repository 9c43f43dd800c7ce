// Names that earlier releases exported. They remain as aliases, so that existing programs keep working.
import type { ImageExtentLocation, ImageLocation } from './pool/locate.ts'

/** @deprecated Use `ImageLocation`. */
export type WhereImage = ImageLocation
/** @deprecated Use `ImageExtentLocation`. */
export type WhereImageExtent = ImageExtentLocation
