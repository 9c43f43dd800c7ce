// Postpones a refusal that may be caused by a late monitor. A monitor that is busy during an election misses the quorum, and rejoins it
// a moment later. Without the wait, a command such as `mon remove` would be refused although every monitor is running.
import { errno } from '../../base/mod.ts'
import type { Command, CommandResult, MonContext } from '../core/common/service.ts'

/** The number of lease periods for which a request waits. */
const WAIT_LEASES = 5

export class QuorumWait {
  readonly #deadRanks: () => readonly number[]
  /** When each request was first postponed. */
  readonly #since = new WeakMap<object, number>()

  /** @param deadRanks returns the monitors that are known not to be running. No request waits for them. */
  constructor(deadRanks: () => readonly number[]) {
    this.#deadRanks = deadRanks
  }

  /** Returns true if the result must be discarded, and the request must run again later. */
  postpones(request: object, command: Command, { rc }: CommandResult, { mons, quorum, monotonicMs, options }: MonContext): boolean {
    if (!command.countsQuorum || rc !== -errno.EBUSY) return false
    const dead = this.#deadRanks()
    if (mons.every(({ name, rank }) => quorum.includes(name) || dead.includes(rank))) return false
    const since = this.#since.get(request) ?? monotonicMs
    this.#since.set(request, since)
    return monotonicMs - since < WAIT_LEASES * options.get('mon_lease_ms')
  }
}
