// Registers a program that serves others over librados (rados_service_register): the monitors know it for as long as it sends beacons.
import type { Env, TimerHandle } from '../../env/mod.ts'
import type { MonClientApi } from '../../msg/mod.ts'
import { RadosError } from '../types.ts'

const BEACON_MS = 5000
/** Changes of counters are gathered for so long. */
const COUNTERS_MS = 500
const SLOT = 'service'
type StringMap = Readonly<Record<string, string>>

export class Registration {
  readonly #env: Env
  readonly #monitors: MonClientApi
  readonly #addr: string
  #beacon: { service: string; daemon: string; startMs: number; metadata: StringMap; status: StringMap } | undefined
  #timer: TimerHandle | undefined
  #counters = ''
  #countersDue: TimerHandle | undefined
  #forgetExit: (() => void) | undefined

  constructor(env: Env, monitors: MonClientApi, addr: string) {
    this.#env = env
    this.#monitors = monitors
    this.#addr = addr
  }

  register(service: string, daemon: string, metadata: StringMap): void {
    if (service === '' || daemon === '') throw new RadosError('EINVAL', 'a service and its daemon have names')
    if (['osd', 'mds', 'client', 'mon', 'mgr'].includes(service))
      throw new RadosError('EINVAL', `'${service}' is a service of the cluster itself`)
    if (this.#beacon) throw new RadosError('EEXIST', `this client is ${this.#beacon.service}.${this.#beacon.daemon} already`)
    this.#beacon = { service, daemon, startMs: this.#env.clock.now(), metadata, status: {} }
    this.#forgetExit = this.#env.processes?.onExit(() => this.end())
    this.#timer = this.#env.timers.every(BEACON_MS, () => this.#sendBeacon())
    this.#sendBeacon()
  }
  update(status: StringMap): void {
    if (!this.#beacon) throw new RadosError('ENOENT', 'this client is not registered as a service')
    this.#beacon.status = status
    this.#sendBeacon()
  }
  counted(dump: () => object): void {
    this.#countersDue ??= this.#env.timers.after(COUNTERS_MS, () => {
      this.#countersDue = undefined
      this.#counters = JSON.stringify(dump())
      this.#sendBeacon()
    })
  }
  /** With the connection: its id is the monitors' to give, and another after a long silence. */
  #sendBeacon(stopping = false): void {
    if (!this.#beacon) return
    const body = { ...this.#beacon, gid: this.#monitors.globalId, addr: this.#addr, stopping, counters: this.#counters }
    this.#monitors.send('ServiceBeacon', body, stopping ? {} : { keep: SLOT })
  }
  end(): void {
    if (!this.#beacon) return
    this.#timer?.cancel()
    this.#countersDue?.cancel()
    this.#forgetExit?.()
    this.#monitors.forget(SLOT)
    this.#sendBeacon(true)
    this.#beacon = undefined
  }
}
