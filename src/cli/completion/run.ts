// `sepiola completion`: a script with which a shell completes commands and their options. It has them in itself, so that no key press starts a program.
import { type Globals, parseFlags } from '../common/globals.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { scripts } from './scripts.ts'
import { commandTable } from './table.ts'

const usage = 'sepiola completion [bash|zsh|fish|powershell]'
export const completionHelp = `${usage}: a script that completes commands and options
  ~/.bashrc, ~/.zshrc           source <(sepiola completion)
  ~/.config/fish/config.fish    sepiola completion fish | source
  PowerShell's $PROFILE         sepiola completion powershell | Out-String | Invoke-Expression`

/** @throws UsageError. */
export async function completionScript(shell = 'bash'): Promise<string> {
  const script = Object.hasOwn(scripts, shell) ? scripts[shell] : undefined
  if (!script) throw new UsageError(`there is no completion for '${shell}'; usage: ${usage}`)
  return script(await commandTable())
}

export async function runCompletion(argv: readonly string[], _globals: Globals, io: CliIo): Promise<number> {
  io.out(await completionScript(parseFlags(argv, {}, { min: 0, max: 1, usage }).positionals[0]))
  return 0
}
