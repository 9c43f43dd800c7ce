// Detects that the store has been replaced with an earlier copy of itself, where no other replica could reveal that. The store holds a serial
// number, which rises after writes to pools with one replica. The monitors keep the highest number that they were told, and are told only
// durable numbers, so a crash never looks like a loss.
import { ask } from '../../base/commands/ask.ts'
import type { Logger } from '../../base/mod.ts'
import { RadosError } from '../../base/rados-error.ts'
import type { Env } from '../../env/mod.ts'
import type { OSDMap } from '../../maps/mod.ts'
import type { ObjectStore } from '../../store/types.ts'
import type { Pg } from '../pg/pg.ts'
import type { MonLink } from './mon-link.ts'
import type { LostRecords } from './pgs/lost-records.ts'

const KEY = 'store_serial'
/** Each number costs the monitors a commit, so the interval grows with the cluster. */
const INTERVAL_MS_MIN = 10_000
const INTERVAL_MS_PER_OSD = 1000

interface SerialRecord {
  readonly serial: number
  /** The sum of the versions of the PGs with one replica, which shows whether they have changed since. */
  readonly versions: number
}
interface Host {
  readonly env: Env
  readonly log: Logger
  readonly whoami: number
  readonly objectStore: string
  readonly store: ObjectStore
  readonly map: OSDMap
  readonly pgs: ReadonlyMap<string, Pg>
  readonly lostRecords: LostRecords
}

export class StoreSerial {
  readonly #host: Host
  #durable = 0
  #queued: SerialRecord = { serial: 0, versions: 0 }
  #dueMs = Number.NEGATIVE_INFINITY
  #checking: Promise<void> | undefined
  #isChecked = false

  constructor(host: Host) {
    this.#host = host
  }
  get value(): number {
    return this.#durable
  }
  /** A store in memory is expected to start empty. */
  get #isTracked(): boolean {
    return this.#host.objectStore === 'block'
  }
  get isChecked(): boolean {
    return this.#isChecked || !this.#isTracked
  }

  async load(): Promise<void> {
    const stored = await this.#host.store.getMeta(KEY)
    if (stored) this.#queued = JSON.parse(stored)
    this.#durable = this.#queued.serial
  }

  /** Compares the store with what the monitors know, and records a loss durably. @throws SepiolaError if the check has to be repeated. */
  check(mon: MonLink): Promise<void> {
    this.#checking ??= this.#compare(mon).finally(() => (this.#checking = undefined))
    return this.#checking
  }
  async #compare(mon: MonLink): Promise<void> {
    const { whoami, log, lostRecords } = this.#host
    const monCommand = mon.command?.bind(mon)
    // The monitors do not know an OSD that boots for the first time.
    const asking = monCommand && ask({ monCommand }, { prefix: 'osd metadata', id: whoami }, { tolerate: ['ENOENT'] })
    const metadata = await asking?.catch((error: unknown) => {
      if (!(error instanceof RadosError) || error.code === 'EAGAIN') throw error
      return void log.warn({ error: error.message }, 'cannot check whether the store is an earlier copy')
    })
    const known = Number(metadata?.osd_store_serial ?? 0)
    if (known > this.#durable) {
      await lostRecords.reverted(
        'its store is an earlier copy, which lacks later writes; if you have a newer copy, stop the OSD and put it back, which raises this warning once more',
      )
      await this.#write({ ...this.#queued, serial: known })
    }
    this.#isChecked = true
  }

  /** Raises the number if that is due. @returns a promise that resolves when the new number is durable, or undefined. */
  tick(): Promise<void> | undefined {
    const { env, map } = this.#host
    const nowMs = env.clock.monotonic()
    const raising = nowMs >= this.#dueMs ? this.raise() : undefined
    if (raising) this.#dueMs = nowMs + Math.max(INTERVAL_MS_MIN, map.maxOsd * INTERVAL_MS_PER_OSD)
    return raising
  }
  /** Like `tick`, but without regard to the interval. */
  raise(): Promise<void> | undefined {
    if (!this.#isTracked) return undefined
    const { map, pgs } = this.#host
    let versions = 0
    for (const { core } of pgs.values()) if (map.pools.get(core.pg.pool)?.size === 1) versions += core.info.lastUpdate.version
    return versions === this.#queued.versions ? undefined : this.#write({ serial: this.#queued.serial + 1, versions })
  }
  async #write(record: SerialRecord): Promise<void> {
    this.#queued = record
    await this.#host.store.setMeta(KEY, JSON.stringify(record))
    this.#durable = Math.max(this.#durable, record.serial)
  }
}
