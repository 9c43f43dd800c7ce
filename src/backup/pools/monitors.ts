// The connection through which backups and migrations send monitor commands.
import { type AdminCommand, adminCommand } from '../../base/commands/ask.ts'
import type { CaptureContext } from '../section.ts'

export type Connection = Pick<CaptureContext, 'rados' | 'signal' | 'note'>

export const monitorsOf = ({ rados, signal }: Pick<Connection, 'rados' | 'signal'>): AdminCommand =>
  adminCommand(rados, { signal, explain: ({ prefix, outs }) => `the monitor command '${prefix}' failed: ${outs}` })
