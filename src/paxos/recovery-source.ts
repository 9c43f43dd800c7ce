// Finds a leader from whom a monitor may learn anew what it had promised and forgotten.
//
// Every member of a quorum must say that it is in it now, and its leader that it is active. A value that was ever committed, also with the vote that is
// forgotten, had been accepted by a majority; that and this quorum have a member in common, and an active leader has heard of it from that member.
import type { PaxosMessage } from './types.ts'

/** Far more elections than take place between one reply and the next. Even, as the epochs between elections are. */
const EPOCHS_SKIPPED = 1000

type Reply = Extract<PaxosMessage, { op: 'probe-reply' }>

export class RecoverySource {
  readonly #self: number
  readonly #replies = new Map<number, Reply>()

  constructor(self: number) {
    this.#self = self
  }

  /** An epoch behind all in which this monitor may have voted and forgotten it, so that it cannot vote twice in one. */
  get nextEpoch(): number {
    return Math.max(0, ...[...this.#replies.values()].map(({ epoch }) => epoch)) + EPOCHS_SKIPPED
  }

  /** @returns the rank of the leader, once it is certain. */
  heard(from: number, reply: Reply): number | undefined {
    this.#replies.set(from, reply)
    for (const [leader, { active, epoch, quorum }] of this.#replies) {
      if (!active || quorum.includes(this.#self)) continue
      if (quorum.every((rank) => this.#replies.get(rank)?.epoch === epoch)) return leader
    }
    return undefined
  }
}
