// MessageTap: decodes one direction of a simulated connection into messages. A message is sent and delivered with its last byte.
import { logUnless, processLog } from '../../../../src/base/mod.ts'
import type { StreamTap } from '../../../../src/env/sim/mod.ts'
import { BANNER } from '../../../../src/msg/frame.ts'
import { CephReader } from './ceph.ts'
import { ofUnreadable } from './meanings.ts'
import { SepiolaReader } from './sepiola.ts'
import type { DecodedMessage, StreamReader } from './types.ts'
import { bytesText } from './values.ts'

/** Called once, when a message is delivered or lost. */
export type Settle = (fate: 'delivered' | 'lost') => void

export class MessageTap implements StreamTap {
  readonly #onSent: (message: DecodedMessage) => Settle
  readonly #inFlight: { readonly endsAt: number; readonly settle: Settle }[] = []
  #reader: StreamReader | undefined
  #sentBytes = 0
  #readBytes = 0
  #arrivedBytes = 0
  #hasEnded = false

  constructor(onSent: (message: DecodedMessage) => Settle) {
    this.#onSent = onSent
  }

  sent(bytes: Uint8Array): void {
    if (this.#sentBytes === 0) this.#reader = bytes[0] === BANNER[0] ? new SepiolaReader() : new CephReader()
    this.#sentBytes += bytes.length
    this.#reader?.push(new Uint8Array(bytes))
    for (let message = this.#next(); message; message = this.#next()) this.#leave(message)
    if (this.#reader) return
    const rest = this.#sentBytes - this.#readBytes
    this.#leave({ type: 'Bytes', meaning: ofUnreadable, summary: `${rest} B`, body: { data: bytesText(bytes) }, bytes: rest })
  }
  arrived(byteCount: number): void {
    this.#arrivedBytes += byteCount
    while (this.#inFlight[0] && this.#inFlight[0].endsAt <= this.#arrivedBytes) this.#inFlight.shift()?.settle('delivered')
  }
  ended(): void {
    this.#hasEnded = true
    for (const { settle } of this.#inFlight.splice(0)) settle('lost')
  }

  #next(): DecodedMessage | undefined {
    try {
      return this.#reader?.next()
    } catch (error) {
      logUnless(error, processLog, 'cannot decode a message of the simulated network')
      this.#reader = undefined
      return undefined
    }
  }
  #leave(message: DecodedMessage): void {
    this.#readBytes += message.bytes
    const settle = this.#onSent(message)
    if (this.#hasEnded) settle('lost')
    else this.#inFlight.push({ endsAt: this.#readBytes, settle })
  }
}
