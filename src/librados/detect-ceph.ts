// Finds out whether the monitors of a ceph.conf are Ceph's. A Ceph daemon sends its banner as soon as it accepts a connection, whereas a
// Sepiola daemon waits for the client. The probes therefore send nothing, and run beside an attempt to connect in Sepiola's protocol.
import { equalBytes, isInterruption, joinChunks, logUnless, processLog, utf8 } from '../base/mod.ts'
import type { Connection, Endpoint, Env, TimerHandle } from '../env/mod.ts'

/** The start of the banners of messenger v1 and v2. */
const BANNER = utf8('ceph v')
const RETRY_MS = 250

export interface Probe {
  readonly at: Endpoint
  /** Sepiola's protocol does not try this address, so it gets a head start. */
  readonly isDelayed: boolean
}

/** Probes until `onCeph` is called. @returns a function that ends the probes. */
export function detectCeph({ network, timers }: Env, probes: readonly Probe[], onCeph: () => void): () => void {
  const connections = new Set<Connection>()
  const retries = new Map<Endpoint, TimerHandle>()
  let hasEnded = false
  const retry = (at: Endpoint): void => {
    if (!hasEnded)
      retries.set(
        at,
        timers.after(RETRY_MS, () => probe(at)),
      )
  }
  const listen = (at: Endpoint, connection: Connection): void => {
    let received: Uint8Array = new Uint8Array(0)
    connections.add(connection)
    connection.onClose = () => {
      connections.delete(connection)
      retry(at)
    }
    connection.onData = (chunk) => {
      received = joinChunks([received, chunk])
      if (received.length < BANNER.length) return
      connection.destroy()
      if (equalBytes(received.subarray(0, BANNER.length), BANNER)) onCeph()
    }
    if (hasEnded) connection.destroy()
  }
  const probe = (at: Endpoint): void =>
    void network.connect(at).then(
      (connection) => listen(at, connection),
      (error) => {
        logUnless(error, processLog, `cannot probe ${at.host}:${at.port}`, isInterruption)
        retry(at)
      },
    )
  for (const { at, isDelayed } of probes) (isDelayed ? retry : probe)(at)
  return () => {
    hasEnded = true
    for (const timer of retries.values()) timer.cancel()
    for (const connection of connections) connection.destroy()
  }
}
