// Every command that the monitors know.
import type { Command } from '../../../src/mon/core/common/service.ts'
import { createServices } from '../../../src/mon/core/services.ts'
import { formatKey, formatKeyring, parseKeyring } from '../../../src/msg/mod.ts'

export const allCommands: readonly Command[] = createServices({
  monmap: { fsid: 'f', epoch: 1, membersEpoch: 1, createdMs: 0, modifiedMs: 0, mons: [] },
  keyring: new Map(),
  config: {},
  codec: { parse: parseKeyring, format: formatKeyring, formatKey, cephKeyOf: (key) => key },
}).commands
