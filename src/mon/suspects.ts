// The daemons that a monitor suspects of having exited, and its reports to the leader about the daemons that have.
import { type EntityName, parseEntity } from '../base/mod.ts'
import type { Env } from '../env/mod.ts'
import type { MdsInfo } from '../maps/mod.ts'
import type { MonContext } from './core/common/service.ts'
import { addrString } from './core/osdmap/address.ts'
import type { Services } from './core/services.ts'
import { ExitProbe } from './exit-probe.ts'

/** A leader of an earlier format accepts failures of OSDs only from OSDs. */
const OSD_PROBE_FORMAT = 5
/** The time for an OSD's peers to report it. Their report counts as proof that it is dead, so peering need not wait for its read leases. */
const PEERS_FIRST_MS = 1500

export interface SuspectsHost {
  readonly env: Env
  readonly name: string
  readonly services: Pick<Services, 'osdmap' | 'fsmap'>
  isLeader(): boolean
  report(type: 'MdsFailure' | 'OsdFailure', body: object): void
}

export class Suspects {
  readonly #host: SuspectsHost
  readonly #probe: ExitProbe

  constructor(host: SuspectsHost) {
    this.#host = host
    this.#probe = new ExitProbe(host.env)
  }
  close(): void {
    this.#probe.close()
  }

  /** @param wasChosen false for a session that the daemon opened only while it searched for a monitor. */
  sessionClosed(peer: EntityName, wasChosen: boolean): void {
    const { type, id = '' } = parseEntity(peer) ?? {}
    if (type === 'osd' && wasChosen) this.#suspectOsd(Number(id))
    const mds = type === 'mds' ? this.#host.services.fsmap.map?.daemonByName(id) : undefined
    if (mds) this.#suspectMds(mds)
  }
  /** Leader only. It covers the daemons that have exited together with their monitor. */
  checkBeacons(context: MonContext): void {
    const { fsmap, osdmap } = this.#host.services
    for (const mds of fsmap.suspects(context)) this.#suspectMds(mds)
    for (const id of osdmap.suspects(context)) this.#suspectOsd(id)
  }

  #suspectMds({ gid, addr }: MdsInfo): void {
    const host = this.#host
    if (!addr) return
    this.#probe.suspect({
      instance: `mds ${gid}`,
      addr,
      isInMap: () => host.services.fsmap.map?.daemon(gid) !== undefined,
      onExited: () => host.report('MdsFailure', { gid, reporter: `mon.${host.name}` }),
    })
  }

  #suspectOsd(id: number): void {
    const host = this.#host
    const { osdmap } = host.services
    const { map } = osdmap
    const osd = map?.osd(id)
    if (!map || !osd?.up || !osd.addr || (map.format < OSD_PROBE_FORMAT && !host.isLeader())) return
    const targetAddr = addrString(osd.addr)
    const sinceMs = host.env.clock.monotonic()
    this.#probe.suspect({
      instance: `osd ${id} ${osd.upFrom}`,
      addr: osd.addr,
      delayMs: map.osds.some((other) => other.up && other.id !== id) ? PEERS_FIRST_MS : 0,
      isInMap: () => osdmap.map?.isUp(id) === true && osdmap.map.osd(id)?.upFrom === osd.upFrom,
      onExited: () => {
        const failedForMs = Math.floor(host.env.clock.monotonic() - sinceMs)
        host.report('OsdFailure', { target: id, targetAddr, epoch: map.epoch, failed: true, immediate: true, failedForMs })
      },
    })
  }
}
