// Clients that increment a counter in one file, each time under an exclusive lock. They exit or are killed while others wait, and are
// replaced. Their connections break at random, which must not cost them the lock. Two clients that both believed they held the lock would
// reach the same number.
import { Buffer } from 'node:buffer'
import type { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import type { FileSystem } from '../../../src/cephfs/mod.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'

const PATH = '/counter'
const DIGITS = 12
const LOCKERS = 3
const LIFE_MS_MAX = 4000
const STEP_MS_MAX = 20
const PAUSE_MS_MAX = 60
const BREAK_MS_MAX = 1500

export class Lockers {
  readonly #cluster: SimCluster
  readonly #mount: (process: string) => Promise<FileSystem>
  /** The process that reached and synced each number. */
  readonly #reached = new Map<number, string>()
  #over = false
  ends = 0

  constructor(cluster: SimCluster, mount: (process: string) => Promise<FileSystem>) {
    this.#cluster = cluster
    this.#mount = mount
  }
  get steps(): number {
    return this.#reached.size
  }

  /** Keeps restarting the clients until `isOver` returns true. */
  async run(isOver: () => boolean): Promise<void> {
    await Promise.all(Array.from({ length: LOCKERS }, (_, n) => this.#lives(n, isOver)))
    this.#over = true
  }
  async #lives(n: number, isOver: () => boolean): Promise<void> {
    const { world } = this.#cluster
    const fate = new SimRandom(world.seed, `locker ${n}`)
    for (let life = 0; !isOver(); life++) {
      const process = `client.locker${n}.${life}`
      this.#count(process, new SimRandom(world.seed, process)).catch((error: Error) => {
        if (world.alive(process)) this.#cluster.violation(`${process}: ${error.stack ?? error}`)
      })
      const end = world.nowMs + 100 + fate.float() * LIFE_MS_MAX
      while (world.nowMs < end) {
        await world.sleep(Math.min(fate.float() * BREAK_MS_MAX, end - world.nowMs))
        world.network.breakOne(process)
      }
      this.ends++
      if (fate.chance(0.5)) world.exit(process)
      else world.kill(process, { powerLoss: false })
    }
  }
  async #count(process: string, random: SimRandom): Promise<void> {
    const { world } = this.#cluster
    const fs = await this.#mount(process)
    const handle = await fs.open(PATH, 'a+')
    await handle.close()
    while (!this.#over) {
      const counter = await fs.open(PATH, 'r+')
      await counter.flock('exclusive')
      const next = Number(await counter.readFile('utf8')) + 1
      await world.sleep(random.float() * STEP_MS_MAX)
      await counter.write(Buffer.from(String(next).padStart(DIGITS, '0')), 0, DIGITS, 0)
      await counter.sync()
      const other = this.#reached.get(next)
      if (other !== undefined) this.#cluster.violation(`${process} and ${other} both counted to ${next}`)
      this.#reached.set(next, process)
      await counter.close()
      await world.sleep(random.float() * PAUSE_MS_MAX)
    }
  }

  /** Checks that the file holds at least the highest number that was synced. */
  async verify(fs: FileSystem): Promise<void> {
    if (this.#reached.size === 0) return
    const last = Number(await fs.readFile(PATH, 'utf8'))
    const most = Math.max(...this.#reached.keys())
    if (last < most) throw new Error(`${PATH} holds ${last}, but ${this.#reached.get(most)} had counted to ${most}`)
  }
}
