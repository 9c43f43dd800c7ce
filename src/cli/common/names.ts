// The top-level command names that the CLI handles itself: tools with subcommands, and commands that Ceph does not have. Other commands go
// to the monitors.
export const toolNames = ['backup', 'cluster', 'fs', 'rados', 'rbd', 'radosgw-admin'] as const
export type ToolName = (typeof toolNames)[number]

export const ownCommands = [
  'up',
  'server',
  'service',
  'completion',
  'down',
  'join',
  'leave',
  'dashboard',
  'doctor',
  'tell',
  'test',
  'thrash',
  'lab',
  'locate',
  'damage',
  'migrate',
  'rgw',
  'objectstore',
  'salvage',
  'crushtool',
] as const
export type OwnCommand = (typeof ownCommands)[number]
