// FsMapSubscription: the subscription to the map of file systems and MDSs. It is active while it has listeners.
import type { FSMap } from '../../maps/mod.ts'
import type { MonClientApi } from '../../msg/mod.ts'

export class FsMapSubscription {
  readonly #monitors: MonClientApi
  readonly #listeners = new Set<(map: FSMap) => void>()
  #map: FSMap | undefined

  constructor(monitors: MonClientApi) {
    this.#monitors = monitors
  }

  /** @returns a function that removes the listener. */
  subscribe(listener: (map: FSMap) => void): () => void {
    this.#listeners.add(listener)
    if (this.#map) listener(this.#map)
    if (this.#listeners.size === 1) this.#monitors.subscribe('fsmap', this.#map ? this.#map.epoch + 1 : 0)
    return () => {
      if (this.#listeners.delete(listener) && this.#listeners.size === 0) this.#monitors.unsubscribe('fsmap')
    }
  }

  take(map: FSMap): void {
    if (this.#map && map.epoch <= this.#map.epoch) return
    this.#map = map
    for (const listener of [...this.#listeners]) listener(map)
  }

  /** Discards the current map after a restore, because the next map may have a lower epoch. */
  reset(): void {
    this.#map = undefined
  }
}
