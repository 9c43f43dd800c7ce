// Generates the command reference in docs/reference/commands from the program's help. With --check, fails if it is stale.
import { backupTool } from '../src/cli/backup/tool.ts'
import { cephTool } from '../src/cli/ceph/tool.ts'
import { clusterTool } from '../src/cli/cluster/tool.ts'
import { layOut } from '../src/cli/common/command-help.ts'
import { ownCommands } from '../src/cli/common/names.ts'
import { namesOf, type Tool, toolHelp } from '../src/cli/common/tool.ts'
import { fsTool } from '../src/cli/fs/tool.ts'
import { helpFor, helpText } from '../src/cli/help.ts'
import { radosTool } from '../src/cli/rados/tool.ts'
import { rbdTool } from '../src/cli/rbd/tool.ts'
import { radosgwAdminTool } from '../src/cli/rgw/tool.ts'
import { fenced, writePage } from './generated-pages.ts'

const write = (name: string, lines: readonly string[]): void =>
  writePage(`docs/reference/commands/${name}.md`, "scripts/gen-commands.ts from the program's help", lines)

const toolPages: readonly { readonly name: string; readonly tool: Tool; readonly summary: string }[] = [
  { name: 'cluster', tool: clusterTool, summary: 'Manage the daemons of a data directory, inject faults, save and reset its state' },
  { name: 'backup', tool: backupTool, summary: 'Back up a running cluster, and restore it' },
  { name: 'ceph', tool: cephTool, summary: 'Monitor and administer a cluster, as with the `ceph` program' },
  { name: 'rados', tool: radosTool, summary: 'Read and write RADOS objects' },
  { name: 'rbd', tool: rbdTool, summary: 'Manage block images' },
  { name: 'fs', tool: fsTool, summary: 'Read and write files' },
  { name: 'radosgw-admin', tool: radosgwAdminTool, summary: 'Manage S3 users, buckets and objects' },
]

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
  ...fenced('text', helpText),
])
