// Names that earlier releases exported. They remain as aliases, so that existing programs keep working.
import type { WireBytes } from './types.ts'

/** @deprecated Use `WireBytes`. */
export type Travelled = WireBytes
