// Names that earlier releases exported. They remain as aliases, so that existing programs keep working.
import type { SingleRequest } from './request-once.ts'
import { requestOnce } from './request-once.ts'

/** @deprecated Use `SingleRequest`. */
export type Asked<T> = SingleRequest<T>
/** @deprecated Use `requestOnce`. */
export const askOnce = requestOnce
