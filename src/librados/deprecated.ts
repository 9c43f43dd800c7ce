// Names that earlier releases exported. They remain as aliases, so that existing programs keep working.

import { decodeName } from '../base/mod.ts'
import { KeepAlive } from './objecter/keep-alive.ts'

/** @deprecated Use `KeepAlive`. */
export const Awaited = KeepAlive
/** @deprecated Use `KeepAlive`. */
export type Awaited = KeepAlive
/** @deprecated Use `decodeName`. */
export const keptName = decodeName
