// Checks that a name is valid Unicode, as the names of files and images must be. Object names may be arbitrary bytes (byte-names.ts).
import { isUtf8 } from 'node:buffer'
import { decodeName } from './byte-names.ts'

/** Decodes a name, or returns undefined if the bytes are not UTF-8. */
export const nameOfBytes = (bytes: Uint8Array): string | undefined => (isUtf8(bytes) ? decodeName(bytes) : undefined)

/** Returns an error message that begins with `what` if the name is invalid. */
export const nameProblem = (what: string, name: string): string | undefined =>
  name.isWellFormed() ? undefined : `${what} is not well-formed Unicode`
