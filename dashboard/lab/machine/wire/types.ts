// Protocol-independent types for messages decoded from a tapped stream.
import type { LabTopic, LocalizedText } from '../../../../src/lab-contract/types.ts'

/** The properties that all messages of one type share. */
export interface Meaning {
  readonly topic: LabTopic
  readonly isRoutine: boolean
  readonly about: LocalizedText
}

/** A client's operation on an object. */
interface Request {
  readonly tid: number
  readonly isWrite: boolean
  readonly object: string
  readonly pg: string
  readonly steps: string
}

export interface DecodedMessage {
  readonly type: string
  readonly meaning: Meaning
  readonly summary: string
  /** Contains no views into the stream's buffers, and only the start of the payload. */
  readonly body: object
  /** The number of stream bytes since the previous message. */
  readonly bytes: number
  readonly request?: Request
  /** `result`: 0 or a negative errno. */
  readonly answer?: { readonly tid: number; readonly result: number }
}

export interface StreamReader {
  push(bytes: Uint8Array): void
  /** Returns undefined if more bytes are needed. @throws if the stream cannot be decoded; the failure is permanent. */
  next(): DecodedMessage | undefined
}
