// The monitor port on Sepiola's own protocol. It also offers what only that protocol has: the FSMap and the service registration.
import type { MessageBody } from '../../../proto/mod.ts'
import { reportedElsewhere } from '../../base/mod.ts'
import { type Env, withDeadline } from '../../env/mod.ts'
import { ANY_HOST, FSMap, instanceString, OSDMap } from '../../maps/mod.ts'
import { MonClient, type MonClientApi, type MonClientOptions } from '../../msg/mod.ts'
import { monitorDeadline } from '../../msg/monclient/deadline.ts'
import type { MonitorEvents, MonitorPort } from '../ports/monitors.ts'
import type { ClientInstance } from '../ports/ports.ts'
import type { CallOptions, CommandResult, TellResult } from '../types.ts'
import { Registration } from './registration.ts'
import { monitorsOf, tellMon } from './tell-mon.ts'

const FIRST_MAP_WAIT_MS = 500

export type NativeAccess = Pick<MonClientOptions, 'monHosts' | 'secret'>

/** The subscription to the map of file systems and MDSs. It is active while it has listeners. */
class FsMapSubscription {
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

export class NativeMonitors implements MonitorPort {
  readonly host = ANY_HOST
  readonly client: MonClientApi
  readonly fsMaps: FsMapSubscription
  readonly registration: Registration
  readonly #env: Env
  readonly #options: ClientInstance['options']
  readonly #events: MonitorEvents
  readonly #firstMap = Promise.withResolvers<void>()
  /** Undefined until the first map arrives, and again after a restore. */
  #map: OSDMap | undefined
  #isStopped = false

  constructor(settings: ClientInstance & NativeAccess, events: MonitorEvents) {
    const { env, nonce, options } = settings
    this.#env = env
    this.#options = options
    this.#events = events
    this.#firstMap.promise.catch(reportedElsewhere) // `start` reports it, unless it has been aborted
    this.client = new MonClient({
      ...settings,
      services: ['osd', 'mds'],
      onOsdMaps: (maps) => this.#takeMaps(maps),
      onFsMap: (map) => this.fsMaps.take(FSMap.fromPb(map)),
      onRestored: () => {
        this.#map = undefined
        this.fsMaps.reset()
        events.onRestored()
      },
      onMessage: (message) => {
        if (message.type === 'ClusterLog') this.#takeLog(message.body)
      },
    })
    this.fsMaps = new FsMapSubscription(this.client)
    this.registration = new Registration(env, this.client, instanceString({ host: ANY_HOST, port: 0, nonce }))
  }

  get format(): number {
    return this.#map?.format ?? 0
  }
  get globalId(): number {
    return this.client.globalId
  }
  async start({ signal, timeoutMs }: Parameters<MonitorPort['start']>[0]): Promise<void> {
    const sinceMs = this.#env.clock.monotonic()
    this.client.subscribe('osdmap', 0)
    await this.client.start({ signal, timeoutMs })
    // Monitors silently ignore a subscription that lacks permission, so a query after a delay retrieves the error.
    this.#env.timers.after(FIRST_MAP_WAIT_MS, () => {
      if (!this.#map && !this.#isStopped) this.client.getVersion('osdmap').catch(this.#firstMap.reject)
    })
    if (!this.#map) this.wantMap(0)
    const leftMs = timeoutMs > 0 ? Math.max(1, sinceMs + timeoutMs - this.#env.clock.monotonic()) : 0
    const describe = (): string => 'timed out waiting for the first OSD map from the monitors'
    await withDeadline(this.#env.timers, monitorDeadline(leftMs, signal, describe), this.#firstMap.promise)
  }
  wantMap(epoch: number): void {
    // Until the first map after a restore, the caller's epoch is from the abandoned history, and the cluster may never reach it.
    this.client.subscribe('osdmap', epoch === 0 || !this.#map ? 0 : epoch + 1)
    this.client.doubt()
  }
  async newestEpoch(call: CallOptions): Promise<number> {
    return (await this.client.getVersion('osdmap', call)).version
  }
  command(args: Readonly<Record<string, unknown>>, data: Uint8Array | undefined, call: CallOptions): Promise<CommandResult> {
    return this.client.command(args, data, call)
  }
  tell(monitor: string, command: object, call: CallOptions & { timeoutMs: number }): Promise<TellResult> {
    return tellMon({ env: this.#env, monitors: this.client, options: this.#options }, monitor, command, call)
  }
  /** It needs no quorum. */
  async names(call: CallOptions & { timeoutMs: number }): Promise<string[]> {
    return (await monitorsOf({ env: this.#env, monitors: this.client, options: this.#options }, call)).map(({ name }) => name)
  }
  followLog(isWanted: boolean): void {
    if (isWanted) this.client.subscribe('log', 0)
    else this.client.unsubscribe('log')
  }
  useKey(key: Uint8Array): void {
    this.client.useSecret(key)
  }
  stop(): Promise<void> {
    this.#isStopped = true
    return this.client.stop()
  }

  #takeMaps(maps: MessageBody<'OsdMaps'>): void {
    let map = this.#map
    for (const full of maps.full) {
      if ((full.epoch ?? 0) > (map?.epoch ?? 0)) map = OSDMap.fromPb(full)
    }
    for (const inc of maps.incremental) {
      if (map && inc.epoch === map.epoch + 1) map = map.apply(inc as Parameters<OSDMap['apply']>[0])
    }
    if (!map) return
    if (map !== this.#map) {
      this.#map = map
      // Sepiola's OSDs answer a misdirected request, so skipped epochs do not matter.
      this.#events.onMap(map, false)
      this.#firstMap.resolve()
    }
    // An incremental map is missing. Subscribe again from the current epoch.
    if ((maps.incremental.at(-1)?.epoch ?? 0) > map.epoch) this.client.subscribe('osdmap', map.epoch + 1)
  }

  #takeLog({ entries, lastSeq }: MessageBody<'ClusterLog'>): void {
    this.client.gotVersion('log', lastSeq + 1)
    this.#events.onLog(
      entries.map(({ who, stampMs, level, channel, text }) => ({
        who: who ?? '',
        stampMs: stampMs ?? 0,
        level: level ?? '',
        channel: channel ?? '',
        text: text ?? '',
      })),
    )
  }
}
