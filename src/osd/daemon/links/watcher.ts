// Finds the bad links between this OSD and its peers. The monitors decide what follows from them (src/mon/core/osdmap/links).
//
// - While the OSD is up, a session that falls behind is probed until its link works.
// - Heartbeats name the links under suspicion, and each receiver probes its own links to both ends. The monitors could otherwise not tell
//   which end is at fault.
// - After the OSD has been marked down, it probes the links to all its peers from both ends, and names the bad links in its boot request.
//   A restart does not skip these probes.
import type { MessageBody, pb } from '../../../../proto/mod.ts'
import { isSlowState } from '../../../base/mod.ts'
import { sleep } from '../../../env/mod.ts'
import type { Session } from '../../../msg/types.ts'
import type { Pg } from '../../pg/pg.ts'
import { peersToWatch } from '../peers/heartbeat.ts'
import { Backlog } from './backlog.ts'
import { LinkHistory } from './history.ts'
import type { Prober, ProberHost } from './prober.ts'

/** An OSD that is marked down twice within this many settling times is flapping as a whole. */
const REPEAT_SETTLINGS = 3

/** The most suspects that a heartbeat names. */
const SUSPECTS_MAX = 8
/** The suspicions of other OSDs cause at most one probe of a link in this many grace periods. */
const HEARSAY_GRACES = 2.5

export interface LinkWatcherHost extends ProberHost {
  readonly whoami: number
  readonly isActive: boolean
  readonly isRunning: boolean
  readonly pgs: ReadonlyMap<string, Pg>
  fatal(error: unknown): void
}

interface Link {
  readonly history: LinkHistory
  /** The instance of the peer, as its up_from. */
  readonly instance: number
  isProbing: boolean
  /** The start of the last probe. */
  probedMs: number
  /** Whether no probe has ended yet. */
  isUnknown: boolean
  cause: 'backlog' | 'hearsay' | 'marked down'
}

export class LinkWatcher {
  readonly #host: LinkWatcherHost
  readonly #onChange: () => void
  readonly #links = new Map<number, Link>()
  readonly #backlogs = new Map<number, Backlog>()
  /** The sessions that the peers have opened. */
  readonly #incoming = new Map<number, Session>()
  /** Set when the OSD starts. */
  prober: Prober | undefined
  /** The peers that have been probed since this OSD was marked down. Undefined while it is up, and if it was shut down or known to be dead. */
  #checked: Set<number> | undefined
  #markedDownMs = Number.NEGATIVE_INFINITY
  #hasBeenUp = false

