// The daemon, as far as serving Ceph's clients needs it.

import type { MessageBody } from '../../../proto/mod.ts'
import type { OSDMap } from '../../maps/mod.ts'
import type { Session } from '../../msg/types.ts'
import type { ClientHost } from '../clients/accept.ts'
import type { CommandOutcome } from '../common/pg-command.ts'
import type { RecoveryPace } from '../recovery/pace.ts'

export interface CephHost extends ClientHost {
  readonly isRunning: boolean
  readonly pace: RecoveryPace
  /** A map that is still in memory. */
  recentMap(epoch: number): OSDMap | undefined
  /** Serves a client's message when there is room, and a map of at least this epoch; `done` gives the room back. */
  admit(session: Session, bytes: number, epoch: number, serve: (done: () => void) => void): void
  command(session: Session, body: Pick<MessageBody<'OsdCommand'>, 'cmd' | 'pg'>): Promise<CommandOutcome>
  onConnect(session: Session): void
  onReset(session: Session): void
}
