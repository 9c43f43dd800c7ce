// Service registration (rados_service_register). The monitors list a registered client for as long as it sends beacons.
import { SERVICE_FAILED } from '../../base/mod.ts'
import type { Env, TimerHandle } from '../../env/mod.ts'
import type { MonClientApi } from '../../msg/mod.ts'
import { RadosError } from '../types.ts'

const BEACON_MS = 5000
/** The delay during which counter changes are batched. */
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
    if (service === '' || daemon === '') throw new RadosError('EINVAL', 'the service name and the daemon name must not be empty')
    if (['osd', 'mds', 'client', 'mon', 'mgr'].includes(service))
      throw new RadosError('EINVAL', `the service name '${service}' is reserved for the cluster's own daemons`)
    if (this.#beacon) throw new RadosError('EEXIST', `this client is already registered as ${this.#beacon.service}.${this.#beacon.daemon}`)
    this.#beacon = { service, daemon, startMs: this.#env.clock.now(), metadata, status: {} }
    this.#forgetExit = this.#env.processes?.onExit(() => this.end(SERVICE_FAILED))
    this.#timer = this.#env.timers.every(BEACON_MS, () => this.#sendBeacon())
    this.#sendBeacon()
  }
  update(status: StringMap): void {
    if (!this.#beacon)
      throw new RadosError(
        'ENOENT',
        'cannot update the service status: this client is not registered as a service; call serviceRegister() first',
      )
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
  /** Reads the global ID for each beacon, because the monitors assign a new one after a long disconnection. */
  #sendBeacon(stopping = false): void {
    if (!this.#beacon) return
    const body = { ...this.#beacon, gid: this.#monitors.globalId, addr: this.#addr, stopping, counters: this.#counters }
    this.#monitors.send('ServiceBeacon', body, stopping ? {} : { keep: SLOT })
  }
  /** @param status replaces the service's status in the last beacon. */
  end(status?: StringMap): void {
    if (!this.#beacon) return
    if (status) this.#beacon.status = status
    this.#timer?.cancel()
    this.#countersDue?.cancel()
    this.#forgetExit?.()
    this.#monitors.forget(SLOT)
    this.#sendBeacon(true)
    this.#beacon = undefined
  }
}
