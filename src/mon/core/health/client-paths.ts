// The daemons that clients, gateways and metadata servers report as unreachable. Every monitor keeps the reports in memory for a few
// seconds, and a client repeats its report for as long as its requests wait.
import { describePath, isPathState, Options, type PathState, parseEntity } from '../../../base/mod.ts'
import type { FSMap, OSDMap } from '../../../maps/mod.ts'
import type { DaemonMessage, MonContext, MonService } from '../common/service.ts'
import type { PgMapService } from '../pgmap/service.ts'
import { ClientWaits } from './client-waits.ts'
import { type Check, check, plural } from './result.ts'

const FRESH_MS = 8000
const REPORTS_MAX = 1000
const COMPLAINT_TIME = 'osd_op_complaint_time_ms'
const HOSTNAME = /^[\w.-]{1,253}$/

interface Report {
  readonly client: string
  readonly peer: string
  readonly state: PathState
  readonly atMs: number
}
interface Maps {
  readonly osdmap: { readonly map: OSDMap | undefined }
  readonly pgmap: Pick<PgMapService, 'osdStatsUp'>
  readonly fsmap: { readonly map: FSMap | undefined }
}

const clientOf = (name: string, hostname: string): string => (HOSTNAME.test(hostname) ? `${name} (${hostname})` : name)

export class ClientPathService implements MonService {
  readonly name = 'clientpaths'
  readonly messages = ['ClientPath', 'ClientWait'] as const
  readonly everywhere = ['ClientPath', 'ClientWait'] as const
  readonly #maps: Maps
  readonly #reports = new Map<string, Report>()
  readonly #waits = new ClientWaits()
  readonly #configOf: (daemon: string) => Record<string, string>

  /** @param configOf returns a daemon's values in the central configuration. */
  constructor(maps: Maps, configOf: (daemon: string) => Record<string, string>) {
    this.#configOf = configOf
    this.#maps = maps
  }
  refresh(): void {}
  hasPending(): boolean {
    return false
  }
  takePending(): [] {
    return []
  }

  handle(message: DaemonMessage, context: MonContext): [] {
    if (message.type === 'ClientWait') {
      const { from, body } = message
      const osd = `osd.${body.osd}`
      if (this.#isServing(osd)) this.#waits.take(clientOf(from, body.hostname), body, this.#complaintMs(osd, context), context.monotonicMs)
    }
    if (message.type !== 'ClientPath') return []
    const { peer, state, hostname } = message.body
    const client = clientOf(message.from, hostname)
    const key = `${client} ${peer}`
    const hasRoom = this.#reports.size < REPORTS_MAX || this.#reports.has(key)
    if (hasRoom && isPathState(state) && this.#isServing(peer)) this.#reports.set(key, { client, peer, state, atMs: context.monotonicMs })
    return []
  }
  tick({ monotonicMs }: MonContext): void {
    this.#waits.expire(this.#maps.osdmap.map, monotonicMs)
    for (const [key, { peer, atMs }] of this.#reports)
      if (monotonicMs - atMs > FRESH_MS || !this.#isServing(peer)) this.#reports.delete(key)
  }

  healthCheck(): Check | undefined {
    const lines = [...this.#reports.values()].map(({ client, peer, state }) => describePath(state, client, peer)).sort()
    const summary = `${plural(lines.length, 'bad link')} between clients and daemons${lines.length > 1 ? ', such as' : ':'} ${lines[0]}`
    return check('CLIENT_NETSPLIT', 'HEALTH_WARN', summary, lines)
  }

  /** Returns SLOW_OPS for the waits that nothing else explains, unless an OSD has raised that check itself. */
  waitsCheck(): Check | undefined {
    const { osdmap, pgmap } = this.#maps
    const found = this.#waits.healthCheck((client, osd) => this.#reports.has(`${client} osd.${osd}`) || !osdmap.map?.isUp(osd))
    return found && osdmap.map && !pgmap.osdStatsUp(osdmap.map).some(({ slowOps }) => slowOps > 0) ? found : undefined
  }

  #complaintMs(osd: string, { options }: MonContext): number {
    const own = this.#configOf(osd)[COMPLAINT_TIME]
    return (own === undefined ? options : new Options({ [COMPLAINT_TIME]: own })).get(COMPLAINT_TIME)
  }
  /** A daemon that is known to be down has its own check. */
  #isServing(daemon: string): boolean {
    const { type, id } = parseEntity(daemon) ?? {}
    if (type === 'osd') return this.#maps.osdmap.map?.isUp(Number(id)) === true
    const daemons = type === 'mds' ? (this.#maps.fsmap.map?.daemons ?? []) : []
    return daemons.some(({ name, rank, laggySinceMs }) => name === id && rank >= 0 && laggySinceMs === 0)
  }
}
