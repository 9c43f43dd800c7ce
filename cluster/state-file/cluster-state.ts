// ClusterState: an in-memory snapshot of a whole cluster.

import type { AbortOptions } from '../../src/base/mod.ts'
import type { OsdContents } from '../../src/osd/mod.ts'
import { MemoryDisk } from '../../src/store/mod.ts'
import { abortable } from '../abortable.ts'
import { checkFile, writeRecords } from './file.ts'
import { allRecords, openFile, type StateHead, type StateSource } from './head.ts'
import { diskFiller, imageRecords } from './memory-file.ts'
import { fill, monitorRecords, type Pairs, pairsIn, type Records } from './records.ts'

/** The contents of a snapshot. They are immutable, so any number of clusters can restore them repeatedly. */
export class CapturedState implements StateSource {
  readonly head: StateHead
  readonly monitors: ReadonlyMap<string, Pairs>
  /** An OSD that is absent here was down and had lost its data. */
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
/** Returns undefined if the value is not a ClusterState. */
export const contentsOf = (state: unknown): CapturedState | undefined => contents.get(state as object)

/** A snapshot of a whole cluster, from `Cluster.snapshot` or `ClusterState.load`. Pass it to `Cluster.restore` or to the `from` option. */
export class ClusterState {
  /** The real time at which the snapshot was taken. */
  readonly takenAt: Date

  /** @internal */
  constructor(captured: CapturedState) {
    this.takenAt = new Date(captured.head.takenMs)
    contents.set(this, captured)
  }

  /**
   * Loads a snapshot file into memory, so that it can be restored many times.
   * @throws SepiolaError ENOENT, EINVAL (not a snapshot), EIO (damaged).
   */
  static load(file: string, options?: AbortOptions): Promise<ClusterState> {
    return abortable(options, async () => {
      const source = await openFile(file)
      return new ClusterState(await CapturedState.of(source).catch((error) => checkFile(file).then(() => Promise.reject(error))))
    })
  }

  /**
   * Saves the snapshot to a file, which can be restored on any machine. The file contains the cluster's keys.
   * @throws SepiolaError EACCES, ENOSPC or similar.
   */
  save(file: string, options?: AbortOptions): Promise<void> {
    return abortable(options, (signal) => writeRecords(file, allRecords(contentsOf(this) as CapturedState), signal))
  }
}
