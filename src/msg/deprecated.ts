// Names that earlier releases exported. They remain as aliases, so that existing programs keep working.
import type { SingleRequest } from './ask-once.ts'
import { requestOnce } from './ask-once.ts'

/** @deprecated Use `SingleRequest`. */
export type Asked<T> = SingleRequest<T>
/** @deprecated Use `requestOnce`. */
export const askOnce = requestOnce
