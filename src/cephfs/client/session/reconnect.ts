// The reconnect messages, which report a client's caps, locks and unsafe requests to a new MDS.
import type { Session } from '../../../msg/mod.ts'
import type { SessionHandlers } from './types.ts'
import type { UnsafeChanges } from './unsafe.ts'

/** The maximum number of caps per message. */
const CAPS_MAX = 1000

export function sendReconnect(
  session: Session,
  client: { readonly radosAddr: string; readonly clientId: number },
  { caps, locks }: ReturnType<SessionHandlers['reconnectState']>,
  unsafe: ReturnType<UnsafeChanges['reconnect']>,
): void {
  for (let at = 0; ; at += CAPS_MAX) {
    const last = at + CAPS_MAX >= caps.length
    session.send('ClientReconnect', { caps: caps.slice(at, at + CAPS_MAX), ...(last ? { locks, unsafe } : {}), ...client, last })
    if (last) return
  }
}
