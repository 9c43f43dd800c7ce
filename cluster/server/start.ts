// A server: a durable cluster whose daemons share this process, which exists only to run them. One process starts several times faster
// than a process for each daemon, and uses less memory. docs/internals/messenger.md describes its threads.

import { availableParallelism } from 'node:os'
import { setTimeout } from 'node:timers'
import { findCause } from '../../src/base/causes.ts'
import { isExpected, isLoopback, type Logger, SepiolaError } from '../../src/base/mod.ts'
import { daemonState, isAlive } from '../../src/datadir/daemon-state.ts'
import { daemonsOf, hasCluster, hostOf, parseDaemonId, readLayout } from '../../src/datadir/layout.ts'
import { disown, own } from '../../src/datadir/owner-process.ts'
import { createReserve } from '../../src/datadir/reserves.ts'
import { isInImage } from '../../src/datadir/server-folder.ts'
import { arenaAllowance } from '../../src/env/node/disk/arena-allowance.ts'
import { limitYoungGeneration, postponeKeepingCode } from '../../src/env/node/heap.ts'
import { createNodeEnv, createPrivateFiles, hasSemiSpaceOption, shrinkAtRest } from '../../src/env/node/mod.ts'
import { canTransferSockets } from '../../src/env/node/socket-transfer.ts'
import { Cluster } from '../cluster.ts'
import type { ClusterOptions } from '../config/options.ts'
import { DEFAULT_PORT_BASE, freePorts } from '../config/ports.ts'
import { followingEnv } from '../daemons/following-env.ts'
import { stopDaemon } from '../daemons/processes.ts'
import { logUnhandledRejections } from '../daemons/rejections.ts'
import { newNotice } from '../daemons/server-notice.ts'
import { sharesMainThread } from '../daemons/thread/protocol.ts'
import { canUseThreads, memoryPlanOf } from '../memory/plan.ts'
import { limitBuffers, tuneHeap } from '../memory/tune.ts'
import type { Profile } from '../profile.ts'
import { serveCommands } from './commands.ts'
import { serverPolicy } from './start-policy.ts'
import { superviseServer } from './supervise.ts'

export interface Server extends AsyncDisposable {
  readonly cluster: Cluster
  /** Restarts daemons that fail, until the signal aborts. @throws SepiolaError ENOENT if the data directory is moved or removed. */
  supervise(signal: AbortSignal): Promise<void>
}

/** V8 flags stop the caching of compiled code, so they are set after startup. */
const TUNE_AFTER_MS = 1500

const PORT_ATTEMPTS = 3

const SERVER_PROFILE: Profile = {
  choosePolicy: serverPolicy,
  createEnv: followingEnv,
  // A server prints its gateway's warnings itself.
  awaitsSetup: false,
  discardsDamagedSettings: true,
  reportsUpgrade: true,
  // An open connection is pinged, and keeps the service secrets rotating, so an idle server has none.
  adminKeptMs: 10_000,
}

/** A server on loopback takes free ports, so that several can run. When it leaves loopback, it takes the ports that a firewall allows. */
function defaultPortBase({ dir, host = '127.0.0.1' }: ClusterOptions & { readonly dir: string }): number {
  const isFixed = hasCluster(dir) ? !isLoopback(host) && isLoopback(hostOf(readLayout(dir))) : !isLoopback(host) || isInImage(process.env)
  return isFixed ? DEFAULT_PORT_BASE : 0
}

/** The user did not choose the daemons' ports, so they move if one is taken or reserved. Other machines depend on them, though. */
async function startOnFreePorts(profile: Profile, options: ClusterOptions & { readonly dir: string }): Promise<Cluster> {
  for (let attempt = 0, portBase = options.portBase ?? defaultPortBase(options); ; attempt++) {
    try {
      return await Cluster.startAs(profile, { ...options, portBase })
    } catch (error) {
      const isTaken = isExpected(error, 'EBUSY', 'EACCES') && findCause(error, 'unusable-value')?.flag === '--port-base'
      if (
        !isTaken ||
        attempt === PORT_ATTEMPTS ||
        options.portBase ||
        options.machine ||
        !hasCluster(options.dir) ||
        readLayout(options.dir).machine
      )
        throw error
      portBase = (await freePorts('127.0.0.1', 1))[0] as number
    }
  }
}

