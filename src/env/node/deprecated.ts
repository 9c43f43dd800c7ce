// Names that earlier releases exported. They remain as aliases, so that existing programs keep working.
import { startupHeapOptions } from './heap.ts'

/** @deprecated Use `startupHeapOptions`. */
export const roomToStart = startupHeapOptions
