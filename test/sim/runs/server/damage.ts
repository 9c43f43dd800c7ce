// Bad sectors in the block file of a server, and the objects that they may cost.
import type { SimMachine, SimRandom } from '../../../../src/env/sim/mod.ts'
import { logPlace } from '../../../../src/store/mod.ts'
import { type Content, idOf } from './contents.ts'
import { BLOCK_FILE, LOG_BYTES } from './server.ts'

const SECTOR = 4096

export class BadSectors {
  /** The contents that had data in a damaged sector. */
  readonly #contents = new Set<number>()
  #hasHitOther = false
  readonly #sectors = new Set<number>()

  /**
   * Damages a few sectors of the live contents. The first call also damages one sector of anything else: a superblock, the log, a record or
   * a manifest. The guarantee does not cover a second, which could hold the other copy. @returns the kinds of the damage.
   */
  inflict(machine: SimMachine, live: ReadonlySet<number>, random: SimRandom): string[] {
    const file = machine.storage.inode(BLOCK_FILE)
    const ofContent = new Map<number, number[]>()
    const others: number[] = []
    for (let at = 0; at < file.size; at += SECTOR) {
      if (this.#sectors.has(at)) continue
      const bytes = file.read(at, SECTOR)
      const id = idOf(bytes)
      if (id !== undefined && live.has(id)) ofContent.set(id, [...(ofContent.get(id) ?? []), at])
      else if (id === undefined && bytes.some(Boolean)) others.push(at)
    }
    const hit = random.shuffle([...ofContent]).slice(0, random.below(4))
    for (const [id] of hit) this.#contents.add(id)
    const sectors = hit.map(([, places]) => random.pick(places))
    if (!this.#hasHitOther) sectors.push(random.pick(outsideLogOrAny(others, random)))
    this.#hasHitOther = true
    return sectors.map((at) => {
      this.#sectors.add(at)
      const isUnreadable = random.chance(0.5)
      if (isUnreadable) file.makeUnreadable(at)
      else file.corrupt(at + random.below(16))
      return isUnreadable ? 'unreadableSector' : 'flippedBit'
    })
  }

  holds({ id }: Content): boolean {
    return this.#contents.has(id)
  }
}

/** Most sectors without content belong to the log, so a uniform choice would rarely hit the others. */
function outsideLogOrAny(sectors: readonly number[], random: SimRandom): readonly number[] {
  const { from, to } = logPlace(LOG_BYTES)
  return random.chance(0.7) ? sectors.filter((at) => at < from || at >= to) : sectors
}
