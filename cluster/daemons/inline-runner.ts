// Runs the daemons of a cluster inside this process.
import { AsyncLocalStorage } from 'node:async_hooks'
import { setImmediate } from 'node:timers'
import { hostPort, SepiolaError } from '../../src/base/mod.ts'
import { removePidFile, writePidFile } from '../../src/datadir/daemon-state.ts'
import { type ClusterLayout, type DaemonKind, daemonsByAddress, daemonsOf, parseDaemonId } from '../../src/datadir/layout.ts'
import { type Env, type Kv, type Network, withLocalConnections } from '../../src/env/mod.ts'
import type { DiskImage } from '../../src/store/mod.ts'
import { type FaultControl, type Faults, faultTexts, injectable } from '../faults/injected.ts'
import { killable } from '../faults/killable.ts'
import { type Partition, type PartitionControl, partitionable } from '../faults/partitions.ts'
import { remainingFaults, stored, usesWith } from '../faults/s3-faults.ts'
import { InlineLock, type LockShare } from './inline-lock.ts'
import type { Runner } from './runner.ts'
import { type DaemonInternals, type InlineParts, type RunningDaemon, startDaemon } from './start.ts'

interface InlineDaemon {
  readonly running: RunningDaemon
  readonly life: ReturnType<typeof killable>
  readonly control: PartitionControl
  readonly injected: FaultControl
  readonly share: LockShare
  paused: boolean
}

/** Callbacks through which in-process daemons notify the program that started them. */
export interface InlineListeners extends Pick<InlineParts, 'onEvent' | 'beforeRequest'> {
  onFatal(name: string, error: Error): void
}

export interface InlineRunner extends Runner {
  /** Returns the internals of the running daemons, by name. */
  insides(): ReadonlyMap<string, DaemonInternals>
  /** Returns the store of a running monitor. It is readable even while the monitor is paused or has disk faults. */
  kvOf(monitor: string): Kv | undefined
  /** Sets the data with which these OSDs start the next time. */
  startFrom(osds: ReadonlyMap<string, { readonly image: DiskImage }>): void
}
export const isInlineRunner = (runner: Runner): runner is InlineRunner => runner.isInline

/** As with a socket, the receiver of a local message does not inherit the sender's asynchronous context, which holds its trace. */
function sharedNetwork(network: Network): Network {
  const inOwnContext = AsyncLocalStorage.snapshot()
  return withLocalConnections(network, (callback) => void setImmediate(inOwnContext, callback))
}

export function inlineRunner(
  envOf: (kind: DaemonKind) => Env,
  dir: string,
  layout: () => ClusterLayout,
  listeners: InlineListeners,
): InlineRunner {
  const daemons = new Map<string, InlineDaemon>()
  /** The exit causes of daemons that failed, by name. */
  const failed = new Map<string, string>()
  let partition: Partition = []
  const faults = new Map<string, Faults>()
  const stores = new Map<string, Kv>()
  let firstData = new Map<string, { readonly image: DiskImage }>()
  const lock = new InlineLock(dir)
  const network = sharedNetwork(envOf('mon').network)
  const held = (name: string): InlineDaemon => {
    const daemon = daemons.get(name)
    if (!daemon) throw new SepiolaError('ESHUTDOWN', `${name} is not running`)
    return daemon
  }
  /** Passes the S3 faults to a gateway. `times` is counted down here, so that the remaining count survives a restart of the gateway. */
  const setS3Faults = (name: string, { setS3Faults: set }: RunningDaemon): void => {
    set?.(faults.get(name)?.s3 ?? [], (used) => {
      const { s3 = [], ...others } = faults.get(name) ?? {}
      faults.set(name, { ...others, s3: remainingFaults(s3, usesWith({}, s3, used)) })
    })
  }
  return {
    isInline: true,
    async start(name, signal): Promise<void> {
      if (daemons.has(name)) throw new SepiolaError('EEXIST', `${name} is already running`)
      failed.delete(name)
      const id = parseDaemonId(name)
      const env = envOf(id.kind)
      const open: Env['kv']['open'] = async (path, options) => {
        const kv = await env.kv.open(path, options)
        stores.set(name, kv)
        return kv
      }
      const life = killable({ ...env, network, kv: { open } })
      const injected = injectable(life.env, name)
      injected.set(faults.get(name) ?? {})
      const control = partitionable(injected.env, name, (to) => daemonsByAddress(layout()).get(hostPort(to)))
      control.set(partition)
      const share = lock.share()
      const onFatal = (error: Error): void => {
        failed.set(name, `exited: ${error.message}`)
        daemons.delete(name)
        removePidFile(dir, name)
        void life.kill().then(share.release)
        listeners.onFatal(name, error)
      }
      const daemonEnv = { ...injected.env, network: control.network }
      const { onEvent, beforeRequest } = listeners
      const parts = { onEvent, beforeRequest, givenUp: signal, image: firstData.get(name)?.image }
      firstData.delete(name)
      const starting = share.held.then(() => startDaemon(daemonEnv, dir, layout(), id, onFatal, parts))
      const running = await unlessAborted(name, starting, signal).catch(async (error: Error) => {
        failed.set(name, `could not start: ${error.message}`)
        await life.kill()
        await share.release()
        throw error
      })
      setS3Faults(name, running)
      daemons.set(name, { running, life, control, injected, share, paused: false })
      writePidFile(dir, name, { ready: true, lock: 'inline' })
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
      await daemon.share.release()
    },
    async kill(name, signal = 'SIGKILL'): Promise<void> {
      if (signal !== 'SIGKILL' && signal !== 'SIGTERM')
        throw new SepiolaError('EINVAL', `cannot send ${signal} to an in-process daemon: use SIGKILL or SIGTERM`)
      const daemon = held(name)
      if (signal === 'SIGTERM') return this.stop(name)
      daemons.delete(name)
      await Promise.all([daemon.running.abandon?.(), daemon.life.kill()])
      removePidFile(dir, name)
      await daemon.share.release()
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
    insides: () => new Map([...daemons].map(([name, { running }]) => [name, running.inside])),
    kvOf: (monitor) => (daemons.has(monitor) ? stores.get(monitor) : undefined),
    startFrom(osds): void {
      firstData = new Map(osds)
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

function unlessAborted<T>(name: string, starting: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  return new Promise((resolve, reject) => {
    const giveUp = (): void => reject(new SepiolaError('ECANCELED', `the start of ${name} was cancelled`))
    if (signal?.aborted) giveUp()
    signal?.addEventListener('abort', giveUp, { once: true })
    starting.then(resolve, reject).finally(() => signal?.removeEventListener('abort', giveUp))
  })
}
