// Sends bytes to a loopback server of the same process, and collects what comes back until the connection closes.
import { connect } from 'node:net'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { LOOPBACK } from './isolation.ts'

/** A server in this process that has sent nothing for this many turns of the event loop is waiting for more input. */
const QUIET_TURNS = 30
const KEPT_BYTES_MAX = 1 << 20

export interface ExchangeResult {
  readonly bytes: Buffer
  /** A server that closes with unread input resets the connection, which may discard its answer. */
  readonly wasReset: boolean
}

/** @param mayBeIncomplete close the connection once the server is quiet, instead of waiting for the server to close it. */
export async function exchange(port: number, pieces: readonly Uint8Array[], mayBeIncomplete: boolean): Promise<ExchangeResult> {
  const socket = connect({ host: LOOPBACK, port, noDelay: true })
  const chunks: Buffer[] = []
  let [wasReset, quietTurns] = [false, 0]
  socket.on('error', () => (wasReset = true))
  socket.on('data', (chunk: Buffer) => {
    quietTurns = 0
    if (socket.bytesRead - chunk.length < KEPT_BYTES_MAX) chunks.push(chunk)
  })
  const closed = new Promise((resolve) => socket.once('close', resolve))
  for (const piece of pieces) {
    await new Promise((resolve) => socket.write(piece, resolve))
    if (pieces.length > 1) await nextTurn()
  }
  if (mayBeIncomplete) {
    while (!socket.closed && quietTurns++ < QUIET_TURNS) await nextTurn()
    socket.end()
  }
  await closed
  return { bytes: Buffer.concat(chunks), wasReset }
}

/** Cuts bytes at the given fractions of their length, so that a parser sees them arrive in pieces. */
export function cutAt(bytes: Uint8Array, fractions: readonly number[]): Uint8Array[] {
  const ends = [...fractions.map((fraction) => Math.floor(fraction * bytes.length)).sort((a, b) => a - b), bytes.length]
  return ends.map((end, n) => bytes.subarray(ends[n - 1] ?? 0, end))
}
