// Messages between two shards of a PG on the same OSD. They are still encoded and decoded, so that sender and receiver share no memory.
import { type MessageName, messageTypes } from '../../../../proto/mod.ts'
import type { Chunks } from '../../../base/mod.ts'
import type { Message } from '../../../msg/types.ts'

export function localMessage(type: MessageName, body: object, data: Chunks = []): Message {
  const { codec } = messageTypes[type] as unknown as {
    codec: { encode(body: object): Uint8Array; decode(bytes: Uint8Array): object }
  }
  const whole = new Uint8Array(data.reduce((sum, chunk) => sum + chunk.length, 0))
  let at = 0
  for (const chunk of data) {
    whole.set(chunk, at)
    at += chunk.length
  }
  const header = codec.encode(body)
  return { type, body: codec.decode(header), header, data: whole } as Message
}
