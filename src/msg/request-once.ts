// Puts one question to one daemon over a connection of its own: for administration, where there is seldom a session with that daemon already.
import type { MessageName } from '../../proto/mod.ts'
import { SepiolaError } from '../base/mod.ts'
import type { Endpoint, Timers } from '../env/mod.ts'
import type { Dispatcher, Message, Messenger } from './types.ts'

export interface SingleRequest<T> {
  /** "mds.a", for errors. */
  readonly who: string
  readonly addr: Endpoint
  readonly peerType: 'mon' | 'mds'
  readonly question: { readonly type: MessageName; readonly body: object }
  /** undefined: it is not the answer. */
  answer(message: Message): T | undefined
  readonly timeoutMs: number
  readonly signal?: AbortSignal | undefined
}

/** @throws SepiolaError ECONNRESET (it refuses connections, or ended this one), ETIMEDOUT; the signal's reason. */
export async function requestOnce<T>(timers: Timers, connect: (dispatcher: Dispatcher) => Messenger, asked: SingleRequest<T>): Promise<T> {
  const { who, addr, peerType, question, timeoutMs, signal } = asked
  signal?.throwIfAborted()
  const { promise, resolve, reject } = Promise.withResolvers<T>()
  const ended = (reason: string): void => reject(new SepiolaError('ECONNRESET', `${who} ended the connection (${reason})`))
  const messenger = connect({
    onMessage: (_session, message) => {
      const answer = asked.answer(message)
      if (answer !== undefined) resolve(answer)
    },
    onReset: (_session, reason) => ended(reason),
    onRefused: () => ended('nothing listens there'),
  })
  const timer = timers.after(timeoutMs, () => reject(new SepiolaError('ETIMEDOUT', `${who} does not answer`)))
  const onAbort = (): void => reject(signal?.reason)
  signal?.addEventListener('abort', onAbort, { once: true })
  try {
    messenger.connect({ addr, peerType, policy: 'lossless' }).send(question.type, question.body)
    return await promise
  } finally {
    timer.cancel()
    signal?.removeEventListener('abort', onAbort)
    await messenger.close()
  }
}
