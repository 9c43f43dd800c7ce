// The lock that shows other processes that the daemons inside this process are running. They share one lock, held from the first start to the last stop.

import { logFailure, processLog, reportedElsewhere } from '../../src/base/mod.ts'
import { paths } from '../../src/datadir/layout.ts'
import { type HeldLock, takeLock } from '../../src/env/node/mod.ts'

/** One daemon's share of the lock. */
export interface LockShare {
  /** @throws SepiolaError EBUSY if another program runs daemons of the directory. The share must be released even then. */
  readonly held: Promise<unknown>
  release(): Promise<void>
}

export class InlineLock {
  readonly #dir: string
  readonly #shares = new Set<LockShare>()
  #lock: Promise<HeldLock> | undefined
  #released: Promise<unknown> = Promise.resolve()

  constructor(dir: string) {
    this.#dir = dir
  }

  share(): LockShare {
    this.#lock ??= this.#released.then(() => takeLock(paths.inlineLock(this.#dir)))
    const held = this.#lock
    const release = async (): Promise<void> => {
      if (!this.#shares.delete(share) || this.#shares.size > 0) return
      this.#lock = undefined
      this.#released = held
        .then((lock) => lock.release(), reportedElsewhere)
        .catch(logFailure(processLog, 'cannot release the lock of the daemons'))
      await this.#released
    }
    const share = { held, release }
    this.#shares.add(share)
    return share
  }
}
