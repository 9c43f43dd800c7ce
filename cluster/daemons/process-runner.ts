// The Runner for daemons that each have their own process.

import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { type AbortOptions, logUnless, processLog, SepiolaError } from '../../src/base/mod.ts'
import { confirmedFaults, daemonState, isAlive, runsElsewhere } from '../../src/datadir/daemon-state.ts'
import { prepareForDaemons } from '../../src/datadir/directory-lock.ts'
import { logKillRequest } from '../../src/datadir/exit-cause.ts'
import { replaceFile, writeFileDurably } from '../../src/datadir/files.ts'
import { assertNotInUseElsewhere } from '../../src/datadir/in-use.ts'
import { type ClusterLayout, daemonsOf, paths } from '../../src/datadir/layout.ts'
import { controlUrlOf, disown, lostOwner } from '../../src/datadir/owner-process.ts'
import { freeSpaceToStart } from '../../src/datadir/reserves.ts'
import { createNodeEnv, removeFile, signalTaken, statusOf } from '../../src/env/node/mod.ts'
import { abortable } from '../abortable.ts'
import { type Faults, faultTexts, machineFaults, readFaults } from '../faults/injected.ts'
import { readCuts, readPartition } from '../faults/links.ts'
import { type FaultReceipt, readFaultFiles } from '../faults/run-files.ts'
import { isStoredFault, readUses, remainingFaults, stored } from '../faults/s3-faults.ts'
import { signalDaemon, spawnDaemon, stopDaemon, waitForExit } from './processes.ts'
import { completeRunner, type Runner, sharedPid, stopAll } from './runner.ts'

const EFFECT_MS_MAX = 30_000
/** The signals after which a daemon's process exits. */
const ENDING_SIGNALS: readonly string[] = ['SIGKILL', 'SIGTERM', 'SIGINT', 'SIGQUIT', 'SIGABRT', 'SIGSEGV']

const receiptOf = (dir: string, name: string) => confirmedFaults(dir, name) as FaultReceipt | undefined
/** Whether the daemon's process is alive and not paused. */
const isAwake = (dir: string, name: string): boolean => ['running', 'starting'].includes(daemonState(dir, name).state)

/** Waits for the effect of a signal. @param effect completes "NAME did not". @throws SepiolaError ETIMEDOUT. */
async function awaitEffect(dir: string, name: string, effect: string, hasEffect: () => boolean): Promise<void> {
  for (const until = performance.now() + EFFECT_MS_MAX; !hasEffect(); await sleep(2)) {
    if (performance.now() > until)
      throw new SepiolaError('ETIMEDOUT', `${name} did not ${effect} within ${EFFECT_MS_MAX} ms: see ${paths.log(dir, name)}`)
  }
}

/** Makes a daemon load the files of faults, if it is running. */
async function notify(dir: string, name: string): Promise<void> {
  try {
    if (isAlive(daemonState(dir, name))) await signalTaken(signalDaemon(dir, name, 'SIGUSR2'), 'SIGUSR2')
  } catch (error) {
    // It may have exited meanwhile.
    if (isAlive(daemonState(dir, name))) throw error
    logUnless(error, processLog, `cannot signal ${name}`, 'ESHUTDOWN')
  }
}

/** Waits until a daemon has applied the current faults. A paused daemon does so when it resumes, and an older release never confirms. */
function awaitReceipt(dir: string, name: string): Promise<void> {
  return awaitEffect(dir, name, 'apply the injected faults', () => {
    const receipt = receiptOf(dir, name)
    return !receipt || receipt.digest === readFaultFiles(dir).digest || !isAwake(dir, name)
  })
}

