// Whoever adds and removes monitors, without regard for what else is going on: the monitors have to refuse what would harm them.
import { errno } from '../../../../src/base/mod.ts'
import type { Endpoint } from '../../../../src/env/mod.ts'
import type { SimRandom } from '../../../../src/env/sim/mod.ts'
import type { ChangingCluster, MonMapSeen } from './cluster.ts'

/** Few, so that a name comes again while its last monitor is still about. */
const NAMES = ['a', 'b', 'c', 'd', 'e', 'f']
const MEMBERS_MAX = 5
const ANSWER_MS = 4000
const REFUSALS = [errno.EBUSY, errno.EEXIST, errno.EINVAL].map((number) => -number)

export class Operator {
  readonly counts = { joins: 0, byHand: 0, abandoned: 0, removals: 0, refused: 0 }
  readonly #cluster: ChangingCluster
  readonly #random: SimRandom
  /** Whether every client and OSD has heard of a monitor. */
  readonly #isKnown: (addr: Endpoint) => boolean
  /** Names whose removal has been asked for and not been answered: it may still come. */
  readonly #doomed: string[] = []

  constructor(cluster: ChangingCluster, random: SimRandom, isKnown: (addr: Endpoint) => boolean) {
    this.#cluster = cluster
    this.#random = random
    this.#isKnown = isKnown
  }

  get #map(): MonMapSeen {
    return this.#cluster.monmap as MonMapSeen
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

  /** @returns its process. */
  async join(name: string): Promise<string> {
    const process = this.#cluster.place(name)
    this.counts.joins++
    await this.#cluster.make(process, this.#map)
    this.#cluster.start(process)
    return process
  }

  /** Its machine is lost for good in the moment in which it is added. */
  async #abandon(name: string): Promise<void> {
    const cluster = this.#cluster
    const process = await this.join(name)
    for (let waitedMs = 0; waitedMs < ANSWER_MS && !cluster.isMember(process); waitedMs += 0.5) await cluster.world.sleep(0.5)
    // Later it may have voted, and then two monitors need both.
    if (cluster.monitorOf(process)?.daemon.services.monmap.map.mons.some((mon) => mon.name === name) !== false) return
    cluster.gone.add(process)
    cluster.kill(process)
    this.counts.abandoned++
  }

  /** The monitor is made from the map before or after, or never. */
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
    // Nothing helps a client that knows none of the monitors that are left.
    const stays = this.#map.mons.filter((mon) => mon.name !== name && !this.#doomed.includes(mon.name as string))
    const runs = (addr: Endpoint): boolean => !this.#cluster.gone.has(this.#cluster.processAt(addr) as string)
    if (!stays.some(({ addr }) => this.#isKnown(addr as Endpoint) && runs(addr as Endpoint))) return
    this.#doomed.push(name)
    this.counts.removals++
    await this.command({ prefix: 'mon remove', name }, () => this.#doomed.splice(this.#doomed.indexOf(name), 1))
  }

  /** At any monitor in quorum. It may be carried out long after this has given up waiting. */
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
