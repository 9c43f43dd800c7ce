// Runs the daemons of a cluster inside this process.
import { AsyncLocalStorage } from 'node:async_hooks'
import { setImmediate } from 'node:timers'
import { causesOf } from '../../src/base/causes.ts'
import { logFailure, logUnless, processLog, reportedElsewhere, SepiolaError } from '../../src/base/mod.ts'
import { daemonState, deadState, removePidFile, writePidFile } from '../../src/datadir/daemon-state.ts'
import type { Exit } from '../../src/datadir/exit-cause.ts'
import { BACKUP, type ClusterLayout, type DaemonKind, daemonsOf, parseDaemonId, paths } from '../../src/datadir/layout.ts'
import { type Env, type Kv, LocalNetwork, type Network } from '../../src/env/mod.ts'
import { type HeldLock, takeLock } from '../../src/env/node/mod.ts'
import type { DiskImage } from '../../src/store/mod.ts'
import { type Faults, faultTexts } from '../faults/injected.ts'
import { type Links, WHOLE_LINKS } from '../faults/links.ts'
import { remainingFaults, stored, usesWith } from '../faults/s3-faults.ts'
import { type HostedDaemon, type Hosting, hostDaemon, unlessAborted } from './hosted.ts'
import { stopDaemon } from './processes.ts'
import { completeRunner, type Runner } from './runner.ts'
import type { DaemonInternals } from './running-daemon.ts'
import { noteFailure } from './server-notice.ts'
import type { InlineParts } from './start.ts'
import type { ThreadSettings } from './thread/protocol.ts'

/** One daemon's share of the lock. */
interface LockShare {
  /** @throws SepiolaError EBUSY if another program runs daemons of the directory. The share must be released even then. */
  readonly held: Promise<unknown>
  release(): Promise<void>
}

/**
 * The lock that shows other processes that the daemons inside this process are running. They share one lock, held from the first start to
 * the last stop.
 */
class InlineLock {
  readonly #dir: string
  readonly #shares = new Set<LockShare>()
  #lock: Promise<HeldLock> | undefined
  #released: Promise<unknown> = Promise.resolve()

  constructor(dir: string) {
    this.#dir = dir
  }

