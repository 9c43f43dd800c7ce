// `sepiola radosgw-admin ...` and its short forms `sepiola user|bucket|object|gc ...`: the list of the commands.
import { findCommand, namesOf, type RunnableTool, unknownCommand, unsupportedCommand } from '../common/tool.ts'
import { ACCOUNT_COMMANDS } from './accounts.ts'
import { BUCKET_COMMANDS } from './buckets.ts'
import { IDENTITY_COMMANDS } from './identity.ts'
import { OBJECT_COMMANDS } from './objects.ts'
import { REPLICATION_COMMANDS } from './replication.ts'
import { RESTORE_COMMAND } from './restore/command.ts'
import { instead } from './unsupported.ts'
import { USER_COMMANDS } from './users.ts'
import { ZONE_COMMANDS } from './zones.ts'

const COMMANDS = [
  ...USER_COMMANDS,
  ...ACCOUNT_COMMANDS,
  ...IDENTITY_COMMANDS,
  ...BUCKET_COMMANDS,
  RESTORE_COMMAND,
  ...OBJECT_COMMANDS,
  ...REPLICATION_COMMANDS,
  ...ZONE_COMMANDS,
]

function toolNamed(name: string): RunnableTool {
  const tool: RunnableTool = {
    name,
    commands: COMMANDS,
    instead,
    notes: [
      "The output is JSON, as in radosgw-admin, except for 'bucket restore'. 'sepiola COMMAND' and 'sepiola radosgw-admin COMMAND' are equivalent.",
    ],
    async run(argv, session) {
      const found = findCommand(tool, argv)
      const error = unsupportedCommand(tool, argv)
      if (error || !found) throw error ?? unknownCommand(tool, argv)
      return found.command.run(found.args, session)
    },
  }
  return tool
}

export const radosgwAdminTool = toolNamed('radosgw-admin')
/** The same commands without the prefix. */
export const rgwTool = toolNamed('')

/** Words that require the prefix, because they begin a `ceph` command or suggest RADOS pools. */
const OF_CEPH: ReadonlySet<string> = new Set(['log', 'pool', 'pools'])
/** The first words of the commands that work without the `radosgw-admin` prefix. */
export const rgwWords: ReadonlySet<string> = new Set(
  [...namesOf(rgwTool), ...COMMANDS.flatMap(({ aliases = [] }) => aliases), ...Object.keys(instead)]
    .map((name) => name.split(' ')[0] as string)
    .filter((word) => !OF_CEPH.has(word)),
)
