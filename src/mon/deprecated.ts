// Names that earlier releases exported. They remain as aliases, so that existing programs keep working.
import { unsupportedCommandHints } from './core/commands/unsupported.ts'

/** Commands that had a hint in an earlier release, and that work now. */
const SUPPORTED_NOW = [
  ...['balancer', 'features', 'mgr', 'osd status', 'progress json', 'service status'],
  ...['fs clone', 'fs subvolume', 'fs subvolumegroup', 'fs volume info'],
]

/** @deprecated Use `unsupportedCommandHints`. */
export const instead: Readonly<Record<string, string>> = {
  ...Object.fromEntries(SUPPORTED_NOW.map((prefix) => [prefix, 'this command is now supported'])),
  ...unsupportedCommandHints,
}
