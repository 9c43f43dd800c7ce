// Shares: a limit that all users of the dashboard have in common.
//
// A party can take half of what the others have left. A party that has nothing can take whatever is free, so that its first
// request works for as long as possible.

/** The party of the administrators, and of the server's own work. */
export const OPERATORS = ''

export class Shares {
  readonly #capacity: number
  readonly #held = new Map<string, number>()
  #total = 0

  /** @param alone what a party can take while no other party has anything. */
  constructor(alone: number) {
    this.#capacity = 2 * alone
  }

  /** @returns whether the amount was within the party's share. If so, the caller must give it back. */
  take(party: string, amount: number): boolean {
    const held = this.#held.get(party) ?? 0
    const left = this.#capacity - this.#total - amount
    if (left < (held === 0 ? 0 : held + amount)) return false
    this.#change(party, amount)
    return true
  }

  giveBack(party: string, amount: number): void {
    this.#change(party, -amount)
  }

  #change(party: string, amount: number): void {
    const held = (this.#held.get(party) ?? 0) + amount
    if (held === 0) this.#held.delete(party)
    else this.#held.set(party, held)
    this.#total += amount
  }
}
