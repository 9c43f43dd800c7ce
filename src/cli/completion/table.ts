// The table of commands and options that the completion scripts embed. It is derived from the declarations.
// The build replaces this file with its result (scripts/build/completion.ts), because a shell asks for it at every start.
import { cephTool } from '../ceph/tool.ts'
import { type Description, ownFlags, shownFlags } from '../common/declaration.ts'
import type { Tool } from '../common/tool.ts'
import { rgwTool } from '../rgw/tool.ts'

/** Returns the long flags that the help shows. A label can stand for several flags, as in '--tls, --no-tls'. */
function optionsOf(command: Description): string[] {
  const flags = { ...command.sharedFlags, ...ownFlags(command) }
  const shown = shownFlags(flags).flatMap(([name, { label = '' }]) => [`--${name}`, ...label.split(/[^\w-]/)])
  return Object.keys(flags)
    .map((name) => `--${name}`)
    .filter((flag) => shown.includes(flag))
}

/** A first argument such as [bash|zsh] is completed like a command word. */
function linesOf(name: string, command: Description): string[] {
  const [first = ''] = Object.keys(command.arguments ?? {})
  const choices = /^\[[a-z|]+\]$/.test(first) ? first.slice(1, -1).split('|') : []
  return [`${name} :${optionsOf(command).join(' ')}`, ...choices.map((choice) => `${name} ${choice} :`)]
}

/** Returns one sorted line per command, such as `rbd resize :--size --allow-shrink`. @param load loads Sepiola's own commands and tools. */
export async function commandTable(load: () => Promise<readonly (Description | Tool)[]>): Promise<string> {
  const own = await load()
  const lines = [...own, cephTool, rgwTool].flatMap((one) =>
    'commands' in one ? one.commands.flatMap((command) => linesOf(`${one.name} ${command.name}`.trim(), command)) : linesOf(one.name, one),
  )
  const tools = own.flatMap((one) => ('commands' in one ? one.name : []))
  return [...new Set([...lines, ...[...tools, 'help', 'tell'].map((name) => `${name} :`)])].sort().join('\n')
}
