// Names that earlier releases exported. They remain as aliases, so that existing programs keep working.
import { startupHeapOptions } from './heap.ts'

/** @deprecated Use `startupHeapOptions`. */
export const roomToStart = startupHeapOptions

/** @internal @deprecated There are no hashing threads to limit. */
export const limitDigestThreads = (_count: number): void => {}