  /** @param onChange is called when `badLinks` or `isChecking` may have changed. */
  constructor(host: LinkWatcherHost, onChange: () => void) {
    this.#host = host
    this.#onChange = onChange
  }
  get #nowMs(): number {
    return this.#host.env.clock.monotonic()
  }
  get #graceMs(): number {
    return this.#host.options.get('osd_heartbeat_grace_ms')
  }
  #isBusy(osd: number): boolean {
    return this.#backlogs.get(osd)?.isBusy(this.#nowMs, this.#graceMs) === true
  }
  readonly #settleMs = (): number => this.#host.options.get('osd_link_settle_ms')

  /** Whether the OSD has been marked down, and does not yet know the state of every link. */
  get isChecking(): boolean {
    return this.#checked !== undefined && this.#links.values().some(({ isUnknown }) => isUnknown)
  }
  get badLinks(): pb.BadLink.$Properties[] {
    const nowMs = this.#nowMs
    return [...this.#links].flatMap(([peer, link]) => {
      const state = this.#reportedState(peer, link)
      if (state === undefined) return []
      const { failure, sinceMs, isFlapping } = link.history
      const forMs = failure || isFlapping ? Math.round(nowMs - sinceMs) : 0
      return [{ peer, upFrom: link.instance, state, isInward: failure?.isInward ?? false, isFlapping, forMs }]
    })
  }
  /** Returns the state as BadLink defines it, or undefined if there is nothing to report. */
  #reportedState(osd: number, { history, isProbing, isUnknown, cause, probedMs }: Link): string | undefined {
    if (!isProbing) {
      const lagMs = this.#backlogs.get(osd)?.lagMs(this.#nowMs) ?? Number.POSITIVE_INFINITY
      const isWitness = cause === 'hearsay' && this.#nowMs - probedMs < HEARSAY_GRACES * this.#graceMs && lagMs < this.#graceMs / 2
      return isWitness && this.#host.isActive ? 'reachable' : undefined
    }
    if (history.failure) return history.failure.state
    return isUnknown && !history.isFlapping ? '' : 'works'
  }

  /** The peers whose sessions are behind, although their links are neither busy nor known to work. */
  get suspects(): number[] {
    if (this.#links.size === 0) return []
    const suspected = [...this.#links].filter(([osd, { isProbing, cause }]) => isProbing && cause === 'backlog' && !this.#isBusy(osd))
    return suspected.slice(0, SUSPECTS_MAX).map(([osd]) => osd)
  }

  /** Called with the outgoing sessions after each round of heartbeats. @returns whether there is a new suspect. */
  sample(sessions: Iterable<readonly [number, Session]>): boolean {
    let isNew = false
    const nowMs = this.#nowMs
    const graceMs = this.#graceMs
    for (const [osd, session] of sessions) {
      let backlog = this.#backlogs.get(osd)
      if (backlog?.session !== session) this.#backlogs.set(osd, (backlog = new Backlog(session)))
      backlog.sample(this.#incoming.get(osd), nowMs, graceMs)
      if (backlog.lagMs(nowMs) < graceMs / 2) continue
      const link = this.#links.get(osd)
      if (link?.cause === 'hearsay') link.cause = 'backlog'
      if (link && (link.isProbing || nowMs - link.probedMs < graceMs / 4)) continue
      this.#examine(osd, 'backlog')
      this.#onChange()
      isNew ||= link?.cause !== 'backlog' || nowMs - link.probedMs > graceMs
    }
    return isNew
  }

  /** Takes every heartbeat. @returns whether it still needs its reply. */
  onPing(osd: number, session: Session, ping: MessageBody<'OsdPing'>): boolean {
    if (ping.reply) this.prober?.answered(osd, ping)
    else if (ping.wantsProbe) this.prober?.serve(osd, session, ping)
    else {
      this.#incoming.set(osd, session)
      if (ping.suspects.length > 0) for (const end of [osd, ...ping.suspects.slice(0, SUSPECTS_MAX)]) this.#onHearsay(end)
    }
    return !ping.reply && !ping.wantsProbe
  }
  #onHearsay(osd: number): void {
    const host = this.#host
    if (!host.isActive || osd === host.whoami || !host.map.isUp(osd)) return
    const link = this.#links.get(osd)
    if (link && (link.isProbing || this.#nowMs - link.probedMs < HEARSAY_GRACES * this.#graceMs)) return
    this.#examine(osd, 'hearsay')
    this.#onChange()
  }

  markedDown(): void {
    this.#checked = new Set()
    const isRepeated = this.#nowMs - this.#markedDownMs < REPEAT_SETTLINGS * this.#settleMs()
    this.#markedDownMs = this.#nowMs
    // An outage may have been too short for a probe to fail, so every link that has raised a suspicion must settle.
    for (const { history, cause } of isRepeated ? this.#links.values() : []) {
      if (cause !== 'backlog' && !history.failure) continue
      if (!history.failure) history.note({ state: 'slow', isInward: false }, this.#nowMs)
      history.demandSettling()
    }
    this.mapChanged()
  }
  /** Called with the newest map. An earlier instance that was marked down while it might have been running may have had a bad link. */
  beforeBoot(): void {
    const known = this.#host.map.osd(this.#host.whoami)
    if (!this.#checked && known && !known.up && known.upFrom > 0 && known.deadEpoch < known.downAt) this.markedDown()
  }
  markedUp(): void {
    this.#hasBeenUp = true
    this.#checked = undefined
  }
  /** Forgets the links to OSDs that are down. While this OSD is down, it also probes the links to OSDs that have come up. */
  mapChanged(): void {
    const { map, whoami, pgs } = this.#host
    for (const [osd, { closed }] of this.#incoming) if (closed) this.#incoming.delete(osd)
    for (const [osd, { session }] of this.#backlogs) if (session.closed) this.#backlogs.delete(osd)
    const gone = [...this.#links].filter(([osd, { instance }]) => !map.isUp(osd) || map.osd(osd)?.upFrom !== instance)
    for (const [osd] of gone) {
      this.#links.delete(osd)
      this.#checked?.delete(osd)
    }
    const checked = this.#checked
    if (checked) {
      for (const osd of [...peersToWatch(map, whoami, pgs.values(), 'both sides').keys(), ...this.#links.keys()]) {
        if (!checked.has(osd)) this.#examine(osd, 'marked down')
        checked.add(osd)
      }
    }
    if (gone.length > 0) this.#onChange()
  }

  #examine(osd: number, cause: Link['cause']): void {
    const history = this.#links.get(osd)?.history ?? new LinkHistory(this.#settleMs)
    const link: Link = { history, instance: this.#host.map.osd(osd)?.upFrom ?? 0, isProbing: true, probedMs: 0, isUnknown: true, cause }
    this.#links.set(osd, link)
    this.#probeWhileBad(osd, link).catch((error) => this.#host.fatal(error))
  }
  /** Ends early if `link` is replaced or forgotten. */
  async #probeWhileBad(osd: number, link: Link): Promise<void> {
    const host = this.#host
    const { history } = link
    const prober = this.prober as Prober
    const isCurrent = (): boolean => host.isRunning && this.#links.get(osd) === link
    while (isCurrent() && link.isProbing) {
      link.probedMs = this.#nowMs
      // The test of the rate would take the bandwidth from the data, so hearsay alone does not justify it.
      const testsRate = !this.#isBusy(osd) && (link.cause !== 'hearsay' || history.failure !== undefined)
      // The peers cannot probe back before a map has shown the address of this instance.
      const isBothWays = (!host.isActive && this.#hasBeenUp) || history.failure?.isInward === true
      const extent = { isBothWays, testsRate, isSettling: !link.isUnknown }
      // An OSD that was cut off from everything returns at once, so only a failure beside a working link to the monitors must settle.
      const [finding, isPartial] = await Promise.all([prober.probe(osd, extent), prober.reachesMonitors()])
      if (!isCurrent()) return
      if (finding) {
        const isSaturated = isSlowState(finding.state) && this.#isBusy(osd)
        history.note(isSaturated ? { ...finding, state: 'works' } : finding, link.probedMs)
        if (isPartial && history.failure) history.demandSettling()
        link.isUnknown = false
        link.isProbing = host.isActive ? history.failure !== undefined || history.isFlapping : !history.isSettled(this.#nowMs)
        this.#onChange()
      }
      if (link.isProbing) await sleep(host.env.timers, host.options.get('osd_heartbeat_interval_ms'))
    }
  }
}
