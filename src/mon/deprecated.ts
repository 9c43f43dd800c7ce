// Names that earlier releases exported. They remain as aliases, so that existing programs keep working.
import { unsupportedCommandHints } from './core/commands/unsupported.ts'

/** @deprecated Use `unsupportedCommandHints`. */
export const instead: Readonly<Record<string, string>> = { balancer: "use 'sepiola balancer status'", ...unsupportedCommandHints }
