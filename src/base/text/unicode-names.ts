// The check that a name is text, as those of files and images must be. Names of objects may be any bytes (byte-names.ts).
import { isUtf8 } from 'node:buffer'
import { decodeName } from './byte-names.ts'

/** The text of a name that came as bytes; undefined: they are not UTF-8. */
export const nameOfBytes = (bytes: Uint8Array): string | undefined => (isUtf8(bytes) ? decodeName(bytes) : undefined)

/** Why a name cannot be kept, as a sentence that begins with `what`; undefined: it can. */
export const nameProblem = (what: string, name: string): string | undefined =>
  name.isWellFormed() ? undefined : `${what} is not well-formed Unicode`
