// The background work in one file system: copying clones and purging the trash. Both find their work in the file system itself.

import type { Worker } from '../../env/mod.ts'
import type { Context } from '../context.ts'
import { retryingWorker } from '../worker.ts'
import { type CloneLink, cloneLinks, runClone } from './clones.ts'
import { purgeTrash } from './purge.ts'
import type { Volume } from './volume.ts'

const CLONES_AT_A_TIME = 4

/** Runs an action on the mounted file system. It does nothing if the file system has been removed. */
export type WithVolume = (action: (volume: Volume) => Promise<void>) => Promise<void>

export class Jobs {
  readonly #context: Context
  readonly #withVolume: WithVolume
  readonly #purger: Worker
  readonly #scanner: Worker
  /** The running copies, by the base directory of the clone. */
  readonly #copies = new Map<string, { readonly worker: Worker; readonly cancelled: AbortController }>()

  constructor(context: Context, withVolume: WithVolume) {
    this.#context = context
    this.#withVolume = withVolume
    this.#purger = retryingWorker(context, 'purging removed subvolumes', () => withVolume(purgeTrash).then(() => undefined))
    this.#scanner = retryingWorker(context, 'looking for clones', () =>
      withVolume((volume) => this.#startCopies(volume)).then(() => undefined),
    )
  }

  get isBusy(): boolean {
    return this.#copies.size > 0 || !this.#purger.isIdle || !this.#scanner.isIdle
  }

  wakePurger(): void {
    this.#purger.wake()
  }
  wakeCloner(): void {
    this.#scanner.wake()
  }
  cancelCopy(base: string): void {
    this.#copies.get(base)?.cancelled.abort()
  }
  stop(): void {
    for (const worker of [this.#purger, this.#scanner, ...this.#copies.values().map((copy) => copy.worker)]) void worker.stop()
  }

  async #startCopies(volume: Volume): Promise<void> {
    if (this.#copies.size >= CLONES_AT_A_TIME) return
    await volume.locked(async () => {
      for (const link of await cloneLinks(volume)) {
        if (this.#copies.size < CLONES_AT_A_TIME && !this.#copies.has(link.target) && !this.#context.stopped.aborted) this.#startCopy(link)
      }
    })
  }

  #startCopy(link: CloneLink): void {
    const cancelled = new AbortController()
    const worker = retryingWorker(this.#context, `cloning into ${link.target}`, async () => {
      // A cancellation removes the link, and a new clone of the same name needs a new copy.
      if (!cancelled.signal.aborted) await this.#withVolume((volume) => runClone(volume, link, cancelled.signal))
      this.#copies.delete(link.target)
      this.#scanner.wake()
      return undefined
    })
    this.#copies.set(link.target, { worker, cancelled })
    worker.wake()
  }
}
