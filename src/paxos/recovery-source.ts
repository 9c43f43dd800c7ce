// The search for a leader from which a monitor that has lost its promises can safely recover.
//
// Every member of a quorum without this monitor must confirm that it is in that quorum now, and its leader must confirm that it is active.
// Every committed value was accepted by a majority, even if the lost vote was part of it. That majority shares a member with this quorum,
// and an active leader has learned the value from that member.
import type { PaxosMessage } from './types.ts'

/** Far more epochs than can pass between two replies. The number is even, like the epochs between elections. */
const EPOCHS_SKIPPED = 1000

type Reply = Extract<PaxosMessage, { op: 'probe-reply' }>

export class RecoverySource {
  readonly #self: number
  readonly #replies = new Map<number, Reply>()

  constructor(self: number) {
    this.#self = self
  }

  /** An epoch later than any in which this monitor may have cast a lost vote, so that it cannot vote twice in one epoch. */
  get nextEpoch(): number {
    return Math.max(0, ...[...this.#replies.values()].map(({ epoch }) => epoch)) + EPOCHS_SKIPPED
  }

  /** Records a probe reply. @returns the leader's rank once its whole quorum has confirmed it. */
  heard(from: number, reply: Reply): number | undefined {
    this.#replies.set(from, reply)
    for (const [leader, { active, epoch, quorum }] of this.#replies) {
      if (!active || quorum.includes(this.#self)) continue
      if (quorum.every((rank) => this.#replies.get(rank)?.epoch === epoch)) return leader
    }
    return undefined
  }
}
