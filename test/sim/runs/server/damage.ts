// Damage to the block file of a server, and the objects that it may cost: single bad sectors, a run of sectors, and a lost end.
import type { SimMachine, SimRandom } from '../../../../src/env/sim/mod.ts'
import { TOLERATED_RUN_BLOCKS } from '../../../../src/store/block/layout.ts'
import { logPlace } from '../../../../src/store/mod.ts'
import { damageRun, type Inode, RUN_FAULTS } from '../../../support/bad-sectors.ts'
import { type Content, idOf } from './contents.ts'
import { BLOCK_FILE, LOG_BYTES } from './server.ts'

const SECTOR = 4096
const RUN_SECTORS_MAX = 256

export class BadSectors {
  /** The contents that had data in a damaged sector. */
  readonly #contents = new Set<number>()
  #hasHitOther = false
  #runSectors = 0
  readonly #sectors = new Set<number>()

  /**
   * Damages a few sectors of the live contents. The first call also damages a sector or a run anywhere else: in the superblocks, the log, a
   * record or a manifest. The guarantee does not cover a second place, which could hold the other copy.
   * @param earlier the block file at an earlier time.
   * @returns the kinds of the damage.
   */
  inflict(machine: SimMachine, live: ReadonlySet<number>, earlier: Inode, random: SimRandom): string[] {
    const file = machine.storage.inode(BLOCK_FILE)
    const ofContent = new Map<number, number[]>()
    const others: number[] = []
    for (let at = 0; at < file.size; at += SECTOR) {
      if (this.#sectors.has(at)) continue
      const bytes = file.peek(at, SECTOR)
      const id = idOf(bytes)
      if (id !== undefined && live.has(id)) ofContent.set(id, [...(ofContent.get(id) ?? []), at])
      else if (id === undefined && bytes.some(Boolean)) others.push(at)
    }
    const hit = random.shuffle([...ofContent]).slice(0, random.below(4))
    for (const [id] of hit) this.#contents.add(id)
    const kinds = hit.map(([, places]) => this.#damageSector(file, random.pick(places), random))
    if (this.#hasHitOther) return kinds
    this.#hasHitOther = true
    const at = random.pick(outsideLogOrAny(others, random))
    return [...kinds, random.chance(0.7) ? this.#damageRun(file, at, earlier, random) : this.#damageSector(file, at, random)]
  }
  #damageSector(file: Inode, at: number, random: SimRandom): string {
    this.#sectors.add(at)
    const isUnreadable = random.chance(0.5)
    if (isUnreadable) file.makeUnreadable(at)
    else file.corrupt(at + random.below(16))
    return isUnreadable ? 'unreadableSector' : 'flippedBit'
  }
  #damageRun(file: Inode, at: number, earlier: Inode, random: SimRandom): string {
    const count = 1 + random.below(random.pick([32, RUN_SECTORS_MAX]))
    this.#runSectors = count
    const start = Math.max(0, at / SECTOR - random.below(count))
    const fault = random.pick(RUN_FAULTS)
    this.#noteContents(file, start * SECTOR, (start + count) * SECTOR)
    damageRun(file, { start, count }, fault, random, earlier)
    return `${fault}Run`
  }

  /** Cuts off the last sectors that hold anything, while the server is not running. */
  cutEnd(machine: SimMachine, random: SimRandom): void {
    const file = machine.storage.inode(BLOCK_FILE)
    let end = file.size
    while (!file.peek(end - SECTOR, SECTOR).some(Boolean)) end -= SECTOR
    end -= 1 + random.below(random.pick([32, RUN_SECTORS_MAX]) * SECTOR)
    this.#noteContents(file, end - (end % SECTOR), file.size)
    file.truncate(end)
    file.synced(file.mark())
  }
  #noteContents(file: Inode, from: number, to: number): void {
    for (let at = from; at < to; at += SECTOR) {
      const id = idOf(file.peek(at, SECTOR))
      if (id !== undefined) this.#contents.add(id)
    }
  }

  /** Whether the damage exceeds the guaranteed run and one other sector. */
  get areMany(): boolean {
    const places = this.#sectors.size + (this.#runSectors > 0 ? 1 : 0)
    return this.#runSectors > TOLERATED_RUN_BLOCKS || places > 2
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
