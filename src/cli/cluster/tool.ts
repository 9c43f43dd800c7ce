// `sepiola cluster`: the list of the commands that manage the daemons of a local cluster and inject faults.
import { tool } from '../common/tool.ts'
import { DAEMON_COMMANDS } from './daemons.ts'
import { FAULT_COMMANDS, FAULTS } from './faults.ts'
import { open } from './open.ts'
import { PROCESS_COMMANDS } from './processes.ts'
import { RECOVERY_COMMANDS } from './recover.ts'
import { SNAPSHOT_COMMANDS } from './snapshot.ts'

export const clusterTool = tool({
  name: 'cluster',
  commands: [...PROCESS_COMMANDS, ...DAEMON_COMMANDS, open, ...RECOVERY_COMMANDS, ...SNAPSHOT_COMMANDS, ...FAULT_COMMANDS],
  notes: [FAULTS, "'sepiola help cluster inject' also describes the S3 faults."],
})
