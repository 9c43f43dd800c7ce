// One thread of a server's gateway, as host.ts controls it.

import type { HostedDaemon } from '../hosted.ts'
import type { ThreadCall } from './protocol.ts'

export interface Member {
  /** Resolves with the cause. */
  readonly exited: Promise<Error>
  start(): Promise<void>
  call(call: ThreadCall): Promise<void>
  /** Closes the member's sockets and files, and cancels its timers. */
  terminate(): Promise<void>
}

export function runCall(daemon: HostedDaemon, call: ThreadCall): void | Promise<void> {
  switch (call[0]) {
    case 'stop':
      return daemon.stop()
    case 'setPaused':
      return daemon.setPaused(call[1])
    case 'setLinks':
      return daemon.setLinks(call[1])
    case 'setFaults':
      return daemon.setFaults(call[1])
  }
}
