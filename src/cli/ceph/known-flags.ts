// Refuses the flags that a monitor command does not have. A monitor ignores most of them, as in Ceph.
import { misspelledKey } from '../../base/mod.ts'
import { signatureOf } from '../../mon/ceph/commands/signatures.ts'
import { monCommands } from '../../mon/mod.ts'
import { globalFlags } from '../common/globals.ts'
import { UsageError } from '../common/io.ts'

/** A confirmation only permits more, so it is harmless where a command needs none. */
const CONFIRMATIONS = ['force', 'yes_i_really_mean_it', 'yes_i_really_really_mean_it', 'yes_i_really_really_mean_it_not_faking']
/** Flags for values that the command also takes among its other words. */
const ALTERNATIVES: Readonly<Record<string, readonly string[]>> = { 'pg dump_stuck': ['threshold'] }

export const flagOf = (name: string): string => `--${name.replaceAll('_', '-')}`

/** The manager checks its own commands. @throws UsageError. */
export function checkFlags({ prefix, ...given }: Readonly<Record<string, unknown>> & { readonly prefix: string }): void {
  const command = monCommands.find((one) => one.prefix === prefix)
  if (!command) return
  const described = [...command.args, ...signatureOf(command).args].map((argument) => argument.split(/[?*:]/, 1)[0] as string)
  const known = [...described, ...CONFIRMATIONS, ...(ALTERNATIVES[prefix] ?? [])]
  const unknown = Object.keys(given).find((name) => !known.includes(name))
  if (unknown === undefined) return
  const flag = flagOf(unknown)
  if (globalFlags.includes(flag)) throw new UsageError(`${flag} must come before the command`)
  const meant = misspelledKey(unknown, known)
  const advice = meant === undefined ? 'add --help to see its arguments' : `did you mean '${flagOf(meant)}'?`
  throw new UsageError(`unknown option '${flag}' for '${prefix}'; ${advice}`)
}
