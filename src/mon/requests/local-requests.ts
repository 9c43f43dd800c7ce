// Requests without a session: commands issued in this process, and reports that the monitor itself generates.
import { pb } from '../../../proto/mod.ts'
import { EMPTY_BYTES, entity } from '../../base/mod.ts'
import type { LogService } from '../core/cluster/log.ts'
import type { Request, Requester } from './dispatch.ts'
import { decodeMessage, encodeMessage } from './nested-messages.ts'

export interface Reply {
  readonly rc: number
  readonly outs: string
  readonly out: Uint8Array
}

/** The sender of a command that arrives without a session. Its capabilities are read when the command runs. */
export type Caller = Pick<Requester, 'name' | 'caps' | 'host' | 'confirmKey'>

/** Returns a caller in the monitor's own process, which may run every command. */
export const trustedCaller = (name: string): Caller => ({ name: entity(name), caps: { mon: 'allow *' }, host: undefined })

/** Commands that arrive without a session. They are numbered as a client's are, so that a change of leader does not run them twice. */
export class LocalCommands {
  readonly #session: string
  readonly #unanswered = new Map<number, () => boolean>()
  #lastTid = 0

  /** @param session Identifies this process instance of the monitor. */
  constructor(session: string) {
    this.#session = session
  }

  /** @param isWithdrawn once it returns true, the command is dropped unless it has already run. */
  request(from: Caller, args: object, data: Uint8Array, settle: (reply: Reply) => void, isWithdrawn = (): boolean => false): Request {
    const cmd = JSON.stringify(args)
    const tid = ++this.#lastTid
    for (const [earlier, wasWithdrawn] of this.#unanswered) if (wasWithdrawn()) this.#unanswered.delete(earlier)
    const [oldestTid = tid] = this.#unanswered.set(tid, isWithdrawn).keys()
    const requester: Requester = {
      ...from,
      get caps() {
        return from.caps
      },
      nonce: 0,
      secret: undefined,
      isLocal: true,
      get closed() {
        return isWithdrawn()
      },
      send: (type, body, bytes = EMPTY_BYTES) => {
        if (type !== 'MonCommandReply') return
        const { rc = 0, outs = '' } = body as { rc?: number; outs?: string }
        settle({ rc, outs, out: bytes })
      },
      done: () => void this.#unanswered.delete(tid),
    }
    const header = pb.MonCommand.encode({ tid, cmd, session: this.#session, oldestTid })
    return { requester, message: { type: 'MonCommand', body: pb.MonCommand.decode(header), header, data } }
  }
}

/** Builds a report or join request from a monitor, to be dispatched like any other. Returns undefined if the message does not decode. */
export function reportRequest(
  mon: string,
  type: 'MdsFailure' | 'OsdFailure' | 'MonJoin',
  body: object,
  send: Requester['send'] = () => {},
): Request | undefined {
  const encoded = encodeMessage(type, body)
  const message = decodeMessage(encoded.type, encoded.body, EMPTY_BYTES)
  const requester: Requester = {
    ...trustedCaller(`mon.${mon}`),
    nonce: 0,
    secret: undefined,
    isLocal: true,
    closed: false,
    send,
    done: () => {},
  }
  return message && { requester, message }
}

/** Returns the body of the MonForward that takes a peon's cluster log entries to the leader, or undefined if there are none. */
export function forwardedLog(mon: string, lines: ReturnType<LogService['takeOutgoing']>): object | undefined {
  if (lines.length === 0) return undefined
  const entries = lines.map(({ name, ...line }) => ({ who: name, ...line }))
  const message = encodeMessage('ClusterLog', { entries, lastSeq: lines.at(-1)?.seq ?? 0 })
  const { name: from, caps } = trustedCaller(`mon.${mon}`)
  return { tid: 0, from, caps, ...message }
}