  share(): LockShare {
    this.#lock ??= this.#released.then(() => takeLock(paths.inlineLock(this.#dir)))
    const held = this.#lock
    const release = async (): Promise<void> => {
      if (!this.#shares.delete(share) || this.#shares.size > 0) return
      this.#lock = undefined
      this.#released = held
        .then((lock) => lock.release(), reportedElsewhere)
        .catch(logFailure(processLog, 'cannot release the lock of the daemons'))
      await this.#released
    }
    const share = { held, release }
    this.#shares.add(share)
    return share
  }
}

interface InlineDaemon {
  readonly hosted: HostedDaemon
  readonly share: LockShare
  paused: boolean
}

/** Callbacks through which in-process daemons notify the program that started them. */
export interface InlineListeners extends Pick<InlineParts, 'onEvent' | 'onRequest' | 'beforeRequest'> {
  onFatal(name: string, error: Error): void
}

export interface InlineSettings {
  /** A server's notice (server-notice.ts). */
  readonly notice?: SharedArrayBuffer | undefined
  /** If set, each gateway can run on several threads, without the listeners and with the machine's clock. */
  readonly gatewayThreads?: ThreadSettings | undefined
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
function sharedNetwork(network: Network): LocalNetwork {
  const inOwnContext = AsyncLocalStorage.snapshot()
  return new LocalNetwork(network, (callback) => void setImmediate(inOwnContext, callback))
}

export function inlineRunner(
  envOf: (kind: DaemonKind) => Env,
  dir: string,
  layout: () => ClusterLayout,
  listeners: InlineListeners,
  { notice, gatewayThreads }: InlineSettings,
): InlineRunner {
  const daemons = new Map<string, InlineDaemon>()
  /** The exit causes of daemons that failed, by name. */
  const failed = new Map<string, Exit>()
  let links = WHOLE_LINKS
  const faults = new Map<string, Faults>()
  const stores = new Map<string, Kv>()
  const leftLoans: Record<string, InlineParts['leftLoans']> = {}
  let firstData = new Map<string, { readonly image: DiskImage }>()
  const lock = new InlineLock(dir)
  const network = sharedNetwork(envOf('mon').network)
  const held = (name: string): InlineDaemon => {
    const daemon = daemons.get(name)
    if (!daemon) throw new SepiolaError('ESHUTDOWN', `${name} is not running`)
    return daemon
  }
  const fail = (name: string, how: string, error: Error): void => {
    failed.set(name, { text: `${how}: ${error.message}`, causes: causesOf(error) })
    if (notice) noteFailure(notice)
  }
  const unregister = async (name: string, share: LockShare): Promise<void> => {
    try {
      removePidFile(dir, name)
    } finally {
      await share.release()
    }
  }
  const hostingOf = (name: string, share: LockShare, signal: AbortSignal | undefined): Hosting => ({
    name,
    dir,
    layout,
    faults: faults.get(name) ?? {},
    links,
    notice,
    signal,
    onFatal(error, ended): void {
      fail(name, 'exited', error)
      daemons.delete(name)
      try {
        removePidFile(dir, name)
      } catch (cause) {
        // The folder may be the reason for the exit, which the listeners must still learn of.
        logUnless(cause, processLog, `cannot clean up after ${name}`)
      }
      void ended.then(share.release)
      listeners.onFatal(name, error)
    },
    // `times` is counted down here, so that the remaining count survives a restart of the gateway.
    onS3Fault(used): void {
      const { s3 = [], ...others } = faults.get(name) ?? {}
      faults.set(name, { ...others, s3: remainingFaults(s3, usesWith({}, s3, used)) })
    },
  })
  const host = async (hosting: Hosting): Promise<HostedDaemon> => {
    const { name } = hosting
    const { kind } = parseDaemonId(name)
    const env = envOf(kind)
    if (kind === 'rgw' && gatewayThreads)
      return (await import('./thread/host.ts')).ThreadedGateway.start({ ...gatewayThreads, network, env }, hosting)
    const open: Env['kv']['open'] = async (path, options) => {
      const kv = await env.kv.open(path, options)
      stores.set(name, kv)
      return kv
    }
    const { onEvent, onRequest, beforeRequest } = listeners
    const image = firstData.get(name)?.image
    firstData.delete(name)
    leftLoans[name] ??= []
    return hostDaemon({ ...env, network, kv: { open } }, hosting, { onEvent, onRequest, beforeRequest, image, leftLoans: leftLoans[name] })
  }
  const setPaused = async (name: string, isPaused: boolean): Promise<void> => {
    const daemon = held(name)
    daemon.paused = isPaused
    await daemon.hosted.setPaused(isPaused)
  }
  const setLinks = async (next: Links): Promise<void> => {
    links = next
    await Promise.all([...daemons.values()].map(({ hosted }) => hosted.setLinks(next)))
  }
  return completeRunner<InlineRunner>({
    isInline: true,
    async start(name, signal): Promise<void> {
      if (daemons.has(name)) throw new SepiolaError('EEXIST', `${name} is already running`)
      failed.delete(name)
      const share = lock.share()
      const hosting = hostingOf(name, share, signal)
      const starting = unlessAborted(name, share.held, signal).then(() => host(hosting))
      const hosted = await starting.catch(async (error: Error) => {
        fail(name, 'could not start', error)
        await share.release()
        throw error
      })
      daemons.set(name, { hosted, share, paused: false })
      writePidFile(dir, name, { ready: true, lock: 'inline' })
      // The faults and the links may have changed during the start.
      await Promise.all([hosted.setFaults(faults.get(name) ?? {}), hosted.setLinks(links)])
    },
    async stop(name): Promise<void> {
      if (name === BACKUP && daemonState(dir, name).pid !== undefined) return stopDaemon(dir, name)
      const daemon = daemons.get(name)
      failed.delete(name)
      if (!daemon) return
      daemons.delete(name)
      await daemon.hosted.stop()
      await unregister(name, daemon.share)
    },
    async kill(name, signal = 'SIGKILL'): Promise<void> {
      if (signal !== 'SIGKILL' && signal !== 'SIGTERM')
        throw new SepiolaError('EINVAL', `cannot send ${signal} to an in-process daemon: use SIGKILL or SIGTERM`)
      const daemon = held(name)
      if (signal === 'SIGTERM') return this.stop(name)
      daemons.delete(name)
      await daemon.hosted.kill()
      await unregister(name, daemon.share)
    },
    pause: (name) => setPaused(name, true),
    resume: (name) => setPaused(name, false),
    partition: (partition) => setLinks({ ...links, partition }),
    setCuts: (cuts) => setLinks({ ...links, cuts }),
    cuts: () => links.cuts,
    async spaceViews() {
      const osds = [...daemons].filter(([, { hosted, paused }]) => hosted.inside.spaceView && !paused)
      return new Map(await Promise.all(osds.map(async ([name, { hosted }]) => [name, await hosted.inside.spaceView?.()] as const)))
    },
    insides: () => new Map([...daemons].map(([name, { hosted }]) => [name, hosted.inside])),
    kvOf: (monitor) => (daemons.has(monitor) ? stores.get(monitor) : undefined),
    startFrom(osds): void {
      firstData = new Map(osds)
    },
    partitioned: () => links.partition,
    async inject(name, next): Promise<void> {
      if (faultTexts(next).length > 0) faults.set(name, next.s3 ? { ...next, s3: next.s3.map(stored) } : next)
      else faults.delete(name)
      await daemons.get(name)?.hosted.setFaults(faults.get(name) ?? {})
    },
    faults: () => Object.fromEntries([...faults].filter(([, own]) => faultTexts(own).length > 0)),
    states: () =>
      daemonsOf(layout()).map(({ name }) => {
        const daemon = daemons.get(name)
        const exit = failed.get(name)
        if (daemon) return { name, pid: process.pid, state: daemon.paused ? 'paused' : 'running' }
        return exit ? deadState(name, exit) : { name, pid: undefined, state: 'stopped' }
      }),
  })
}
