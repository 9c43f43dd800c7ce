// Decodes a stream of Sepiola's messenger with the daemons' own parser and codecs.
import { OpFlag, pb } from '../../../../proto/mod.ts'
import { decodeMessage } from '../../../../src/mon/requests/nested-messages.ts'
import { BANNER, FrameParser, FrameType, PREAMBLE_BYTES } from '../../../../src/msg/frame.ts'
import type { Message } from '../../../../src/msg/mod.ts'
import { decodePaxos } from '../../../../src/paxos/mod.ts'
import { meanings, ofConnection, paxosMeanings } from './meanings.ts'
import { stepsOf, summaryOf } from './summaries.ts'
import type { DecodedMessage, StreamReader } from './types.ts'
import { bytesText, nameIn, pgText } from './values.ts'

const connectionCodecs: Readonly<Record<number, { decode(bytes: Uint8Array): object }>> = {
  [FrameType.hello]: pb.MsgrHello,
  [FrameType.challenge]: pb.MsgrChallenge,
  [FrameType.proof]: pb.MsgrProof,
  [FrameType.ready]: pb.MsgrReady,
  [FrameType.refuse]: pb.MsgrRefuse,
  [FrameType.bye]: pb.MsgrBye,
}

export class SepiolaReader implements StreamReader {
  readonly #parser = new FrameParser(Number.POSITIVE_INFINITY)
  #bannerBytes = BANNER.length

  push(bytes: Uint8Array): void {
    this.#parser.push(bytes)
  }
  next(): DecodedMessage | undefined {
    const frame = this.#parser.next()
    if (!frame) return undefined
    const header = new Uint8Array(frame.header)
    const bytes = this.#bannerBytes + PREAMBLE_BYTES + header.length + frame.data.length
    this.#bannerBytes = 0
    const message = decodeMessage(frame.type, header, frame.data)
    if (message) return described(message, bytes)
    const body = connectionCodecs[frame.type]?.decode(header) ?? { ack: frame.ack }
    return { type: 'Messenger', meaning: ofConnection, summary: nameIn(FrameType, frame.type), body, bytes }
  }
}

function described(message: Message, bytes: number): DecodedMessage {
  const { type, body, data } = message
  const plain = { type, meaning: meanings[type], summary: summaryOf(type, body), body: { ...body, data: bytesText(data) }, bytes }
  switch (type) {
    case 'OsdOp': {
      const isWrite = (body.flags & OpFlag.write) !== 0
      return {
        ...plain,
        request: { tid: body.reqid?.tid ?? 0, isWrite, object: body.oid?.name ?? '', pg: pgText(body.pg), steps: stepsOf(body) },
      }
    }
    case 'OsdOpReply':
      return body.retarget ? plain : { ...plain, answer: { tid: body.reqid?.tid ?? 0, result: body.result } }
    case 'MonPaxos': {
      const paxos = decodePaxos(body)
      return paxos ? { ...plain, meaning: paxosMeanings[paxos.op] ?? plain.meaning, body: paxos } : plain
    }
    case 'MonForward':
    case 'MonForwardReply':
    case 'MonRoute': {
      const carried = decodeMessage(body.type, body.body, data)
      if (!carried) return plain
      const inner = described(carried, bytes)
      return {
        ...plain,
        meaning: { ...inner.meaning, about: plain.meaning.about },
        summary: `${inner.type} ${inner.summary}`.trim(),
        body: { ...body, type: inner.type, body: inner.body },
      }
    }
    default:
      return plain
  }
}
