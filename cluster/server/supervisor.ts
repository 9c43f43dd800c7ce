// The supervisor of a running server. It restarts daemons that fail, and tells the gateway why a daemon is not working.

import { setTimeout as sleep } from 'node:timers/promises'
import { causesOf, type KeyProblem, type Outage } from '../../src/base/causes.ts'
import { describeOutage } from '../../src/base/describe-outage.ts'
import { isInterruption, type Logger, logFailure, logUnless, SepiolaError, unless } from '../../src/base/mod.ts'
import { type DaemonState, settledStates } from '../../src/datadir/daemon-state.ts'
import { isOsdPresent } from '../../src/datadir/disks.ts'
import type { AdminCommand } from '../../src/datadir/keys.ts'
import { isMoved, movedText } from '../../src/datadir/owner-process.ts'
import { delayToNextTick, roundsUnlessResting } from '../../src/env/mod.ts'
import type { Cluster } from '../cluster.ts'
import { restingTest } from '../daemons/resting.ts'
import { writeNotice } from '../daemons/server-notice.ts'
import { asAdmin, markOsdDown } from './as-admin.ts'
import { checkKeys } from './keys.ts'

const CHECK_EVERY_MS = 1000
/** The number of checks between two comparisons of the keys, while nothing is wrong. */
const KEYS_EVERY_CHECKS = 30
/** A failure is forgotten when its daemon has run for this many checks. A daemon that keeps failing runs briefly after each restart. */
const STABLE_CHECKS = 3

export class Supervisor {
  readonly #cluster: Cluster
  readonly #log: Logger
  readonly #notice: SharedArrayBuffer
  readonly #signal: AbortSignal
  readonly #restarting = new Set<string>()
  /** The last failure of each daemon, and the check that saw it. */
  readonly #failures = new Map<string, { readonly outage: Outage; readonly check: number }>()
  readonly #reported = new Map<string, string>()
  #keyProblems = new Map<string, KeyProblem>()
  #isCheckingKeys = false
  /** The monitor's records at the last complete comparison of the keys. */
  #compared: { readonly records: object; readonly changes: number } | undefined
  #check = 0

  constructor(cluster: Cluster, log: Logger, notice: SharedArrayBuffer, signal: AbortSignal) {
    this.#cluster = cluster
    this.#log = log
    this.#notice = notice
    this.#signal = signal
  }

  /** Runs until the signal aborts. @throws SepiolaError ENOENT if the data directory is moved or removed. */
  async run(): Promise<void> {
    const signal = this.#signal
    const { dir } = this.#cluster
    const isDue = roundsUnlessResting(CHECK_EVERY_MS, restingTest(this.#notice, { monotonic: () => performance.now() }))
    do {
      if (!isDue()) continue
      if (isMoved(dir)) throw new SepiolaError('ENOENT', movedText(dir))
      const states = settledStates(dir, () => this.#cluster.daemons())
      if (!states) continue
      this.#checkDaemons(states)
      const areKeysDue = this.#check++ % KEYS_EVERY_CHECKS === 0 && this.#mayKeysHaveChanged()
      if (areKeysDue || this.#failures.size + this.#keyProblems.size > 0) void this.#checkKeys()
      this.#publish()
    } while (await unless(sleep(Math.ceil(delayToNextTick(performance.now(), CHECK_EVERY_MS)), true, { signal }), 'AbortError'))
  }

  #checkDaemons(states: readonly DaemonState[]): void {
    for (const name of this.#failures.keys()) if (!states.some((one) => one.name === name)) this.#failures.delete(name)
    for (const daemon of states) {
      const { name, state, ended = '' } = daemon
      if (this.#restarting.has(name)) continue
      if (state === 'dead') {
        this.#failures.set(name, { outage: { kind: 'daemon-failed', daemon: name, ended, causes: causesOf(daemon) }, check: this.#check })
        if (!this.#keyProblems.has(name) || this.#check % KEYS_EVERY_CHECKS === 0) void this.#restart(name)
      } else if (this.#check - (this.#failures.get(name)?.check ?? 0) >= STABLE_CHECKS) this.#failures.delete(name)
    }
  }

  #publish(): void {
    const failures = [...this.#failures].flatMap(([name, { outage }]) => (this.#keyProblems.has(name) ? [] : outage))
    writeNotice(this.#notice, [...this.#keyProblems.values(), ...failures])
  }

  async #restart(daemon: string): Promise<void> {
    this.#restarting.add(daemon)
    try {
      await this.#cluster.stopDaemon(daemon)
      if (!this.#signal.aborted) await this.#cluster.start(daemon)
      this.#reported.delete(daemon)
      this.#log.warn({ daemon }, 'restarted a daemon that had failed')
    } catch (error) {
      const err = (error as Error).message
      if (this.#reported.get(daemon) !== err && !this.#signal.aborted) this.#log.error({ daemon, err }, 'cannot restart a daemon; retrying')
      this.#reported.set(daemon, err)
      // No other OSD may be there to report it, and the monitors would show it as up until its beacon is overdue.
      if (daemon.startsWith('osd.'))
        await markOsdDown(this.#cluster, daemon, { signal: this.#signal }).catch(
          logFailure(this.#log, `cannot mark ${daemon} down`, isInterruption, () => this.#signal.aborted),
        )
    }
    this.#restarting.delete(daemon)
  }

  /** Returns the daemons that should run and can. A daemon that was stopped, or has lost its disk, may have been purged or replaced. */
  readonly #wanted = (): string[] => {
    const { dir, layout } = this.#cluster
    const states = this.#cluster.daemons().filter(({ name, state }) => state !== 'stopped' || this.#restarting.has(name))
    return states.map(({ name }) => name).filter((name) => !name.startsWith('osd.') || isOsdPresent(dir, name, layout))
  }

  /** A comparison reads files and opens a connection, which an idle server avoids. */
  #mayKeysHaveChanged(): boolean {
    const records = this.#cluster.keyRecords
    return !records || records !== this.#compared?.records || records.entityChanges !== this.#compared.changes
  }

  async #checkKeys(): Promise<void> {
    if (this.#isCheckingKeys) return
    this.#isCheckingKeys = true
    // Without a monitor nothing is known, and a later check tries again.
    const { dir, keyRecords: records } = this.#cluster
    const compared = records && { records, changes: records.entityChanges }
    const compare = async (command: AdminCommand): Promise<Map<string, KeyProblem>> => {
      const found = await checkKeys(dir, this.#wanted, command)
      this.#compared = compared
      return found
    }
    const problems = await asAdmin(this.#cluster, { signal: this.#signal }, compare).catch(
      (error) =>
        logUnless(error, this.#log, 'cannot check the keys of the daemons', isInterruption, () => this.#signal.aborted) ??
        this.#keyProblems,
    )
    this.#isCheckingKeys = false
    if (this.#signal.aborted) return
    const before = this.#keyProblems
    this.#keyProblems = problems
    for (const [daemon, problem] of problems)
      if (before.get(daemon)?.kind !== problem.kind) this.#log.warn({ daemon }, describeOutage(problem))
    // A daemon's sessions keep the capabilities with which they began. The gateway reconnects by itself.
    for (const daemon of this.#wanted())
      if (before.has(daemon) && !problems.has(daemon) && !daemon.startsWith('rgw.') && !this.#restarting.has(daemon))
        void this.#restart(daemon)
    this.#publish()
  }
}
