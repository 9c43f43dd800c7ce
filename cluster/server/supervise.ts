// What a server adds to the supervisor: it compares the daemons' keys with the monitors', and tells the gateway why a daemon is not working.

import { causesOf, type KeyProblem, type Outage } from '../../src/base/causes.ts'
import type { AdminCommand } from '../../src/base/commands/ask.ts'
import { describeOutage } from '../../src/base/describe-outage.ts'
import { isInterruption, type Logger, logFailure, logUnless, SepiolaError } from '../../src/base/mod.ts'
import type { DaemonState } from '../../src/datadir/daemon-state.ts'
import { isOsdPresent } from '../../src/datadir/disks.ts'
import { movedText } from '../../src/datadir/owner-process.ts'
import type { Cluster } from '../cluster.ts'
import { restingTest } from '../daemons/resting.ts'
import { writeNotice } from '../daemons/server-notice.ts'
import { Supervisor } from '../daemons/supervisor.ts'
import { asAdmin, markOsdDown } from './as-admin.ts'
import { checkKeys } from './keys.ts'

/** The number of checks between two comparisons of the keys, while nothing is wrong. */
const KEYS_EVERY_CHECKS = 30
/** A failure is forgotten when its daemon has run for this many checks. A daemon that keeps failing runs briefly after each restart. */
const STABLE_CHECKS = 3

/** Runs until the signal aborts. @throws SepiolaError ENOENT if the data directory is moved or removed. */
export async function superviseServer(cluster: Cluster, log: Logger, notice: SharedArrayBuffer, signal: AbortSignal): Promise<void> {
  const { supervisor } = new ServerChecks(cluster, log, notice, signal)
  if ((await supervisor.run(signal)) === 'moved') throw new SepiolaError('ENOENT', movedText(cluster.dir))
}

class ServerChecks {
  readonly supervisor: Supervisor
  readonly #cluster: Cluster
  readonly #log: Logger
  readonly #notice: SharedArrayBuffer
  readonly #signal: AbortSignal
  /** The last failure of each daemon, and the check that saw it. */
  readonly #failures = new Map<string, { readonly outage: Outage; readonly check: number }>()
  #keyProblems = new Map<string, KeyProblem>()
  #isCheckingKeys = false
  /** The monitor's records at the last complete comparison of the keys. */
  #compared: { readonly records: object; readonly changes: number } | undefined
  /** The number of the current check. */
  #check = -1

  constructor(cluster: Cluster, log: Logger, notice: SharedArrayBuffer, signal: AbortSignal) {
    this.#cluster = cluster
    this.#log = log
    this.#notice = notice
    this.#signal = signal
    this.supervisor = new Supervisor({
      dir: cluster.dir,
      states: () => cluster.daemons(),
      outlivesDaemons: true,
      isResting: restingTest(notice, { monotonic: () => performance.now() }),
      onRound: (states) => this.#onRound(states),
      restarts: {
        delay: { firstMs: 0, maxMs: 0 },
        failsSilently: false,
        start: (daemon) => this.#start(daemon),
        holdsBack: (daemon) => this.#keyProblems.has(daemon) && !this.#areKeysDue,
        onStarted: (daemon) => log.warn({ daemon }, 'restarted a daemon that had failed'),
        onFailure: (daemon, err, isNew) => this.#onFailure(daemon, err, isNew),
      },
    })
  }

  get #areKeysDue(): boolean {
    return this.#check % KEYS_EVERY_CHECKS === 0
  }

  #onRound(states: readonly DaemonState[]): void {
    this.#check++
    this.#noteFailures(states)
    if ((this.#areKeysDue && this.#mayKeysHaveChanged()) || this.#failures.size + this.#keyProblems.size > 0) void this.#checkKeys()
    this.#publish()
  }

  #noteFailures(states: readonly DaemonState[]): void {
    for (const name of this.#failures.keys()) if (!states.some((one) => one.name === name)) this.#failures.delete(name)
    for (const daemon of states) {
      const { name, state, ended = '' } = daemon
      if (this.supervisor.isRestarting(name)) continue
      if (state === 'dead')
        this.#failures.set(name, { outage: { kind: 'daemon-failed', daemon: name, ended, causes: causesOf(daemon) }, check: this.#check })
      else if (this.#check - (this.#failures.get(name)?.check ?? 0) >= STABLE_CHECKS) this.#failures.delete(name)
    }
  }

  #publish(): void {
    const failures = [...this.#failures].flatMap(([name, { outage }]) => (this.#keyProblems.has(name) ? [] : outage))
    writeNotice(this.#notice, [...this.#keyProblems.values(), ...failures])
  }

  async #start(daemon: string): Promise<void> {
    await this.#cluster.stopDaemon(daemon)
    if (!this.#signal.aborted) await this.#cluster.start(daemon)
  }

  async #onFailure(daemon: string, err: string, isNew: boolean): Promise<void> {
    const signal = this.#signal
    if (isNew && !signal.aborted) this.#log.error({ daemon, err }, 'cannot restart a daemon; retrying')
    // The monitors cannot tell that it has exited if another program has taken its port.
    if (daemon.startsWith('osd.'))
      await markOsdDown(this.#cluster, daemon, { signal }).catch(
        logFailure(this.#log, `cannot mark ${daemon} down`, isInterruption, () => signal.aborted),
      )
  }

  /** Returns the daemons that should run and can. A daemon that was stopped, or has lost its disk, may have been purged or replaced. */
  readonly #wanted = (): string[] => {
    const { dir, layout } = this.#cluster
    const states = this.#cluster.daemons().filter(({ name, state }) => state !== 'stopped' || this.supervisor.isRestarting(name))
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
      if (before.has(daemon) && !problems.has(daemon) && !daemon.startsWith('rgw.')) this.supervisor.restart(daemon)
    this.#publish()
  }
}
