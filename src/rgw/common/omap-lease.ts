// A lease in a key of an object's omap, with which one gateway at a time works on a queue. The value is `TIME HOLDER`: the end of the lease
// in milliseconds since 1970, and a random tag. Each write is guarded by the value that this holder has last seen, so only one of two
// competitors succeeds. The lease relies on gateway clocks that agree within a few seconds.
import type { Clock } from '../../env/mod.ts'
import { EVEN_IF_FULL, type Pools } from './rados.ts'

export interface OmapLeaseSettings {
  readonly pool: Pools['events']
  /** The lease never creates this object. */
  readonly oid: string
  readonly key: string
  readonly holder: string
  readonly durationMs: number
}

export class OmapLease {
  readonly #clock: Clock
  readonly #settings: OmapLeaseSettings
  #lastSeen: Uint8Array | string = ''
  #lastWritten: string | undefined

  constructor(clock: Clock, settings: OmapLeaseSettings) {
    this.#clock = clock
    this.#settings = settings
  }

  /** Reads the lease. @returns false if another holder has it. @throws RadosError ENOENT if the object is missing. */
  async isAvailable(): Promise<boolean> {
    const { pool, oid, key, holder } = this.#settings
    this.#lastSeen = (await pool.omapGetByKeys(oid, [key])).get(key) ?? ''
    const [untilMs, storedHolder] = Buffer.from(this.#lastSeen).toString().split(' ')
    return storedHolder === holder || !(Number(untilMs) > this.#clock.now())
  }

  /**
   * Acquires a lease that was available, or renews it.
   * @throws RadosError ECANCELED if another holder has written it meanwhile, ENOENT if the object is missing.
   */
  async extend(): Promise<void> {
    const { pool, oid, key, holder, durationMs } = this.#settings
    const expected = this.#lastSeen
    const value = `${Math.floor(this.#clock.now()) + durationMs} ${holder}`
    await pool.operate(
      oid,
      (op) =>
        op
          .assertExists()
          .omapCmp(key, 'eq', expected)
          .omapSet([[key, value]]),
      EVEN_IF_FULL,
    )
    this.#lastSeen = value
    this.#lastWritten = value
  }

  /** Does nothing if the lease was not acquired. After a failure, the lease expires anyway. @throws like `extend`. */
  async release(options?: typeof EVEN_IF_FULL): Promise<void> {
    const { pool, oid, key } = this.#settings
    const value = this.#lastWritten
    if (value === undefined) return
    this.#lastWritten = undefined
    await pool.operate(oid, (op) => op.assertExists().omapCmp(key, 'eq', value).omapRmKeys([key]), options)
  }
}
