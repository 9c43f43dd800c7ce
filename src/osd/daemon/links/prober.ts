// Probes the link to another OSD. A firewall may block the connections of only one side, so an OSD can also ask its peer to probe back.
import type { MessageBody } from '../../../../proto/mod.ts'
import { isInterruption, isPathState, type Logger, logFailure, type Options, type PathState } from '../../../base/mod.ts'
import { type Env, withDeadline } from '../../../env/mod.ts'
import type { OSDMap } from '../../../maps/mod.ts'
import type { Messenger, Session } from '../../../msg/types.ts'
import type { MonLink } from '../mon-link.ts'
import type { Finding } from './history.ts'

/** A probe lasts for at most two timeouts. The third is for the request and its answer. */
const ANSWER_TIMEOUTS = 3

export interface ProberHost {
  readonly env: Env
  readonly log: Logger
  readonly options: Options
  readonly map: OSDMap
  readonly epoch: number
  send(osd: number, type: 'OsdPing', body: object): void
}

export class Prober {
  readonly #host: ProberHost
  readonly #messenger: Messenger
  readonly #mon: MonLink
  /** The requests to probe back that await an answer. A new map can start a second probe of an OSD before the first has ended. */
  readonly #asked = new Set<{ readonly osd: number; readonly stamp: number; readonly resolve: (state: string) => void }>()
  /** The probes that this OSD is making for other OSDs. */
  readonly #serving = new Map<number, Promise<Finding | undefined>>()

  constructor(host: ProberHost, messenger: Messenger, mon: MonLink) {
    this.#host = host
    this.#messenger = messenger
    this.#mon = mon
  }
  get #timeoutMs(): number {
    return this.#host.options.get('osd_heartbeat_grace_ms')
  }

  /** Resolves to undefined if the probe failed while this process was paused or starved of CPU, which proves nothing about the link. */
  async probe(osd: number, { isBothWays = false, testsRate = true, isSettling = false } = {}): Promise<Finding | undefined> {
    const { clock, timers } = this.#host.env
    let lastBeatMs = clock.monotonic()
    let longestGapMs = 0
    const beat = (): void => {
      longestGapMs = Math.max(longestGapMs, clock.monotonic() - lastBeatMs)
      lastBeatMs = clock.monotonic()
    }
    const timer = timers.every(this.#timeoutMs / 8, beat)
    const startMs = clock.monotonic()
    const addr = this.#host.map.osd(osd)?.addr
    const own = addr ? await this.#messenger.probe({ ...addr, daemon: `osd.${osd}` }, this.#timeoutMs, testsRate) : 'unreachable'
    // The request would otherwise wait out each outage of a link that flaps, and all probes would fall between the outages.
    const patienceMs = isSettling ? 2 * (clock.monotonic() - startMs) + this.#timeoutMs / 2 : Number.POSITIVE_INFINITY
    const finding = own === 'works' && isBothWays ? await this.#askPeer(osd, patienceMs) : { state: own, isInward: false }
    timer.cancel()
    beat()
    return finding.state === 'works' || longestGapMs < this.#timeoutMs / 3 ? finding : undefined
  }

  /** @param patienceMs is the time after which even a good answer shows a bad link. */
  async #askPeer(osd: number, patienceMs: number): Promise<Finding> {
    const { env, epoch } = this.#host
    const { promise, resolve } = Promise.withResolvers<string>()
    const request = { osd, stamp: env.clock.monotonic(), resolve }
    this.#asked.add(request)
    this.#host.send(osd, 'OsdPing', { epoch, stamp: request.stamp, wantsProbe: true })
    const state = await withDeadline(env.timers, { ms: ANSWER_TIMEOUTS * this.#timeoutMs }, promise)
    this.#asked.delete(request)
    if (state === undefined) return { state: 'silent', isInward: false }
    if (isPathState(state) && state !== 'works') return { state, isInward: true }
    // A peer that has no result, or whose release cannot probe, does not object.
    return { state: env.clock.monotonic() - request.stamp > patienceMs ? 'slow' : 'works', isInward: false }
  }
  /** Takes the reply to any heartbeat. */
  answered(osd: number, { stamp, pathState }: MessageBody<'OsdPing'>): void {
    for (const request of this.#asked) if (request.osd === osd && request.stamp === stamp) request.resolve(pathState)
  }
  /** Probes the link to a peer that has asked for it, and sends the result. */
  serve(osd: number, session: Session, { stamp }: MessageBody<'OsdPing'>): void {
    const host = this.#host
    const answer = (pathState: PathState | undefined): void => session.send('OsdPing', { epoch: host.epoch, stamp, reply: true, pathState })
    if (host.epoch === 0 || host.map.osd(osd)?.addr?.nonce !== session.peerNonce) {
      answer(undefined)
      return
    }
    const probe = this.#serving.get(osd) ?? this.probe(osd).finally(() => this.#serving.delete(osd))
    this.#serving.set(osd, probe)
    probe.then((finding) => answer(finding?.state), logFailure(host.log, 'cannot probe a link', isInterruption))
  }

  /** Resolves to whether a monitor in the quorum answers promptly. */
  async reachesMonitors(): Promise<boolean> {
    const asked = this.#mon.getVersion('osdmap', { timeoutMs: this.#timeoutMs / 4 })
    const [outcome] = await Promise.allSettled([asked])
    return outcome.status === 'fulfilled'
  }
}
