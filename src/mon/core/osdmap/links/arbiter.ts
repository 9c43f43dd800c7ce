// Resolves bad links between OSDs that are running, on the leader. A PG cannot serve while two of its OSDs cannot reach each other, so one
// end of every bad link that a PG uses is marked down, and stays down until the link has settled.
//
// - No PG falls below min_size by this decision. If that leaves no choice, nothing is marked down, and health names the link.
// - An OSD that is kept down boots anyway once a PG needs it, or if further bad links show that the other end is at fault.
import type { pb } from '../../../../../proto/mod.ts'
import { isMtuState } from '../../../../base/mod.ts'
import { ITEM_NONE, type OSDMap } from '../../../../maps/mod.ts'
import type { MonContext } from '../../common/service.ts'
import { type BadLink, currentLinks, isFailing } from '../../pgmap/link-table.ts'
import type { PgMapService } from '../../pgmap/service.ts'
import type { PgState, PgView } from '../../pgmap/types.ts'
import { hasOsdFlag } from '../pending.ts'
import type { OsdMapSource } from '../source.ts'
import { components, minimalCovers } from './covers.ts'

/** The reports of one fault arrive within this time of each other. */
const GATHER_MS = 500
/** The number of PGs without service that are examined for a boot request. */
const STUCK_PGS_MAX = 10_000
/** The states of a PG that lacks data which an OSD that is down may have. */
const LACKS_DATA = ['down', 'incomplete', 'recovery_unfound', 'backfill_unfound']
const RECOVERS = ['recovering', 'recovery_wait', 'backfilling', 'backfill_wait']

export interface Liveness {
  /** Returns the time since the OSD's last beacon. */
  silentMs(osd: number, context: MonContext): number
  /** Returns the OSD's grace period, which is longer after a false alarm. */
  graceMs(osd: number, context: MonContext): number
}

interface ServingPg {
  readonly members: readonly number[]
  /** The members that miss no object. */
  readonly complete: readonly number[]
  readonly minSize: number
}

export class LinkArbiter {
  readonly #service: OsdMapSource
  readonly #pgmap: PgMapService
  readonly #liveness: Liveness
  /** The OSDs that have been let in for their data. Each gets one such chance for each fault, so that it cannot flap. */
  readonly #recalled = new Set<number>()
  /** The OSDs that are down, but that must return before the bad links between the other OSDs can be resolved. */
  #wanted = new Set<number>()

  constructor(service: OsdMapSource, pgmap: PgMapService, liveness: Liveness) {
    this.#service = service
    this.#pgmap = pgmap
    this.#liveness = liveness
  }

  /** Whether an OSD is running and has its own complaint about a reporter. The report then shows a bad link, and not a failed OSD. */
  disputes(osd: number, reporters: readonly number[], context: MonContext): boolean {
    const links = this.#pgmap.links.of(osd, this.#service.pending.base, context.monotonicMs)
    return links.some(({ peer, state }) => state !== 'reachable' && reporters.includes(peer))
  }
  /** Whether another OSD has checked a suspicion about an OSD, and still reaches it. The OSD itself may have lost its monitor. */
  isVouchedFor(osd: number, context: MonContext): boolean {
    return this.#pgmap.links.all(this.#service.pending.base, context.monotonicMs).some((link) => vouches(link, osd))
  }

