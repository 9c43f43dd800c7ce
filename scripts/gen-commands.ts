// Generates the command reference in docs/reference/commands from the program's help. With --check, fails if it is stale.

import { cephTool } from '../src/cli/ceph/tool.ts'
import { layOut, toolHelp } from '../src/cli/common/command-help.ts'
import { namesOf, type Tool } from '../src/cli/common/tool.ts'
import { generalHelp, helpFor } from '../src/cli/help.ts'
import { TOP_LEVEL } from '../src/cli/top-level.ts'
import { fenced, writePage } from './generated-pages.ts'

const write = (name: string, lines: readonly string[]): void =>
  writePage(`docs/reference/commands/${name}.md`, "scripts/gen-commands.ts from the program's help", lines)

const toolPages: { readonly name: string; readonly tool: Tool; readonly summary: string }[] = [
  { name: 'ceph', tool: cephTool, summary: 'Monitor and administer a cluster, as with the `ceph` program' },
]
const ownCommands: string[] = []
for (const { name, page, load } of TOP_LEVEL) {
  const loaded = await load()
  if (page !== undefined && 'commands' in loaded) toolPages.push({ name, tool: loaded, summary: page })
  else ownCommands.push(name)
}
ownCommands.push('tell')

for (const { name, tool, summary } of toolPages) {
  const commands = namesOf(tool).sort()
  write(name, [
    `# ${name} commands`,
    '',
    `${summary}. The [global options](README.md#global-options-and-exit-codes) apply to every command.`,
    '',
    ...(tool.notes?.length ? fenced('text', layOut(tool.notes)) : []),
    ...commands.flatMap((command) => [`## ${`${tool.name} ${command}`.trim()}`, '', ...fenced('text', toolHelp(tool, command.split(' ')))]),
  ])
}

const own = await Promise.all(ownCommands.map(async (name) => [`## ${name}`, '', ...fenced('text', await helpFor([name]))]))
write('sepiola', ["# Sepiola's own commands", '', 'These commands start and stop clusters, run tests and inspect data.', '', ...own.flat()])

write('README', [
  '# Command reference',
  '',
  'These pages contain the same text as `sepiola help COMMAND`.',
  '',
  '| Commands | Purpose |',
  '|---|---|',
  `| [Sepiola's own](sepiola.md) | ${ownCommands.map((name) => `\`${name}\``).join(', ')} |`,
  ...toolPages.map(({ name, summary }) => `| [${name}](${name}.md) | ${summary} |`),
  '',
  '## Global options and exit codes',
  '',
  ...fenced('text', generalHelp()),
])
