// An operator who adds and removes monitors regardless of the cluster's state. The monitors must refuse the changes that would harm them.
import { errno } from '../../../../src/base/mod.ts'
import type { Endpoint } from '../../../../src/env/mod.ts'
import type { SimRandom } from '../../../../src/env/sim/mod.ts'
import type { ChangingCluster, CommittedMonMap } from './cluster.ts'

/** Few names, so that a name is reused while its previous monitor is still running. */
const NAMES = ['a', 'b', 'c', 'd', 'e', 'f']
const MEMBERS_MAX = 5
const ANSWER_MS = 4000
const REFUSALS = [errno.EBUSY, errno.EEXIST, errno.EINVAL].map((number) => -number)

export class Operator {
  readonly counts = { joins: 0, byHand: 0, abandoned: 0, removals: 0, refused: 0 }
  readonly #cluster: ChangingCluster
  readonly #random: SimRandom
  /** Whether every client and OSD knows a monitor's address. */
  readonly #isKnown: (addr: Endpoint) => boolean
  /** The names whose removal was requested but has had no reply, and so may still happen. */
  readonly #doomed: string[] = []

  constructor(cluster: ChangingCluster, random: SimRandom, isKnown: (addr: Endpoint) => boolean) {
    this.#cluster = cluster
    this.#random = random
    this.#isKnown = isKnown
  }

  get #map(): CommittedMonMap {
    return this.#cluster.monmap as CommittedMonMap
  }

  async act(): Promise<void> {
    const { mons } = this.#map
    const random = this.#random
    const name = random.pick(NAMES.filter((one) => !mons.some((mon) => mon.name === one)).concat('g'))
    if (mons.length >= MEMBERS_MAX || (mons.length > 1 && random.chance(0.55))) await this.#remove(random.pick(mons).name as string)
    else if (mons.some((mon) => mon.name === name)) return
    else if (mons.length === 1 && random.chance(0.25)) await this.#abandon(name)
    else if (random.chance(0.25)) await this.#addByHand(name)
    else await Promise.all(Array.from({ length: random.chance(0.15) ? 2 : 1 }, () => this.join(name)))
  }

  /** Creates and starts a monitor. @returns the name of its process. */
  async join(name: string): Promise<string> {
    const process = this.#cluster.place(name)
    this.counts.joins++
    await this.#cluster.make(process, this.#map)
    this.#cluster.start(process)
    return process
  }

  /** Adds a monitor and permanently loses its machine at the moment it enters the monmap. */
  async #abandon(name: string): Promise<void> {
    const cluster = this.#cluster
    const process = await this.join(name)
    for (let waitedMs = 0; waitedMs < ANSWER_MS && !cluster.isMember(process); waitedMs += 0.5) await cluster.world.sleep(0.5)
    // A monitor that has seen itself in the map may have voted, and a quorum of two monitors then needs both.
    if (cluster.monitorOf(process)?.daemon.services.monmap.map.mons.some((mon) => mon.name === name) !== false) return
    cluster.gone.add(process)
    cluster.kill(process)
    this.counts.abandoned++
  }

  /** Runs `mon add`. The monitor's store is created from the map before or after that command, or not at all. */
  async #addByHand(name: string): Promise<void> {
    const cluster = this.#cluster
    const process = cluster.place(name)
    const before = this.#map
    this.counts.byHand++
    await this.command({ prefix: 'mon add', name, addr: `${cluster.places.get(process)?.host}:6789` })
    if (this.#random.chance(0.2)) return
    await cluster.make(process, cluster.isMember(process) && this.#random.chance(0.5) ? this.#map : before)
    cluster.start(process)
  }

  async #remove(name: string): Promise<void> {
    // A client that knows none of the remaining monitors cannot recover, so that case is avoided.
    const stays = this.#map.mons.filter((mon) => mon.name !== name && !this.#doomed.includes(mon.name as string))
    const runs = (addr: Endpoint): boolean => !this.#cluster.gone.has(this.#cluster.processAt(addr) as string)
    if (!stays.some(({ addr }) => this.#isKnown(addr as Endpoint) && runs(addr as Endpoint))) return
    this.#doomed.push(name)
    this.counts.removals++
    await this.command({ prefix: 'mon remove', name }, () => this.#doomed.splice(this.#doomed.indexOf(name), 1))
  }

  /** Sends a command to a random monitor in quorum. It may be executed long after this call has stopped waiting. */
  async command(args: object, onAnswer?: () => void): Promise<void> {
    const cluster = this.#cluster
    const able = [...cluster.monitors].filter(([id, { quorum }]) => quorum.length > 0 && !cluster.world.paused(`mon.${id}`))
    if (able.length === 0) return onAnswer?.()
    const answered = this.#random
      .pick(able)[1]
      .command(args)
      .then(
        ({ rc, outs }) => {
          onAnswer?.()
          if (REFUSALS.includes(rc)) this.counts.refused++
          if (rc < 0 && (!REFUSALS.includes(rc) || outs.startsWith('internal'))) cluster.violation(`${JSON.stringify(args)}: ${outs}`)
        },
        () => {},
      )
    await Promise.race([answered, cluster.world.sleep(ANSWER_MS)])
  }
}