  /** Whether an OSD that asks to boot must stay down because of the bad links in its request. */
  keepsDown(osd: number, reported: readonly pb.BadLink.$Properties[], context: MonContext): boolean {
    if (reported.length === 0 || this.#wanted.has(osd)) return false
    const map = this.#service.pending.base
    // A peer that has fallen silent may be dead, and this OSD may be the only witness.
    const silentMsMax = context.options.get('mon_osd_beacon_timeout_ms') / 3
    const links = currentLinks(map, osd, reported).filter(({ peer }) => this.#liveness.silentMs(peer, context) < silentMsMax)
    if (links.length === 0) return false
    const stuck = this.#pgmap.firstInStates(STUCK_PGS_MAX, isStuck)
    const unreachable = links.filter(({ state }) => state !== 'works').map(({ peer }) => peer)
    if (stuck.some((view) => lacksMember(map, view, osd, unreachable))) return false
    if (this.#recalled.has(osd) || !stuck.some((view) => mayNeedData(view, unreachable))) return true
    this.#recalled.add(osd)
    return false
  }

  tick(context: MonContext): void {
    const { pending } = this.#service
    const reported = this.#pgmap.links.all(pending.base, context.monotonicMs)
    if (reported.length === 0) this.#recalled.clear()
    const failing = reported.filter((link) => isFailing(link) && this.#staysUp(link.peer))
    const open = failing.filter(({ osd }) => this.#staysUp(osd))
    if (open.length > 0 && !this.#pgmap.isCurrent) return
    this.#wanted = new Set()
    for (const links of components(this.#inUse(open))) {
      if (!this.#isDue(links, reported, context)) continue
      const victims = this.#choose(links, [], reported, context)
      for (const osd of victims ?? []) {
        const peers = new Set(links.flatMap((link) => (link.osd === osd ? [link.peer] : link.peer === osd ? [link.osd] : [])))
        context.clog('info', `osd.${osd} marked down until its link to ${[...peers].map((peer) => `osd.${peer}`).join(', ')} works`)
        pending.markDown(osd, context.nowMs, false)
      }
      if (!victims)
        this.#reconsider(
          links,
          failing.filter(({ osd }) => !pending.base.isUp(osd)),
          reported,
          context,
        )
    }
  }

  /** Whether an OSD is up in both the committed and the pending map. */
  #staysUp(osd: number): boolean {
    const { pending } = this.#service
    return pending.base.isUp(osd) && pending.osd(osd)?.up === true
  }

  /** Returns the links that a PG uses. A PG that peers or recovers may need any OSD, and so may a copy between objects, which then becomes slow. */
  #inUse(links: readonly BadLink[]): BadLink[] {
    if (links.length === 0) return []
    const ends = endsOf(links)
    const needsAll = new Set([...ends].filter((osd) => (this.#pgmap.osdStat(osd)?.slowOps ?? 0) > 0))
    const pairs = new Set<string>()
    for (const view of this.#pgmap.eachView()) {
      const { up, acting, actingPrimary } = view.placed
      if (!view.states.has('active') || RECOVERS.some((word) => view.states.has(word))) needsAll.add(actingPrimary)
      const members = [...up, ...acting].filter((osd) => ends.has(osd))
      for (const a of members) for (const b of members) pairs.add(`${a} ${b}`)
    }
    return links.filter(({ osd, peer }) => pairs.has(`${osd} ${peer}`) || needsAll.has(osd) || needsAll.has(peer))
  }

  /** Looks for a solution in which OSDs return that were given up for a link to these OSDs. A later tick then finds that solution again. */
  #reconsider(links: readonly BadLink[], ofDown: readonly BadLink[], reported: readonly BadLink[], context: MonContext): void {
    const involved = endsOf(links)
    const candidates = [...new Set(ofDown.filter(({ peer }) => involved.has(peer)).map(({ osd }) => osd))]
    if (candidates.length === 0) return
    const victims = this.#choose([...links, ...ofDown.filter(({ osd }) => candidates.includes(osd))], candidates, reported, context)
    for (const osd of candidates) if (victims && !victims.includes(osd)) this.#wanted.add(osd)
  }

  /**
   * A busy peer can look like a bad link from one end, so such a report needs twice the time, unless only large packets are lost or another
   * OSD confirms it. The decision also waits for the probes of the other links of these OSDs.
   */
  #isDue(links: readonly BadLink[], reported: readonly BadLink[], context: MonContext): boolean {
    const graceMs = context.options.get('osd_heartbeat_grace_ms')
    const involved = endsOf(links)
    const isExamined = reported.some(({ osd, peer, state }) => state === '' && (involved.has(osd) || involved.has(peer)))
    const pairs = new Set(links.map(({ osd, peer }) => `${osd} ${peer}`))
    const byPeer = Map.groupBy(links, ({ peer }) => peer)
    return links.some(({ osd, peer, state, isFlapping, forMs }) => {
      const isCertain = pairs.has(`${peer} ${osd}`) || isMtuState(state)
      if (isFlapping && isCertain) return true
      const isConfirmed = (byPeer.get(peer)?.length ?? 0) > 1
      const neededMs = isCertain ? graceMs : (isConfirmed ? 1 : 2) * this.#liveness.graceMs(peer, context)
      return forMs >= neededMs + (isExamined ? graceMs : GATHER_MS)
    })
  }

  /**
   * Returns the best set of OSDs that covers the links and can be spared, or undefined if there is none.
   * @param returning OSDs that are down, and count as up.
   */
  #choose(
    links: readonly BadLink[],
    returning: readonly number[],
    reported: readonly BadLink[],
    context: MonContext,
  ): number[] | undefined {
    const { pending } = this.#service
    const reporters = new Set(reported.map(({ osd }) => osd))
    // An OSD that the monitors have not heard from since its link failed may be dead, so its peers never go down in its place.
    const silent = links.filter(({ peer, state, forMs }) => {
      const isRunning = reporters.has(peer) || isMtuState(state) || reported.some((link) => vouches(link, peer))
      return !isRunning && this.#liveness.silentMs(peer, context) > forMs + 2 * GATHER_MS
    })
    const edges = links.map(({ osd, peer }) => [osd, peer] as const)
    const pgs = this.#servingPgs(endsOf(links), returning)
    const keptDown = [...reporters].filter((osd) => !pending.osd(osd)?.up && !returning.includes(osd))
    return minimalCovers(edges, new Set(silent.map(({ peer }) => peer)))
      .filter((cover) => !cover.some((osd) => hasOsdFlag(pending, osd, 'nodown')))
      .map((cover) => ({ cover, cost: this.#costOf(cover, keptDown, pgs, context) }))
      .sort((a, b) => a.cost.map((each, i) => each - (b.cost[i] as number)).find((difference) => difference !== 0) ?? 0)
      .find(({ cover }) => canSpare(new Set(cover), pgs))?.cover
  }

  /**
   * Returns the criteria for a set of OSDs, the most important first. Hosts count before OSDs, because the links of a cut between
   * two hosts are reported one by one, and all decisions must fall on the same side.
   */
  #costOf(cover: readonly number[], keptDown: readonly number[], pgs: readonly ServingPg[], { mons, quorum }: MonContext): number[] {
    const { base: map } = this.#service.pending
    const hostOf = (osd: number): number => map.crush.parentOf(osd)?.id ?? osd
    const countOn = (addresses: readonly string[]): number => cover.filter((osd) => addresses.includes(map.addrOf(osd)?.host ?? '')).length
    const monitors = mons.filter(({ name }) => quorum.includes(name)).map(({ addr }) => hostOfAddress(addr))
    return [
      // A PG without a complete member may have objects that cannot be read.
      pgs.filter(({ complete }) => complete.length > 0 && complete.every((osd) => cover.includes(osd))).length,
      new Set([...cover, ...keptDown].map(hostOf)).size,
      cover.length,
      // The OSD that was recalled last has the newest data.
      Math.max(...cover.map((osd) => [...this.#recalled].indexOf(osd))),
      // An OSD that is out is being drained, and the others can become clean without it.
      cover.filter((osd) => map.isIn(osd)).length,
      // The services of the host that stays can continue without a failover.
      countOn(monitors),
      countOn(this.#service.mdsHosts()),
      // The OSD that booted last is the most likely to lack data.
      -Math.max(...cover.map((osd) => map.osd(osd)?.upFrom ?? 0)),
    ]
  }

  /** Returns the PGs of some OSDs that have enough members to serve. */
  #servingPgs(osds: ReadonlySet<number>, returning: readonly number[]): ServingPg[] {
    const { pending } = this.#service
    const map = pending.base
    const pgs: ServingPg[] = []
    for (const { pg, placed, report } of this.#pgmap.eachView()) {
      const back = returning.length === 0 ? [] : map.pgToUpmapped(pg).filter((osd) => returning.includes(osd))
      const members = [...placed.acting.filter((osd) => this.#staysUp(osd)), ...back]
      const minSize = pending.pool(pg.pool)?.minSize ?? 0
      if (members.length < minSize || !members.some((osd) => osds.has(osd))) continue
      pgs.push({ members, complete: members.filter((osd) => report?.acting.includes(osd) && !report.lacking.includes(osd)), minSize })
    }
    return pgs
  }
}

const vouches = ({ peer, state }: BadLink, osd: number): boolean => peer === osd && state === 'reachable'
const endsOf = (links: readonly BadLink[]): Set<number> => new Set(links.flatMap(({ osd, peer }) => [osd, peer]))

const canSpare = (victims: ReadonlySet<number>, pgs: readonly ServingPg[]): boolean =>
  pgs.every(({ members, minSize }) => members.filter((osd) => !victims.has(osd)).length >= minSize)

const lacksData = ({ states }: PgState): boolean => LACKS_DATA.some((word) => states.has(word))
const isStuck = (state: PgState): boolean => !state.states.has('active') || state.states.has('stale') || lacksData(state)

/** An active PG takes writes meanwhile, so an OSD can return for its unfound objects only beside a member that has those writes. */
const mayNeedData = (view: PgView, unreachable: readonly number[]): boolean =>
  lacksData(view) &&
  (!view.states.has('active') || view.placed.acting.some((member) => member !== ITEM_NONE && !unreachable.includes(member)))

/** Whether a PG is below min_size, and the OSD belongs to it and reaches its other members. */
function lacksMember(map: OSDMap, { pg }: PgView, osd: number, unreachable: readonly number[]): boolean {
  const { acting } = map.pgToUpActing(pg)
  const isShort = acting.filter((member) => map.isUp(member)).length < (map.pools.get(pg.pool)?.minSize ?? 0)
  return isShort && map.pgToUpmapped(pg).includes(osd) && !acting.some((member) => unreachable.includes(member))
}

/** Returns the host of "host:port/nonce". */
const hostOfAddress = (addr: string): string => addr.slice(0, addr.lastIndexOf(':')).replace(/^\[|\]$/g, '')
