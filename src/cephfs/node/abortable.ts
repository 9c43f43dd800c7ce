// Ends a call of the file system when its signal aborts, wherever it waits.
import { untilAborted } from '../../base/mod.ts'
import type { ClusterPort } from '../client/cluster-port.ts'
import { abortError } from '../client/errors.ts'

/** The work first gets one turn of the event loop to fail by itself, because its own error names the client that blocks it. */
export function abortable<T>(port: ClusterPort, signal: AbortSignal | null | undefined, work: Promise<T>): Promise<T> {
  if (!signal) return work
  return untilAborted(signal, work, async () => {
    port.awaited?.begin()
    await new Promise<void>((resolve) => port.env.timers.soon(resolve))
    port.awaited?.end()
    return abortError(signal.reason)
  })
}
