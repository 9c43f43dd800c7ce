// ClusterState: a whole cluster as it was at one moment, in memory.
import type { OsdContents } from '../../src/osd/mod.ts'
import { MemoryDisk } from '../../src/store/mod.ts'
import { checkFile, writeRecords } from './file.ts'
import { allRecords, openFile, type StateHead, type StateSource } from './head.ts'
import { diskFiller, imageRecords } from './memory-file.ts'
import { fill, monitorRecords, type Pairs, pairsIn, type Records } from './records.ts'

/** All that a state holds. It never changes: any number of clusters may go back to it, any number of times. */
export class CapturedState implements StateSource {
  readonly head: StateHead
  readonly monitors: ReadonlyMap<string, Pairs>
  /** One that is not here was down, and had forgotten its data. */
  readonly osds: ReadonlyMap<string, OsdContents>

  constructor(head: StateHead, monitors: CapturedState['monitors'], osds: CapturedState['osds']) {
    this.head = head
    this.monitors = monitors
    this.osds = osds
  }

  static async of(source: StateSource): Promise<CapturedState> {
    const monitors = new Map<string, Pairs[number][]>()
    const osds = new Map<string, OsdContents>()
    await fill(source.records(), async (daemon) => {
      if (daemon.startsWith('mon.')) {
        const pairs: Pairs[number][] = []
        monitors.set(daemon, pairs)
        return { add: async (one) => void pairs.push(...pairsIn(one)), close: async () => {} }
      }
      const disk = new MemoryDisk()
      const filler = diskFiller(disk)
      return {
        add: (one) => filler.add(one),
        close: () => filler.close().then(() => void osds.set(daemon, { image: disk.image(), pgs: undefined })),
      }
    })
    return new CapturedState(source.head, monitors, osds)
  }

  async *recordsOfMonitors(): Records {
    for (const [name, pairs] of this.monitors) yield* monitorRecords(name, pairs)
  }
  async *records(): Records {
    yield* this.recordsOfMonitors()
    for (const [name, { image }] of this.osds) yield* imageRecords(name, image)
  }
}

const contents = new WeakMap<object, CapturedState>()
/** Undefined for what is no ClusterState. */
export const contentsOf = (state: unknown): CapturedState | undefined => contents.get(state as object)

export class ClusterState {
  readonly takenAt: Date

  /** @internal */
  constructor(captured: CapturedState) {
    this.takenAt = new Date(captured.head.takenMs)
    contents.set(this, captured)
  }

  /** Reads a file once, for many restores. @throws SepiolaError ENOENT, EINVAL (it is no state), EIO (it is damaged). */
  static async load(file: string): Promise<ClusterState> {
    const source = await openFile(file)
    return new ClusterState(await CapturedState.of(source).catch((error) => checkFile(file).then(() => Promise.reject(error))))
  }

  /** Writes it to a file, which opens on any machine and holds the cluster's keys. @throws SepiolaError EACCES, ENOSPC and the like. */
  save(file: string): Promise<void> {
    return writeRecords(file, allRecords(contentsOf(this) as CapturedState))
  }
}
