// Encoding of messages nested in other messages, such as forwarded and routed ones: a type number and the encoded body.
import { type MessageName, messageById, messageTypes } from '../../../proto/mod.ts'
import { unlessMalformed } from '../../base/mod.ts'
import type { Message } from '../../msg/mod.ts'

export function encodeMessage(type: MessageName, body: object): { type: number; body: Uint8Array } {
  const { id, codec } = messageTypes[type]
  return { type: id, body: codec.encode(body as never) }
}

/** Returns undefined for an unknown type or a malformed body. */
export function decodeMessage(typeId: number, body: Uint8Array, data: Uint8Array): Message | undefined {
  const type = messageById.get(typeId)
  if (!type) return undefined
  return unlessMalformed(() => ({ type, body: messageTypes[type].codec.decode(body), header: body, data }) as Message)
}