export function processRunner(dir: string, layout: () => ClusterLayout): Runner {
  const publish = async (concerns: (name: string) => boolean = () => true): Promise<void> => {
    const names = daemonsOf(layout()).map(({ name }) => name)
    await Promise.all(names.filter(concerns).map((name) => notify(dir, name).then(() => awaitReceipt(dir, name))))
  }
  const pause = async (name: string): Promise<void> => {
    assertApart()
    await signalTaken(signalDaemon(dir, name, 'SIGSTOP'), 'SIGSTOP')
    await awaitEffect(dir, name, 'pause', () => !isAwake(dir, name))
  }
  const resume = async (name: string): Promise<void> => {
    signalDaemon(dir, name, 'SIGCONT')
    await awaitEffect(dir, name, 'resume', () => daemonState(dir, name).state !== 'paused')
    if (receiptOf(dir, name)) await notify(dir, name).then(() => awaitReceipt(dir, name))
  }
  const states: Runner['states'] = () => daemonsOf(layout()).map(({ name }) => daemonState(dir, name))
  /** Daemons that share a process are embedded in a program, and a signal for one of them would hit that program. */
  const assertApart = (isInConsole = true): void => {
    const shared = sharedPid(states())
    if (shared === undefined) return
    if (controlUrlOf(dir) !== undefined)
      throw new SepiolaError(
        'EOPNOTSUPP',
        isInConsole
          ? `cannot inject faults into a server from the command line: start it with SEPIOLA_CONSOLE_FAULTS=on and use its dashboard, or run its daemons as separate processes with 'sepiola up'`
          : `cannot cut or heal a link in a server: run its daemons as separate processes with 'sepiola up'`,
      )
    throw new SepiolaError(
      'EOPNOTSUPP',
      `cannot inject faults: the daemons run inside another program (pid ${shared}). Start them as separate processes with 'sepiola up', 'sepiola test --processes' or { mode: 'processes' }`,
    )
  }
  return completeRunner<Runner>({
    isInline: false,
    async start(name, signal): Promise<void> {
      const state = daemonState(dir, name)
      if (state.isElsewhere) throw runsElsewhere(name)
      if (isAlive(state)) throw new SepiolaError('EEXIST', `${name} is already running (pid ${state.pid})`)
      await freeSpaceToStart(createNodeEnv().disk, dir)
      prepareForDaemons(dir)
      await spawnDaemon(dir, name, signal)
    },
    stop: (name) => stopDaemon(dir, name),
    async kill(name, signal = 'SIGKILL'): Promise<void> {
      assertApart()
      if (signal === 'SIGSTOP') return pause(name)
      if (signal === 'SIGCONT') return resume(name)
      const ends = ENDING_SIGNALS.includes(signal)
      // A paused process would not act on the signal.
      if (ends && signal !== 'SIGKILL' && daemonState(dir, name).state === 'paused') signalDaemon(dir, name, 'SIGCONT')
      if (ends && daemonState(dir, name).pid !== undefined) logKillRequest(dir, name, signal)
      const to = signalDaemon(dir, name, signal)
      if (ends && !(await waitForExit(to, EFFECT_MS_MAX))) {
        throw new SepiolaError('ETIMEDOUT', `${name} is still running 30 s after ${signal} was sent to process ${to.pid}`)
      }
      // Outside Linux, the wrapper shell may not have recorded this yet, and some systems have no such shell.
      if (signal === 'SIGKILL') replaceFile(paths.ended(dir, name), String(statusOf(signal)))
    },
    pause,
    resume,
    async partition(partition): Promise<void> {
      assertApart()
      writeFileDurably(paths.partition(dir), JSON.stringify(partition))
      await publish()
    },
    async setCuts(cuts): Promise<void> {
      assertApart(false)
      const old = states().find(({ name, state }) => state === 'running' && cuts.flat().includes(name) && !receiptOf(dir, name))
      if (old)
        throw new SepiolaError('EOPNOTSUPP', `${old.name} runs an earlier release, which cannot cut a link: restart it with this release`)
      // Older releases do not know the file, and would leave it behind.
      if (cuts.length === 0) removeFile(paths.cuts(dir))
      else writeFileDurably(paths.cuts(dir), JSON.stringify(cuts))
      await publish()
    },
    cuts: () => readCuts(paths.cuts(dir)),
    async spaceViews() {
      const { digest } = readFaultFiles(dir)
      const osds = states().filter(({ name, state }) => name.startsWith('osd.') && state === 'running' && receiptOf(dir, name))
      await Promise.all(osds.map(({ name }) => notify(dir, name)))
      const viewIn = (receipt: FaultReceipt | undefined) => (receipt?.digest === digest ? receipt.space : undefined)
      return new Map(osds.map(({ name }) => [name, viewIn(receiptOf(dir, name))]))
    },
    partitioned: () => readPartition(paths.partition(dir)),
    async inject(name, faults): Promise<void> {
      assertApart()
      const all: Record<string, Faults> = { ...readFaults(paths.faults(dir)), [name]: faults }
      const entries = (daemon: string, own: Faults): unknown[] => [
        ...machineFaults(own),
        // The use counts of the newly injected faults start from zero. Those of other daemons continue.
        ...(own.s3 ?? []).map((fault) => (daemon !== name && isStoredFault(fault) ? fault : stored(fault))),
      ]
      const texts = Object.entries(all).flatMap(([daemon, own]) => (faultTexts(own).length > 0 ? [[daemon, entries(daemon, own)]] : []))
      writeFileDurably(paths.faults(dir), JSON.stringify(Object.fromEntries(texts)))
      // The digest covers all daemons, so a concurrent call for another daemon waits for this change too.
      await publish((other) => other === name || receiptOf(dir, other) !== undefined)
    },
    faults() {
      const left = ([daemon, faults]: [string, Faults]): [string, Faults] => {
        if (!faults.s3) return [daemon, faults]
        const uses = readUses(paths.faultUses(dir, daemon))
        return [daemon, { ...faults, s3: remainingFaults(faults.s3, uses) }]
      }
      const all = Object.entries(readFaults(paths.faults(dir))).map(left)
      return Object.fromEntries(all.filter(([, faults]) => faultTexts(faults).length > 0))
    },
    states,
  })
}

/**
 * Stops daemons whose owning program has exited, so that new daemons can start without waiting for them to notice.
 * @throws SepiolaError EBUSY if they run in another container or on another machine.
 */
export function endAbandoned(dir: string, layout: ClusterLayout, options?: AbortOptions): Promise<void> {
  return abortable(options, async () => {
    await assertNotInUseElsewhere(dir, layout)
    if (!lostOwner(dir)) return
    await stopAll(
      layout,
      processRunner(dir, () => layout),
    )
    disown(dir)
  })
}
