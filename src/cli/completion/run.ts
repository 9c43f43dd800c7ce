// `sepiola completion`: prints a shell completion script. The script embeds the commands and options, so completion never starts a process.
import { type Command, command, type Description } from '../common/declaration.ts'
import { UsageError } from '../common/io.ts'
import type { Tool } from '../common/tool.ts'
import { scripts } from './scripts.ts'
import { commandTable } from './table.ts'

/** @param loadAll loads Sepiola's own commands and tools, which include this command. */
export const completionCommand = (loadAll: () => Promise<readonly (Description | Tool)[]>): Command =>
  command({
    name: 'completion',
    summary: 'Prints a script that lets the shell complete commands and options.',
    arguments: { [`[${Object.keys(scripts).join('|')}]`]: 'the shell (default: bash)' },
    notes: [
      {
        title: "To enable it, add the matching line to the shell's start-up file",
        rows: [
          ['~/.bashrc, ~/.zshrc', 'source <(sepiola completion)'],
          ['~/.config/fish/config.fish', 'sepiola completion fish | source'],
          ["PowerShell's $PROFILE", 'sepiola completion powershell | Out-String | Invoke-Expression'],
        ],
      },
    ],
    async run({ args: [shell = 'bash'], usage, io }) {
      const script = Object.hasOwn(scripts, shell) ? scripts[shell] : undefined
      if (!script) throw new UsageError(`unsupported shell '${shell}'; usage: ${usage}`)
      io.out(script(await commandTable(loadAll)))
      return 0
    },
  })
