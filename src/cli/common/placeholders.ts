// Warns about a command's secrets that look like placeholders.
import { placeholderWarnings } from '../../base/mod.ts'
import type { CliIo } from './io.ts'

/** @param secrets by the names that the warnings give them. */
export function warnOfPlaceholders(io: CliIo, secrets: Parameters<typeof placeholderWarnings>[0]): void {
  for (const warning of placeholderWarnings(secrets)) io.err(`warning: ${warning}`)
}
