// One-off requests. Sends a single request to one daemon on a new connection, for administrative commands that have no existing session.
import type { MessageName } from '../../proto/mod.ts'
import { SepiolaError } from '../base/mod.ts'
import { type Endpoint, type Timers, withDeadline } from '../env/mod.ts'
import type { Dispatcher, Message, Messenger } from './types.ts'

/** The options of `requestOnce`. `question` is the message to send. */
export interface SingleRequest<T> {
  /** The daemon's name for error messages, such as "mds.a". */
  readonly who: string
  readonly addr: Endpoint
  readonly peerType: 'mon' | 'mds'
  readonly question: { readonly type: MessageName; readonly body: object }
  /** Extracts the result from a message. Returns undefined if the message is not the reply. */
  answer(message: Message): T | undefined
  readonly timeoutMs: number
  readonly signal?: AbortSignal | undefined
}

/**
 * Connects to a daemon, sends one request and resolves with the reply. Rejects with the signal's reason if the signal aborts.
 * @throws SepiolaError ECONNRESET if the connection is refused or closed, ETIMEDOUT if there is no reply.
 */
export async function requestOnce<T>(
  timers: Timers,
  connect: (dispatcher: Dispatcher) => Messenger,
  request: SingleRequest<T>,
): Promise<T> {
  const { who, addr, peerType, question, timeoutMs, signal } = request
  signal?.throwIfAborted()
  const { promise, resolve, reject } = Promise.withResolvers<T>()
  const ended = (reason: string): void => reject(new SepiolaError('ECONNRESET', `the connection to ${who} failed (${reason})`))
  const messenger = connect({
    onMessage: (_session, message) => {
      const answer = request.answer(message)
      if (answer !== undefined) resolve(answer)
    },
    onReset: (_session, reason) => ended(reason),
    onRefused: () => ended('connection refused'),
  })
  const late = (): never => {
    throw new SepiolaError('ETIMEDOUT', `timed out waiting for a reply from ${who}`)
  }
  try {
    messenger.connect({ addr, peerType, policy: 'lossless' }).send(question.type, question.body)
    return await withDeadline(timers, { ms: timeoutMs, signal, late }, promise)
  } finally {
    await messenger.close()
  }
}