/**
 * Starts the daemons, and resolves when the monitors accept commands, even if no data can be served. Disposing of the result stops them.
 * @throws SepiolaError as `Cluster.start` does, or EIO if the gateway cannot listen.
 */
export async function startServer(
  options: ClusterOptions & { readonly dir: string; readonly log: Logger },
  { authorities, gatewayThreads }: { readonly authorities: readonly string[]; readonly gatewayThreads?: number | undefined },
): Promise<Server> {
  const { dir, log } = options
  createPrivateFiles()
  postponeKeepingCode()
  logUnhandledRejections(log)
  const notice = newNotice()
  const hasThreads = canUseThreads()
  const cores = hasThreads && canTransferSockets() ? (gatewayThreads ?? availableParallelism()) : 1
  const threadSettings = { authorities, cores, startsAll: gatewayThreads !== undefined }
  const profile = { ...SERVER_PROFILE, notice, gatewayThreads: hasThreads ? threadSettings : undefined }
  const cluster = await startOnFreePorts(profile, { ...options, mode: 'inline', keepAlive: true })
  const gateways = cluster.daemons().filter(({ name }) => name.startsWith('rgw.'))
  if (!gateways.some(isAlive) && cluster.startedHealth !== 'NO_QUORUM') {
    await cluster.stop()
    const [gateway] = gateways
    if (!gateway) throw new SepiolaError('EIO', "the S3 gateway does not exist: add it with 'sepiola up --rgw 1'")
    throw new SepiolaError('EIO', `the S3 gateway ${gateway.ended ?? 'could not start; the warning above names the cause'}`)
  }
  const env = createNodeEnv({ logger: log })
  const reserve = (name: string): Promise<void> =>
    createReserve(env, dir, cluster.layout, parseDaemonId(name)).catch((error: Error) =>
      log.warn({ err: error.message }, 'the reserve file could not be created'),
    )
  const commands = await serveCommands(cluster, options, reserve)
  own(dir, false, commands.url)
  const reserves = Promise.all(
    cluster
      .daemons()
      .filter(isAlive)
      .map(({ name }) => reserve(name)),
  )
  const memory = memoryPlanOf(cluster.layout, 'inline', cores)
  if (gatewayThreads !== undefined && memory.gatewayThreads < gatewayThreads) {
    const cause = cores === 1 ? 'this platform allows no more' : 'the memory limit allows no more'
    options.onWarning?.(
      `the gateway runs ${memory.gatewayThreads} of the ${gatewayThreads} threads in SEPIOLA_GATEWAY_THREADS, because ${cause}`,
    )
  }
  limitBuffers(memory, hasThreads && !sharesMainThread(threadSettings, memory) ? 'osd' : 'rgw', { hasOtherHeaps: hasThreads })
  // Arenas cannot be transferred to the gateway's thread.
  if (hasThreads) arenaAllowance.disable()
  setTimeout(() => {
    tuneHeap(memory)
    if (!hasSemiSpaceOption()) limitYoungGeneration((2 * memory.semiSpaceMib) << 20)
  }, TUNE_AFTER_MS).unref()
  shrinkAtRest()
  return {
    cluster,
    supervise: (signal) => superviseServer(cluster, log, notice, signal),
    async [Symbol.asyncDispose](): Promise<void> {
      await Promise.all([reserves, commands.close()])
      await cluster.stop()
      // A command that ran during the start may have given a daemon its own process.
      const added = daemonsOf(cluster.layout).filter(({ name }) => ![undefined, process.pid].includes(daemonState(dir, name).pid))
      await Promise.all(added.map(({ name }) => stopDaemon(dir, name)))
      disown(dir)
    },
  }
}
