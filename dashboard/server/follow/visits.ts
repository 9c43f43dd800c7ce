// Visits: work behind a door, each on a connection of its own. A door waits for an inactive PG for ever; closing its connection ends all of that.
import { setTimeout as delay } from 'node:timers/promises'
import { SepiolaError } from '../../../src/base/mod.ts'
import { Rados } from '../../../src/librados/mod.ts'
import type { Spot } from '../../contract/follow.ts'

const AT_ONCE_MAX = 24
/** For work that was given up, to leave its metadata server in order. */
const GRACE_MS = 2000

export class Stuck extends SepiolaError {
  readonly at: Spot | undefined
  constructor(at: Spot | undefined) {
    super('ETIMEDOUT', at ? `no OSD answers for object ${at.oid} of pool ${at.pool}` : 'the monitors or the metadata server do not answer')
    this.at = at
  }
}

function awaitedBy(rados: Rados): Spot | undefined {
  const [oldest] = rados.unanswered()
  const pool = oldest && rados.osdMap.pools.get(oldest.pool)
  return pool && { pool: pool.name, namespace: oldest.namespace, oid: oldest.name, snap: oldest.snap, offset: 0 }
}

export class Visits {
  readonly #dir: string
  readonly #running = new Map<AbortController, Promise<unknown>>()

  constructor(dir: string) {
    this.#dir = dir
  }

  /** @throws Stuck once the patience is used up; SepiolaError EBUSY. */
  run<T>(patienceMs: number, work: (rados: Rados, signal: AbortSignal) => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.#running.size >= AT_ONCE_MAX) throw new SepiolaError('EBUSY', 'too many lookups wait for the cluster already')
      const ending = new AbortController()
      const { signal } = ending
      let rados: Rados | undefined
      const timer = setTimeout(() => ending.abort(new Stuck(rados && awaitedBy(rados))), patienceMs)
      const givenUp = new Promise((over) => {
        signal.addEventListener('abort', () => {
          reject(signal.reason)
          over(delay(GRACE_MS))
        })
      })
      const visit = async (): Promise<void> => {
        try {
          rados = await Rados.connect({ dir: this.#dir, signal })
          await Promise.race([work(rados, signal).then(resolve), givenUp])
        } finally {
          clearTimeout(timer)
          await rados?.close()
        }
      }
      this.#running.set(
        ending,
        visit()
          .catch(reject)
          .finally(() => this.#running.delete(ending)),
      )
    })
  }

  async stop(): Promise<void> {
    for (const ending of this.#running.keys()) ending.abort(new SepiolaError('ESHUTDOWN', 'the dashboard stops'))
    await Promise.all(this.#running.values())
  }
}
