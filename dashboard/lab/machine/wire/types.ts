// A message as it is read from a tapped stream, whatever its protocol.
import type { LabTopic, LocalizedText } from '../../../../src/lab-contract/types.ts'

/** All that messages of one type have in common. */
export interface Meaning {
  readonly topic: LabTopic
  readonly isRoutine: boolean
  readonly about: LocalizedText
}

/** A client's operation on an object. */
export interface Request {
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
  /** Holds no view into the stream, and of the data only the beginning. */
  readonly body: object
  /** Of the stream, since the message before. */
  readonly bytes: number
  readonly request?: Request
  /** `result`: 0 or a negative errno. */
  readonly answer?: { readonly tid: number; readonly result: number }
}

export interface StreamReader {
  push(bytes: Uint8Array): void
  /** Undefined: more bytes are needed. @throws where the stream cannot be read, now or later. */
  next(): DecodedMessage | undefined
}
