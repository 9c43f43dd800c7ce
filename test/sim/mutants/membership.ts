// Bugs in how monitors come and go.
import { type Mutant, where } from './plant.ts'

const ofMembership = where({ workload: 'membership' })

export const membershipMutants: readonly Mutant[] = [
  ofMembership(
    'monitors that go by different monmaps take each other for members',
    'src/mon/quorum/members.ts',
    'body.membersEpoch === membersEpoch ? this.#rankOf(sender) : NO_RANK',
    'this.#rankOf(sender)',
  ),
  ofMembership(
    'a removed monitor ends before the others know of it',
    'src/mon/quorum/members.ts',
    'if (this.rank !== NO_RANK) return',
    `if (this.rank !== NO_RANK) return
    if (this.#monmap.isRemoved(this.#self)) this.#host.end(this.#removal())`,
  ),
]
