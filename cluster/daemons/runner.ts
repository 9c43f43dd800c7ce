// The two ways a cluster's daemons run: each in a process of its own, or all inside this one.
import { setTimeout as sleep } from 'node:timers/promises'
import { SepiolaError } from '../../src/base/mod.ts'
import type { Env } from '../../src/env/mod.ts'
import type { S3EventListener } from '../../src/rgw/mod.ts'
import { writeFileDurably } from '../directory/files.ts'
import { type ClusterLayout, DASHBOARD, daemonsByPort, daemonsOf, parseDaemonId, paths } from '../directory/layout.ts'
import { disown, lostOwner } from '../directory/owner.ts'
import { type DaemonState, daemonState, isAlive, removePidFile, writePidFile } from '../directory/states.ts'
import { type FaultControl, type Faults, faultTexts, injectable, machineFaults, readFaults } from '../faults/injected.ts'
import { killable } from '../faults/killable.ts'
import { type Partition, type PartitionControl, partitionable, readPartition } from '../faults/partitions.ts'
import { isStoredFault, leftOf, readUses, stored, usesWith } from '../faults/s3-faults.ts'
import { signalDaemon, spawnDaemon, stopDaemon, waitForEnd } from './processes.ts'
import { type RunningDaemon, startDaemon } from './start.ts'

export interface Runner {
  /** The daemons are inside this process. */
  readonly isInline: boolean
  /** Resolves once it is ready. @param signal gives up, and ends what has been started. */
  start(name: string, signal?: AbortSignal): Promise<void>
  /** Ends it in order. */
  stop(name: string): Promise<void>
  /** Ends it at once, as kill -9 does. */
  kill(name: string, signal?: NodeJS.Signals): Promise<void>
  pause(name: string): Promise<void>
  resume(name: string): Promise<void>
  partition(partition: Partition): Promise<void>
  /** The partition in force. */
  partitioned(): Partition
  /** Replaces the faults of one daemon; {}: none. They outlive the daemon's process until they are cleared. */
  inject(name: string, faults: Faults): Promise<void>
  /** Of every daemon that has any. */
  faults(): Readonly<Record<string, Faults>>
  states(): DaemonState[]
}

const FAULTS_KNOWN_MS = 2000
/** Resolves when a gateway goes by the faults in force; one that is paused hears of them later. */
async function s3FaultsKnown(dir: string, name: string): Promise<void> {
  const wanted = (readFaults(paths.faults(dir))[name]?.s3 ?? []).filter(isStoredFault).map(({ id }) => id)
  for (const until = performance.now() + FAULTS_KNOWN_MS; performance.now() < until; await sleep(10)) {
    if (Object.keys(readUses(paths.faultUses(dir, name))).join() === wanted.join()) return
  }
}

export function processRunner(dir: string, layout: () => ClusterLayout): Runner {
  return {
    isInline: false,
    async start(name, signal): Promise<void> {
      const state = daemonState(dir, name)
      if (isAlive(state)) throw new SepiolaError('EEXIST', `${name} is already running (pid ${state.pid})`)
      await spawnDaemon(dir, name, signal)
    },
    stop: (name) => stopDaemon(dir, name),
    async kill(name, signal = 'SIGKILL'): Promise<void> {
      const pid = signalDaemon(dir, name, signal)
      if ((signal === 'SIGKILL' || signal === 'SIGTERM') && !(await waitForEnd(pid, 30_000))) {
        throw new SepiolaError('ETIMEDOUT', `${name} still runs after ${signal}`)
      }
    },
    async pause(name): Promise<void> {
      signalDaemon(dir, name, 'SIGSTOP')
    },
    async resume(name): Promise<void> {
      signalDaemon(dir, name, 'SIGCONT')
    },
    async partition(partition): Promise<void> {
      writeFileDurably(paths.partition(dir), JSON.stringify(partition))
      for (const { name } of daemonsOf(layout())) if (isAlive(daemonState(dir, name))) signalDaemon(dir, name, 'SIGUSR2')
    },
    partitioned: () => readPartition(paths.partition(dir)),
    async inject(name, faults): Promise<void> {
      const all: Record<string, Faults> = { ...readFaults(paths.faults(dir)), [name]: faults }
      const entries = (daemon: string, own: Faults): unknown[] => [
        ...machineFaults(own),
        // What is injected counts from now on; what others have goes on.
        ...(own.s3 ?? []).map((fault) => (daemon !== name && isStoredFault(fault) ? fault : stored(fault))),
      ]
      const texts = Object.entries(all).flatMap(([daemon, own]) => (faultTexts(own).length > 0 ? [[daemon, entries(daemon, own)]] : []))
      writeFileDurably(paths.faults(dir), JSON.stringify(Object.fromEntries(texts)))
      if (!isAlive(daemonState(dir, name))) return
      signalDaemon(dir, name, 'SIGUSR2')
      if (name.startsWith('rgw.')) await s3FaultsKnown(dir, name)
    },
    faults() {
      const left = ([daemon, faults]: [string, Faults]): [string, Faults] => {
        if (!faults.s3) return [daemon, faults]
        const uses = readUses(paths.faultUses(dir, daemon))
        return [daemon, { ...faults, s3: leftOf(faults.s3, uses) }]
      }
      const all = Object.entries(readFaults(paths.faults(dir))).map(left)
      return Object.fromEntries(all.filter(([, faults]) => faultTexts(faults).length > 0))
    },
    states: () => daemonsOf(layout()).map(({ name }) => daemonState(dir, name)),
  }
}

interface InlineDaemon {
  readonly running: RunningDaemon
  readonly life: ReturnType<typeof killable>
  readonly control: PartitionControl
  readonly injected: FaultControl
  paused: boolean
}

