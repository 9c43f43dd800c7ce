// The second half of a recovery from one monitor (src/mon/store/recover.ts is the first). The survivor may lack OSD maps that the lost
// monitors committed, and two different maps must never have the same epoch. The monitor therefore changes no map until it has collected the
// missing maps from the OSDs. It then commits one map of its own, by which an OSD can tell later whether its maps belong to this history.
import { type MessageBody, pb } from '../../../../proto/mod.ts'
import type { RecoveryStatus, Replies } from '../../../base/commands/replies.ts'
import { SepiolaError } from '../../../base/mod.ts'
import { OSDMap, OsdState } from '../../../maps/mod.ts'
import { isCollectingMaps, type MonMapService, monMapWrites } from '../cluster/monmap.ts'
import { answer, committed, listArg } from '../common/command-output.ts'
import type { Command, CommandRequest, CommandResult, DaemonMessage, MonContext, MonService, StoreWrite } from '../common/service.ts'
import type { FsMapService } from '../fsmap/service.ts'
import type { OsdMapService } from '../osdmap/service.ts'

const MAPS_PENDING_MAX = 200
const namesOf = (osds: readonly number[]): string => osds.map((id) => `osd.${id}`).join(', ')

export class RecoveryService implements MonService {
  readonly name = 'recovery'
  readonly messages = ['OsdMapOffer'] as const
  readonly commands: readonly Command[] = [
    {
      prefix: 'mon recovery status',
      description: "show the state of 'cluster recover-monitor', and the OSDs that it waits for",
      args: [],
      permission: 'r',
      run: (request) => this.#show(request),
    },
    {
      prefix: 'mon recovery finish',
      description: "internal, used by 'cluster recover-monitor': finish without the maps of these OSDs",
      args: ['ids*'],
      permission: 'rw',
      run: (request, context) => this.#finishWithout(request, context),
    },
  ]
  readonly #monmap: MonMapService
  readonly #osdmap: OsdMapService
  readonly #fsmap: FsMapService
  /** The newest epoch of each OSD that has reported. */
  readonly #reported = new Map<number, number>()
  #collected: OSDMap[] = []
  #isFinishing = false

  constructor(monmap: MonMapService, osdmap: OsdMapService, fsmap: FsMapService) {
    this.#monmap = monmap
    this.#osdmap = osdmap
    this.#fsmap = fsmap
  }

  get isCollecting(): boolean {
    return isCollectingMaps(this.#monmap.map)
  }

  /** While maps are collected, only this service and the auth service may change anything. An OSD may need its key imported. */
  blocks(work: string): string | undefined {
    if (!this.isCollecting || /^(recovery$|OsdMapOffer$|mon recovery |auth\b)/.test(work)) return undefined
    return "the cluster is being recovered from one monitor, and accepts no changes yet; 'sepiola mon recovery status' shows what it waits for"
  }

  get #newest(): OSDMap {
    return this.#collected.at(-1) ?? (this.#osdmap.map as OSDMap)
  }
  get #awaited(): number[] {
    if (!this.isCollecting) return []
    const { osds, epoch } = this.#newest
    const known = osds.filter(({ state }) => (state & OsdState.destroyed) === 0).map(({ id }) => id)
    return [...new Set([...known, ...this.#reported.keys()])].filter((id) => (this.#reported.get(id) ?? Number.POSITIVE_INFINITY) > epoch)
  }

  #show(request: CommandRequest): CommandResult {
    const state = this.isCollecting ? 'collecting' : this.#monmap.map.recovery?.epoch ? 'finished' : 'none'
    const status: RecoveryStatus = { state, osdmap_epoch: this.#osdmap.map?.epoch ?? 0, waiting_for: this.#awaited }
    const texts = {
      none: 'the cluster has never been recovered from one monitor',
      collecting: `collecting OSD maps, now at epoch ${status.osdmap_epoch}; waiting for ${namesOf(status.waiting_for) || 'no OSD'}`,
      finished: 'the recovery from one monitor has finished',
    }
    return answer(request, status satisfies Replies['mon recovery status'], texts[state])
  }

  #finishWithout(request: CommandRequest, context: MonContext): CommandResult {
    if (!this.isCollecting) return committed('no recovery is in progress')
    const lost = listArg(request, 'ids').map((id) => id.replace(/^osd\./, ''))
    const awaited = this.#awaited.filter((id) => !lost.includes(String(id)))
    if (awaited.length > 0)
      throw new SepiolaError(
        'EBUSY',
        `the recovery is still waiting for ${namesOf(awaited)}: start these OSDs, or name them if they are lost`,
      )
    if (this.#collected.length > 0) throw new SepiolaError('EBUSY', 'the recovery is still storing OSD maps; try again')
    this.#finish(context)
    return committed('')
  }

  handle(message: DaemonMessage): [] {
    if (message.type === 'OsdMapOffer' && this.isCollecting && !this.#isFinishing) this.#collect(message.body)
    return []
  }
  #collect({ osd, oldest, newest, maps }: MessageBody<'OsdMapOffer'>): void {
    for (const bytes of maps) {
      const map = OSDMap.fromPb(pb.OsdMap.decode(bytes))
      if (map.fsid !== this.#newest.fsid) return
      const next = this.#newest.epoch + 1
      // An OSD drops only maps that the monitors had trimmed, so nobody needs the maps before its oldest.
      const isAfterGap = map.epoch > next && map.epoch === oldest && this.#collected.length === 0
      if ((map.epoch === next || isAfterGap) && this.#collected.length < MAPS_PENDING_MAX) this.#collected.push(map)
    }
    this.#reported.set(osd, newest)
  }

  refresh(): void {}
  onDeposed(): void {
    this.#reported.clear()
    this.#collected = []
    this.#isFinishing = false
  }
  tick(context: MonContext): void {
    if (context.isLeader && this.isCollecting && this.#awaited.length === 0 && this.#collected.length === 0) this.#finish(context)
  }

  /** Prepares the first OSD map of the new history. It is committed together with the monmap that identifies it. */
  #finish(context: MonContext): void {
    if (this.#isFinishing) return
    this.#isFinishing = true
    // Beacons were dropped meanwhile, so every daemon gets a new grace period.
    for (const service of [this.#osdmap, this.#fsmap]) service.onElected(context)
    const { pending } = this.#osdmap
    const lost = this.#awaited
    for (const id of lost) if (pending.base.isUp(id)) pending.markDown(id, context.nowMs, false)
    // An empty change would produce no map.
    pending.setCrush(pending.crush)
    // The FSMap may be outdated, so the metadata servers register again.
    for (const mds of this.#fsmap.pending.daemons) this.#fsmap.removeDaemon(mds, context)
    const without = lost.length > 0 ? `, without ${namesOf(lost)}` : ''
    context.clog('warn', `recovered from mon.${context.name} at OSD map ${pending.base.epoch}${without}`)
  }

  hasPending(): boolean {
    return this.#collected.length > 0 || this.#isFinishing
  }
  takePending({ nowMs }: MonContext): StoreWrite[] {
    const [maps, isFinishing] = [this.#collected, this.#isFinishing]
    this.#collected = []
    this.#isFinishing = false
    if (!isFinishing) return this.#osdmap.writesToAdopt(maps)
    const monmap = this.#monmap.map
    const recovery = { epoch: monmap.recovery?.epoch ?? 0, osdEpoch: this.#newest.epoch + 1, osdModifiedMs: nowMs }
    return monMapWrites({ ...monmap, epoch: monmap.epoch + 1, modifiedMs: nowMs, recovery })
  }
}
