// A history of hard links, renames and nested snapshots for the `cephfs` workload. Every snapshot must keep showing what the model recorded.
import type { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import type { FileSystem } from '../../../src/cephfs/mod.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { actorOf } from '../../support/file-calls.ts'
import { ACTORS, generateHistory } from '../../support/snapshot-histories/generate.ts'
import { Playback } from '../../support/snapshot-histories/playback.ts'

const TOP = '/history'
const PAUSE_MS_MAX = 200

export class SnapshotHistory {
  readonly #cluster: SimCluster
  readonly #seed: number
  readonly #playback: Playback

  constructor(cluster: SimCluster, seed: number, mounts: readonly FileSystem[]) {
    this.#cluster = cluster
    this.#seed = seed
    const actors = Array.from({ length: ACTORS }, (_, n) => actorOf(mounts[n % mounts.length] as FileSystem, `client ${n % mounts.length}`))
    this.#playback = new Playback(`${TOP}/tree`, actors)
  }

  /** @param pool the data pool of the history's files. */
  async run(fs: FileSystem, pool: string): Promise<void> {
    const pauses = new SimRandom(this.#seed, 'history pauses')
    await fs.mkdir(TOP)
    await fs.setxattr(TOP, 'ceph.dir.layout.pool', pool)
    await this.#playback.begin()
    for (const step of generateHistory(this.#seed)) {
      await this.#playback.play([step])
      if (pauses.chance(0.5)) await this.#cluster.world.sleep(pauses.float() * PAUSE_MS_MAX)
    }
    await this.#playback.checkByActors()
  }
  /** Checks the tree and every snapshot with a client that has cached nothing, and then removes them. */
  async verify(fresh: FileSystem): Promise<void> {
    await this.#playback.closeFiles()
    await this.#playback.checkBy(actorOf(fresh, 'a new client'))
    await this.#playback.removeAll()
  }
}