/** What daemons inside this process tell whoever has started them. */
export interface InlineListeners {
  onFatal(name: string, error: Error): void
  readonly onS3Event?: S3EventListener | undefined
}

export function inlineRunner(env: Env, dir: string, layout: () => ClusterLayout, listeners: InlineListeners): Runner {
  const daemons = new Map<string, InlineDaemon>()
  /** How those ended that could not go on. */
  const failed = new Map<string, string>()
  let partition: Partition = []
  const faults = new Map<string, Faults>()
  const held = (name: string): InlineDaemon => {
    const daemon = daemons.get(name)
    if (!daemon) throw new SepiolaError('ESHUTDOWN', `${name} is not running`)
    return daemon
  }
  /** Those with a number of times count down here, so that they outlive the gateway as the others do. */
  const setS3Faults = (name: string, { setS3Faults: set }: RunningDaemon): void => {
    set?.(faults.get(name)?.s3 ?? [], (used) => {
      const { s3 = [], ...others } = faults.get(name) ?? {}
      faults.set(name, { ...others, s3: leftOf(s3, usesWith({}, s3, used)) })
    })
  }
  return {
    isInline: true,
    async start(name, signal): Promise<void> {
      if (daemons.has(name)) throw new SepiolaError('EEXIST', `${name} is already running`)
      failed.delete(name)
      const life = killable(env)
      const injected = injectable(life.env, name)
      injected.set(faults.get(name) ?? {})
      const control = partitionable(injected.env, name, (to) => daemonsByPort(layout()).get(to.port))
      control.set(partition)
      const onFatal = (error: Error): void => {
        failed.set(name, `ended: ${error.message}`)
        daemons.delete(name)
        void life.kill()
        listeners.onFatal(name, error)
      }
      const daemonEnv = { ...injected.env, network: control.network }
      const starting = startDaemon(daemonEnv, dir, layout(), parseDaemonId(name), onFatal, listeners.onS3Event, signal)
      const running = await unlessGivenUp(name, starting, signal).catch(async (error: Error) => {
        failed.set(name, `could not start: ${error.message}`)
        await life.kill()
        throw error
      })
      setS3Faults(name, running)
      daemons.set(name, { running, life, control, injected, paused: false })
      writePidFile(dir, name, true)
    },
    async stop(name): Promise<void> {
      const daemon = daemons.get(name)
      failed.delete(name)
      if (!daemon) return
      if (daemon.paused) daemon.life.setPaused(false)
      daemons.delete(name)
      await daemon.running.stop()
      await daemon.life.kill()
      removePidFile(dir, name)
    },
    async kill(name, signal = 'SIGKILL'): Promise<void> {
      if (signal !== 'SIGKILL' && signal !== 'SIGTERM')
        throw new SepiolaError('EINVAL', `a daemon inside this process takes SIGKILL or SIGTERM, not ${signal}`)
      const daemon = held(name)
      if (signal === 'SIGTERM') return this.stop(name)
      daemons.delete(name)
      await daemon.running.abandon?.()
      await daemon.life.kill()
      removePidFile(dir, name)
    },
    async pause(name): Promise<void> {
      const daemon = held(name)
      daemon.paused = true
      daemon.life.setPaused(true)
    },
    async resume(name): Promise<void> {
      const daemon = held(name)
      daemon.paused = false
      daemon.life.setPaused(false)
    },
    async partition(next): Promise<void> {
      partition = next
      for (const { control } of daemons.values()) control.set(partition)
    },
    partitioned: () => partition,
    async inject(name, next): Promise<void> {
      if (faultTexts(next).length > 0) faults.set(name, next.s3 ? { ...next, s3: next.s3.map(stored) } : next)
      else faults.delete(name)
      const daemon = daemons.get(name)
      daemon?.injected.set(next)
      if (daemon) setS3Faults(name, daemon.running)
    },
    faults: () => Object.fromEntries([...faults].filter(([, own]) => faultTexts(own).length > 0)),
    states: () =>
      daemonsOf(layout()).map(({ name }) => {
        const daemon = daemons.get(name)
        const ended = failed.get(name)
        if (daemon) return { name, pid: process.pid, state: daemon.paused ? 'paused' : 'running' }
        return { name, pid: undefined, ...(ended === undefined ? { state: 'stopped' } : { state: 'dead', ended }) }
      }),
  }
}

function unlessGivenUp<T>(name: string, starting: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  return new Promise((resolve, reject) => {
    const giveUp = (): void => reject(new SepiolaError('ECANCELED', `${name} was given up while it started`))
    if (signal?.aborted) giveUp()
    signal?.addEventListener('abort', giveUp, { once: true })
    starting.then(resolve, reject).finally(() => signal?.removeEventListener('abort', giveUp))
  })
}

/** The dashboard's process, gateways and metadata servers first, so that they finish with the cluster still there; monitors last. */
export async function stopAll(layout: ClusterLayout, runner: Runner): Promise<void> {
  await runner.stop(DASHBOARD)
  const daemons = daemonsOf(layout)
  for (const kinds of [['rgw', 'mds'], ['osd'], ['mon']]) {
    await Promise.all(daemons.filter((d) => kinds.includes(d.kind)).map(({ name }) => runner.stop(name)))
  }
}

/** Daemons whose program is gone are about to end: helps them along, so that others can take their place. */
export async function endAbandoned(dir: string, layout: ClusterLayout): Promise<void> {
  if (!lostOwner(dir)) return
  await stopAll(
    layout,
    processRunner(dir, () => layout),
  )
  disown(dir)
}
