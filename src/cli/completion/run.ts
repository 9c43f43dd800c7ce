// `sepiola completion`: prints a shell completion script. The script embeds the commands and options, so completion never starts a process.
import { type Globals, parseFlags } from '../common/globals.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { scripts } from './scripts.ts'
import { commandTable } from './table.ts'
import { completionUsage as usage } from './usage.ts'

/** @throws UsageError. */
export async function completionScript(shell = 'bash'): Promise<string> {
  const script = Object.hasOwn(scripts, shell) ? scripts[shell] : undefined
  if (!script) throw new UsageError(`unsupported shell '${shell}'; usage: ${usage}`)
  return script(await commandTable())
}

export async function runCompletion(argv: readonly string[], _globals: Globals, io: CliIo): Promise<number> {
  io.out(await completionScript(parseFlags(argv, {}, { min: 0, max: 1, usage }).positionals[0]))
  return 0
}
