// The parts of the OSD daemon that are needed to serve Ceph clients.

import type { MessageBody } from '../../../proto/mod.ts'
import type { OSDMap } from '../../maps/mod.ts'
import type { Session } from '../../msg/types.ts'
import type { ClientHost } from '../clients/accept.ts'
import type { CommandOutcome } from '../common/pg-command.ts'
import type { RecoveryPace } from '../recovery/pace.ts'

export interface CephHost extends ClientHost {
  readonly isRunning: boolean
  readonly pace: RecoveryPace
  /** Returns the map of this epoch if it is still in memory. */
  recentMap(epoch: number): OSDMap | undefined
  /** Serves a client message once the throttle admits it and a map of at least `epoch` is available. `done` releases the throttle. */
  admit(session: Session, bytes: number, epoch: number, serve: (done: () => void) => void): void
  command(session: Session, body: Pick<MessageBody<'OsdCommand'>, 'cmd' | 'pg'>): Promise<CommandOutcome>
  onConnect(session: Session): void
  onReset(session: Session): void
}
