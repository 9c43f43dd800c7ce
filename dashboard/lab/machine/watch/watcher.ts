// Watcher: inspects a simulated cluster between events, and creates a step for each visible change.
// It draws no random numbers, schedules nothing and changes no daemon, so watching does not affect the run.

import type { SimCluster } from '../../../../cluster/simulation/sim-cluster.ts'
import type { LabEvent, LabOperation } from '../../../../src/lab-contract/types.ts'
import type { OSDMap } from '../../../../src/maps/mod.ts'
import { MessageTap, type Settle } from '../wire/tap.ts'
import type { DecodedMessage } from '../wire/types.ts'
import { cutShort } from '../wire/values.ts'
import { type EventDraft, mapEvent, networkEvent, processEvents, untranslated } from './events.ts'
import { Operations } from './operations.ts'
import { RecentList } from './recent.ts'
import { type Flight, type Moment, Traffic, type TrafficView } from './traffic.ts'
import { areAlike, kindOf, type MapView, mapOf, NO_MAP, type ProcessView, processOf, viewOfMap, viewOfProcess } from './views.ts'

/** The interval between inspections of all processes. Leases expire without an event. */
export const TICK_MS = 100
const EVENTS_LISTED = 100

/** The data from which a frame is built. A step shares its unchanged parts with the previous step. */
export interface Step extends Moment {
  readonly processes: readonly ProcessView[]
  readonly map: MapView
  readonly cuts: ReadonlySet<string>
  readonly all: TrafficView
  /** Without routine messages. */
  readonly notable: TrafficView
  readonly events: RecentList<LabEvent>
  readonly hasEvent: boolean
  readonly operations: readonly LabOperation[]
}

export class Watcher {
  readonly operations: Operations
  /** Clients that report their own operations. The operations of other clients are observed on the network. */
  readonly clients = new Map<string, { readonly osdMap: OSDMap }>()
  /** The step of the first violation. */
  failedStep: number | undefined
  readonly #cluster: SimCluster
  readonly #views = new Map<string, ProcessView>()
  readonly #all = new Traffic()
  readonly #notable = new Traffic()
  #processes: readonly ProcessView[] | undefined
  #map = NO_MAP
  #cuts: ReadonlySet<string> = new Set()
  #events = new RecentList<LabEvent>(EVENTS_LISTED)
  #last: Step | undefined
  #messages = 0
  #violations = 0

  constructor(cluster: SimCluster) {
    this.#cluster = cluster
    const { world } = cluster
    this.operations = new Operations(() => world.nowMs)
    world.network.tap = (from, to) => new MessageTap((message) => this.#sent(from, to, message))
    cluster.onFault = (kind) => this.addEvent({ kind: 'fault', text: { en: `Fault: ${kind}`, zh: `注入故障：${kind}` } })
    // Inspect immediately, because the process may restart within the same event.
    world.onDeath((name) => {
      this.operations.died(name)
      if (this.#views.has(name)) this.#lookAt(name)
    })
  }

  /** The number and time of the step being built. */
  get now(): Moment {
    return { step: (this.#last?.step ?? -1) + 1, timeMs: this.#cluster.world.nowMs }
  }
  addEvent(news: EventDraft): void {
    this.#events = this.#events.with({ ...news, ...this.now })
  }

  /** Returns the next step if anything has changed. The first step is the start of the first daemon. */
  look(): Step | undefined {
    const { world, monitors, osds } = this.#cluster
    const last = this.#last
    if (!last) return monitors.size + osds.size > 0 ? this.lookAtAll() : undefined
    if (Math.floor(world.nowMs / TICK_MS) > Math.floor(last.timeMs / TICK_MS)) return this.lookAtAll()
    for (const name of world.living) {
      const known = this.#views.get(name)
      if (name === world.scheduler.lastProcess || known?.node.process !== processOf(this.#cluster, name)) this.#lookAt(name)
    }
    this.#lookAtWorld()
    const isSame = this.#processes === last.processes && this.#events === last.events && this.#all.view === last.all
    return isSame ? undefined : this.#step()
  }
  lookAtAll(): Step {
    for (const name of new Set([...this.#cluster.daemons, ...this.#cluster.world.living])) this.#lookAt(name)
    this.#lookAtWorld()
    return this.#step()
  }

  #step(): Step {
    const { step, timeMs } = this.now
    this.#processes ??= [...this.#views.values()]
    this.#last = {
      step,
      timeMs,
      processes: this.#processes,
      map: this.#map,
      cuts: this.#cuts,
      all: this.#all.view,
      notable: this.#notable.view,
      events: this.#events,
      hasEvent: this.#events !== this.#last?.events,
      operations: this.operations.list,
    }
    return this.#last
  }

  #lookAt(name: string): void {
    const before = this.#views.get(name)
    const isClient = kindOf(name) === 'client'
    const isBeingMade = !before && !isClient && !this.#cluster.daemons.includes(name)
    if (isBeingMade) return
    const map = this.clients.get(name)?.osdMap ?? mapOf(this.#cluster, name)
    if (map && map.epoch > this.#map.epoch) {
      const newer = viewOfMap(map)
      this.addEvent(mapEvent(this.#map, newer))
      this.#map = newer
    }
    const view = viewOfProcess(this.#cluster, name, map?.epoch)
    if (areAlike(before, view)) return
    for (const news of processEvents(before, view)) this.addEvent(news)
    const copies = view.copies.map((copy, i) => {
      const old = before?.copies[i]
      return old && areAlike(old, copy) ? old : copy
    })
    if (isClient && view.node.process === 'dead') this.#views.delete(name)
    else this.#views.set(name, { node: view.node, copies })
    this.#processes = undefined
  }

  #lookAtWorld(): void {
    const { world, violations } = this.#cluster
    const { cuts } = world.network
    if (cuts !== this.#cuts && cuts.size + this.#cuts.size > 0) this.addEvent(networkEvent(cuts))
    this.#cuts = cuts
    for (const { what } of violations.slice(this.#violations)) {
      this.failedStep ??= this.now.step
      this.addEvent({ kind: 'violation', text: untranslated(cutShort(what.split('\n')[0] ?? '')) })
    }
    this.#violations = violations.length
  }

  #sent(from: string, to: string, message: DecodedMessage): Settle {
    const flight: Flight = { id: ++this.#messages, from, to, message, sent: this.now, end: undefined }
    this.#moved(flight)
    return (fate) => {
      flight.end = { fate, ...this.now }
      this.#moved(flight)
    }
  }
  #moved(flight: Flight): void {
    this.#all.note(flight)
    if (!flight.message.meaning.isRoutine) this.#notable.note(flight)
    if (!this.clients.has(flight.from)) this.operations.observe(flight)
  }
}
