// The search for a responsive monitor. Tries a few monitors concurrently, moves on immediately when a connection is refused, and repeats
// until one responds. If there is a choice, the path to the monitor must also carry large packets. A monitor that fails this test is
// connected to again, and is then accepted without it, because small commands still work.
import { JUMBO_PADDING, type Logger } from '../../base/mod.ts'
import type { Endpoint, Env, TimerHandle } from '../../env/mod.ts'
import type { Message, Messenger, Session } from '../types.ts'

const PARALLEL = 3
const RETRY_FIRST_MS = 50
const RETRY_MAX_MS = 1000
/** A candidate that is silent for this long is replaced by another monitor, if one is available. */
const SILENT_MS = 1500

/** The interval between probes of one monitor. A monitor without a quorum may hold a probe until it has a quorum. */
const PROBE_AGAIN_MS = 2000

/** The time within which a monitor must send the padding back. */
const PADDING_MS = 700

interface Candidate {
  readonly host: string
  /** The time of the last response, or of the connection attempt. */
  since: number
  connected: boolean
  /** The time of the last probe. Undefined after the monitor has replied that it cannot serve yet. */
  probedAt: number | undefined
  /** Set during the test of the path: the messages that have arrived, and how to go on after it. */
  test?: { readonly held: Message[]; readonly passed: (held: readonly Message[]) => void }
}
export const hostKey = (e: Endpoint): string => `${e.host}:${e.port}`

export class Hunt {
  readonly #env: Env
  readonly #messenger: Messenger
  readonly #log: Logger
  readonly #hosts: () => readonly Endpoint[]
  /** Sends the probe request. The first candidate to answer it successfully is chosen. */
  readonly #probe: (session: Session) => void
  /** Called when every monitor has rejected the key. */
  readonly #onAllRefused: (error: Error) => void
  readonly #candidates = new Map<Session, Candidate>()
  #turn: Endpoint[] = []
  #refused = new Map<string, Error>()
  /** The monitors whose paths have failed the test in this search. */
  readonly #failedTest = new Set<string>()
  /** The error from the last failed candidate. */
  lastError: Error | undefined
  #timer: TimerHandle | undefined
  #delayMs = RETRY_FIRST_MS

  constructor(options: {
    env: Env
    messenger: Messenger
    log: Logger
    hosts: () => readonly Endpoint[]
    probe: (session: Session) => void
    onAllRefused: (error: Error) => void
  }) {
    this.#env = options.env
    this.#messenger = options.messenger
    this.#log = options.log
    this.#hosts = options.hosts
    this.#probe = options.probe
    this.#onAllRefused = options.onAllRefused
  }

  get running(): boolean {
    return this.#timer !== undefined
  }
  has(session: Session): boolean {
    return this.#candidates.has(session)
  }

  /** @param last The monitor that was just lost. It is tried last. */
  start(last: string | undefined): void {
    if (this.running) return
    this.#delayMs = RETRY_FIRST_MS
    this.#refused.clear()
    this.#failedTest.clear()
    this.#newTurn(last)
    this.#fill()
    this.#arm()
  }
  /** Stops the search, and closes all candidates except `chosen`. */
  stop(chosen?: Session): void {
    this.#timer?.cancel()
    this.#timer = undefined
    for (const session of this.#candidates.keys()) if (session !== chosen) session.close()
    this.#candidates.clear()
  }

  connected(session: Session): void {
    const candidate = this.#candidates.get(session)
    if (!candidate) return
    candidate.connected = true
    candidate.probedAt = this.#env.clock.monotonic()
    this.#probe(session)
  }
  /** Tests the path to a candidate that can serve. `passed` receives the messages that have arrived in the meantime. */
  testPath(session: Session, passed: (held: readonly Message[]) => void): void {
    const candidate = this.#candidates.get(session)
    if (!candidate) return
    if (this.#hosts().length === 1 || this.#failedTest.has(candidate.host)) {
      passed([])
      return
    }
    candidate.test = { held: [], passed }
    candidate.since = this.#env.clock.monotonic()
    session.send('MonGetVersion', { tid: 0, what: 'monmap' }, [JUMBO_PADDING])
  }
  /** Takes a message from a candidate whose path is being tested. @returns false for any other session. */
  hold(session: Session, message: Message): boolean {
    const test = this.#candidates.get(session)?.test
    if (message.type === 'MonGetVersionReply') test?.passed(test.held)
    else test?.held.push(message)
    return test !== undefined
  }
  /** Records that a candidate cannot serve yet. */
  notYet(session: Session): void {
    const candidate = this.#candidates.get(session)
    if (!candidate) return
    candidate.probedAt = undefined
    candidate.since = this.#env.clock.monotonic()
  }
  /** Records that a candidate has disconnected or rejected this client. */
  failed(session: Session, error: Error | undefined, refusedKey: boolean): void {
    const candidate = this.#candidates.get(session)
    if (!candidate) return
    this.#candidates.delete(session)
    this.lastError = error ?? this.lastError
    if (refusedKey && error) {
      this.#refused.set(candidate.host, error)
      if (this.#hosts().every((h) => this.#refused.has(hostKey(h)))) this.#onAllRefused(error)
    }
    if (this.running) this.#fill()
  }

  #newTurn(last: string | undefined): void {
    const rest = [...this.#hosts()]
    this.#turn = []
    while (rest.length > 0) this.#turn.push(...rest.splice(this.#env.random.below(rest.length), 1))
    const at = this.#turn.findIndex((h) => hostKey(h) === last)
    if (at >= 0) this.#turn.push(...this.#turn.splice(at, 1))
  }

  #fill(): void {
    while (this.#candidates.size < PARALLEL) {
      const next = this.#turn.shift()
      if (!next) return
      const host = hostKey(next)
      if ([...this.#candidates.values()].some((c) => c.host === host)) continue
      const session = this.#messenger.connect({ addr: { host: next.host, port: next.port }, peerType: 'mon', policy: 'lossy' })
      this.#candidates.set(session, { host, since: this.#env.clock.monotonic(), connected: false, probedAt: undefined })
    }
  }

  #arm(): void {
    this.#timer = this.#env.timers.after(this.#delayMs, () => {
      this.#delayMs = Math.min(RETRY_MAX_MS, this.#delayMs * 1.5)
      const now = this.#env.clock.monotonic()
      const others = this.#hosts().length > this.#candidates.size
      for (const [session, candidate] of [...this.#candidates]) {
        if (candidate.test) {
          if (now - candidate.since <= PADDING_MS) continue
          this.#log.debug({ monitor: candidate.host }, 'large messages do not reach the monitor, or do not come back')
          this.#failedTest.add(candidate.host)
          this.#candidates.delete(session)
          session.close()
        } else if (now - candidate.since > SILENT_MS && others) {
          this.#log.debug({ monitor: candidate.host }, 'monitor is not responding')
          this.#candidates.delete(session)
          session.close()
        } else if (candidate.connected && (candidate.probedAt === undefined || now - candidate.probedAt > PROBE_AGAIN_MS)) {
          this.connected(session)
        }
      }
      if (this.#turn.length === 0) this.#newTurn(undefined)
      this.#fill()
      this.#arm()
    })
  }
}
