// `sepiola backup`: the list of its commands.
import { tool } from '../common/tool.ts'
import { REPOSITORY_COMMANDS } from './backups.ts'
import { contents, extract } from './contents.ts'
import { restore } from './restore.ts'
import { SCHEDULE_COMMANDS } from './schedule.ts'

export const backupTool = tool({
  name: 'backup',
  commands: [...REPOSITORY_COMMANDS, contents, extract, restore, ...SCHEDULE_COMMANDS],
  notes: [
    'Backups are encrypted with a passphrase. Without the passphrase, nothing can be restored. Only create, restore, status and schedule need a cluster.',
  ],
})
