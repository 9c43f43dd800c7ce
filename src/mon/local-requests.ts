// Requests that come over no session: commands that this process is given, and what the monitor has seen for itself.
import { pb } from '../../proto/mod.ts'
import { EMPTY_BYTES, type EntityName, entity } from '../base/mod.ts'
import type { Request, Requester } from './dispatch.ts'
import { decodeMessage, encodeMessage } from './wire.ts'

export interface Reply {
  readonly rc: number
  readonly outs: string
  readonly out: Uint8Array
}

/** A requester without a session: its one answer is a promise. */
export function commandRequest(
  who: EntityName,
  caps: Readonly<Record<string, string>>,
  host: string | undefined,
  args: object,
  data: Uint8Array,
  settle: (reply: Reply) => void,
): Request {
  const requester: Requester = {
    name: who,
    caps,
    nonce: 0,
    secret: undefined,
    host,
    isLocal: true,
    closed: false,
    send: (type, body, bytes = EMPTY_BYTES) => {
      if (type !== 'MonCommandReply') return
      const { rc = 0, outs = '' } = body as { rc?: number; outs?: string }
      settle({ rc, outs, out: bytes })
    },
    done: () => {},
  }
  const header = pb.MonCommand.encode({ tid: 1, cmd: JSON.stringify(args) })
  return { requester, message: { type: 'MonCommand', body: pb.MonCommand.decode(header), header, data } }
}

/** What a monitor has seen for itself or asks for, as any report. undefined: a message that does not decode. */
export function reportRequest(
  mon: string,
  type: 'MdsFailure' | 'MonJoin',
  body: object,
  send: Requester['send'] = () => {},
): Request | undefined {
  const encoded = encodeMessage(type, body)
  const message = decodeMessage(encoded.type, encoded.body, EMPTY_BYTES)
  const requester: Requester = {
    name: entity(`mon.${mon}`),
    caps: { mon: 'allow *' },
    nonce: 0,
    secret: undefined,
    host: undefined,
    isLocal: true,
    closed: false,
    send,
    done: () => {},
  }
  return message && { requester, message }
}
