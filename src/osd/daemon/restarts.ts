// Restarts an OSD within its process, after a failure that opening the store again resolves. To its peers and its store this looks like a
// crash, and the store replays its log.
// - The file system can fill up under writes that were already admitted, for example because another program took the space. The store
//   cannot skip a transaction, and waiting would block the deletions queued after it. The new instance rejects writes until there is space.
// - LevelDB's files can be repaired only while the store is closed.

import { sleep } from '../../env/mod.ts'
import { isOutOfSpace, isResolvedByReopening } from '../../store/mod.ts'
import type { Osd, StartOsdOptions } from './start-options.ts'

const RETRY_MS = 1000

/** @param start starts one instance of the OSD. */
export async function startRestarting(options: StartOsdOptions, start: (options: StartOsdOptions) => Promise<Osd>): Promise<Osd> {
  const { env, log } = options
  let { secret, monHosts } = options
  let current: Osd
  let restarting: Promise<void> | undefined
  const stopping = new AbortController()
  let lastRestartMs = Number.NEGATIVE_INFINITY

  const startInstance = async (port: number): Promise<Osd> => {
    // A failure during startup is handled after startup has finished.
    let failure: Error | undefined
    let onFailure = (error: Error): void => void (failure = error)
    const instance = await start({ ...options, secret, monHosts, port, onFatal: (error) => onFailure(error) })
    if (failure) {
      await instance.stop()
      throw failure
    }
    onFailure = onFatal
    return instance
  }
  const onFatal = (error: Error): void => {
    if (!isResolvedByReopening(error)) options.onFatal?.(error)
    else if (!stopping.signal.aborted) restarting = restart(error).catch((cause) => options.onFatal?.(cause as Error))
  }
  const pause = (): Promise<void> => sleep(env.timers, Math.max(0, lastRestartMs + RETRY_MS - env.clock.monotonic()), stopping.signal)
  const restart = async (cause: Error): Promise<void> => {
    const why = isOutOfSpace(cause)
      ? 'the file system is full; the OSD is restarting and will reject writes until space is available'
      : 'the OSD is restarting to repair its store'
    log.warn({ path: options.dataDir }, why)
    monHosts = current.monClient.monHosts
    await current.stop()
    for (await pause(); !stopping.signal.aborted; await pause()) {
      lastRestartMs = env.clock.monotonic()
      try {
        current = await startInstance(current.addr.port)
        restarting = undefined
        return
      } catch (error) {
        if (!isResolvedByReopening(error)) throw error
      }
    }
  }

  current = await startInstance(options.port ?? 0)
  return {
    id: options.id,
    get addr() {
      return current.addr
    },
    get state() {
      return restarting && !stopping.signal.aborted ? 'preboot' : current.state
    },
    get daemon() {
      return current.daemon
    },
    get store() {
      return current.store
    },
    get monClient() {
      return current.monClient
    },
    dump: () => current.dump(),
    useSecret(newSecret) {
      secret = newSecret
      current.useSecret(newSecret)
    },
    async stop() {
      stopping.abort()
      await restarting
      if (restarting) return
      // The final checkpoint may fail for lack of space. Every acknowledged write is already in the log.
      await current.stop().catch((error) => {
        if (!isResolvedByReopening(error)) throw error
      })
    },
  }
}
