// Commands that are shown to be pasted, for the shell of this machine: a POSIX one, or cmd and PowerShell.

import { trimTrailing } from '../../base/mod.ts'
import { shellWord } from '../../base/text/shell-word.ts'
import { thisSystem } from './system.ts'

/** Double quotes are what both shells of Windows know. No path there holds one. */
export function commandWord(text: string, system = thisSystem): string {
  if (system !== 'windows') return shellWord(text)
  if (/^[\w./\\:+-]+$/.test(text)) return text
  const lastBackslashes = text.slice(trimTrailing(text, '\\').length)
  return `"${text.replaceAll('"', '""')}${lastBackslashes}"`
}

/** The lines that set variables for the commands after them. */
export function setVariables(variables: Readonly<Record<string, string>>, system = thisSystem, env = process.env): string[] {
  const all = Object.entries(variables)
  if (system !== 'windows') return [`export ${all.map(([name, value]) => `${name}=${shellWord(value)}`).join(' ')}`]
  // cmd sets PROMPT, PowerShell does not. npm runs everything through cmd, but PowerShell has put a folder of the user's before the system's modules.
  const isPowerShell = env['PROMPT'] === undefined || /\\Documents\\(Windows)?PowerShell\\Modules/i.test(env['PSModulePath'] ?? '')
  return all.map(([name, value]) => (isPowerShell ? `$env:${name} = '${value.replaceAll("'", "''")}'` : `set "${name}=${value}"`))
}

/** One line that runs a command with variables. On Windows they stay set. */
export function commandLine(
  variables: Readonly<Record<string, string>>,
  words: readonly string[],
  system = thisSystem,
  env = process.env,
): string {
  const command = words.map((word) => commandWord(word, system)).join(' ')
  const lines = setVariables(variables, system, env)
  if (system !== 'windows') return `${lines[0]?.slice('export '.length)} ${command}`
  return [...lines, command].join(lines[0]?.startsWith('$') ? '; ' : ' && ')
}
