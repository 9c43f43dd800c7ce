// The module volumes. It mounts a file system for its first command, and unmounts it when the manager is idle.
// A file system has a record for as long as it may have clones to copy or trash to purge, so that the next manager looks for them.
import { isInterruption, logFailure, processLog, reportedElsewhere, SepiolaError } from '../../base/mod.ts'
import type { MdsMap } from '../../maps/mod.ts'
import type { volumeRows } from '../commands.ts'
import type { Call, Context, Module } from '../context.ts'
import type { Output } from '../results.ts'
import { volumeCommands } from './commands.ts'
import { Jobs } from './jobs.ts'
import { isActive, mountVolume, untilActive } from './mount.ts'
import type { Volume } from './volume.ts'

const RECORDS = 'volumes/'

export class VolumesModule implements Module {
  readonly #context: Context
  /** By the id of the file system. */
  readonly #jobs = new Map<number, Jobs>()
  readonly #mounts = new Map<number, { readonly closed: AbortSignal; readonly volume: Promise<Volume> }>()

  private constructor(context: Context) {
    this.#context = context
  }

  static async start(context: Context): Promise<VolumesModule> {
    const module = new VolumesModule(context)
    for (const fscid of (await context.monitor.records(RECORDS)).keys()) module.#jobsOf(Number(fscid))
    return module
  }

  get isBusy(): boolean {
    // Unmounting would wait for the metadata server, and the other modules could not use the connection in the meantime.
    const isUnavailable = (fscid: number): boolean => this.#context.fsMap()?.fs(fscid) !== undefined && !isActive(this.#context, fscid)
    return this.#jobs.values().some(({ isBusy }) => isBusy) || this.#mounts.keys().some(isUnavailable)
  }

  async run(call: Call): Promise<Output> {
    const { monitor, fsMap } = this.#context
    const name = call.args.text('vol_name')
    const map = fsMap()?.fsByName(name)
    if (!map) throw new SepiolaError('ENOENT', `FS '${name}' not found`)
    await untilActive(this.#context, map, this.#context.stopped)
    const handler = volumeCommands[call.prefix as keyof typeof volumeRows]
    const output = await this.#withVolume(map, (volume) =>
      volume.locked(() => handler({ ...call, monitor, fsMap, volume, jobs: this.#jobsOf(map.fscid) })),
    )
    return output ?? undefined
  }

  async release(): Promise<void> {
    const mounts = [...this.#mounts.values()]
    this.#mounts.clear()
    for (const { volume } of mounts)
      await volume
        .then(({ fs }) => fs.unmount(), reportedElsewhere)
        .catch(logFailure(processLog, 'cannot unmount a volume', isInterruption))
    for (const fscid of [...this.#jobs.keys()]) {
      await this.#context.monitor.removeRecord(RECORDS + fscid)
      this.#jobs.delete(fscid)
    }
  }

  stop(): void {
    for (const jobs of this.#jobs.values()) jobs.stop()
  }

  /** New jobs begin by looking for work that has been left behind. */
  #jobsOf(fscid: number): Jobs {
    const known = this.#jobs.get(fscid)
    if (known) return known
    const jobs = new Jobs(this.#context, async (action) => {
      const map = this.#context.fsMap()?.fs(fscid)
      await (map ? this.#withVolume(map, action) : this.#context.monitor.removeRecord(RECORDS + fscid))
    })
    this.#jobs.set(fscid, jobs)
    if (this.#context.stopped.aborted) jobs.stop()
    jobs.wakeCloner()
    jobs.wakePurger()
    return jobs
  }

  #withVolume<T>(map: MdsMap, action: (volume: Volume) => Promise<T>): Promise<T> {
    const { fscid } = map
    return this.#context.connection.use(async (rados, closed) => {
      let mount = this.#mounts.get(fscid)
      if (mount?.closed !== closed) {
        const volume = this.#context.monitor.setRecord(RECORDS + fscid, map.name).then(() => mountVolume(this.#context, map, rados, closed))
        mount = { closed, volume }
        this.#mounts.set(fscid, mount)
        volume.catch((error) => {
          if (this.#mounts.get(fscid)?.volume === volume) this.#mounts.delete(fscid)
          reportedElsewhere(error)
        })
      }
      return action(await mount.volume)
    })
  }
}
