// The client's side of a lossless session: the state that a link keeps from one connection to the next.
import { insist } from './encoding.ts'

export class LosslessState<Message> {
  clientCookie = 0n
  /** 0 until a daemon has accepted the session. */
  serverCookie = 0n
  attempt = 0
  /** The number of the last message that the daemon has acknowledged. */
  acked = 0
  /** The messages after that one which have been sent. */
  readonly unacked: Message[] = []

  acknowledge(seq: number): void {
    insist(seq <= this.acked + this.unacked.length, `the daemon acknowledged message ${seq}, which was never sent`)
    this.unacked.splice(0, Math.max(0, seq - this.acked))
    this.acked = Math.max(this.acked, seq)
  }
}
