// The watch over the machines' gateways, for RGW_DOWN. A gateway is expected from its machine's start or its own first beacon, until it
// stops in an orderly way or is removed. Every monitor hears the beacons. The leader stores the states in the machines' records, so a
// restart of the monitors neither clears the warning nor raises it.
//
// Silence is counted in ticks, so it does not grow while the monitors have no quorum, or while the machine sleeps or its clock jumps.
import type { pb } from '../../../../proto/mod.ts'
import { hasServiceFailed } from '../../../base/mod.ts'
import type { MonContext } from '../common/service.ts'
import type { GatewayState, MachineRecord, Records } from './records.ts'

/** Four beacons. */
const SILENT_TICKS_MAX = 20

interface News {
  /** What the gateway said last. */
  readonly word: 'running' | 'stopped' | 'none'
  silentTicks: number
}

const isRunning = (news: News | undefined): boolean => news?.word === 'running' && news.silentTicks < SILENT_TICKS_MAX

function stateAfter(news: News, state: GatewayState | undefined): GatewayState | undefined {
  if (news.word === 'stopped') return undefined
  if (isRunning(news)) return 'up'
  return state && news.silentTicks >= SILENT_TICKS_MAX ? 'down' : state
}

/** Returns the states with which a machine starts. */
export const startingGateways = (ids: readonly string[]): MachineRecord['gateways'] => Object.fromEntries(ids.map((id) => [id, 'up']))

export class GatewayWatch {
  readonly #records: Records
  #news = new Map<string, News>()
  #electionEpoch = 0

  constructor(records: Records) {
    this.#records = records
  }

  /** Any client may register under any name, so only the gateway's own key counts. */
  hear({ service, daemon, stopping, status }: pb.ServiceBeacon, from: string): void {
    if (service !== 'rgw' || from !== `client.rgw.${daemon}`) return
    if (!stopping) this.#news.set(daemon, { word: 'running', silentTicks: 0 })
    else if (hasServiceFailed(status)) this.#news.set(daemon, { word: 'none', silentTicks: SILENT_TICKS_MAX })
    else this.#news.set(daemon, { word: 'stopped', silentTicks: 0 })
  }

  tick({ isLeader, electionEpoch }: MonContext): void {
    // The gateways may have lost their monitor, and need time to find another.
    if (electionEpoch !== this.#electionEpoch) for (const news of this.#news.values()) if (isRunning(news)) news.silentTicks = 0
    this.#electionEpoch = electionEpoch
    const kept = new Map<string, News>()
    for (const machine of this.#records.machines) {
      const gateways: Record<string, GatewayState> = {}
      for (const id of machine.rgws) {
        const news: News = this.#news.get(id) ?? { word: 'none', silentTicks: 0 }
        const state = machine.gateways?.[id]
        news.silentTicks++
        const next = stateAfter(news, state)
        if (next) gateways[id] = next
        // News of an end is dropped once it is stored, so that it does not apply to the next start.
        if (next === 'up' || next !== state) kept.set(id, news)
      }
      const isChanged = machine.rgws.some((id) => gateways[id] !== machine.gateways?.[id])
      if (isLeader && isChanged) this.#records.set(`machine/${machine.name}`, { ...machine, gateways })
    }
    this.#news = kept
  }

  /** Returns the machine's gateways that have failed. A beacon counts immediately. */
  downOn({ rgws, gateways }: MachineRecord): string[] {
    return rgws.filter((id) => gateways?.[id] === 'down' && !isRunning(this.#news.get(id)))
  }

  get down(): { id: string; machine: string }[] {
    return this.#records.machines.flatMap((machine) => this.downOn(machine).map((id) => ({ id, machine: machine.name })))
  }
}
