// Mutants of the code that adds and removes monitors.
import { type Mutant, where } from './plant.ts'

const ofMembership = where({ workload: 'membership' })

export const membershipMutants: readonly Mutant[] = [
  ofMembership(
    'monitors with different monmaps accept each other as members',
    'src/mon/quorum/members.ts',
    'body.membersEpoch === membersEpoch ? this.#rankOf(sender) : NO_RANK',
    'this.#rankOf(sender)',
  ),
  ofMembership(
    'a removed monitor exits before the others know of its removal',
    'src/mon/quorum/members.ts',
    'if (this.rank !== NO_RANK) return',
    `if (this.rank !== NO_RANK) return
    if (this.#monmap.isRemoved(this.#self)) this.#host.end(this.#removal())`,
  ),
]
