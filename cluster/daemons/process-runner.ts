// The Runner for daemons that each have their own process.

import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { SepiolaError } from '../../src/base/mod.ts'
import { daemonState, isAlive, runsElsewhere } from '../../src/datadir/daemon-state.ts'
import { prepareForDaemons } from '../../src/datadir/directory-lock.ts'
import { replaceFile, writeFileDurably } from '../../src/datadir/files.ts'
import { assertNotInUseElsewhere } from '../../src/datadir/in-use.ts'
import { type ClusterLayout, daemonsOf, paths } from '../../src/datadir/layout.ts'
import { controlUrlOf, disown, lostOwner } from '../../src/datadir/owner-process.ts'
import { freeSpaceToStart } from '../../src/datadir/reserves.ts'
import { createNodeEnv, signalTaken, statusOf } from '../../src/env/node/mod.ts'
import { type Faults, faultTexts, machineFaults, readFaults } from '../faults/injected.ts'
import { readPartition } from '../faults/partitions.ts'
import { isStoredFault, readUses, remainingFaults, stored } from '../faults/s3-faults.ts'
import { signalDaemon, spawnDaemon, stopDaemon, waitForExit } from './processes.ts'
import { type Runner, sharedPid, stopAll } from './runner.ts'

const FAULTS_KNOWN_MS = 2000
/** Waits until a gateway has loaded the current faults. A paused gateway loads them later. */
async function s3FaultsKnown(dir: string, name: string): Promise<void> {
  const wanted = (readFaults(paths.faults(dir))[name]?.s3 ?? []).filter(isStoredFault).map(({ id }) => id)
  for (const until = performance.now() + FAULTS_KNOWN_MS; performance.now() < until; await sleep(10)) {
    if (Object.keys(readUses(paths.faultUses(dir, name))).join() === wanted.join()) return
  }
}

export function processRunner(dir: string, layout: () => ClusterLayout): Runner {
  const send = (name: string, signal: NodeJS.Signals): Promise<void> => signalTaken(signalDaemon(dir, name, signal), signal)
  const states: Runner['states'] = () => daemonsOf(layout()).map(({ name }) => daemonState(dir, name))
  /** Daemons that share a process are embedded in a program, and a signal for one of them would hit that program. */
  const assertApart = (): void => {
    const shared = sharedPid(states())
    if (shared === undefined) return
    if (controlUrlOf(dir) !== undefined)
      throw new SepiolaError(
        'EOPNOTSUPP',
        `cannot inject faults into a server from the command line: start it with SEPIOLA_CONSOLE_FAULTS=on and use its console, or run its daemons as separate processes with 'sepiola up'`,
      )
    throw new SepiolaError(
      'EOPNOTSUPP',
      `cannot inject faults: the daemons run inside another program (pid ${shared}). Start them as separate processes with 'sepiola up', 'sepiola test --processes' or { mode: 'processes' }`,
    )
  }
  return {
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
      const to = signalDaemon(dir, name, signal)
      if ((signal === 'SIGKILL' || signal === 'SIGTERM') && !(await waitForExit(to, 30_000))) {
        throw new SepiolaError('ETIMEDOUT', `${name} is still running 30 s after ${signal} was sent to process ${to.pid}`)
      }
      // Outside Linux, the wrapper shell may not have recorded this yet, and some systems have no such shell.
      if (signal === 'SIGKILL') replaceFile(paths.ended(dir, name), String(statusOf(signal)))
    },
    async pause(name): Promise<void> {
      assertApart()
      await send(name, 'SIGSTOP')
    },
    async resume(name): Promise<void> {
      signalDaemon(dir, name, 'SIGCONT')
    },
    async partition(partition): Promise<void> {
      assertApart()
      writeFileDurably(paths.partition(dir), JSON.stringify(partition))
      const alive = daemonsOf(layout()).filter(({ name }) => isAlive(daemonState(dir, name)))
      await Promise.all(alive.map(({ name }) => send(name, 'SIGUSR2')))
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
      if (!isAlive(daemonState(dir, name))) return
      await send(name, 'SIGUSR2')
      if (name.startsWith('rgw.')) await s3FaultsKnown(dir, name)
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
  }
}

/**
 * Stops daemons whose owning program has exited, so that new daemons can start without waiting for them to notice.
 * @throws SepiolaError EBUSY if they run in another container or on another machine.
 */
export async function endAbandoned(dir: string, layout: ClusterLayout): Promise<void> {
  await assertNotInUseElsewhere(dir, layout)
  if (!lostOwner(dir)) return
  await stopAll(
    layout,
    processRunner(dir, () => layout),
  )
  disown(dir)
}
