// The decoding of an OSD's reply to a `tell` command.
import type { MessageBody } from '../../../proto/mod.ts'
import { errorCodeOf } from '../../base/mod.ts'
import type { Message } from '../../msg/mod.ts'
import { RadosError, type TellResult } from '../types.ts'

/** @throws RadosError if the OSD returned an error. */
export function tellResultOf({ body, data }: Message): TellResult {
  const { result, text } = body as MessageBody<'OsdCommandReply'>
  if (result < 0) throw new RadosError(errorCodeOf(result), text)
  return { text, json: data.length === 0 ? undefined : JSON.parse(new TextDecoder().decode(data)) }
}
