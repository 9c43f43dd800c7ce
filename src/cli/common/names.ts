// The first words that are Sepiola's own: programs of their own in Ceph, and commands that Ceph does not have. All other words are for the monitors.
export const toolNames = ['cluster', 'fs', 'rados', 'rbd', 'radosgw-admin'] as const
export type ToolName = (typeof toolNames)[number]

export const ownCommands = [
  'up',
  'completion',
  'down',
  'join',
  'leave',
  'dashboard',
  'tell',
  'test',
  'thrash',
  'lab',
  'locate',
  'objectstore',
  'crushtool',
] as const
export type OwnCommand = (typeof ownCommands)[number]
