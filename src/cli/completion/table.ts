// The table of commands and options for completion. It is derived from the help texts, so every documented command is completed.
import { backupTool } from '../backup/tool.ts'
import { cephTool } from '../ceph/tool.ts'
import { clusterTool } from '../cluster/tool.ts'
import { usageLines } from '../common/declaration.ts'
import { ownCommands } from '../common/names.ts'
import type { Tool } from '../common/tool.ts'
import { fsTool } from '../fs/tool.ts'
import { helpFor } from '../help.ts'
import { radosTool } from '../rados/tool.ts'
import { rbdTool } from '../rbd/tool.ts'
import { radosgwAdminTool, rgwTool } from '../rgw/tool.ts'

/** Subcommands that no Tool lists. */
const more = [
  ...['fsck', 'list', 'export', 'expand'].map((word) => `objectstore ${word}`),
  ...['bash', 'zsh', 'fish', 'powershell'].map((word) => `completion ${word}`),
  ...['install', 'print', 'uninstall', 'run'].map((word) => `service ${word}`),
  'rgw serve',
  'help',
]

/** Returns one sorted line per command, such as `osd pool create :--size --rule`. */
export async function commandTable(): Promise<string> {
  const of = (tool: Tool): [string, string][] => tool.commands.map((one) => [`${tool.name} ${one.name}`.trim(), usageLines(one).join(' ')])
  // Use only lines that begin with the command or an option. Prose may mention the options of other commands.
  const own = ownCommands.map(async (name): Promise<[string, string]> => {
    const lines = (await helpFor([name])).match(/^ *(usage: )?(sepiola |--).*/gm) ?? []
    return [name, lines.map((line) => line.trim().replace(/ {2}.*/, '')).join(' ')]
  })
  const usages = new Map([
    ...more.map((name): [string, string] => [name, '']),
    ...(await Promise.all(own)),
    ...[backupTool, cephTool, clusterTool, radosTool, rbdTool, fsTool, rgwTool, radosgwAdminTool].flatMap(of),
  ])
  return [...usages]
    .map(([name, usage]) => `${name} :${[...new Set(usage.match(/(?<![\w-])--[a-z][\w-]*/g))].join(' ')}`)
    .sort()
    .join('\n')
}
